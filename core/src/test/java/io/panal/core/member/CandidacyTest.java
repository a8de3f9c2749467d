package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.member.Candidacy.Effect;
import io.panal.core.member.Candidacy.Event;
import io.panal.core.member.Candidacy.ForgetLeader;
import io.panal.core.member.Candidacy.QueryRaftStatus;
import io.panal.core.member.Candidacy.ProbeLeader;
import io.panal.core.member.Candidacy.ProbeResult;
import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.Candidacy.RaftStatus;
import io.panal.core.member.Candidacy.StartElection;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CandidacyTest {
    private static final Id<Node> A = new Id<>("a");
    private static final Id<Node> B = new Id<>("b");
    private static final Id<Node> C = new Id<>("c");
    private static final List<Id<Node>> ALL = List.of(A, B, C);

    private Instant now = Instant.EPOCH.plusSeconds(100);
    private Candidacy member = new Candidacy(B);
    private RaftStatus engine = following(A, Duration.ZERO);

    private static RaftStatus following(Id<Node> leader, Duration silence) {
        return new RaftStatus(Role.FOLLOWER, Optional.of(leader), silence, ALL);
    }

    private static RaftStatus leaderless() {
        return new RaftStatus(Role.FOLLOWER, Optional.empty(), Duration.ZERO, ALL);
    }

    /// Returns the effects of an event, and answers each [Candidacy.QueryRaftStatus].
    private List<Effect> hear(Event event) {
        List<Effect> desired = new ArrayList<>();
        for (Effect effect : member.on(event, now)) {
            if (effect instanceof ForgetLeader) {
                engine = leaderless();
            }
            desired.addAll(effect instanceof QueryRaftStatus ? hear(engine) : List.of(effect));
        }
        return desired;
    }

    /// Wakes the member at each time that it asks for.
    private List<Effect> pass(Duration time) {
        Instant end = now.plus(time);
        List<Effect> desired = new ArrayList<>();
        while (member.wakeAt().filter(at -> !at.isAfter(end)).isPresent()) {
            Instant at = member.wakeAt().orElseThrow();
            now = at.isAfter(now) ? at : now;
            desired.addAll(hear(new Candidacy.Woken()));
        }
        now = end;
        return desired;
    }

    @Test
    void aFollowerWaitsForNothing() {
        assertThat(hear(engine)).isEmpty();
        assertThat(member.wakeAt()).isEmpty();
    }

    @Test
    void theFirstInOrderSucceedsALeaderWhoseProcessIsGoneAtOnce() {
        hear(engine);

        assertThat(hear(new Candidacy.StreamEnded(A))).containsExactly(new ProbeLeader(A));
        assertThat(hear(new Candidacy.LeaderProbed(A, ProbeResult.REFUSES)))
                .containsExactly(new ForgetLeader(A), new StartElection());
    }

    @Test
    void aStreamThatEndsWhileItsProcessListensIsNoDeath() {
        hear(engine);
        hear(new Candidacy.StreamEnded(A));

        hear(new Candidacy.LeaderProbed(A, ProbeResult.LISTENS));
        assertThat(pass(Candidacy.FIRST_PROBE_PAUSE)).containsExactly(new ProbeLeader(A));
        hear(new Candidacy.StreamBegan(A));
        assertThat(pass(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void oneLostPacketIsNoDeath() {
        hear(engine);
        hear(new Candidacy.StreamEnded(A));

        hear(new Candidacy.LeaderProbed(A, ProbeResult.SILENT));
        assertThat(pass(Duration.ZERO)).containsExactly(new ProbeLeader(A));
        assertThat(hear(new Candidacy.LeaderProbed(A, ProbeResult.SILENT)))
                .containsExactly(new ForgetLeader(A), new StartElection());
    }

    @Test
    void noElectionStartsWhenTheLostLeaderReturns() {
        hear(engine);
        hear(new Candidacy.StreamEnded(A));
        hear(new Candidacy.LeaderProbed(A, ProbeResult.REFUSES));

        engine = following(A, Duration.ZERO);
        assertThat(hear(engine)).containsExactly(new ProbeLeader(A));
        hear(new Candidacy.LeaderProbed(A, ProbeResult.LISTENS));
        assertThat(pass(Duration.ofMinutes(1))).containsOnly(new ProbeLeader(A));
    }

    @Test
    void aPreVoteDoesNotDeposeALeaderThatListens() {
        hear(engine);

        assertThat(hear(new Candidacy.PreVoteRequested(C))).containsExactly(new ProbeLeader(A));
        assertThat(hear(new Candidacy.LeaderProbed(A, ProbeResult.LISTENS)))
                .containsExactly(new Candidacy.RespondToPreVotes());
    }

    @Test
    void aFollowerForgetsADeadLeaderBeforeItAnswersAPreVote() {
        hear(engine);
        hear(new Candidacy.PreVoteRequested(C));

        assertThat(hear(new Candidacy.LeaderProbed(A, ProbeResult.SILENT))).isEmpty();
        assertThat(pass(Duration.ZERO)).containsExactly(new ProbeLeader(A));
        assertThat(hear(new Candidacy.LeaderProbed(A, ProbeResult.SILENT)))
                .containsExactly(new ForgetLeader(A), new Candidacy.RespondToPreVotes());
    }

    @Test
    void aMemberThatFollowsNobodyAnswersAPreVoteAtOnce() {
        for (RaftStatus state : List.of(leaderless(), new RaftStatus(Role.LEADER, Optional.of(B), Duration.ZERO, ALL))) {
            engine = state;
            hear(engine);

            assertThat(hear(new Candidacy.PreVoteRequested(C))).containsExactly(new Candidacy.RespondToPreVotes());
        }
    }

    @Test
    void aSilentLeaderIsProbed() {
        engine = following(A, Candidacy.SILENCE_LIMIT.plusMillis(1));

        assertThat(hear(engine)).containsExactly(new ProbeLeader(A));
        engine = following(A, Duration.ZERO);
        assertThat(hear(engine)).isEmpty();
        hear(new Candidacy.LeaderProbed(A, ProbeResult.REFUSES));
        assertThat(pass(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void membersStartElectionsInTheOrderOfTheirIds() {
        member = new Candidacy(C);
        hear(engine);
        hear(new Candidacy.StreamEnded(A));
        hear(new Candidacy.LeaderProbed(A, ProbeResult.REFUSES));

        assertThat(pass(Candidacy.FIRST_TURN.minusMillis(1))).isEmpty();
        assertThat(pass(Duration.ofMillis(1))).containsExactly(new StartElection());
    }

    @Test
    void aRequestForAVotePostponesTheOwnElection() {
        member = new Candidacy(C);
        hear(engine);
        hear(new Candidacy.StreamEnded(A));
        hear(new Candidacy.LeaderProbed(A, ProbeResult.REFUSES));
        pass(Candidacy.FIRST_TURN.minusMillis(1));

        hear(new Candidacy.VoteRequested(B));
        engine = leaderless();
        assertThat(pass(Candidacy.FIRST_TURN)).isEmpty();
        engine = following(B, Duration.ZERO);
        assertThat(pass(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void aLeaderThatStepsDownDoesNotCompeteWithItsSuccessor() {
        member = new Candidacy(A);
        engine = new RaftStatus(Role.LEADER, Optional.of(A), Duration.ZERO, ALL);
        hear(engine);

        hear(new Candidacy.VoteRequested(B));
        engine = leaderless();
        assertThat(hear(engine)).isEmpty();
        assertThat(pass(Candidacy.FIRST_TURN)).isEmpty();
    }

    @Test
    void roundsGetLongerUntilAVotesWayFitsIntoATurn() {
        engine = leaderless();
        hear(engine);
        List<Duration> pauses = new ArrayList<>();
        Instant last = now;
        for (int round = 0; round < 6; round++) {
            while (!pass(Duration.ofMillis(10)).contains(new StartElection())) {
                assertThat(now).isBefore(last.plusSeconds(60));
                boolean isCounting = round > 0 && now.isBefore(last.plus(Candidacy.FIRST_TURN.multipliedBy(2)));
                engine = isCounting ? new RaftStatus(Role.CANDIDATE, Optional.empty(), Duration.ZERO, ALL) : leaderless();
            }
            pauses.add(Duration.between(last, now));
            last = now;
        }

        assertThat(pauses).isSorted();
        assertThat(pauses.getLast()).isGreaterThan(Candidacy.LONGEST_TURN.multipliedBy(2));
    }

    @Test
    void aSingleMemberStartsAnElectionAtOnceAndANonMemberNever() {
        member = new Candidacy(A);
        engine = new RaftStatus(Role.FOLLOWER, Optional.empty(), Duration.ZERO, List.of(A));
        assertThat(hear(engine)).containsExactly(new StartElection());

        member = new Candidacy(C);
        hear(engine);
        assertThat(pass(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void candidateRetriesWhenAPeerReturns() {
        member = new Candidacy(A);
        engine = leaderless();
        assertThat(hear(engine)).containsExactly(new StartElection());
        assertThat(pass(Duration.ofMillis(500))).isEmpty();

        hear(new Candidacy.PeerStarted(B));
        assertThat(pass(Duration.ZERO)).containsExactly(new StartElection());
    }

    @Test
    void candidateRetriesSoonAfterAPromptRefusal() {
        engine = leaderless();
        hear(engine);

        assertThat(pass(Duration.ofSeconds(30)).stream().filter(new StartElection()::equals))
                .hasSizeGreaterThan(7);
    }

    @Test
    void aHopelessCandidateBlocksNoOtherElection() {
        engine = leaderless();
        hear(engine);
        List<Effect> desired = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            desired.addAll(pass(Candidacy.FIRST_TURN));
            hear(new Candidacy.VoteRequested(A));
        }

        assertThat(desired).contains(new StartElection());
    }

    @Test
    void theRoundsAreShortAgainWhenOthersAreHeardAfterALongSilence() {
        engine = leaderless();
        hear(engine);
        pass(Candidacy.FIRST_TURN);
        engine = new RaftStatus(Role.CANDIDATE, Optional.empty(), Duration.ZERO, ALL);
        pass(Duration.ofMinutes(2));
        engine = leaderless();

        hear(new Candidacy.VoteRequested(A));
        assertThat(pass(Candidacy.FIRST_TURN.multipliedBy(2))).containsExactly(new StartElection());
    }
}
