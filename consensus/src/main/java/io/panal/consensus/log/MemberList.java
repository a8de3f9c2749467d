package io.panal.consensus.log;

import io.panal.core.member.LogAdmission;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/// Reads the list of members from a member's log.
final class MemberList {
    /// For a member without a log.
    static final LogAdmission.Known NOBODY = new LogAdmission.Known(-1, Set.of(), false, 0, Optional.empty());

    private MemberList() {}

    /// @return empty while a change of members is in progress
    static Optional<MemberSet> membership(RaftServer.Division division) {
        RaftConfiguration now = division.getRaftConf();
        boolean isSettled = now.getPreviousPeers().isEmpty()
                && now.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex();
        List<String> ids = MemberChanges.members(now).stream().map(Member::id).toList();
        return isSettled && !ids.isEmpty() ? Optional.of(new MemberSet(now.getLogEntryIndex(), ids)) : Optional.empty();
    }

    /// Includes members that are being added or removed.
    ///
    /// @param leader the node that this member follows now
    static LogAdmission.Known known(RaftServer.Division division, Optional<String> leader) {
        RaftConfiguration now = division.getRaftConf();
        Set<Id<Node>> nodes = new TreeSet<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            now.getAllPeers(role)
                    .forEach(peer ->
                            nodes.add(new Id<>(Member.nodeOf(peer.getId().toString()))));
        }
        boolean isIn = now.getPeer(division.getId()) != null;
        return new LogAdmission.Known(
                now.getLogEntryIndex(), nodes, isIn, now.getCurrentPeers().size(), leader.map(Id::new));
    }
}
