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

    void forget() {
        known.clear();
    }

    private Progress of(MemberId member) {
        return known.computeIfAbsent(member, _ -> new Progress(replica.copy().length(), replica.now()));
    }

    boolean isAnswering(MemberId member) {
        Progress other = known.get(member);
        return other != null && other.answered.plus(Replica.LONGEST_SILENCE).isAfter(replica.now());
    }

    /// Unlike [#isAnswering], false until its first answer.
    boolean isReachable(MemberId member) {
        Progress other = known.get(member);
        return other != null
                && other.hasAnswered
                && other.answered.plus(Voters.SILENCE_LIMIT).isAfter(replica.now());
    }

    /// The number of entries that a member certainly has.
    int matched(MemberId member) {
        Progress other = known.get(member);
        return other == null ? 0 : other.matched;
    }

    void has(MemberId member, int length) {
        Progress other = of(member);
        other.matched = Math.max(other.matched, length);
    }

    void send(boolean isHeartbeat) {
        receivers().filter(member -> !member.equals(replica.id())).forEach(member -> send(member, isHeartbeat));
    }

    private Stream<MemberId> receivers() {
        return Stream.concat(replica.members().stream(), replica.leaderState().replacement().staged().stream())
                .distinct();
    }

    private void send(MemberId to, boolean isHeartbeat) {
        Progress other = of(to);
        Optional<Replica> called = all.of(to.node()).filter(found -> found.id().equals(to));
        if (replica.role() != Role.LEADER
                || other.isAsked
                || called.isEmpty()
                || (!isHeartbeat && other.next >= replica.copy().length())) {
            return;
        }
        Optional<LogEncryption.Snapshot> snapshot = replica.sealing().missing(other.next);
        if (snapshot.isPresent() && receivers().noneMatch(to::equals)) {
            // The stream has ended because the receiver is no longer a member, or was given up.
            return;
        }
        other.isAsked = true;
        call(to, called.get(), AppendRequest.after(other.next, snapshot, replica));
    }

    private void call(MemberId to, Replica called, AppendRequest sent) {
        all.network()
                .<AppendRequest.Response>call(
                        replica.manager().machine(),
                        called.manager().machine(),
                        reply -> called.entrance()
                                .called(
                                        replica.id().node(),
                                        () -> reply.accept(
                                                called.take(replica.id().node(), sent))),
                        response -> answered(to, sent.term(), response),
                        _ -> replica.later(RESEND_DELAY, () -> {
                            if (replica.leads(sent.term())) {
                                of(to).isAsked = false;
                                send(to, true);
                            }
                        }));
    }

    private void answered(MemberId by, long inTerm, AppendRequest.Response response) {
        if (!replica.leads(inTerm)) {
            return;
        }
        Progress other = of(by);
        other.isAsked = false;
        other.answered = replica.now();
        other.hasAnswered = true;
        replica.sealing().committed(by, response.committed());
        if (response.term() > replica.term()) {
            replica.follow(response.term(), Optional.empty());
            return;
        }
        other.next = Math.min(response.matched(), replica.copy().length());
        if (response.isWell()) {
            other.matched = Math.max(other.matched, response.matched());
            replica.leaderState().commit();
        }
        send(by, !response.isWell());
    }
}
