package io.panal.core.manager;

import io.panal.core.agent.LoadReport;
import io.panal.core.agent.Report;
import io.panal.core.agent.VolumeReports;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.manager.control.Command;
import io.panal.core.model.Id;
import io.panal.core.model.Membership;
import io.panal.core.model.Node;
import io.panal.core.model.Voters;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// An event for a manager.
public sealed interface ManagerEvent {
    /// This node has become the leader. The view contains everything that was committed before.
    ///
    /// @param chance random values for the whole term
    /// @param idleTime a lower bound for the time since an earlier leader proposed a batch that was committed
    record Led(long term, View view, Id<Node> self, RandomSeeds chance, Duration idleTime) implements ManagerEvent {
        public Led(long term, View view, Id<Node> self, RandomSeeds chance) {
            this(term, view, self, chance, Duration.ZERO);
        }
    }

    /// @param names seed for the ids of tasks
    /// @param secrets seed for keys: at least 256 unpredictable bits, in any encoding
    record RandomSeeds(long names, String secrets) {}

    /// This node no longer leads. The manager answers waiting requests as unavailable, and drops everything that
    /// is not in the state.
    record Deposed() implements ManagerEvent {}

    /// @param request identifies the request in the reply
    record Asked(long request, Command command) implements ManagerEvent {}

    /// The batch is committed; the view is the state after it.
    record Committed(long batch, View view) implements ManagerEvent {}

    /// The batch may or may not be committed, because this node may have lost the lead.
    record Abandoned(long batch, String reason) implements ManagerEvent {}

    /// The batch is not committed, because it is larger than the log allows.
    record TooLarge(long batch) implements ManagerEvent {}

    /// What a node says is input, not an invariant: an exception over it ends only that node's session.
    sealed interface FromNode extends ManagerEvent {
        Id<Node> node();
    }

    /// A node's agent has connected. This ends the node's earlier session.
    record SessionOpened(
            Id<Node> node,
            String session,
            Node.Description description,
            String address,
            Optional<Membership.Report> report)
            implements FromNode {
        public SessionOpened(Id<Node> node, String session, Node.Description description, String address) {
            this(node, session, description, address, Optional.empty());
        }
    }

    record MembershipReported(Id<Node> node, String session, Membership.Report report) implements FromNode {}

    record HeartbeatReceived(Id<Node> node, String session) implements FromNode {}

    record Reported(Id<Node> node, String session, List<Report> reports) implements FromNode {
        public Reported {
            reports = List.copyOf(reports);
        }
    }

    record LeasesRequested(Id<Node> node, String session, LeaseRequest request) implements FromNode {}

    record LoadReported(Id<Node> node, String session, LoadReport report) implements FromNode {}

    record VolumesReported(Id<Node> node, String session, VolumeReports reports) implements FromNode {}

    /// The node's kernel matches the orders of this generation.
    record Connected(Id<Node> node, String session, long generation) implements FromNode {}

    /// The node's daemon stops, but its containers continue.
    record Paused(Id<Node> node, String session) implements FromNode {}

    /// The connection has ended. The node may connect again before it counts as down.
    record SessionClosed(Id<Node> node, String session) implements ManagerEvent {}

    /// How long ago the kernels of other nodes' hosts last answered. Kernels answer even if the host is busy. This
    /// event arrives a few times a second while one of them does not answer.
    ///
    /// @param ago for all nodes that are connected to this one, or were connected when they became silent
    record KernelsAnswered(Map<Id<Node>, Duration> ago) implements ManagerEvent {
        public KernelsAnswered {
            ago = Collections.unmodifiableSortedMap(new TreeMap<>(ago));
        }
    }

    /// News about the log's members.
    sealed interface OfMembers extends ManagerEvent {}

    /// Comes before [Led], and after each change while this node leads.
    record MembersSeen(Voters voters) implements OfMembers {}

    /// A node runs a log, and asks for a vote.
    ///
    /// @param newestKey the number of the newest data key that it has
    record MemberOffered(Id<Node> node, String member, int newestKey) implements OfMembers {}

    record RollCalled(Set<Id<Node>> answered) implements OfMembers {}

    record ChangeEnded(boolean isDone) implements OfMembers {}

    /// Somebody set the host's clock.
    ///
    /// @param by new minus old reading; negative if the clock was set back
    record ClockJumped(Duration by) implements ManagerEvent {}

    /// The time returned by `wakeAt` has come.
    record Woken() implements ManagerEvent {}
}
