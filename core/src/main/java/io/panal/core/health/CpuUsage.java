package io.panal.core.health;

import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Remedy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Who has used a host's processors for some seconds, and who has waited for them.
///
/// Busy processors are no problem, because a job may use them all, and machines may share them.
///
/// @param capacity the host's cores
/// @param idleCores the cores of the whole kernel that nobody has used
/// @param containers all containers together
public record CpuUsage(double capacity, double idleCores, Share host, Share containers, List<ContainerUsage> tenants) {
    private static final double NEARLY_ALWAYS = 0.9;
    private static final double MOSTLY = 0.5;
    /// A container that uses fewer cores is not the cause of a shortage, and a limit below that would stall it.
    private static final double HOG_CORES_MIN = 0.05;

    /// @param waiting the part of the time in which some process has waited, also at a limit
    /// @param limited the part of the time in which its own limit was used up
    public record Share(double cores, double waiting, double limited) {
        public boolean isThrottled() {
            return limited >= NEARLY_ALWAYS;
        }
    }

    /// A running container.
    ///
    /// @param service empty if it is no task
    /// @param isServer whether it listens on a port, so that clients wait with it
    public record ContainerUsage(String name, String service, boolean isServer, Share share) {}

    public CpuUsage {
        tenants = List.copyOf(tenants);
    }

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

    /// Why the daemon is slow, if it is: then it counts that any process waits, not only a container's.
    public Optional<Condition> causeOfDelays() {
        return host.limited() >= MOSTLY || (isSaturated() && host.waiting() >= NEARLY_ALWAYS)
                ? Optional.of(diagnoseShortage())
                : Optional.empty();
    }

    private boolean isSaturated() {
        return idleCores < capacity * (1 - NEARLY_ALWAYS) || host.limited() >= MOSTLY;
    }

    private Condition diagnoseShortage() {
        boolean isStarvedByOthers = host.limited() < MOSTLY && host.cores() < capacity * 0.75;
        String supply = host.limited() >= MOSTLY
                ? "this machine is held at its limit of %s cores".formatted(formatCores(capacity))
                : isStarvedByOthers
                        ? "this machine gets %s of its %s cores, which it shares with others"
                                .formatted(formatCores(host.cores()), formatCores(capacity))
                        : "its %s cores are busy".formatted(formatCores(capacity));
        Map<String, List<ContainerUsage>> owners = new TreeMap<>();
        tenants.forEach(tenant -> owners.computeIfAbsent(
                        tenant.service().isEmpty() ? "container " + tenant.name() : "service " + tenant.service(),
                        _ -> new ArrayList<>())
                .add(tenant));
        var largest = owners.entrySet().stream().max(Comparator.comparingDouble(owner -> totalCores(owner.getValue())));
        if (largest.isPresent() && containers.cores() >= host.cores() / 3) {
            List<ContainerUsage> hogs = largest.get().getValue();
            ContainerUsage hog = hogs.getFirst();
            // What a server gets on a starved host says nothing about what it needs, and the limit would stay.
            boolean isVictim = isStarvedByOthers && hogs.stream().anyMatch(ContainerUsage::isServer);
            if (isVictim || totalCores(hogs) / hogs.size() < HOG_CORES_MIN) {
                return shortageWarning(supply, Remedy.ADD_PROCESSORS.text());
            }
            // A power of two keeps the cure the same while the figures vary.
            String limit = formatCores(floorToPowerOfTwo(totalCores(hogs) / hogs.size() * 0.7));
            return shortageWarning(
                    "%s; %s uses the most, %s".formatted(supply, largest.get().getKey(), formatCores(totalCores(hogs))),
                    hog.service().isEmpty()
                            ? Remedy.LIMIT_CONTAINER_CPU.text(limit, hog.name())
                            : Remedy.LIMIT_SERVICE_CPU.text(limit, hog.service()));
        }
        return host.limited() >= MOSTLY || host.cores() < capacity * MOSTLY
                ? shortageWarning(supply, Remedy.ADD_PROCESSORS.text())
                : shortageWarning(
                        "%s; programs outside containers use %s"
                                .formatted(supply, formatCores(host.cores() - containers.cores())),
                        Remedy.FIND_PROGRAMS.text());
    }

    private static Condition shortageWarning(String cause, String remedy) {
        return Condition.warning(Kind.PROCESSES, "tasks wait for CPU time: " + cause, remedy)
                .withSubject(Condition.STALL);
    }

    private Condition throttlingCondition(ContainerUsage container) {
        String cause = "a task waits for CPU time at its own limit of about %s cores"
                .formatted(formatCores(container.share().cores()));
        String remedy = Remedy.RAISE_SERVICE_CPU.text(
                formatCores(Math.min(
                        capacity, Math.max(1, floorToPowerOfTwo(3 * container.share().cores())))),
                container.service());
        return (container.isServer()
                        ? Condition.warning(Kind.SERVICES, cause, remedy)
                        : Condition.note(Kind.SERVICES, cause, remedy))
                .aboutService(container.service(), "processor");
    }

    private static double totalCores(List<ContainerUsage> tenants) {
        return tenants.stream().mapToDouble(tenant -> tenant.share().cores()).sum();
    }

    private static double floorToPowerOfTwo(double value) {
        return Math.scalb(1.0, Math.getExponent(value));
    }

    private static String formatCores(double count) {
        return String.format(Locale.ROOT, "%.2f", count).replaceFirst("\\.?0{1,2}$", "");
    }
}
