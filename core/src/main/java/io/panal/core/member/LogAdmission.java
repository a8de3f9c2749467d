package io.panal.core.member;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides which nodes may call this member's log. A node's certificate stays valid after the node has left the
/// log, so the certificate alone does not suffice.
///
/// A member that was offline may not know the present members. It asks the members that it knows, and uses the
/// newest answer. Only if none of them answers does it accept a node that it has never seen.
///
/// This is not an actor because it answers every call immediately, but it also receives the time as an argument.
public final class LogAdmission {
    /// How long a leader that has removed itself may still call, to receive the last answers.
    private static final Duration LEAVE_GRACE = Duration.ofSeconds(2);
    private static final Duration MEMBER_QUERY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(6);
    private static final int UNKNOWN_CALLERS_MAX = 100;

    private final Set<Id<Node>> membersAtJoin;
    private final Map<Id<Node>, Instant> departingLeaders = new TreeMap<>();
    private final Map<Id<Node>, Instant> unknownCallers = new TreeMap<>();
    private Optional<PeerMembers> newestPeerList = Optional.empty();
    private Instant lastResponseAt = Instant.MIN;
    private Instant lastQueryAt = Instant.MIN;
    private boolean hasJoined;

    /// What this member's own log says.
    ///
    /// @param index the index of the entry that lists the members
    /// @param nodes all members, including those that are joining or leaving; empty before a leader has sent the
    ///     list
    /// @param includesSelf whether this member is on the list; false while it receives the log from its beginning
    /// @param voters the number of members with a vote
    /// @param leader the leader that this member follows
    public record LocalMembers(long index, Set<Id<Node>> nodes, boolean includesSelf, int voters, Optional<Id<Node>> leader) {
        public LocalMembers {
            nodes = Collections.unmodifiableSet(new TreeSet<>(nodes));
        }
    }

    /// Another member's answer: its last committed list of members, without a change in progress.
    ///
    /// @param index the index of the entry that lists them; the highest one is the newest
    public record PeerMembers(long index, Set<Id<Node>> nodes) {
        public PeerMembers {
            nodes = Collections.unmodifiableSet(new TreeSet<>(nodes));
        }
    }

    /// @param isAdmitted whether to answer the call
    /// @param shouldQueryMembers whether to ask the known members for the present list
    public record Verdict(boolean isAdmitted, boolean shouldQueryMembers) {
        private static final Verdict YES = new Verdict(true, false);
        private static final Verdict NO = new Verdict(false, false);
    }

    /// @param membersAtJoin the members when this one joined; empty if unknown
    public LogAdmission(Set<Id<Node>> membersAtJoin) {
        this.membersAtJoin = new TreeSet<>(membersAtJoin);
    }

    /// Learns the present members from the leader. A joining member may have restarted with an old list in its
    /// log, or others may have joined before it.
    public void setMembersAtJoin(Set<Id<Node>> members) {
        membersAtJoin.clear();
        membersAtJoin.addAll(members);
        hasJoined = false;
    }

    /// @param wasMember whether the caller was ever a member, as far as this one knows
    public Verdict checkCaller(Id<Node> node, LocalMembers localMembers, boolean wasMember, Instant now) {
        hasJoined |= localMembers.includesSelf();
        if (localMembers.nodes().isEmpty() && membersAtJoin.isEmpty()) {
            // The first leader to call tells a joining member who the others are.
            return Verdict.YES;
        }
        if (!hasJoined && !membersAtJoin.isEmpty()) {
            // This member is still receiving the log, which may contain an old list of members.
            return membersAtJoin.contains(node) ? Verdict.YES : Verdict.NO;
        }
        if (localMembers.nodes().contains(node)) {
            departingLeaders.remove(node);
            unknownCallers.remove(node);
            return Verdict.YES;
        }
        if (localMembers.leader().filter(node::equals).isPresent()) {
            Instant since = departingLeaders.computeIfAbsent(node, _ -> now);
            return since.plus(LEAVE_GRACE).isAfter(now) ? Verdict.YES : Verdict.NO;
        }
        boolean isVouchedFor = newestPeerList.filter(peerList -> peerList.index() > localMembers.index())
                .filter(peerList -> peerList.nodes().contains(node))
                .isPresent();
        return isVouchedFor ? Verdict.YES : checkUnknownCaller(node, localMembers, wasMember, now);
    }

    private Verdict checkUnknownCaller(Id<Node> node, LocalMembers known, boolean wasMember, Instant now) {
        // A member with a leader has an up-to-date log. With two voters, neither can be replaced without the
        // other's vote.
        boolean isCurrent = known.leader().filter(known.nodes()::contains).isPresent() || known.voters() <= 2;
        if (isCurrent || unknownCallers.size() >= UNKNOWN_CALLERS_MAX) {
            unknownCallers.clear();
            return Verdict.NO;
        }
        Instant since = unknownCallers.computeIfAbsent(node, _ -> now);
        boolean isAsking = !lastQueryAt.plus(MEMBER_QUERY_INTERVAL).isAfter(now);
        lastQueryAt = isAsking ? now : lastQueryAt;
        boolean isAdmitted = !wasMember
                && lastResponseAt.isBefore(since)
                && !since.plus(RESPONSE_TIMEOUT).isAfter(now);
        return new Verdict(isAdmitted, isAsking);
    }

    /// Processes a known member's answer.
    public void onPeerMembers(PeerMembers peerList, Instant now) {
        lastResponseAt = now;
        if (newestPeerList.filter(previous -> previous.index() >= peerList.index()).isEmpty()) {
            newestPeerList = Optional.of(peerList);
        }
    }
}
