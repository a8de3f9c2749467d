package io.panal.core.manager.dispatcher;

import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Task;
import io.panal.core.agent.Assignments;
import io.panal.core.manager.ManagerEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The leader's state for one connection of a node's agent: the desired state (orders) sent so far, the
/// acknowledgements, and when the next update is due.
final class AgentSession {
    /// Limits how often in a row the leader may interrupt computing a node's desired state to handle other events.
    private static final int POSTPONEMENTS_MAX = 3;

    /// Limits how many unacknowledged network updates are tracked per node. Further updates are merged into the
    /// last entry.
    private static final int UNACKNOWLEDGED_GENERATIONS_MAX = 64;

    /// The event that opened this session, with the node's ID, description and address.
    private final ManagerEvent.SessionOpened opened;
    /// The desired state last sent to the node; empty before the first message.
    private Optional<Assignments> lastSent = Optional.empty();
    /// Caches the task assignments in the node's desired state.
    private final TaskOrders tasks;
    /// Caches the volume instructions in the node's desired state.
    private final VolumeOrders volumes;
    /// The number of times in a row that computing the node's desired state was interrupted for taking too long.
    private int postponements;

    /// The earliest time at which the rate limit allows the next desired-state message to the node.
    private Instant throttledUntil = Instant.EPOCH;

    /// The time at which the node's desired state must be recomputed: [Instant#EPOCH] for immediately, or empty if
    /// up to date.
    private Optional<Instant> staleAt = Optional.of(Instant.EPOCH);
    /// The cluster state version from which the node's desired state was last computed; -1 before the first
    /// computation.
    private long version = -1;
    /// The network updates that the node has not acknowledged. Maps each message's sequence number (generation) to
    /// the cluster state version before that message.
    private final NavigableMap<Long, Long> unacknowledged = new TreeMap<>();
    /// The time at which connection draining took effect for each of the node's stopping tasks. Since that time,
    /// no node has sent new connections to the task.
    private final NavigableMap<Id<Task>, Instant> drainedSince = new TreeMap<>();

    AgentSession(ManagerEvent.SessionOpened opened) {
        this.opened = opened;
        this.tasks = new TaskOrders(opened.node());
        this.volumes = new VolumeOrders(opened.node());
    }

    /// Returns a copy of the node's registration event for this session, with the node's latest Raft membership
    /// status.
    ManagerEvent.SessionOpened openedWith(Membership.Report report) {
        return new ManagerEvent.SessionOpened(
                opened.node(), sessionId(), opened.description(), opened.address(), Optional.of(report));
    }

    /// Returns whether computing the node's desired state may be postponed once more, and counts the postponement.
    /// False means that the limit is reached, so that the computation must finish now.
    boolean tryPostpone() {
        return postponements++ < POSTPONEMENTS_MAX;
    }

    /// Returns the cache of the volume instructions for this session's node.
    VolumeOrders volumes() {
        return volumes;
    }

    /// Returns the cache of the task assignments for this session's node.
    TaskOrders tasks() {
        return tasks;
    }

    String sessionId() {
        return opened.session();
    }

    /// Marks the node's desired state for recomputation after a change.
    ///
    /// @param latest the version of the cluster state before the change
    void markStale(long latest) {
        version = ordersVersion(latest);
        staleAt = Optional.of(Instant.EPOCH);
    }

    /// Postpones sending the node's desired state, because Raft has not yet committed the node's registration. The
    /// next change of the cluster state triggers another attempt.
    void awaitRegistration() {
        staleAt = Optional.empty();
    }

    /// Returns the newest cluster state version for which the node has been sent all relevant changes. Returns
    /// `latest` if no change has affected the node since the last message.
    private long ordersVersion(long latest) {
        return lastSent.isPresent() && staleAt.filter(Instant.EPOCH::equals).isEmpty()
                ? Math.max(version, latest)
                : version;
    }

    /// Records that the node has applied the network configuration of all messages up to and including this
    /// sequence number.
    void onAcknowledged(long generation) {
        unacknowledged.headMap(generation, true).clear();
    }

    /// Returns the cluster state version up to which the node is known to have applied all network changes. The
    /// node's kernel may already contain later changes.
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

    /// Shifts the stored connection-draining times after a jump of the leader's clock.
    void onClockJumped(Duration offset) {
        drainedSince.replaceAll((_, since) -> since.plus(offset));
    }

    /// Returns when to compute the node's desired state next, respecting the rate limit; empty if nothing is
    /// pending until another event.
    Optional<Instant> dueAt() {
        return staleAt.map(at -> at.isAfter(throttledUntil) ? at : throttledUntil);
    }

    /// Sets the earliest time for the next desired-state message to the node.
    void throttleUntil(Instant until) {
        throttledUntil = until;
    }

    /// Builds the next desired-state message for the node, and records the message as sent.
    ///
    /// @return the message, with the next sequence number (generation); empty if nothing has changed since the
    ///     last message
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
                desired.checklist(),
                desired.homedServices(),
                desired.backoffMax());
        if (!isSameNetwork) {
            expectAcknowledgement(next.generation());
        }
        version = stateVersion;
        lastSent = Optional.of(next);

        return lastSent;
    }

    /// Records the sequence number of a network update that the node must acknowledge. Replaces the last entry if
    /// too many updates are unacknowledged, which keeps the map bounded.
    private void expectAcknowledgement(long generation) {
        long before = version;
        if (unacknowledged.size() >= UNACKNOWLEDGED_GENERATIONS_MAX) {
            before = unacknowledged.pollLastEntry().getValue();
        }
        unacknowledged.put(generation, before);
    }

    /// Returns true if two desired states of a node are equal, apart from the network configuration.
    private static boolean equalsExceptNetwork(Assignments one, Assignments other) {
        return one.tasks().equals(other.tasks())
                && one.volumes().equals(other.volumes())
                && one.managers().equals(other.managers())
                && one.heartbeat().equals(other.heartbeat())
                && one.membership().equals(other.membership())
                && one.logs().equals(other.logs())
                && one.checklist().equals(other.checklist())
                && one.homedServices().equals(other.homedServices())
                && one.backoffMax().equals(other.backoffMax())
                && one.trust().equals(other.trust());
    }
}
