package io.panal.node.swarm;

import io.panal.core.agent.Assignments;
import io.panal.core.agent.Downward;
import io.panal.core.member.NodeFacts.Session;
import io.panal.core.model.Membership;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Holds the state of this node's session with the leader, and the membership data last received from the
/// managers. The links write, and the membership's actor reads.
final class LeaderContact {
    /// The time for which a manager's agent dials only the leader named by the local Raft log, and nobody during
    /// an election, because each handshake delays the votes. Afterwards the agent tries all managers, in case the
    /// local log no longer advances.
    private static final Duration LOG_TRUST_PERIOD = Duration.ofSeconds(5);

    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(10);

    /// A snapshot of the session's state and of the data last received from the managers.
    ///
    /// @param leader the `host:port` of the last session's manager
    /// @param otherHost the address of another live host with this node's identity
    record ContactState(
            Optional<Membership.Orders> orders,
            Assignments.Trust trust,
            List<String> managers,
            long generation,
            Session session,
            String leader,
            Optional<String> otherHost) {}

    private final Runnable onChange;
    private Optional<Membership.Orders> orders = Optional.empty();
    private Assignments.Trust trust = Assignments.Trust.UNCHANGED;
    private List<String> managers;
    private long generation;
    private String leader;
    private boolean isOpen;
    private Optional<String> otherHost = Optional.empty();
    private Optional<Deadline> reconnectDeadline = Optional.empty();
    private Deadline logTrustDeadline = Deadline.after(LOG_TRUST_PERIOD);

    /// Creates the state of a node that has no session yet.
    ///
    /// @param managers the last known manager addresses; not empty
    /// @param onChange the callback for changes; must not block
    LeaderContact(List<String> managers, Runnable onChange) {
        this.managers = managers;
        leader = managers.getFirst();
        this.onChange = onChange;
    }

    synchronized ContactState snapshot() {
        Session disconnectedState = reconnectDeadline
                .map(end -> end.isOver() ? Session.LOST : Session.SEEKING)
                .orElse(Session.STOPPED);
        Session session = isOpen ? Session.OPEN : disconnectedState;
        Session effectiveSession = otherHost.isPresent() ? Session.REFUSED : session;
        return new ContactState(orders, trust, managers, generation, effectiveSession, leader, otherHost);
    }

    /// Records that the agent is looking for the leader, after the agent's start or the end of a session.
    synchronized void onConnecting() {
        if (isOpen || reconnectDeadline.isEmpty()) {
            reconnectDeadline = Optional.of(Deadline.after(RECONNECT_TIMEOUT));
            onLeaderChanged();
        }
        isOpen = false;
    }

    synchronized void onLeaderChanged() {
        logTrustDeadline = Deadline.after(LOG_TRUST_PERIOD);
    }

    /// Returns whether the agent should still dial only the leader that the local Raft log names.
    synchronized boolean trustsLog() {
        return !logTrustDeadline.isOver();
    }

    synchronized void onOrdersReceived(String leaderAddress, Assignments assignments) {
        ContactState before = snapshot();
        leader = leaderAddress;
        isOpen = true;
        orders = assignments.membership();
        trust = assignments.trust();
        managers = assignments.managers().isEmpty() ? managers : assignments.managers();
        if (!snapshot().equals(before)) {
            onChange.run();
        }
    }

    /// Records that the leader has rejected the session, because another host may have this node's identity.
    synchronized void onIdentityTaken(Downward.Taken taken) {
        reconnectDeadline = Optional.of(Deadline.after(RECONNECT_TIMEOUT));
        otherHost = otherHost.or(() -> taken.isAlive() ? Optional.of(taken.address()) : Optional.empty());
        onChange.run();
    }

    /// Records the proof that another manager has recreated the swarm, with a newer generation of the Raft log.
    synchronized void onNewerGeneration(long newGeneration) {
        generation = Math.max(generation, newGeneration);
        onChange.run();
    }

    synchronized void addManagers(Collection<String> more) {
        managers = Stream.concat(managers.stream(), more.stream()).distinct().toList();
    }
}
