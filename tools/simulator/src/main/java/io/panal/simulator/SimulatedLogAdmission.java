package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.member.LogAdmission;
import io.panal.core.member.MemberId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Admits or drops the Raft calls to a simulated member, as [LogAdmission] decides. A valid certificate does not
/// suffice, because a certificate outlives a membership.
final class SimulatedLogAdmission {
    /// All members of the simulated Raft group.
    private final RaftGroup replicas;
    /// The Raft member whose incoming calls are filtered.
    private final Replica replica;
    /// The production logic that decides which nodes may send Raft calls.
    private LogAdmission admission = new LogAdmission(Set.of());

    SimulatedLogAdmission(RaftGroup replicas, Replica replica) {
        this.replicas = replicas;
        this.replica = replica;
    }

    /// Allows Raft calls to this joining node from the members that the leader has listed.
    void introduceMembers(List<MemberId> members) {
        admission.setMembersAtJoin(nodes(members));
    }

    /// Discards the cached knowledge of which nodes may send Raft calls.
    void reset() {
        admission = new LogAdmission(Set.of());
    }

    /// Returns the node IDs of the given Raft members.
    private static Set<Id<Node>> nodes(List<MemberId> members) {
        Set<Id<Node>> nodes = new TreeSet<>();
        members.forEach(member -> nodes.add(member.node()));
        return nodes;
    }

    /// Runs the handler of an incoming Raft RPC, or drops the RPC if the caller is not authorized as a member. May
    /// ask the other members for a newer member list.
    void onCall(Id<Node> caller, Runnable handler) {
        if (!replica.isOpen()) {
            return;
        }
        Set<Id<Node>> nodes = nodes(replica.members());
        boolean isMember = replica.members().contains(replica.id());
        var known = new LogAdmission.LocalMembers(
                replica.log().indexOfMembers(), nodes, isMember, nodes.size(), replica.leader());
        LogAdmission.Verdict verdict =
                admission.checkCaller(caller, known, replica.log().length() == 0, replica.now());
        if (verdict.shouldQueryMembers()) {
            nodes.stream().filter(node -> !node.equals(replica.id().node())).forEach(this::queryMembership);
        }
        if (verdict.isAdmitted()) {
            handler.run();
        }
    }

    /// Asks another node for the committed Raft membership, to update the set of allowed callers.
    private void queryMembership(Id<Node> other) {
        replicas.of(other)
                .ifPresent(peer -> replicas.network()
                        .<LogAdmission.PeerMembers>call(
                                replica.manager().machine(),
                                peer.manager().machine(),
                                reply -> peer.admission().stableMembership().ifPresent(reply),
                                membership -> admission.onPeerMembers(membership, replica.now()),
                                _ -> {}));
    }

    /// Returns this member's committed Raft membership; empty while stopped or during a membership change.
    private Optional<LogAdmission.PeerMembers> stableMembership() {
        return replica.isOpen() && replica.log().isMembershipStable()
                ? Optional.of(new LogAdmission.PeerMembers(replica.log().indexOfMembers(), nodes(replica.members())))
                : Optional.empty();
    }
}
