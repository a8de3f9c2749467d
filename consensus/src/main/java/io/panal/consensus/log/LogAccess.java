package io.panal.consensus.log;

import io.panal.core.member.LogAdmission;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.kernel.time.Stopwatch;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Calls the [LogAdmission], which is not thread-safe, from many threads.
final class LogAccess {
    private final Stopwatch since = Stopwatch.start();
    private final LogAdmission admission;
    private final Predicate<String> wasEverMember;
    private final Runnable ask;

    /// @param introduced members when this one joined; empty if unknown
    /// @param ask asks the known members for their lists; must not block
    LogAccess(Set<String> introduced, Predicate<String> wasEverMember, Runnable ask) {
        admission = new LogAdmission(ids(introduced));
        this.wasEverMember = wasEverMember;
        this.ask = ask;
    }

    static Set<Id<Node>> ids(Set<String> nodes) {
        Set<Id<Node>> ids = new TreeSet<>();
        nodes.forEach(node -> ids.add(new Id<>(node)));
        return ids;
    }

    boolean admits(String nodeId, LogAdmission.LocalMembers known) {
        LogAdmission.Verdict verdict;
        synchronized (this) {
            verdict = admission.checkCaller(new Id<>(nodeId), known, wasEverMember.test(nodeId), now());
        }
        if (verdict.shouldQueryMembers()) {
            ask.run();
        }
        return verdict.isAdmitted();
    }

    synchronized void introduce(Set<String> members) {
        admission.setMembersAtJoin(ids(members));
    }

    /// Handles a known member's list of members.
    synchronized void onPeerMembership(MemberSet said) {
        Set<Id<Node>> nodes = new TreeSet<>();
        said.members().forEach(member -> nodes.add(new Id<>(Member.nodeOf(member))));
        admission.onPeerMembers(new LogAdmission.PeerMembers(said.index(), nodes), now());
    }

    private Instant now() {
        return Instant.EPOCH.plus(since.elapsed());
    }
}
