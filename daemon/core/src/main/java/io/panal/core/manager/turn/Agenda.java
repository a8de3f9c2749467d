package io.panal.core.manager.turn;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The leader's work queue of services to reconcile: services affected by a change, and services with a due timer.
///
/// A service may have 100,000 slots, so normally only the changed slots are examined. Changes made by the previous
/// turn count too.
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

        /// Returns a scope that makes the reconciliation examine all of the service's slots.
        public Scope withAllSlots() {
            return new Scope(service, true);
        }

        /// Marks a task's slot as needing reconciliation. For a global service, marks the task's node instead.
        public void add(Task task) {
            if (task.isGlobal()) {
                task.nodeId().ifPresent(nodes::add);
            } else {
                slots.add(task.origin().slot());
            }
        }
    }

    /// The services queued for immediate reconciliation.
    private final NavigableSet<Id<Service>> dueServices = new TreeSet<>();
    /// The slots that each service's next reconciliation must examine.
    private final NavigableMap<Id<Service>, Scope> scopes = new TreeMap<>();
    /// The timers that queue services for reconciliation, earliest first.
    private final NavigableSet<Alarm> alarms = new TreeSet<>();
    /// The expiry of each service's reconciliation timer, for replacing the timer with an earlier timer.
    private final TreeMap<Id<Service>, Instant> alarmTimes = new TreeMap<>();

    /// The CPU-throttled queue of deployers' services that await reconciliation.
    private final DeferredWork<Id<Service>> examinations = new DeferredWork<>();
    /// The CPU-throttled queue of deployers' services whose tasks await scheduling.
    private final DeferredWork<Id<Service>> placements = new DeferredWork<>();

    /// Returns the queue of deployers' services that await reconciliation. The queue limits the CPU time that the
    /// leader spends on these users.
    public DeferredWork<Id<Service>> examinations() {
        return examinations;
    }

    /// Returns the queue of deployers' services whose tasks still need a node. The queue limits the CPU time that
    /// the scheduler spends on these users.
    public DeferredWork<Id<Service>> placements() {
        return placements;
    }

    /// Returns when throttled reconciliation or scheduling for deployers is next due; [Instant#MAX] if both queues
    /// are empty.
    public Instant deployerWorkAt() {
        return examinations.wakeAt().isBefore(placements.wakeAt()) ? examinations.wakeAt() : placements.wakeAt();
    }

    /// Queues all slots of a service for immediate reconciliation.
    public void wake(Id<Service> service) {
        markDirty(service);
        dueServices.add(service);
    }

    /// Queues a task's slot for immediate reconciliation.
    public void wake(Task task) {
        markDirty(task);
        dueServices.add(task.serviceId());
    }

    /// Queues a global service's slot on one node for immediate reconciliation, whether or not the slot has a
    /// task.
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

    /// Marks the replica slots and nodes in `scope` to be examined at the service's next reconciliation. Does not
    /// trigger that reconciliation.
    public void markDirty(Scope scope) {
        if (scope.whole()) {
            markDirty(scope.service());
        }
        scopeOf(scope.service()).slots().addAll(scope.slots());
        scopeOf(scope.service()).nodes().addAll(scope.nodes());
    }

    /// Returns the mutable record of which replica slots and nodes a service's next reconciliation must examine.
    /// Creates an empty record if needed.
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

    /// Dequeues the next service to reconcile, together with the replica slots to examine; empty if no service is
    /// due.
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
