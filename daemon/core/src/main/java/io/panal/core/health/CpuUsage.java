package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.reason.HostText;
import io.panal.api.reason.Remedy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The CPU usage and CPU wait time of a host and its containers over a few seconds, from which shortages are
/// diagnosed.
///
/// Busy CPUs alone are not a problem, because a job may use all cores, and virtual machines may share cores.
///
/// @param capacity the host's number of cores
/// @param idleCores the unused cores of the whole kernel
/// @param containers the usage of all containers together
public record CpuUsage(double capacity, double idleCores, Share host, Share containers, List<ContainerUsage> tenants) {
    /// The threshold for treating CPU waiting, throttling or usage as continuous, as a fraction of the measured
    /// time.
    private static final double NEARLY_ALWAYS = 0.9;
    /// The threshold for diagnosing the cause of a CPU shortage. Applies to the fraction of time in which a cgroup
    /// was throttled, and to the fraction of the host's CPU capacity in use.
    private static final double MOSTLY = 0.5;
    /// The CPU usage below which a container is not blamed for a shortage; a lower CPU limit would stall the
    /// container.
    private static final double HOG_CORES_MIN = 0.05;

    /// The CPU rates of a cgroup over an interval.
    ///
    /// @param cores the average number of cores in use
    /// @param waiting the fraction of time in which any process waited for a CPU, including throttling
    /// @param limited the fraction of time in which the cgroup was throttled at its own limit
    public record Share(double cores, double waiting, double limited) {
        /// Returns whether the cgroup was throttled at its CPU limit at least 90% of the time.
        public boolean isThrottled() {
            return limited >= NEARLY_ALWAYS;
        }
    }

    /// The CPU usage of a running container.
    ///
    /// @param service the name of the container's service; empty if the container is not a task
    /// @param isServer whether the container listens on a port, so that delays affect clients
    public record ContainerUsage(String name, String service, boolean isServer, Share share) {}

    public CpuUsage {
        tenants = List.copyOf(tenants);
    }

    /// Returns a warning if tasks are starved of CPU on this host, and a condition for each task that is
    /// constantly throttled at its own limit.
    public List<Condition> conditions() {
        List<Condition> found = new ArrayList<>();
        double waiting = Math.min(
                containers.waiting(),
                tenants.stream()
                        .map(ContainerUsage::share)
                        .filter(share -> share.limited() < MOSTLY)
                        .mapToDouble(Share::waiting)
                        .sum());
        if (host.isThrottled() || (isSaturated() && waiting >= NEARLY_ALWAYS)) {
            found.add(diagnoseShortage());
        }
        tenants.stream()
                .filter(tenant ->
                        tenant.share().isThrottled() && !tenant.service().isEmpty())
                .forEach(tenant -> found.add(throttlingCondition(tenant)));
        return found;
    }

    /// Returns the CPU shortage that would explain a slow daemon, if any. Unlike [#conditions], counts the waiting
    /// of any process, not only of containers.
    public Optional<Condition> causeOfDelays() {
        return host.limited() >= MOSTLY || (isSaturated() && host.waiting() >= NEARLY_ALWAYS)
                ? Optional.of(diagnoseShortage())
                : Optional.empty();
    }

    /// Returns whether under 10% of the host's CPU capacity is idle, or the host is throttled at least half the
    /// time.
    private boolean isSaturated() {
        return idleCores < capacity * (1 - NEARLY_ALWAYS) || host.limited() >= MOSTLY;
    }

    /// Builds the warning about a CPU shortage, naming the likely cause and a remedy.
    private Condition diagnoseShortage() {
        boolean isStarvedByOthers = host.limited() < MOSTLY && host.cores() < capacity * 0.75;
        String supply = host.limited() >= MOSTLY
                ? HostText.AT_CPU_LIMIT.format(formatCores(capacity))
                : isStarvedByOthers
                        ? HostText.CPUS_SHARED.format(formatCores(host.cores()), formatCores(capacity))
                        : HostText.CPUS_BUSY.format(formatCores(capacity));
        Map<String, List<ContainerUsage>> owners = new TreeMap<>();
        tenants.forEach(tenant -> owners.computeIfAbsent(
                        tenant.service().isEmpty() ? "container " + tenant.name() : "service " + tenant.service(),
                        _ -> new ArrayList<>())
                .add(tenant));
        var largest = owners.entrySet().stream().max(Comparator.comparingDouble(owner -> totalCores(owner.getValue())));
        if (largest.isPresent() && containers.cores() >= host.cores() / 3) {
            List<ContainerUsage> hogs = largest.get().getValue();
            ContainerUsage hog = hogs.getFirst();
            // A server's usage on a starved host does not show the real need, and a suggested limit would be
            // permanent.
            boolean isVictim = isStarvedByOthers && hogs.stream().anyMatch(ContainerUsage::isServer);
            if (isVictim || totalCores(hogs) / hogs.size() < HOG_CORES_MIN) {
                return shortageWarning(supply, Remedy.ADD_PROCESSORS.text());
            }
            // A power of two keeps the remedy stable while the figures vary.
            String limit = formatCores(floorToPowerOfTwo(totalCores(hogs) / hogs.size() * 0.7));
            return shortageWarning(
                    HostText.USES_MOST_CPU.format(supply, largest.get().getKey(), formatCores(totalCores(hogs))),
                    hog.service().isEmpty()
                            ? Remedy.LIMIT_CONTAINER_CPU.text(limit, hog.name())
                            : Remedy.LIMIT_SERVICE_CPU.text(limit, hog.service()));
        }
        return host.limited() >= MOSTLY || host.cores() < capacity * MOSTLY
                ? shortageWarning(supply, Remedy.ADD_PROCESSORS.text())
                : shortageWarning(
                        HostText.HOST_PROGRAMS_USE.format(supply, formatCores(host.cores() - containers.cores())),
                        Remedy.FIND_PROGRAMS.text());
    }

    /// Creates the warning that tasks are waiting for CPU time.
    private static Condition shortageWarning(String cause, String remedy) {
        return Condition.warning(Kind.PROCESSES, HostText.TASKS_AWAIT_CPU.format(cause), remedy)
                .withSubject(Condition.STALL);
    }

    /// Reports a task throttled at its own CPU limit: as a warning if the task serves clients, otherwise as a
    /// note.
    private Condition throttlingCondition(ContainerUsage container) {
        String cause =
                HostText.TASK_THROTTLED.format(formatCores(container.share().cores()));
        String remedy = Remedy.RAISE_SERVICE_CPU.text(
                formatCores(Math.min(
                        capacity,
                        Math.max(1, floorToPowerOfTwo(3 * container.share().cores())))),
                container.service());
        return (container.isServer()
                        ? Condition.warning(Kind.SERVICES, cause, remedy)
                        : Condition.note(Kind.SERVICES, cause, remedy))
                .aboutService(container.service(), "processor");
    }

    /// Returns the combined CPU usage of containers, in cores.
    private static double totalCores(List<ContainerUsage> tenants) {
        return tenants.stream().mapToDouble(tenant -> tenant.share().cores()).sum();
    }

    private static double floorToPowerOfTwo(double value) {
        return Math.scalb(1.0, Math.getExponent(value));
    }

    /// Formats a number of CPU cores with up to two decimals.
    private static String formatCores(double count) {
        return String.format(Locale.ROOT, "%.2f", count).replaceFirst("\\.?0{1,2}$", "");
    }
}
