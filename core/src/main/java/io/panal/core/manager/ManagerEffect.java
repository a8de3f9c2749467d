package io.panal.core.manager;

import io.panal.core.agent.Assignments;
import io.panal.core.decision.Decision;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.scaler.LoadHistory;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.store.Batch;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import java.util.List;
import java.util.Map;

/// Work that a manager asks its node to do.
public sealed interface ManagerEffect {
    /// Append the batch to the log, if the term is still the same. Answered by `Committed`, `Abandoned` or
    /// `TooLarge` with the batch's number. There is only one such effect at a time.
    record Propose(long term, long batch, Batch changes) implements ManagerEffect {}

    record Reply(long request, Response response) implements ManagerEffect {}

    /// Send a node all its orders.
    record Assign(Id<Node> node, String session, Assignments assignments) implements ManagerEffect {}

    /// Send a node the leases of its fenced tasks.
    record Grant(String session, LeaseGrant leases) implements ManagerEffect {}

    /// End the session of a node that is unknown, removed or silent.
    record EndSession(Id<Node> node, String session, String reason) implements ManagerEffect {}

    /// Work on the log's members, one at a time. A `MembersSeen` and then a `ChangeEnded` answer each change.
    sealed interface OfMembers extends ManagerEffect {}

    /// Write an empty entry, and wait a few seconds until a majority of these has it. Answered by `RollCalled`.
    record CallRoll(List<Id<Node>> members) implements OfMembers {}

    /// @param address host:port
    record AddMember(String member, String address, int newestKey) implements OfMembers {}

    record RemoveMember(Id<Node> node) implements OfMembers {}

    /// Make another member the leader.
    record HandOver(Id<Node> to) implements OfMembers {}

    /// Keep these for clients who ask, in place of the former ones.
    record Measured(Map<Id<Service>, LoadHistory> services) implements ManagerEffect {}

    /// Keep these for clients and for the list of problems, in place of the previous ones.
    record Counted(Map<RouteTraffic.Key, RouteHistory> routes) implements ManagerEffect {}

    /// Log a decision whose batch is committed.
    record Decided(Decision decision) implements ManagerEffect {}

    /// Log an exception after which the leader goes on.
    record Survived(Quarantine.Fault fault) implements ManagerEffect {}

    /// List these services as problems, each with its exception, in place of the previous ones.
    record SetAside(Map<Id<Service>, String> services) implements ManagerEffect {}
}
