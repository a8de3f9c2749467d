package io.panal.consensus.log;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Voters;
import io.panal.core.member.LogAdmission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/// Reads the Raft members and their status from Ratis's local state.
final class MemberList {
    /// The empty membership of a member that has no log.
    static final LogAdmission.LocalMembers NO_MEMBERS =
            new LogAdmission.LocalMembers(-1, Set.of(), false, 0, Optional.empty());

    private MemberList() {}

    /// Returns the committed list of Raft members; empty if there are no members or a membership change is in
    /// progress.
    static Optional<MemberSet> membership(RaftServer.Division division) {
        RaftConfiguration now = division.getRaftConf();
        boolean isSettled = now.getPreviousPeers().isEmpty()
                && now.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex();
        List<String> ids = MemberChanges.members(now).stream().map(Member::id).toList();
        return isSettled && !ids.isEmpty() ? Optional.of(new MemberSet(now.getLogEntryIndex(), ids)) : Optional.empty();
    }

    /// Returns the members in the local Raft configuration, including members that are being added or removed.
    ///
    /// @param leader the node that this member currently follows
    static LogAdmission.LocalMembers localMembership(RaftServer.Division division, Optional<String> leader) {
        RaftConfiguration now = division.getRaftConf();
        Set<Id<Node>> nodes = new TreeSet<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            now.getAllPeers(role)
                    .forEach(peer ->
                            nodes.add(new Id<>(Member.nodeOf(peer.getId().toString()))));
        }
        boolean isIn = now.getPeer(division.getId()) != null;
        return new LogAdmission.LocalMembers(
                now.getLogEntryIndex(), nodes, isIn, now.getCurrentPeers().size(), leader.map(Id::new));
    }

    /// Returns the members, the responding subset, and whether no change is in progress; `Voters.UNKNOWN` except
    /// on the leader.
    ///
    /// Ratis 3.3.0 lists a member that is being added only among the leader's replication targets.
    static Voters voters(RaftServer.Division division, long generation) {
        RaftProtos.RoleInfoProto role = division.getInfo().getRoleInfoProto();
        if (!role.hasLeaderInfo()) {
            return Voters.UNKNOWN;
        }
        Optional<MemberSet> settled = membership(division);
        List<String> names = settled.map(MemberSet::members)
                .orElseGet(() -> MemberChanges.members(division.getRaftConf()).stream()
                        .map(Member::id)
                        .toList());
        boolean isSettled = settled.isPresent();
        Set<Id<Node>> responsiveNodes =
                new TreeSet<>(Set.of(node(division.getId().toString())));
        for (RaftProtos.ServerRpcProto follower : role.getLeaderInfo().getFollowerInfoList()) {
            String name = follower.getId().getId().toStringUtf8();
            isSettled &= names.contains(name);
            if (follower.getLastRpcElapsedTimeMs() < Voters.SILENCE_LIMIT.toMillis()) {
                responsiveNodes.add(node(name));
            }
        }
        Map<Id<Node>, String> members = new TreeMap<>();
        names.forEach(name -> members.put(node(name), name));
        return new Voters(generation, members, responsiveNodes, isSettled);
    }

    /// Returns the members whose commit index, as reported to the leader, has reached the given index.
    static Set<Id<Node>> nodesCommittedUpTo(RaftServer.Division division, long index) {
        return division.getCommitInfos().stream()
                .filter(info -> info.getCommitIndex() >= index)
                .map(info -> node(info.getServer().getId().toStringUtf8()))
                .collect(Collectors.toSet());
    }

    /// Extracts the node ID from a Raft member ID.
    private static Id<Node> node(String member) {
        return new Id<>(Member.nodeOf(member));
    }
}
