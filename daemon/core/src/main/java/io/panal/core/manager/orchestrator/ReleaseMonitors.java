package io.panal.core.manager.orchestrator;

import io.panal.api.condition.CrashLoop;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Route;
import io.panal.api.model.Service;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.Task;
import io.panal.core.access.Stacks;
import io.panal.core.agent.TrafficReport;
import io.panal.core.manager.turn.Turn;
import io.panal.core.route.Routes;
import io.panal.core.store.Change;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/// Holds a [ReleaseMonitor] for each stack with a recent release, and passes the nodes' reports to them.
///
/// A successful release is evaluated again only after bad news, so a healthy stack never wakes the leader.
public final class ReleaseMonitors {
    private static final Duration EVICTION_INTERVAL = Duration.ofMinutes(1);

    private final Map<String, ReleaseMonitor> byStack = new TreeMap<>();
    /// The stacks with bad news since the last evaluation.
    private final Set<String> suspectStacks = new TreeSet<>();
    /// The services for which each node's last report had a closed port.
    private final Map<Id<Node>, Set<Id<Service>>> servicesWithClosedPorts = new TreeMap<>();
    /// The lasting failures of all routes, by service.
    private Map<Id<Service>, Map<RouteTraffic.Key, RouteHistory.Failure>> failures = Map.of();
    /// Is true once this leader has taken over the releases of its predecessor.
    private boolean hasInherited;

    private Instant nextEvictionAt = Instant.EPOCH;

    ReleaseMonitors() {}

    /// Starts to watch the releases that have no monitor yet, and stops watching old ones.
    void reconcile(Turn turn) {
        if (!nextEvictionAt.isAfter(turn.now())) {
            evictFinished(turn.view(), turn.now());
        }
        if (!hasInherited) {
            hasInherited = true;
            for (Revision entry : turn.draft().base().revisions().all()) {
                boolean isRecent =
                        entry.meta().updatedAt().plus(ReleaseMonitor.PERIOD).isAfter(turn.now());
                if (entry.release()
                        .filter(release -> isRecent || release.judgement().isOpen())
                        .isPresent()) {
                    startIfMissing(entry, true, turn);
                }
            }
        }
        turn.view().openReleases().forEach(entry -> startIfMissing(entry, false, turn));
    }

    private void startIfMissing(Revision entry, boolean isInherited, Turn turn) {
        StackRelease release = entry.release().orElseThrow();
        var history = new StackHistory(release.origin().stack(), turn.view());
        if (findRelease(history.stack(), turn.view()).isPresent()) {
            return;
        }
        Set<RouteTraffic.Key> earlier = new LinkedHashSet<>();
        if (history.release(release.number() - 1)
                .filter(StackRelease::hasSucceeded)
                .isPresent()) {
            for (Service service : turn.view().servicesOfStack(history.stack())) {
                earlier.addAll(failures.getOrDefault(service.id(), Map.of()).keySet());
            }
        }
        byStack.put(history.stack(), new ReleaseMonitor(entry, isInherited, earlier, turn.now()));
    }

    Optional<ReleaseMonitor> find(String stack) {
        return Optional.ofNullable(byStack.get(stack));
    }

    private Optional<StackRelease> findRelease(String stack, View view) {
        return find(stack).flatMap(monitor -> monitor.findRelease(view));
    }

    /// Stops watching a stack, until its next release.
    void stop(String stack) {
        byStack.remove(stack);
    }

    /// Returns whether a successful release may need another evaluation.
    boolean hasSuspects() {
        return !suspectStacks.isEmpty();
    }

    /// Forgets the releases whose verdict can no longer change.
    private void evictFinished(View view, Instant now) {
        nextEvictionAt = now.plus(EVICTION_INTERVAL);
        byStack.values()
                .removeIf(monitor -> monitor.findRelease(view)
                        .filter(release -> release.judgement().isOpen()
                                || (release.hasSucceeded()
                                        && release.origin()
                                                .at()
                                                .plus(ReleaseVerdicts.RECOVERY_TIMEOUT)
                                                .isAfter(now)))
                        .isEmpty());
    }

    /// Returns the successful releases with bad news since the last call.
    List<StackRelease> takeSuspects(View view) {
        List<StackRelease> releases = suspectStacks.stream()
                .flatMap(stack -> findRelease(stack, view).stream())
                .filter(StackRelease::hasSucceeded)
                .toList();
        suspectStacks.clear();
        return releases;
    }

    /// Notes the stacks in which this turn has replaced a task that keeps crashing.
    void recordCrashes(Turn turn) {
        if (byStack.isEmpty()) {
            return;
        }
        for (Change change : turn.draft().changes()) {
            if (change instanceof Change.Put(Task task)
                    && CrashLoop.isPersistent(task.pace().crashes())) {
                notifyMonitor(task.serviceId(), true, turn.view(), (_, _) -> {});
            }
        }
    }

    /// Passes a node's closed ports and request counts to the monitors of the tasks' stacks.
    public void recordTraffic(Id<Node> node, TrafficReport report, View view, Instant now) {
        if (byStack.isEmpty()) {
            return;
        }
        recordClosedPorts(node, report, view, now);
        Map<Id<Service>, OutdatedTasks> checks = new TreeMap<>();
        for (TrafficReport.OfTask entry : report.tasks()) {
            view.tasks()
                    .find(entry.task())
                    .ifPresent(task ->
                            notifyMonitor(task.serviceId(), entry.counts().errors() > 0, view, (monitor, service) -> {
                                if (!checks.computeIfAbsent(service.id(), _ -> new OutdatedTasks(view, service))
                                        .isOutdated(task)) {
                                    monitor.recordRequests(service, task, entry.counts(), now);
                                }
                            }));
        }
    }

    /// Passes on the closed ports of a node's own tasks, and which ports have opened since the node's last report.
    private void recordClosedPorts(Id<Node> node, TrafficReport report, View view, Instant now) {
        Map<Id<Service>, List<TrafficReport.ClosedPort>> byService = new TreeMap<>();
        for (TrafficReport.ClosedPort closed : report.closedPorts()) {
            view.tasks()
                    .find(closed.task())
                    .filter(task -> task.nodeId().equals(Optional.of(node)))
                    .ifPresent(task -> byService
                            .computeIfAbsent(task.serviceId(), _ -> new ArrayList<>())
                            .add(closed));
        }
        Set<Id<Service>> previous = servicesWithClosedPorts.getOrDefault(node, Set.of());
        servicesWithClosedPorts.remove(node);
        if (!byService.isEmpty()) {
            servicesWithClosedPorts.put(node, new TreeSet<>(byService.keySet()));
        }
        previous.forEach(id -> byService.putIfAbsent(id, List.of()));
        byService.forEach((id, ports) -> notifyMonitor(id, true, view, (monitor, service) -> {
            // The ports of forward authentication come from other services' labels, possibly in other stacks.
            List<Integer> routed =
                    Routes.of(service.spec(), view).stream().map(Route::port).toList();
            monitor.recordClosedPorts(
                    service,
                    node,
                    ports.stream()
                            .filter(closed -> routed.contains(closed.port()))
                            .toList(),
                    now);
        }));
    }

    /// Passes the routes' lasting failures, and their ends, to the monitors.
    public void recordRoutes(Map<RouteTraffic.Key, RouteHistory> routes, View view) {
        Set<Id<Service>> affected = new TreeSet<>(failures.keySet());
        failures = new TreeMap<>();
        routes.forEach((key, history) -> history.failure()
                .ifPresent(failure -> failures.computeIfAbsent(key.service(), _ -> new LinkedHashMap<>())
                        .put(key, failure)));
        affected.addAll(failures.keySet());
        for (Id<Service> id : affected) {
            notifyMonitor(
                    id,
                    true,
                    view,
                    (monitor, service) -> monitor.recordProblems(service, failures.getOrDefault(id, Map.of())));
        }
    }

    /// Runs `action` if the service's stack has a monitor.
    ///
    /// @param isBadNews whether a successful release needs another evaluation
    private void notifyMonitor(
            Id<Service> id, boolean isBadNews, View view, BiConsumer<ReleaseMonitor, Service> action) {
        Optional<Service> service = view.services().find(id);
        String stack = service.map(found -> Stacks.of(found, view)).orElse("");
        find(stack).ifPresent(monitor -> {
            action.accept(monitor, service.orElseThrow());
            if (isBadNews) {
                suspectStacks.add(stack);
            }
        });
    }
}
