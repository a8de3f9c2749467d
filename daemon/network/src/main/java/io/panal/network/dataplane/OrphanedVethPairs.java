package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.time.Stopwatch;
import io.panal.network.plan.InterfaceNames;
import io.panal.network.plan.TaskPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Removes veth pairs that belong to no task, after a grace period.
///
/// The kernel normally removes the pairs in batches together with the namespace. A pair remains if a process still
/// runs in the namespace.
final class OrphanedVethPairs {
    /// The time that the kernel gets to remove an ended task's veth pair before Panal deletes the pair.
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(5);
    /// The minimum time between two searches for orphans. Each search lists all veth pairs, and starting tasks
    /// trigger many requests per second.
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    /// Times the grace period before a veth pair without a task is removed, by interface name.
    private final Map<String, Stopwatch> firstSeen = new HashMap<>();
    /// The time since the last search for orphaned veth pairs; empty before the first search.
    private Optional<Stopwatch> sinceLastSweep = Optional.empty();

    /// Removes the veth pairs that have been orphaned for five seconds. Runs at most once per second.
    void sweep(Overlays overlays, List<BridgeDevice> bridges, List<TaskPlan> plans) throws IOException {
        if (sinceLastSweep.filter(since -> !since.hasReached(SWEEP_INTERVAL)).isEmpty()) {
            sinceLastSweep = Optional.of(Stopwatch.start());
            sweep(overlays, bridges, plans, GRACE_PERIOD);
        }
    }

    /// Removes all orphaned veth pairs without a grace period.
    ///
    /// @param plans the plans of the tasks whose pairs remain
    void clear(Overlays overlays, List<BridgeDevice> bridges, List<TaskPlan> plans) throws IOException {
        sweep(overlays, bridges, plans, Duration.ZERO);
    }

    /// Deletes the veth pairs that have belonged to no task for at least `timeout`.
    private void sweep(Overlays overlays, List<BridgeDevice> bridges, List<TaskPlan> plans, Duration timeout)
            throws IOException {
        Set<String> known = new HashSet<>(Set.of(Overlays.INGRESS_PORT));
        plans.forEach(plan -> known.addAll(plan.ports()));
        Set<String> seen = new HashSet<>();
        for (OverlayBridge bridge : overlays.all()) {
            List<Links.Link> orphans = findOrphans(bridge.ports(), known);
            bridge.disconnect(overdue(orphans, timeout));
            orphans.forEach(orphan -> seen.add(orphan.name()));
        }
        for (BridgeDevice bridge : bridges) {
            List<Links.Link> orphans = findOrphans(bridge.ports(), known).stream()
                    .filter(port -> InterfaceNames.isPort(port.name()))
                    .toList();
            bridge.disconnect(overdue(orphans, timeout));
            orphans.forEach(orphan -> seen.add(orphan.name()));
        }
        firstSeen.keySet().retainAll(seen);
    }

    /// Returns the bridge ports whose interface names are not in `known`.
    private static List<Links.Link> findOrphans(List<Links.Link> ports, Set<String> known) {
        return ports.stream().filter(port -> !known.contains(port.name())).toList();
    }

    /// Selects the veth pairs to delete, which have belonged to no task for at least `timeout`. Starts the timer
    /// for each newly found pair.
    private List<Links.Link> overdue(List<Links.Link> orphans, Duration timeout) {
        List<Links.Link> overdue = new ArrayList<>();
        for (Links.Link orphan : orphans) {
            if (firstSeen.computeIfAbsent(orphan.name(), _ -> Stopwatch.start()).hasReached(timeout)) {
                overdue.add(orphan);
            }
        }
        return overdue;
    }
}
