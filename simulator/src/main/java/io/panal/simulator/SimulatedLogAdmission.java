package io.panal.simulator;

import io.panal.core.member.LogAdmission;
import io.panal.core.member.MemberId;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The callers that a member of the log accepts, as [LogAdmission] decides. A certificate outlives a membership.
final class SimulatedLogAdmission {
    private final RaftGroup all;
    private final Replica replica;
    private LogAdmission admission = new LogAdmission(Set.of());

    SimulatedLogAdmission(RaftGroup all, Replica replica) {
        this.all = all;
        this.replica = replica;
    }

    /// Learns the members from a leader.
    void introduceMembers(List<MemberId> members) {
        admission.setMembersAtJoin(nodes(members));
    }

    void reset() {
        admission = new LogAdmission(Set.of());
    }

    private static Set<Id<Node>> nodes(List<MemberId> members) {
        Set<Id<Node>> nodes = new TreeSet<>();
        members.forEach(member -> nodes.add(member.node()));
        return nodes;
    }

    void onCall(Id<Node> by, Runnable response) {
        if (!replica.isOpen()) {
            return;
        }
        Set<Id<Node>> nodes = nodes(replica.members());
        boolean isIn = replica.members().contains(replica.id());
        var known =
                new LogAdmission.LocalMembers(replica.log().indexOfMembers(), nodes, isIn, nodes.size(), replica.leader());
        LogAdmission.Verdict verdict =
                admission.checkCaller(by, known, replica.log().length() == 0, replica.now());
        if (verdict.shouldQueryMembers()) {
            nodes.stream().filter(node -> !node.equals(replica.id().node())).forEach(this::queryMembership);
        }
        if (verdict.isAdmitted()) {
            response.run();
        }
    }

    private void queryMembership(Id<Node> other) {
        all.of(other)
                .ifPresent(asked -> all.network()
                        .<LogAdmission.PeerMembers>call(
                                replica.manager().machine(),
                                asked.manager().machine(),
                                reply -> asked.admission().stableMembership().ifPresent(reply),
                                said -> admission.onPeerMembers(said, replica.now()),
                                _ -> {}));
    }

    private Optional<LogAdmission.PeerMembers> stableMembership() {
        return replica.isOpen() && replica.log().isMembershipStable()
                ? Optional.of(new LogAdmission.PeerMembers(replica.log().indexOfMembers(), nodes(replica.members())))
                : Optional.empty();
    }
}
