package io.panal.core.manager.dispatcher;

import io.panal.core.agent.Assignments;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.model.Id;
import io.panal.core.model.Membership;
import io.panal.core.model.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The leader's state for one connection of a node's agent: the orders sent so far, the acknowledgements, and when
/// the next orders are due.
final class AgentSession {
    /// Limits how often in a row the computation of a node's orders may be interrupted.
    private static final int POSTPONEMENTS_MAX = 3;

    private static final int UNACKNOWLEDGED_GENERATIONS_MAX = 64;

    private final ManagerEvent.SessionOpened opened;
    private Optional<Assignments> lastSent = Optional.empty();
    private final TaskOrders tasks;
    private final VolumeOrders volumes;
    private int postponements;

    /// The earliest time at which the node may be sent further orders.
    private Instant throttledUntil = Instant.EPOCH;

    /// The time at which the orders must be recomputed: the epoch for immediately, or empty if the orders are up
    /// to date.
    private Optional<Instant> staleAt = Optional.of(Instant.EPOCH);
    /// The version of the cluster state that the node's last computed orders reflect; -1 before the first orders.
    private long version = -1;
    /// Maps each unacknowledged generation of orders with network changes to the state version before that
    /// generation.
    private final NavigableMap<Long, Long> unacknowledged = new TreeMap<>();
    /// Maps each of the node's stopping tasks to the time since which no node sends new connections to the task.
    private final NavigableMap<Id<Task>, Instant> drainedSince = new TreeMap<>();

    AgentSession(ManagerEvent.SessionOpened opened) {
        this.opened = opened;
        this.tasks = new TaskOrders(opened.node());
        this.volumes = new VolumeOrders(opened.node());
    }

    /// Returns the session's opening event with a newer membership report.
    ManagerEvent.SessionOpened openedWith(Membership.Report report) {
        return new ManagerEvent.SessionOpened(
                opened.node(), sessionId(), opened.description(), opened.address(), Optional.of(report));
    }

    /// Counts one more postponement of the due orders to the next event. Returns false if the limit of
    /// postponements is reached.
    boolean tryPostpone() {
        return postponements++ < POSTPONEMENTS_MAX;
    }

    VolumeOrders volumes() {
        return volumes;
    }

    TaskOrders tasks() {
        return tasks;
    }

    String sessionId() {
        return opened.session();
    }

    /// Marks the node's orders for recomputation.
    ///
    /// @param latest the version of the cluster state before the change
    void markStale(long latest) {
        version = ordersVersion(latest);
        staleAt = Optional.of(Instant.EPOCH);
    }

    /// Suspends sending orders until the next state change, because the node's registration is not committed yet.
    void awaitRegistration() {
        staleAt = Optional.empty();
    }

    /// Returns the state version that the sent orders reflect. Orders that no change has marked as stale also
    /// reflect the `latest` version.
    private long ordersVersion(long latest) {
        return lastSent.isPresent() && staleAt.filter(Instant.EPOCH::equals).isEmpty()
                ? Math.max(version, latest)
                : version;
    }

    /// Records that the node has applied the network orders up to and including this generation.
    void onAcknowledged(long generation) {
        unacknowledged.headMap(generation, true).clear();
    }

    /// Returns the state version that the network configuration in the node's kernel is known to match. The kernel
    /// may already contain later changes.
    ///
    /// @param latest the version of the committed state
    long appliedVersion(long latest) {
        return unacknowledged.isEmpty()
                ? ordersVersion(latest)
                : unacknowledged.firstEntry().getValue();
    }

    /// Returns the node's tasks that should stop but may still receive new connections.
    Set<Id<Task>> undrainedTasks() {
        Set<Id<Task>> awaited = new TreeSet<>(tasks.drainingTasks());
        awaited.removeAll(drainedSince.keySet());
        return awaited;
    }

    /// Records that a stopping task no longer receives new connections, and returns the time at which the leader
    /// first observed that.
    Instant markDrained(Id<Task> task, Instant now) {
        return drainedSince.computeIfAbsent(task, _ -> now);
    }

    void onClockJumped(Duration offset) {
        drainedSince.replaceAll((_, since) -> since.plus(offset));
    }

    /// Returns when to compute the node's orders next; empty if only another event can make the orders due.
    Optional<Instant> dueAt() {
        return staleAt.map(at -> at.isAfter(throttledUntil) ? at : throttledUntil);
    }

    void throttleUntil(Instant until) {
        throttledUntil = until;
    }

    /// Compares the desired orders with the last sent orders, and records changed orders as sent.
    ///
    /// @return the orders to send, with the next generation; empty if nothing has changed
    Optional<Assignments> nextOrders(Assignments desired, long stateVersion) {
        version = ordersVersion(stateVersion);
        staleAt = tasks.nextStop();
        postponements = 0;
        drainedSince.keySet().retainAll(tasks.drainingTasks());
        // The network can contain thousands of services, so it is compared only once.
        boolean isSameNetwork = lastSent.map(Assignments::network)
                .filter(desired.network()::equals)
                .isPresent();
        if (isSameNetwork
                && lastSent.filter(previous -> equalsExceptNetwork(previous, desired))
                        .isPresent()) {
            version = stateVersion;
            return Optional.empty();
        }
        Assignments next = new Assignments(
                lastSent.map(Assignments::generation).orElse(0L) + 1,
                desired.tasks(),
                desired.volumes(),
                desired.network(),
                desired.managers(),
                desired.heartbeat(),
                desired.role(),
                desired.trust(),
                desired.membership(),
                desired.logs(),
                desired.checklist());
        if (!isSameNetwork) {
            expectAcknowledgement(next.generation());
        }
        version = stateVersion;
        lastSent = Optional.of(next);

        return lastSent;
    }

    /// Records a generation that the node must acknowledge. If too many generations are unacknowledged, the new
    /// generation replaces the last entry, which keeps the map bounded.
    private void expectAcknowledgement(long generation) {
        long before = version;
        if (unacknowledged.size() >= UNACKNOWLEDGED_GENERATIONS_MAX) {
            before = unacknowledged.pollLastEntry().getValue();
        }
        unacknowledged.put(generation, before);
    }

    /// Returns true if two sets of orders have the same content, apart from the network.
    private static boolean equalsExceptNetwork(Assignments one, Assignments other) {
        return one.tasks().equals(other.tasks())
                && one.volumes().equals(other.volumes())
                && one.managers().equals(other.managers())
                && one.heartbeat().equals(other.heartbeat())
                && one.membership().equals(other.membership())
                && one.logs().equals(other.logs())
                && one.checklist().equals(other.checklist())
                && one.trust().equals(other.trust());
    }
}
