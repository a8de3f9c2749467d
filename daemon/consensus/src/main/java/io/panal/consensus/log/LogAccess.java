package io.panal.consensus.log;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.member.LogAdmission;
import io.panal.kernel.time.Stopwatch;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Decides which managers may make Raft calls to this member, as a thread-safe wrapper around [LogAdmission].
final class LogAccess {
    /// The monotonic clock used when deciding which managers may make Raft calls to this member.
    private final Stopwatch uptime = Stopwatch.start();
    /// Decides which managers may make Raft calls. Guarded by this object's monitor.
    private final LogAdmission admission;
    /// Tests whether a node ID belongs to a current or previous Raft member.
    private final Predicate<String> wasEverMember;
    /// Queries the known Raft members for their member lists, without blocking.
    private final Runnable refreshMembership;

    /// Creates the access check for a member's Raft calls.
    ///
    /// @param membersAtJoin the members' node IDs when this member joined; empty if unknown
    /// @param refreshMembership the callback that queries the known members for their member lists; must not block
    LogAccess(Set<String> membersAtJoin, Predicate<String> wasEverMember, Runnable refreshMembership) {
        admission = new LogAdmission(ids(membersAtJoin));
        this.wasEverMember = wasEverMember;
        this.refreshMembership = refreshMembership;
    }

    /// Converts node IDs from strings to typed IDs.
    static Set<Id<Node>> ids(Set<String> nodes) {
        Set<Id<Node>> ids = new TreeSet<>();
        nodes.forEach(node -> ids.add(new Id<>(node)));
        return ids;
    }

    /// Returns whether a node may make Raft calls, and triggers a refresh of the member list if needed.
    boolean admits(String nodeId, LogAdmission.LocalMembers known) {
        LogAdmission.Verdict verdict;
        synchronized (this) {
            verdict = admission.checkCaller(new Id<>(nodeId), known, wasEverMember.test(nodeId), now());
        }
        if (verdict.shouldQueryMembers()) {
            refreshMembership.run();
        }
        return verdict.isAdmitted();
    }

    /// Sets which managers may send Raft calls while this manager is joining: the members that the leader has
    /// listed.
    synchronized void introduce(Set<String> members) {
        admission.setMembersAtJoin(ids(members));
    }

    /// Records the Raft member list that a known member has reported, for deciding which managers may make Raft
    /// calls to this member.
    synchronized void onPeerMembership(MemberSet peerMembers) {
        Set<Id<Node>> nodes = new TreeSet<>();
        peerMembers.members().forEach(member -> nodes.add(new Id<>(Member.nodeOf(member))));
        admission.onPeerMembers(new LogAdmission.PeerMembers(peerMembers.index(), nodes), now());
    }

    /// Returns a monotonic time, counted from this object's creation.
    private Instant now() {
        return Instant.EPOCH.plus(uptime.elapsed());
    }
}
