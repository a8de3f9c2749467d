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

/// A session of a node's agent, and the orders that the leader has sent in it.
final class AgentSession {
    private static final int POSTPONEMENTS_MAX = 3;

    private static final int UNACKNOWLEDGED_GENERATIONS_MAX = 64;

    private final ManagerEvent.SessionOpened opened;
    private Optional<Assignments> lastSent = Optional.empty();
    private final TaskOrders tasks;
    private final VolumeOrders volumes;
    private int postponements;

    /// The node gets no further orders before this time.
    private Instant throttledUntil = Instant.EPOCH;

    private Optional<Instant> staleAt = Optional.of(Instant.EPOCH);
    /// The version of the state that the node's orders match.
    private long version = -1;
    /// The generations with network changes that the node has not acknowledged, each with the version of the state
    /// before it.
    private final NavigableMap<Long, Long> unacknowledged = new TreeMap<>();
    /// The node's tasks that should stop and get no new connections from any node, and since when.
    private final NavigableMap<Id<Task>, Instant> drainedSince = new TreeMap<>();

    AgentSession(ManagerEvent.SessionOpened opened) {
        this.opened = opened;
        this.tasks = new TaskOrders(opened.node());
        this.volumes = new VolumeOrders(opened.node());
    }

    /// The node's greeting with a later report.
    ManagerEvent.SessionOpened openedWith(Membership.Report report) {
        return new ManagerEvent.SessionOpened(
                opened.node(), sessionId(), opened.description(), opened.address(), Optional.of(report));
    }

    /// Counts one more event for which the due orders wait; returns false if they have waited often enough.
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

    /// The node's orders may have changed.
    ///
    /// @param latest the version of the state before the change
    void markStale(long latest) {
        version = ordersVersion(latest);
        staleAt = Optional.of(Instant.EPOCH);
    }

    /// There is nothing to send before the state changes.
    void awaitRegistration() {
        staleAt = Optional.empty();
    }

    /// Orders that no change has marked as stale match the latest version too.
    private long ordersVersion(long latest) {
        return lastSent.isPresent() && staleAt.filter(Instant.EPOCH::equals).isEmpty() ? Math.max(version, latest) : version;
    }

    void onAcknowledged(long generation) {
        unacknowledged.headMap(generation, true).clear();
    }

    /// The version of the state that the node's kernel matches. The kernel may already contain later changes.
    ///
    /// @param latest the version of the committed state
    long appliedVersion(long latest) {
        return unacknowledged.isEmpty()
                ? ordersVersion(latest)
                : unacknowledged.firstEntry().getValue();
    }

    /// The node's tasks that should stop but may still get new connections.
    Set<Id<Task>> undrainedTasks() {
        Set<Id<Task>> awaited = new TreeSet<>(tasks.drainingTasks());
        awaited.removeAll(drainedSince.keySet());
        return awaited;
    }

    /// @param now when the leader noticed that the task gets no new connections
    /// @return since when it gets none
    Instant markDrained(Id<Task> task, Instant now) {
        return drainedSince.computeIfAbsent(task, _ -> now);
    }

    void onClockJumped(Duration offset) {
        drainedSince.replaceAll((_, since) -> since.plus(offset));
    }

    /// When to compute the orders: now, later, or only after another event (empty).
    Optional<Instant> dueAt() {
        return staleAt.map(at -> at.isAfter(throttledUntil) ? at : throttledUntil);
    }

    void throttleUntil(Instant until) {
        throttledUntil = until;
    }

    /// @return the orders to send, with the next generation; empty if nothing has changed
    Optional<Assignments> nextOrders(Assignments desired, long stateVersion) {
        version = ordersVersion(stateVersion);
        staleAt = tasks.nextStop();
        postponements = 0;
        drainedSince.keySet().retainAll(tasks.drainingTasks());
        // The network can contain thousands of services, so it is compared only once.
        boolean isSameNetwork =
                lastSent.map(Assignments::network).filter(desired.network()::equals).isPresent();
        if (isSameNetwork && lastSent.filter(previous -> equalsExceptNetwork(previous, desired)).isPresent()) {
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

    /// If a node does not acknowledge anything for a long time, only the first and the last generation are kept.
    private void expectAcknowledgement(long generation) {
        long before = version;
        if (unacknowledged.size() >= UNACKNOWLEDGED_GENERATIONS_MAX) {
            before = unacknowledged.pollLastEntry().getValue();
        }
        unacknowledged.put(generation, before);
    }

    /// Whether two sets of orders are the same except for the network.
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
