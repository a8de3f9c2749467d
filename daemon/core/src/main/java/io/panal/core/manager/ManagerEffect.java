package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.core.agent.Assignments;
import io.panal.core.decision.Decision;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.scaler.LoadHistory;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.manager.turn.Standstill;
import io.panal.core.store.Batch;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An action that the [Manager], which does no IO, returns for the daemon to perform.
public sealed interface ManagerEffect {
    /// Appends the batch to the Raft log if the term is unchanged. The result is a `Committed`, `Abandoned` or
    /// `TooLarge` event with the batch's number. Only one proposal is in flight at a time.
    record Propose(long term, long batch, Batch changes) implements ManagerEffect {}

    /// Sends the response to a command.
    ///
    /// @param request the request ID from [ManagerEvent.Asked]
    record Reply(long request, Response response) implements ManagerEffect {}

    /// Sends a node the complete orders (desired state) over the node's session.
    record Assign(Id<Node> node, String session, Assignments assignments) implements ManagerEffect {}

    /// Sends a node the renewed leases (time-limited permissions to run) for its tasks with split-brain
    /// protection.
    record Grant(String session, LeaseGrant leases) implements ManagerEffect {}

    /// Ends the session of a node that is unknown, removed or unresponsive.
    record EndSession(Id<Node> node, String session, String reason) implements ManagerEffect {}

    /// An operation on the Raft membership; only one runs at a time. Each membership change results in a
    /// `MembersSeen` event and then a `ChangeEnded` event.
    sealed interface OfMembers extends ManagerEffect {}

    /// Checks which Raft members are alive: appends an empty entry, and waits a few seconds until a majority of
    /// `members` has the entry. The result is a `RollCalled` event.
    record CallRoll(List<Id<Node>> members) implements OfMembers {}

    /// Adds a voting member to the Raft group.
    ///
    /// @param member the ID of the new member's Raft log
    /// @param address the member's address as `host:port`
    /// @param newestKey the number of the newest log encryption key that the member has
    record AddMember(String member, String address, int newestKey) implements OfMembers {}

    /// Removes a node from the Raft group.
    record RemoveMember(Id<Node> node) implements OfMembers {}

    /// Transfers the Raft leadership to another member.
    record HandOver(Id<Node> to) implements OfMembers {}

    /// Publishes the load histories of autoscaled services for clients to query, replacing the previous histories.
    record Measured(Map<Id<Service>, LoadHistory> services) implements ManagerEffect {}

    /// Publishes the request statistics of the routes for clients and for the list of problems, replacing the
    /// previous statistics.
    record Counted(Map<RouteTraffic.Key, RouteHistory> routes) implements ManagerEffect {}

    /// Logs a decision of the leader, after the batch with the decision is committed.
    record Decided(Decision decision) implements ManagerEffect {}

    /// Logs an exception from which the leader has recovered.
    record Survived(Quarantine.Fault fault) implements ManagerEffect {}

    /// Reports the services that the leader has stopped reconciling, each with the reason, for the swarm's list
    /// of problems. Replaces the previous report.
    record SetAside(Map<Id<Service>, String> services) implements ManagerEffect {}

    /// Reports that the leader's turns keep failing, for the swarm's list of problems; empty once they succeed.
    record Stalled(Optional<Standstill> standstill) implements ManagerEffect {}
}
