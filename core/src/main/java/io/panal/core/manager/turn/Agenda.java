package io.panal.core.manager.turn;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The leader's work queue of services to reconcile: services affected by a change, and services with a due timer.
///
/// Normally only the slots that have changed since the last reconciliation are examined, including changes by the
/// last turn, because a service may have 100,000 slots.
public final class Agenda {
    /// A timer that queues a service for reconciliation.
    private record Alarm(Instant at, Id<Service> service) implements Comparable<Alarm> {
        @Override
        public int compareTo(Alarm other) {
            int byTime = at.compareTo(other.at);
            return byTime != 0 ? byTime : service.compareTo(other.service);
        }
    }

    /// The slots of a service that the next reconciliation must examine.
    ///
    /// @param whole whether to examine all slots; `slots` and `nodes` are then ignored
    /// @param nodes the nodes that identify the slots of a global service
    public record Scope(Id<Service> service, boolean whole, NavigableSet<Integer> slots, NavigableSet<Id<Node>> nodes) {
        Scope(Id<Service> service, boolean whole) {
            this(service, whole, new TreeSet<>(), new TreeSet<>());
        }

        /// Returns a new scope that covers the whole service.
        public Scope withAllSlots() {
            return new Scope(service, true);
        }

        /// Adds a task's slot to this scope.
        public void add(Task task) {
            if (task.isGlobal()) {
                task.nodeId().ifPresent(nodes::add);
            } else {
                slots.add(task.origin().slot());
            }
        }
    }

    private final NavigableSet<Id<Service>> dueServices = new TreeSet<>();
    private final NavigableMap<Id<Service>, Scope> scopes = new TreeMap<>();
    private final NavigableSet<Alarm> alarms = new TreeSet<>();
    private final TreeMap<Id<Service>, Instant> alarmTimes = new TreeMap<>();

    private final DeferredWork<Id<Service>> examinations = new DeferredWork<>();
    private final DeferredWork<Id<Service>> placements = new DeferredWork<>();

    /// Returns the CPU-throttled queue of deployers' services that await reconciliation.
    public DeferredWork<Id<Service>> examinations() {
        return examinations;
    }

    /// Returns the CPU-throttled queue of deployers' services whose tasks await scheduling.
    public DeferredWork<Id<Service>> placements() {
        return placements;
    }

    /// Returns when deferred reconciliation or scheduling for deployers is next due; [Instant#MAX] if both queues
    /// are empty.
    public Instant deployerWorkAt() {
        return examinations.wakeAt().isBefore(placements.wakeAt()) ? examinations.wakeAt() : placements.wakeAt();
    }

    /// Queues all slots of a service for reconciliation in the current turn.
    public void wake(Id<Service> service) {
        markDirty(service);
        dueServices.add(service);
    }

    /// Queues a task's slot for reconciliation in the current turn.
    public void wake(Task task) {
        markDirty(task);
        dueServices.add(task.serviceId());
    }

    /// Queues a global service's slot on one node for reconciliation in the current turn, whether or not the slot
    /// has a task.
    public void wake(Id<Service> service, Id<Node> node) {
        scopeOf(service).nodes().add(node);
        dueServices.add(service);
    }

    /// Includes all slots in the service's next reconciliation, without triggering a reconciliation.
    public void markDirty(Id<Service> service) {
        scopes.put(service, new Scope(service, true));
    }

    /// Includes a task's slot in the service's next reconciliation, without triggering a reconciliation.
    public void markDirty(Task task) {
        Scope scope = scopeOf(task.serviceId());
        if (!scope.whole()) {
            scope.add(task);
        }
    }

    /// Includes the scope's slots in the service's next reconciliation, without triggering a reconciliation.
    public void markDirty(Scope scope) {
        if (scope.whole()) {
            markDirty(scope.service());
        }
        scopeOf(scope.service()).slots().addAll(scope.slots());
        scopeOf(scope.service()).nodes().addAll(scope.nodes());
    }

    private Scope scopeOf(Id<Service> service) {
        return scopes.computeIfAbsent(service, id -> new Scope(id, false));
    }

    /// Sets a timer to reconcile a service. Each service keeps only the earliest timer.
    public void recheckAt(Id<Service> service, Instant at) {
        Instant scheduled = alarmTimes.get(service);
        if (scheduled != null && !scheduled.isAfter(at)) {
            return;
        }
        if (scheduled != null) {
            alarms.remove(new Alarm(scheduled, service));
        }
        alarmTimes.put(service, at);
        alarms.add(new Alarm(at, service));
    }

    /// Queues the services whose timers have expired at `now`.
    public void advanceTo(Instant now) {
        while (!alarms.isEmpty() && !alarms.first().at().isAfter(now)) {
            Alarm due = alarms.removeFirst();
            alarmTimes.remove(due.service());
            dueServices.add(due.service());
        }
    }

    /// Returns true if no service is queued for immediate reconciliation. Timers and deferred work do not count.
    public boolean isIdle() {
        return dueServices.isEmpty();
    }

    /// Dequeues the next due service, and returns the slots to examine; empty if no service is due.
    public Optional<Scope> next() {
        return Optional.ofNullable(dueServices.pollFirst()).map(this::take);
    }

    /// Removes and returns the slots that are marked for a service's next reconciliation.
    public Scope take(Id<Service> service) {
        return Optional.ofNullable(scopes.remove(service)).orElseGet(() -> new Scope(service, false));
    }

    /// Returns when the earliest timer expires; empty if no timer is set.
    public Optional<Instant> wakeAt() {
        return alarms.isEmpty() ? Optional.empty() : Optional.of(alarms.first().at());
    }
}
