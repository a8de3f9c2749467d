package io.panal.core.member;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides which nodes may send Raft calls to this member. A node's certificate stays valid after the node has
/// left the Raft group, so the certificate alone does not suffice.
///
/// A member that was offline may have an outdated member list. Such a member queries the listed members, and uses
/// the newest response. A node that was never seen before is admitted only if no listed member responds.
///
/// This class is not an actor, because every call gets an immediate verdict, but also takes the time as an
/// argument.
public final class LogAdmission {
    /// The time for which Raft calls are still accepted from a leader that has left the Raft group, so that this
    /// leader receives the last responses.
    private static final Duration LEAVE_GRACE = Duration.ofSeconds(2);
    /// The minimum interval between queries to peers for a newer Raft member list.
    private static final Duration MEMBER_QUERY_INTERVAL = Duration.ofSeconds(1);
    /// Limits the wait for other managers to confirm that an unknown Raft caller is a member. If no manager sends
    /// a member list in this time, the caller is admitted.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(6);
    /// Limits how many callers outside the Raft member list are tracked.
    private static final int UNKNOWN_CALLERS_MAX = 100;

    /// The nodes that may send Raft calls while this member is still joining; empty if unknown.
    private final Set<Id<Node>> membersAtJoin;
    /// Tracks leaders that still send Raft calls after their removal from the Raft group. The value is the time of
    /// the first such call.
    private final Map<Id<Node>, Instant> departingLeaders = new TreeMap<>();
    /// The time of the first call from each node that is not on the member list.
    private final Map<Id<Node>, Instant> unknownCallers = new TreeMap<>();
    /// The newest Raft member list that any peer has reported; empty before the first response.
    private Optional<PeerMembers> newestPeerList = Optional.empty();
    /// The time at which a peer last returned a Raft member list.
    private Instant lastResponseAt = Instant.MIN;
    /// The time at which the peers were last queried for the Raft member list.
    private Instant lastQueryAt = Instant.MIN;
    /// Indicates that the local Raft log has listed this node as a member. From then on, the log's member list
    /// decides which nodes may send Raft calls.
    private boolean hasJoined;

    /// The Raft membership according to this member's own log.
    ///
    /// @param index the index of the entry that lists the members
    /// @param nodes all members, including joining and leaving members; empty before a leader has sent the list
    /// @param includesSelf whether this member is on the list; false while the member receives the log from the
    ///     beginning
    /// @param voters the number of voting members
    /// @param leader the leader that this member follows
    public record LocalMembers(
            long index, Set<Id<Node>> nodes, boolean includesSelf, int voters, Optional<Id<Node>> leader) {
        public LocalMembers {
            nodes = Collections.unmodifiableSet(new TreeSet<>(nodes));
        }
    }

    /// The last committed member list that another member reports, without any change in progress.
    ///
    /// @param index the index of the log entry with the list; the highest index is the newest
    public record PeerMembers(long index, Set<Id<Node>> nodes) {
        public PeerMembers {
            nodes = Collections.unmodifiableSet(new TreeSet<>(nodes));
        }
    }

    /// The decision about an incoming Raft call.
    ///
    /// @param isAdmitted whether to serve the call
    /// @param shouldQueryMembers whether to query the known members for the current member list
    public record Verdict(boolean isAdmitted, boolean shouldQueryMembers) {
        /// Admits the Raft call, without querying peers for the member list.
        private static final Verdict YES = new Verdict(true, false);
        /// Rejects the Raft call, without querying peers for the member list.
        private static final Verdict NO = new Verdict(false, false);
    }

    /// Creates the admission check for a member's incoming Raft calls.
    ///
    /// @param membersAtJoin the members at the time when this member joined; empty if unknown
    public LogAdmission(Set<Id<Node>> membersAtJoin) {
        this.membersAtJoin = new TreeSet<>(membersAtJoin);
    }

    /// Sets which nodes may send Raft calls until this member has joined: the leader's current member list.
    ///
    /// The list in the local log may be outdated, because this member has restarted or other nodes have joined
    /// first.
    public void setMembersAtJoin(Set<Id<Node>> members) {
        membersAtJoin.clear();
        membersAtJoin.addAll(members);
        hasJoined = false;
    }

    /// Decides whether to serve a Raft call from `node`, and whether to query the peers for a newer member list.
    ///
    /// @param wasMember whether the caller was ever a member, according to this member's records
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
        boolean isVouchedFor = newestPeerList
                .filter(peerList -> peerList.index() > localMembers.index())
                .filter(peerList -> peerList.nodes().contains(node))
                .isPresent();
        return isVouchedFor ? Verdict.YES : checkUnknownCaller(node, localMembers, wasMember, now);
    }

    /// Decides whether to accept Raft calls from a node that is on no known member list. Three conditions must
    /// hold: the local list may be outdated, the caller was never a member, and no peer has responded in time to a
    /// query for its list.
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

    /// Records a peer's response to the query for the member list, and keeps the newest list.
    public void onPeerMembers(PeerMembers peerList, Instant now) {
        lastResponseAt = now;
        if (newestPeerList
                .filter(previous -> previous.index() >= peerList.index())
                .isEmpty()) {
            newestPeerList = Optional.of(peerList);
        }
    }
}
