package io.panal.simulator;

import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.MemberId;
import io.panal.core.model.Voters;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The progress of the log's members, as their leader knows it, and the entries that it sends them.
final class Followers {
    private static final Duration RESEND_DELAY = Duration.ofMillis(500);

    private final RaftGroup all;
    private final Replica replica;
    private final Map<MemberId, Progress> known = new TreeMap<>();

    private static final class Progress {
        private int next;
        private int matched;
        private Instant answered;
        private boolean isAsked;
        private boolean hasAnswered;

        Progress(int next, Instant now) {
            this.next = next;
            this.answered = now;
        }
    }

    Followers(RaftGroup all, Replica replica) {
        this.all = all;
        this.replica = replica;
    }

    void clear() {
        known.clear();
    }

    private Progress progressOf(MemberId member) {
        return known.computeIfAbsent(member, _ -> new Progress(replica.log().length(), replica.now()));
    }

    boolean isResponsive(MemberId member) {
        Progress other = known.get(member);
        return other != null && other.answered.plus(Replica.LONGEST_SILENCE).isAfter(replica.now());
    }

    /// Unlike [#isResponsive], false until its first answer.
    boolean isReachable(MemberId member) {
        Progress other = known.get(member);
        return other != null
                && other.hasAnswered
                && other.answered.plus(Voters.SILENCE_LIMIT).isAfter(replica.now());
    }

    /// The number of entries that a member certainly has.
    int matchIndex(MemberId member) {
        Progress other = known.get(member);
        return other == null ? 0 : other.matched;
    }

    void advanceMatchIndex(MemberId member, int length) {
        Progress other = progressOf(member);
        other.matched = Math.max(other.matched, length);
    }

    void replicate(boolean isHeartbeat) {
        receivers().filter(member -> !member.equals(replica.id())).forEach(member -> replicateTo(member, isHeartbeat));
    }

    private Stream<MemberId> receivers() {
        return Stream.concat(replica.members().stream(), replica.leaderState().reconfiguration().staged().stream())
                .distinct();
    }

    private void replicateTo(MemberId to, boolean isHeartbeat) {
        Progress other = progressOf(to);
        Optional<Replica> called = all.of(to.node()).filter(found -> found.id().equals(to));
        if (replica.role() != Role.LEADER
                || other.isAsked
                || called.isEmpty()
                || (!isHeartbeat && other.next >= replica.log().length())) {
            return;
        }
        Optional<LogEncryption.Snapshot> snapshot = replica.encryption().snapshotFor(other.next);
        if (snapshot.isPresent() && receivers().noneMatch(to::equals)) {
            // The stream has ended because the receiver is no longer a member, or was given up.
            return;
        }
        other.isAsked = true;
        sendAppendRequest(to, called.get(), AppendRequest.forFollower(other.next, snapshot, replica));
    }

    private void sendAppendRequest(MemberId to, Replica called, AppendRequest sent) {
        all.network()
                .<AppendRequest.Response>call(
                        replica.manager().machine(),
                        called.manager().machine(),
                        reply -> called.admission()
                                .onCall(
                                        replica.id().node(),
                                        () -> reply.accept(
                                                called.onAppendRequest(replica.id().node(), sent))),
                        response -> onAppendResponse(to, sent.term(), response),
                        _ -> replica.schedule(RESEND_DELAY, () -> {
                            if (replica.leads(sent.term())) {
                                progressOf(to).isAsked = false;
                                replicateTo(to, true);
                            }
                        }));
    }

    private void onAppendResponse(MemberId by, long inTerm, AppendRequest.Response response) {
        if (!replica.leads(inTerm)) {
            return;
        }
        Progress other = progressOf(by);
        other.isAsked = false;
        other.answered = replica.now();
        other.hasAnswered = true;
        replica.encryption().recordCommitIndex(by, response.committed());
        if (response.term() > replica.term()) {
            replica.becomeFollower(response.term(), Optional.empty());
            return;
        }
        other.next = Math.min(response.matched(), replica.log().length());
        if (response.isSuccess()) {
            other.matched = Math.max(other.matched, response.matched());
            replica.leaderState().advanceCommitIndex();
        }
        replicateTo(by, !response.isSuccess());
    }
}
