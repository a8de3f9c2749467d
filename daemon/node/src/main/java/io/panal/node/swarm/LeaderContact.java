package io.panal.node.swarm;

import io.panal.api.model.Membership;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.Downward;
import io.panal.core.member.NodeFacts.Session;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Holds the state of this node's session with the leader, and the membership data last received from the
/// managers. The connections to the managers write the data, and the actor that manages this node's swarm
/// membership reads the data.
final class LeaderContact {
    /// The time for which a manager's agent dials only the leader known to the local Raft member.
    ///
    /// During an election the agent dials nobody, because each handshake delays the votes. After this period the
    /// agent tries all managers, in case the local log no longer advances.
    private static final Duration LOG_TRUST_PERIOD = Duration.ofSeconds(5);

    /// The time without a session after which the leader counts as lost.
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(10);

    /// A snapshot of the session's state and of the data last received from the managers.
    ///
    /// @param leader the `host:port` of the last session's manager
    /// @param otherHost the address of another live host with this node's identity
    record ContactState(
            Optional<Membership.Orders> orders,
            Assignments.Trust trust,
            List<String> managers,
            Optional<Duration> backoffMax,
            long generation,
            Session session,
            String leader,
            Optional<String> otherHost) {
        /// Returns a copy of the details with this state's manager addresses and backoff.
        MembershipFile.Details applyTo(MembershipFile.Details details) {
            return details.withManagers(managers).withBackoffMax(backoffMax);
        }
    }

    /// Triggers a reconciliation of the node's swarm membership; must not block.
    private final Runnable onChange;
    /// The leader's latest instructions about this node's role; empty until received.
    private Optional<Membership.Orders> orders = Optional.empty();
    /// The root CA information last received from the leader.
    private Assignments.Trust trust = Assignments.Trust.UNCHANGED;
    /// The last known `host:port` addresses of the managers.
    private List<String> managers;
    /// The longest delay between attempts to open a session; empty for the default.
    private Optional<Duration> backoffMax;
    /// The number of times the swarm has been recreated, as the highest value learned from other managers; 0 if no
    /// recreation was announced.
    private long generation;
    /// The `host:port` of the last known leader.
    private String leader;
    /// Indicates that a session with the leader is established.
    private boolean isOpen;
    /// The address of another live host with this node's identity, as after cloning a disk.
    private Optional<String> otherHost = Optional.empty();
    /// The time at which an unreachable leader counts as lost; empty before the agent starts.
    private Optional<Deadline> reconnectDeadline = Optional.empty();
    /// Limits how long the agent dials only the leader that this node's Raft member knows. After this deadline,
    /// the agent tries all managers.
    private Deadline logTrustDeadline = Deadline.after(LOG_TRUST_PERIOD);

    /// Creates the state of a node that has no session yet.
    ///
    /// @param onChange the callback for changes; must not block
    LeaderContact(MembershipFile.Details stored, Runnable onChange) {
        managers = stored.managers();
        backoffMax = stored.backoffMax();
        leader = managers.getFirst();
        this.onChange = onChange;
    }

    /// Returns the current session state, with the data last received from the leader.
    synchronized ContactState snapshot() {
        Session disconnectedState = reconnectDeadline
                .map(end -> end.isOver() ? Session.LOST : Session.SEEKING)
                .orElse(Session.STOPPED);
        Session session = isOpen ? Session.OPEN : disconnectedState;
        Session effectiveSession = otherHost.isPresent() ? Session.REFUSED : session;
        return new ContactState(orders, trust, managers, backoffMax, generation, effectiveSession, leader, otherHost);
    }

    /// Records that the agent is looking for the leader, after the agent's start or the end of a session.
    synchronized void onConnecting() {
        if (isOpen || reconnectDeadline.isEmpty()) {
            reconnectDeadline = Optional.of(Deadline.after(RECONNECT_TIMEOUT));
            onLeaderChanged();
        }
        isOpen = false;
    }

    /// Directs the agent to the new leader after an election. For a limited time, the agent connects only to the
    /// leader that the local Raft member knows.
    synchronized void onLeaderChanged() {
        logTrustDeadline = Deadline.after(LOG_TRUST_PERIOD);
    }

    /// Returns whether the local Raft member is still trusted to know the current leader. While true, the agent
    /// connects only to that leader, rather than trying all managers.
    synchronized boolean trustsLog() {
        return !logTrustDeadline.isOver();
    }

    /// Handles a new desired state from the leader: stores this node's requested swarm role, the root CAs, the
    /// manager addresses and the backoff. Also marks the session as open.
    synchronized void onOrdersReceived(String leaderAddress, Assignments assignments) {
        ContactState before = snapshot();
        leader = leaderAddress;
        isOpen = true;
        orders = assignments.membership();
        trust = assignments.trust();
        managers = assignments.managers().isEmpty() ? managers : assignments.managers();
        backoffMax = assignments.backoffMax();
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

    /// Adds `host:port` addresses to the known managers, without duplicates.
    synchronized void addManagers(Collection<String> more) {
        managers = Stream.concat(managers.stream(), more.stream()).distinct().toList();
    }
}
