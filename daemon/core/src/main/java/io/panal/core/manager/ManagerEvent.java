package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Voters;
import io.panal.core.agent.LoadReport;
import io.panal.core.agent.Report;
import io.panal.core.agent.VolumeReports;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// An input to the [Manager] actor: a client's command, a node's message, a result from Raft, or a clock event.
public sealed interface ManagerEvent {
    /// Signals that this node has become the Raft leader.
    ///
    /// @param view the cluster state, including everything committed in earlier terms
    /// @param seed the random seed for the IDs of the whole term, because `core` has no source of randomness
    /// @param idleTime a lower bound for the time since an earlier leader proposed a batch that was committed
    record Led(long term, View view, Id<Node> self, long seed, Duration idleTime) implements ManagerEvent {
        /// Creates the event for winning a Raft election, assuming that the previous leader may have been
        /// active until now.
        public Led(long term, View view, Id<Node> self, long seed) {
            this(term, view, self, seed, Duration.ZERO);
        }
    }

    /// Signals that this node is no longer the leader. The manager fails the waiting requests as unavailable, and
    /// drops everything outside the replicated state.
    record Deposed() implements ManagerEvent {}

    /// A request to execute a command on the cluster state.
    ///
    /// @param request the ID that correlates the request with the [ManagerEffect.Reply]
    record Asked(long request, Command command) implements ManagerEvent {}

    /// Signals that Raft has committed a proposed batch.
    ///
    /// @param view the cluster state after the batch
    record Committed(long batch, View view) implements ManagerEvent {}

    /// Signals that the outcome of a proposed batch is unknown, because this node may have lost the leadership.
    record Abandoned(long batch, String reason) implements ManagerEvent {}

    /// Signals that a proposed batch was not committed, because the batch exceeds the Raft log's size limit.
    record TooLarge(long batch) implements ManagerEvent {}

    /// A message from a node's agent. The content is untrusted input, so an exception while handling the message
    /// ends only that node's session.
    sealed interface FromNode extends ManagerEvent {
        /// Returns the ID of the node that sent the message.
        Id<Node> node();
    }

    /// Signals that a node's agent has connected to the leader. The new session ends the node's previous session.
    record SessionOpened(
            Id<Node> node,
            String session,
            Node.Description description,
            String address,
            Optional<Membership.Report> report)
            implements FromNode {
        /// Creates the event for a node that connects to the leader without a report of its Raft membership.
        public SessionOpened(Id<Node> node, String session, Node.Description description, String address) {
            this(node, session, description, address, Optional.empty());
        }
    }

    /// A node's report of the local Raft membership state, such as which Raft log the node has.
    record MembershipReported(Id<Node> node, String session, Membership.Report report) implements FromNode {}

    /// A heartbeat that shows that a node's agent is alive.
    record HeartbeatReceived(Id<Node> node, String session) implements FromNode {}

    /// A node's status reports for the tasks on that node.
    record Reported(Id<Node> node, String session, List<Report> reports) implements FromNode {
        public Reported {
            reports = List.copyOf(reports);
        }
    }

    /// A node's request for leases (time-limited permissions to run) for its tasks with split-brain protection.
    record LeasesRequested(Id<Node> node, String session, LeaseRequest request) implements FromNode {}

    /// A node's measurements of service load and route traffic.
    record LoadReported(Id<Node> node, String session, LoadReport report) implements FromNode {}

    /// A node's status reports for the volumes on that node.
    record VolumesReported(Id<Node> node, String session, VolumeReports reports) implements FromNode {}

    /// Signals that a node has applied the desired network configuration to the kernel.
    ///
    /// @param generation the sequence number of the applied desired state
    record Connected(Id<Node> node, String session, long generation) implements FromNode {}

    /// Signals that a node's daemon is stopping, while the node's containers keep running.
    record Paused(Id<Node> node, String session) implements FromNode {}

    /// Signals that a node's connection has ended. The node may reconnect before being marked as down.
    record SessionClosed(Id<Node> node, String session) implements ManagerEvent {}

    /// Reports the results of the liveness probes of other nodes' hosts, for failure detection. The probes address
    /// the kernel, which responds even on a busy host. The event arrives a few times a second while any host is
    /// unresponsive.
    ///
    /// @param ago the time since the last response, for each node that is connected to this node, or was connected
    ///     when the responses stopped
    record KernelsAnswered(Map<Id<Node>, Duration> ago) implements ManagerEvent {
        public KernelsAnswered {
            ago = Collections.unmodifiableSortedMap(new TreeMap<>(ago));
        }
    }

    /// An event about the membership of the Raft group.
    sealed interface OfMembers extends ManagerEvent {}

    /// Reports the current Raft members. Arrives before [Led], and after each change while this node is the
    /// leader.
    record MembersSeen(Voters voters) implements OfMembers {}

    /// Signals that a node has started a Raft log, and requests to become a voting member.
    ///
    /// @param newestKey the number of the newest log encryption key that the node has
    record MemberOffered(Id<Node> node, String member, int newestKey) implements OfMembers {}

    /// The result of a [ManagerEffect.CallRoll], which checks which Raft members are alive.
    ///
    /// @param answered the members that responded in time
    record RollCalled(Set<Id<Node>> answered) implements OfMembers {}

    /// Signals the end of a Raft membership change.
    ///
    /// @param isDone whether the change succeeded
    record ChangeEnded(boolean isDone) implements OfMembers {}

    /// Signals that the host's wall clock was set.
    ///
    /// @param by the new reading minus the old reading; negative if the clock was set back
    record ClockJumped(Duration by) implements ManagerEvent {}

    /// Signals that the manager's timer, requested through `wakeAt`, has expired.
    record Woken() implements ManagerEvent {}
}
