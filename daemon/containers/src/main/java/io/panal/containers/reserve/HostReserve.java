package io.panal.containers.reserve;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.reason.HostText;
import io.panal.api.reason.Remedy;
import io.panal.containers.plan.ContainersSettings;
import io.panal.kernel.system.CgroupShares;
import io.panal.kernel.system.CgroupShares.Use;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Reserves memory and PIDs for the host by limiting the parent cgroup of all containers, and reports when either
/// resource runs out.
///
/// The reserve keeps the daemon, containerd, the shims and HAProxy running after the containers have exhausted
/// their share. Not thread-safe.
public final class HostReserve {
    private static final long MIB = 1 << 20;
    /// The difference up to which two memory limits count as equal, because the kernel rounds a limit to whole
    /// pages.
    private static final long LIMIT_TOLERANCE_BYTES = MIB;
    /// The approximate number of PIDs that runc and its threads need to start a container.
    private static final long PIDS_PER_START = 20;

    /// The time for which a container's OOM kills stay reported.
    private static final Duration KILL_RETENTION = Duration.ofMinutes(10);

    /// Reads the memory and PID usage of cgroups, and sets their limits.
    private final CgroupShares cgroups;
    /// The path of the parent cgroup of all containers, on which the limits are set.
    private final String parentCgroup;
    /// The memory to keep for the host; empty for the default, 0 to set no memory limit.
    private final Optional<Long> reservedBytes;
    /// Lists the running containers, to find OOM kills and the largest consumer of memory or PIDs.
    private final Supplier<List<RunningContainer>> runningContainers;
    /// The OOM kills of each container at the previous check, by cgroup path.
    private Map<String, OomKills> oomKillsByCgroup = Map.of();
    /// The host's total of OOM kills at the previous check; -1 before the first check.
    private long hostOomKills = -1;

    /// A running container whose use of memory and PIDs can be read.
    ///
    /// @param service the name of the container's service; empty if the container is not a task
    /// @param group the path of the container's cgroup
    public record RunningContainer(String name, String service, String group) {}

    /// The number of OOM kills in one container, and the deadline after which the kills are no longer reported.
    private record OomKills(long count, Deadline expiry) {}

    /// A reader of one statistic of a cgroup, such as the memory in use.
    private interface CgroupCounter {
        /// Returns the statistic's current value for a cgroup.
        long read(String cgroup) throws IOException;
    }

    /// Creates the reserve without setting any limit yet.
    ///
    /// @param parentCgroup the parent cgroup of all containers. On a non-default cgroup, an existing lower limit
    ///     belongs to the cgroup's owner and is kept
    /// @param reservedBytes the memory to keep for the host; empty for [#defaultReserve], 0 to set no memory limit
    public HostReserve(
            CgroupShares cgroups,
            String parentCgroup,
            Optional<Long> reservedBytes,
            Supplier<List<RunningContainer>> runningContainers) {
        this.cgroups = cgroups;
        this.parentCgroup = parentCgroup;
        this.reservedBytes = reservedBytes;
        this.runningContainers = runningContainers;
    }

    /// Returns the bytes of memory to reserve by default: 256 MiB plus 1/32 of the host's memory (up to 2 GiB
    /// more), but at most 40% of the host's memory.
    ///
    /// An idle manager with containerd uses about 200 MB. Shims and the kernel's tables grow with the host.
    static long defaultReserve(long totalBytes) {
        return Math.min(256 * MIB + Math.min(totalBytes / 32, 2048 * MIB), totalBytes * 2 / 5);
    }

    /// Adjusts the containers' common memory limit to the host's current memory, and returns conditions for
    /// exhausted memory and recent OOM kills.
    public List<Condition> reconcileMemoryLimit() throws IOException {
        if (!cgroups.prepare(parentCgroup, "memory")) {
            return List.of(
                    Condition.note(Kind.MEMORY, HostText.MEMORY_NOT_COUNTED.format(), Remedy.COUNT_MEMORY.text()));
        }
        Use host = cgroups.memoryOfHost();
        Use share = cgroups.memory(parentCgroup);
        long reserve = reservedBytes.orElse(defaultReserve(host.limit()));
        long desired = capAtOwnerLimit(
                reserve == 0 ? CgroupShares.UNLIMITED : Math.max(host.limit() - reserve, host.limit() / 10), share);
        // A limit below the use would kill containers, as at the upgrade of a full host.
        if (Math.abs(desired - share.limit()) > LIMIT_TOLERANCE_BYTES
                && (share.used() < desired * 0.95 || desired > share.limit())) {
            cgroups.limitMemory(parentCgroup, desired);
        }
        List<Condition> found = new ArrayList<>(findOomKills());
        if (desired - share.used() < Math.min(desired / 12, 256 * MIB)) {
            Optional<RunningContainer> largest =
                    findLargestConsumer(group -> cgroups.memory(group).used());
            found.add(Condition.critical(
                    Kind.MEMORY,
                    HostText.CONTAINER_MEMORY_FULL
                            .with(share.used() / MIB, desired / MIB)
                            .and(describeLargestConsumer(largest))
                            .sentence(),
                    largest.map(tenant -> memoryLimitRemedy(tenant, desired / 2 / MIB))
                            .orElse(Remedy.ADD_MEMORY.text())));
        } else if (host.remaining() < Math.min(host.limit() / 25, 128 * MIB)) {
            found.add(Condition.critical(
                    Kind.MEMORY,
                    HostText.HOST_MEMORY_FULL.format(host.used() / MIB, host.limit() / MIB, share.used() / MIB),
                    Remedy.RESERVE_MEMORY.text()));
        }
        return found;
    }

    /// Returns a condition for each running container in which the kernel has recently OOM-killed a process.
    ///
    /// Such kills are otherwise invisible if the container's main process survives. A container with its own
    /// memory limit yields only a note, because the user requested that limit.
    private List<Condition> findOomKills() throws IOException {
        long before = hostOomKills;
        hostOomKills = cgroups.oomKillsOnHost();
        if (hostOomKills == before
                && oomKillsByCgroup.values().stream()
                        .allMatch(tally -> tally.expiry().isOver())) {
            return List.of();
        }
        Map<String, OomKills> next = new HashMap<>();
        List<Condition> found = new ArrayList<>();
        for (RunningContainer tenant : runningContainers.get()) {
            long count = read(tenant, cgroups::oomKills);
            OomKills tally = Optional.ofNullable(oomKillsByCgroup.get(tenant.group()))
                    .filter(known -> known.count() == count)
                    .orElseGet(() -> new OomKills(
                            count, Deadline.after(count > 0 && before >= 0 ? KILL_RETENTION : Duration.ZERO)));
            next.put(tenant.group(), tally);
            if (tally.expiry().isOver()) {
                continue;
            }
            if (read(tenant, group -> cgroups.memory(group).limit()) < CgroupShares.UNLIMITED) {
                found.add(Condition.note(
                                Kind.MEMORY,
                                HostText.KILLED_AT_LIMIT.format(tenant.name(), count),
                                Remedy.RAISE_LIMIT.text())
                        .withSubject(tenant.name()));
            } else {
                found.add(Condition.warning(
                                Kind.MEMORY,
                                HostText.KILLED_FOR_MEMORY.format(count, tenant.name()),
                                memoryLimitRemedy(tenant, cgroups.memoryOfHost().limit() / 3 / MIB))
                        .withSubject(tenant.name()));
            }
        }
        oomKillsByCgroup = next;
        return found;
    }

    /// Updates the PID limit that all containers share, so that the host keeps some free PIDs.
    ///
    /// @return a critical condition if too few PIDs remain to start a container
    public List<Condition> reconcilePidLimit() throws IOException {
        if (!cgroups.prepare(parentCgroup, "pids")) {
            return List.of(Condition.note(
                    Kind.PROCESSES, HostText.PROCESSES_NOT_COUNTED.format(), Remedy.COUNT_PROCESSES.text()));
        }
        Use host = cgroups.processesOfHost();
        Use share = cgroups.processes(parentCgroup);
        long headroom = Math.min(Math.clamp(host.limit() / 8, 150, 4000), host.limit() / 3);
        long desired = capAtOwnerLimit(Math.max(2 * PIDS_PER_START, share.used() + host.remaining() - headroom), share);
        boolean shouldUpdate = Math.abs(desired - share.limit()) > headroom / 4
                && (parentCgroup.equals(ContainersSettings.DEFAULT_CGROUP) || share.limit() > host.limit());
        if (shouldUpdate) {
            cgroups.limitProcesses(parentCgroup, desired);
        }
        long limit = shouldUpdate ? desired : share.limit();
        if (Math.min(limit - share.used(), host.remaining()) > PIDS_PER_START) {
            return List.of();
        }
        Optional<RunningContainer> largest = share.used() > host.used() / 5
                ? findLargestConsumer(group -> cgroups.processes(group).used())
                : Optional.empty();
        return List.of(Condition.critical(
                Kind.PROCESSES,
                HostText.PROCESSES_FULL
                        .with(host.used(), host.limit(), share.used())
                        .and(describeLargestConsumer(largest))
                        .sentence(),
                largest.map(tenant -> pidLimitRemedy(tenant, Math.max(PIDS_PER_START, limit / 4)))
                        .orElse(Remedy.STOP_PROGRAMS.text())));
    }

    /// Returns the memory or PID limit to set on the containers' parent cgroup. If the user has supplied that
    /// cgroup, the current limit is never raised.
    private long capAtOwnerLimit(long desired, Use share) {
        return parentCgroup.equals(ContainersSettings.DEFAULT_CGROUP) ? desired : Math.min(desired, share.limit());
    }

    /// Returns the running container with the highest value of a cgroup statistic, such as memory in use.
    private Optional<RunningContainer> findLargestConsumer(CgroupCounter counter) {
        return runningContainers.get().stream().max(Comparator.comparingLong(container -> read(container, counter)));
    }

    /// Reads a statistic of a container's cgroup; returns 0 if the container has just exited.
    private static long read(RunningContainer container, CgroupCounter counter) {
        try {
            return counter.read(container.group());
        } catch (IOException justEnded) {
            return 0;
        }
    }

    /// Returns a message suffix that names the container with the highest usage; an empty string without a
    /// container.
    private static String describeLargestConsumer(Optional<RunningContainer> largest) {
        return largest.map(tenant -> HostText.THE_LARGEST.format(tenant.name())).orElse("");
    }

    /// Returns advice for the user on setting a memory limit for the container, or for a task's service.
    private static String memoryLimitRemedy(RunningContainer container, long mebibytes) {
        return container.service().isEmpty()
                ? Remedy.LIMIT_CONTAINER_MEMORY.text(mebibytes, container.name())
                : Remedy.LIMIT_SERVICE_MEMORY.text(mebibytes, container.service());
    }

    /// Returns advice for the user on setting a PID limit for the container, or for a task's service.
    private static String pidLimitRemedy(RunningContainer container, long count) {
        return container.service().isEmpty()
                ? Remedy.LIMIT_CONTAINER_PROCESSES.text(count, container.name())
                : Remedy.LIMIT_SERVICE_PROCESSES.text(count, container.service());
    }
}
