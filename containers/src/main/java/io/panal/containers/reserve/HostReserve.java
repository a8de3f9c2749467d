package io.panal.containers.reserve;

import io.panal.containers.plan.ContainersSettings;
import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Remedy;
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

/// Limits the containers' common control group, so that the daemon, containerd, the shims and HAProxy go on when
/// the containers have used up their share; and says when that has happened. For one thread.
public final class HostReserve {
    private static final long MIB = 1 << 20;
    /// The kernel rounds a limit of memory to pages.
    private static final long ROUNDING = MIB;
    /// A container's start needs about so many, for runc and its threads.
    private static final long PROCESSES_OF_START = 20;

    private static final Duration KILL_RETENTION = Duration.ofMinutes(10);

    private final CgroupShares groups;
    private final String parent;
    private final Optional<Long> reservedBytes;
    private final Supplier<List<RunningContainer>> running;
    private Map<String, OomKills> kills = Map.of();
    private long killsOfHost = -1;

    /// A running container.
    ///
    /// @param service empty if it is no task
    /// @param group its control group
    public record RunningContainer(String name, String service, String group) {}

    private record OomKills(long count, Deadline expiry) {}

    private interface CgroupCounter {
        long read(String group) throws IOException;
    }

    /// @param parent the containers' common group. If it is not the default one, a lower limit is its owner's, and
    ///   stays
    /// @param reservedBytes empty for [#defaultReserve]; 0 sets no limit of memory
    public HostReserve(
            CgroupShares groups, String parent, Optional<Long> reservedBytes, Supplier<List<RunningContainer>> running) {
        this.groups = groups;
        this.parent = parent;
        this.reservedBytes = reservedBytes;
        this.running = running;
    }

    /// An idle manager with containerd has about 200 MB. Shims and the kernel's tables grow with the host.
    static long defaultReserve(long totalBytes) {
        return Math.min(256 * MIB + Math.min(totalBytes / 32, 2048 * MIB), totalBytes * 2 / 5);
    }

    /// Sets the limit of memory, which follows the host's, and compares it with the use.
    public List<Condition> reconcileMemoryLimit() throws IOException {
        if (!groups.prepare(parent, "memory")) {
            return List.of(Condition.note(
                    Kind.MEMORY,
                    "the kernel counts no memory of containers, so none is kept back",
                    Remedy.COUNT_MEMORY.text()));
        }
        Use host = groups.memoryOfHost();
        Use share = groups.memory(parent);
        long reserve = reservedBytes.orElse(defaultReserve(host.limit()));
        long desired = capAtOwnerLimit(
                reserve == 0 ? CgroupShares.UNLIMITED : Math.max(host.limit() - reserve, host.limit() / 10), share);
        // A limit below the use would kill containers, as at the upgrade of a full host.
        if (Math.abs(desired - share.limit()) > ROUNDING
                && (share.used() < desired * 0.95 || desired > share.limit())) {
            groups.limitMemory(parent, desired);
        }
        List<Condition> found = new ArrayList<>(findOomKills());
        if (desired - share.used() < Math.min(desired / 12, 256 * MIB)) {
            Optional<RunningContainer> largest = findLargestConsumer(group -> groups.memory(group).used());
            found.add(Condition.critical(
                    Kind.MEMORY,
                    "memory has run out: containers use %d of their %d MiB%s"
                            .formatted(share.used() / MIB, desired / MIB, describeLargestConsumer(largest)),
                    largest.map(tenant -> memoryLimitRemedy(tenant, desired / 2 / MIB))
                            .orElse(Remedy.ADD_MEMORY.text())));
        } else if (host.remaining() < Math.min(host.limit() / 25, 128 * MIB)) {
            found.add(Condition.critical(
                    Kind.MEMORY,
                    "memory has run out: %d of %d MiB are in use, %d of them by containers"
                            .formatted(host.used() / MIB, host.limit() / MIB, share.used() / MIB),
                    Remedy.RESERVE_MEMORY.text()));
        }
        return found;
    }

    /// A container whose first process survives shows nothing of the others' end. One that has hit a limit of its
    /// own gets what its user has asked for, so that is only a note.
    private List<Condition> findOomKills() throws IOException {
        long before = killsOfHost;
        killsOfHost = groups.oomKillsOnHost();
        if (killsOfHost == before
                && kills.values().stream().allMatch(tally -> tally.expiry().isOver())) {
            return List.of();
        }
        Map<String, OomKills> next = new HashMap<>();
        List<Condition> found = new ArrayList<>();
        for (RunningContainer tenant : running.get()) {
            long count = read(tenant, groups::oomKills);
            OomKills tally = Optional.ofNullable(kills.get(tenant.group()))
                    .filter(known -> known.count() == count)
                    .orElseGet(() -> new OomKills(
                            count, Deadline.after(count > 0 && before >= 0 ? KILL_RETENTION : Duration.ZERO)));
            next.put(tenant.group(), tally);
            if (tally.expiry().isOver()) {
                continue;
            }
            if (read(tenant, group -> groups.memory(group).limit()) < CgroupShares.UNLIMITED) {
                found.add(Condition.note(
                                Kind.MEMORY,
                                "%s has lost %d of its processes at its own limit of memory"
                                        .formatted(tenant.name(), count),
                                Remedy.RAISE_LIMIT.text())
                        .withSubject(tenant.name()));
            } else {
                found.add(Condition.warning(
                                Kind.MEMORY,
                                "out of memory: the kernel has killed %d of the processes of %s"
                                        .formatted(count, tenant.name()),
                                memoryLimitRemedy(tenant, groups.memoryOfHost().limit() / 3 / MIB))
                        .withSubject(tenant.name()));
            }
        }
        kills = next;
        return found;
    }

    /// Sets the limit of processes, which follows what the rest of the host uses, and compares it with the use.
    public List<Condition> reconcilePidLimit() throws IOException {
        if (!groups.prepare(parent, "pids")) {
            return List.of(Condition.note(
                    Kind.PROCESSES,
                    "the kernel counts no processes of containers, so none are kept back",
                    Remedy.COUNT_PROCESSES.text()));
        }
        Use host = groups.processesOfHost();
        Use share = groups.processes(parent);
        long headroom = Math.min(Math.clamp(host.limit() / 8, 150, 4000), host.limit() / 3);
        long desired = capAtOwnerLimit(Math.max(2 * PROCESSES_OF_START, share.used() + host.remaining() - headroom), share);
        boolean moves = Math.abs(desired - share.limit()) > headroom / 4
                && (parent.equals(ContainersSettings.CGROUP) || share.limit() > host.limit());
        if (moves) {
            groups.limitProcesses(parent, desired);
        }
        long limit = moves ? desired : share.limit();
        if (Math.min(limit - share.used(), host.remaining()) > PROCESSES_OF_START) {
            return List.of();
        }
        Optional<RunningContainer> largest = share.used() > host.used() / 5
                ? findLargestConsumer(group -> groups.processes(group).used())
                : Optional.empty();
        return List.of(Condition.critical(
                Kind.PROCESSES,
                "processes have run out: %d of %d are in use, %d of them by containers%s"
                        .formatted(host.used(), host.limit(), share.used(), describeLargestConsumer(largest)),
                largest.map(tenant -> pidLimitRemedy(tenant, Math.max(PROCESSES_OF_START, limit / 4)))
                        .orElse(Remedy.STOP_PROGRAMS.text())));
    }

    private long capAtOwnerLimit(long desired, Use share) {
        return parent.equals(ContainersSettings.CGROUP) ? desired : Math.min(desired, share.limit());
    }

    private Optional<RunningContainer> findLargestConsumer(CgroupCounter reading) {
        return running.get().stream().max(Comparator.comparingLong(tenant -> read(tenant, reading)));
    }

    private static long read(RunningContainer tenant, CgroupCounter reading) {
        try {
            return reading.read(tenant.group());
        } catch (IOException justEnded) {
            return 0;
        }
    }

    private static String describeLargestConsumer(Optional<RunningContainer> largest) {
        return largest.map(tenant -> "; the largest is " + tenant.name()).orElse("");
    }

    private static String memoryLimitRemedy(RunningContainer tenant, long mebibytes) {
        return tenant.service().isEmpty()
                ? Remedy.LIMIT_CONTAINER_MEMORY.text(mebibytes, tenant.name())
                : Remedy.LIMIT_SERVICE_MEMORY.text(mebibytes, tenant.service());
    }

    private static String pidLimitRemedy(RunningContainer tenant, long count) {
        return tenant.service().isEmpty()
                ? Remedy.LIMIT_CONTAINER_PROCESSES.text(count, tenant.name())
                : Remedy.LIMIT_SERVICE_PROCESSES.text(count, tenant.service());
    }
}
