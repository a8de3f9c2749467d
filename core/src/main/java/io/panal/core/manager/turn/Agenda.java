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

/// The services to examine: those affected by a change, and those that asked for a certain time.
///
/// Usually only the slots with changes since the last examination are examined, including the changes of the last turn
/// itself. A service may have a hundred thousand slots.
public final class Agenda {
    private record Alarm(Instant at, Id<Service> service) implements Comparable<Alarm> {
        @Override
        public int compareTo(Alarm other) {
            int byTime = at.compareTo(other.at);
            return byTime != 0 ? byTime : service.compareTo(other.service);
        }
    }

    /// The part of a service to examine.
    ///
    /// @param whole whether to examine all slots; `slots` and `nodes` are then ignored
    /// @param nodes the slots of a global service
    public record Scope(Id<Service> service, boolean whole, NavigableSet<Integer> slots, NavigableSet<Id<Node>> nodes) {
        Scope(Id<Service> service, boolean whole) {
            this(service, whole, new TreeSet<>(), new TreeSet<>());
        }

        /// Changes this to the whole service.
        public Scope withAllSlots() {
            return new Scope(service, true);
        }

        /// Includes a task's slot.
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

    /// Returns the deployers' services that wait for their examination.
    public DeferredWork<Id<Service>> examinations() {
        return examinations;
    }

    /// Returns the deployers' services whose tasks wait for the scheduler.
    public DeferredWork<Id<Service>> placements() {
        return placements;
    }

    /// Returns when the next slice of either is due; [Instant#MAX] if none waits.
    public Instant deployerWorkAt() {
        return examinations.wakeAt().isBefore(placements.wakeAt()) ? examinations.wakeAt() : placements.wakeAt();
    }

    /// Examines the whole service in this turn.
    public void wake(Id<Service> service) {
        markDirty(service);
        dueServices.add(service);
    }

    /// Examines a task's slot in this turn.
    public void wake(Task task) {
        markDirty(task);
        dueServices.add(task.serviceId());
    }

    /// Examines in this turn what a global service has, or should have, on a node.
    public void wake(Id<Service> service, Id<Node> node) {
        scopeOf(service).nodes().add(node);
        dueServices.add(service);
    }

    /// Includes the whole service when it is examined the next time.
    public void markDirty(Id<Service> service) {
        scopes.put(service, new Scope(service, true));
    }

    /// Includes a task's slot when its service is examined the next time.
    public void markDirty(Task task) {
        Scope scope = scopeOf(task.serviceId());
        if (!scope.whole()) {
            scope.add(task);
        }
    }

    /// Includes these slots when their service is examined the next time.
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

    /// Examines a service at a certain time. Of several times, the earliest counts.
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

    /// Wakes the services whose time has come.
    public void advanceTo(Instant now) {
        while (!alarms.isEmpty() && !alarms.first().at().isAfter(now)) {
            Alarm due = alarms.removeFirst();
            alarmTimes.remove(due.service());
            dueServices.add(due.service());
        }
    }

    public boolean isIdle() {
        return dueServices.isEmpty();
    }

    public Optional<Scope> next() {
        return Optional.ofNullable(dueServices.pollFirst()).map(this::take);
    }

    /// Removes and returns what was noted for a service's next examination.
    public Scope take(Id<Service> service) {
        return Optional.ofNullable(scopes.remove(service)).orElseGet(() -> new Scope(service, false));
    }

    public Optional<Instant> wakeAt() {
        return alarms.isEmpty() ? Optional.empty() : Optional.of(alarms.first().at());
    }
}
