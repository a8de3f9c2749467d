package io.panal.simulator;

import io.panal.api.model.Voters;
import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.MemberId;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Replicates a simulated Raft leader's entries to the other members, and tracks each member's progress.
final class Followers {
    /// The delay before a failed AppendEntries request is retried.
    private static final Duration RESEND_DELAY = Duration.ofMillis(500);

    /// All members of the simulated Raft group.
    private final RaftGroup replicas;
    /// The leading Raft member, whose entries are replicated.
    private final Replica replica;
    /// The log replication progress of each Raft member.
    private final Map<MemberId, Progress> progressByMember = new TreeMap<>();

    /// The leader's replication state for a member: Raft's next and match index, and the time of the last
    /// response.
    private static final class Progress {
        /// The zero-based index of the next Raft entry to send to the follower.
        private int nextIndex;
        /// The number of log entries that the member is known to have (Raft's match index).
        private int matched;
        /// The time of the follower's last response, or of the first attempt at contact.
        private Instant lastResponseAt;
        /// Records whether an AppendEntries request to the follower awaits a response.
        private boolean hasRequestInFlight;
        /// Records whether the follower has responded at least once in this term.
        private boolean hasResponded;

        Progress(int next, Instant now) {
            this.nextIndex = next;
            this.lastResponseAt = now;
        }
    }

    Followers(RaftGroup replicas, Replica replica) {
        this.replicas = replicas;
        this.replica = replica;
    }

    /// Discards the replication progress of all members.
    void clear() {
        progressByMember.clear();
    }

    /// Returns a member's log replication progress, which is created on first use.
    private Progress progressOf(MemberId member) {
        return progressByMember.computeIfAbsent(
                member, _ -> new Progress(replica.log().length(), replica.now()));
    }

    /// Returns whether a member has responded, or was first contacted, within the longest election timeout.
    boolean isResponsive(MemberId member) {
        Progress other = progressByMember.get(member);
        return other != null
                && other.lastResponseAt.plus(Replica.ELECTION_TIMEOUT_MAX).isAfter(replica.now());
    }

    /// Returns whether a member has responded within [Voters#SILENCE_LIMIT]. Unlike [#isResponsive], returns false
    /// until the first response.
    boolean isReachable(MemberId member) {
        Progress other = progressByMember.get(member);
        return other != null
                && other.hasResponded
                && other.lastResponseAt.plus(Voters.SILENCE_LIMIT).isAfter(replica.now());
    }

    /// Returns the number of log entries that a member is known to have, or 0 for an unknown member.
    int matchIndex(MemberId member) {
        Progress other = progressByMember.get(member);
        return other == null ? 0 : other.matched;
    }

    /// Records that a member has stored at least `length` log entries.
    void advanceMatchIndex(MemberId member, int length) {
        Progress other = progressOf(member);
        other.matched = Math.max(other.matched, length);
    }

    /// Sends each follower the missing entries. A heartbeat also reaches followers that are up to date.
    void replicate(boolean isHeartbeat) {
        receivers().filter(member -> !member.equals(replica.id())).forEach(member -> replicateTo(member, isHeartbeat));
    }

    /// Returns the Raft members that get log entries, including joining members that are catching up.
    private Stream<MemberId> receivers() {
        return Stream.concat(replica.members().stream(), replica.leaderState().reconfiguration().staged().stream())
                .distinct();
    }

    /// Sends a follower the next entries or a snapshot, unless a request is in flight. An up-to-date follower gets
    /// only heartbeats.
    private void replicateTo(MemberId to, boolean isHeartbeat) {
        Progress progress = progressOf(to);
        Optional<Replica> receiver =
                replicas.of(to.node()).filter(found -> found.id().equals(to));
        if (replica.role() != Role.LEADER
                || progress.hasRequestInFlight
                || receiver.isEmpty()
                || (!isHeartbeat && progress.nextIndex >= replica.log().length())) {
            return;
        }
        Optional<LogEncryption.Snapshot> snapshot = replica.encryption().snapshotFor(progress.nextIndex);
        if (snapshot.isPresent() && receivers().noneMatch(to::equals)) {
            // The stream has ended because the receiver is no longer a member, or was given up.
            return;
        }
        progress.hasRequestInFlight = true;
        sendAppendRequest(to, receiver.get(), AppendRequest.forFollower(progress.nextIndex, snapshot, replica));
    }

    /// Sends an AppendEntries request over the simulated network, and retries after a failure.
    private void sendAppendRequest(MemberId to, Replica receiver, AppendRequest request) {
        replicas.network()
                .<AppendRequest.Response>call(
                        replica.manager().machine(),
                        receiver.manager().machine(),
                        reply -> receiver.admission()
                                .onCall(
                                        replica.id().node(),
                                        () -> reply.accept(receiver.onAppendRequest(
                                                replica.id().node(), request))),
                        response -> onAppendResponse(to, request.term(), response),
                        _ -> replica.schedule(RESEND_DELAY, () -> {
                            if (replica.leads(request.term())) {
                                progressOf(to).hasRequestInFlight = false;
                                replicateTo(to, true);
                            }
                        }));
    }

    /// Updates a follower's progress and the commit index after an AppendEntries response. Steps down on a newer
    /// term.
    private void onAppendResponse(MemberId member, long inTerm, AppendRequest.Response response) {
        if (!replica.leads(inTerm)) {
            return;
        }
        Progress progress = progressOf(member);
        progress.hasRequestInFlight = false;
        progress.lastResponseAt = replica.now();
        progress.hasResponded = true;
        replica.encryption().recordCommitIndex(member, response.committed());
        if (response.term() > replica.term()) {
            replica.becomeFollower(response.term(), Optional.empty());
            return;
        }
        progress.nextIndex = Math.min(response.matched(), replica.log().length());
        if (response.isSuccess()) {
            progress.matched = Math.max(progress.matched, response.matched());
            replica.leaderState().advanceCommitIndex();
        }
        replicateTo(member, !response.isSuccess());
    }
}
