package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.member.Candidacy.Answer;
import io.panal.core.member.Candidacy.Effect;
import io.panal.core.member.Candidacy.Event;
import io.panal.core.member.Candidacy.Forget;
import io.panal.core.member.Candidacy.Knock;
import io.panal.core.member.Candidacy.Look;
import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.Candidacy.Seen;
import io.panal.core.member.Candidacy.Stand;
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
    private Seen engine = following(A, Duration.ZERO);

    private static Seen following(Id<Node> leader, Duration silence) {
        return new Seen(Role.FOLLOWER, Optional.of(leader), silence, ALL);
    }

    private static Seen leaderless() {
        return new Seen(Role.FOLLOWER, Optional.empty(), Duration.ZERO, ALL);
    }

    /// Returns the effects of an event, and answers each [Candidacy.Look].
    private List<Effect> hear(Event event) {
        List<Effect> wanted = new ArrayList<>();
        for (Effect effect : member.on(event, now)) {
            if (effect instanceof Forget) {
                engine = leaderless();
            }
            wanted.addAll(effect instanceof Look ? hear(engine) : List.of(effect));
        }
        return wanted;
    }

    /// Wakes the member at each time that it asks for.
    private List<Effect> pass(Duration time) {
        Instant end = now.plus(time);
        List<Effect> wanted = new ArrayList<>();
        while (member.wakeAt().filter(at -> !at.isAfter(end)).isPresent()) {
            Instant at = member.wakeAt().orElseThrow();
            now = at.isAfter(now) ? at : now;
            wanted.addAll(hear(new Candidacy.Woken()));
        }
        now = end;
        return wanted;
    }

    @Test
    void whoFollowsALeaderWaitsForNothing() {
        assertThat(hear(engine)).isEmpty();
        assertThat(member.wakeAt()).isEmpty();
    }

    @Test
    void theFirstInOrderSucceedsALeaderWhoseProcessIsGoneAtOnce() {
        hear(engine);

        assertThat(hear(new Candidacy.StreamEnded(A))).containsExactly(new Knock(A));
        assertThat(hear(new Candidacy.Knocked(A, Answer.REFUSES))).containsExactly(new Forget(A), new Stand());
    }

    @Test
    void aStreamThatEndsWhileItsProcessListensIsNoDeath() {
        hear(engine);
        hear(new Candidacy.StreamEnded(A));

        hear(new Candidacy.Knocked(A, Answer.LISTENS));
        assertThat(pass(Candidacy.KNOCK_AGAIN)).containsExactly(new Knock(A));
        hear(new Candidacy.StreamBegan(A));
        assertThat(pass(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void oneLostPacketIsNoDeath() {
        hear(engine);
        hear(new Candidacy.StreamEnded(A));

        hear(new Candidacy.Knocked(A, Answer.SILENT));
        assertThat(pass(Duration.ZERO)).containsExactly(new Knock(A));
        assertThat(hear(new Candidacy.Knocked(A, Answer.SILENT))).containsExactly(new Forget(A), new Stand());
    }

    @Test
    void whoHearsTheLostLeaderAgainDoesNotStandAgain() {
        hear(engine);
        hear(new Candidacy.StreamEnded(A));
        hear(new Candidacy.Knocked(A, Answer.REFUSES));

        engine = following(A, Duration.ZERO);
        assertThat(hear(engine)).containsExactly(new Knock(A));
        hear(new Candidacy.Knocked(A, Answer.LISTENS));
        assertThat(pass(Duration.ofMinutes(1))).containsOnly(new Knock(A));
    }

    @Test
    void whoIsAskedForAPreVoteKeepsALeaderThatListens() {
        hear(engine);

        assertThat(hear(new Candidacy.PreVoteAsked(C))).containsExactly(new Knock(A));
        assertThat(hear(new Candidacy.Knocked(A, Answer.LISTENS))).containsExactly(new Candidacy.AnswerPreVotes());
    }

    @Test
    void whoIsAskedForAPreVoteForgetsADeadLeaderBeforeItAnswers() {
        hear(engine);
        hear(new Candidacy.PreVoteAsked(C));

        assertThat(hear(new Candidacy.Knocked(A, Answer.SILENT))).isEmpty();
        assertThat(pass(Duration.ZERO)).containsExactly(new Knock(A));
        assertThat(hear(new Candidacy.Knocked(A, Answer.SILENT)))
                .containsExactly(new Forget(A), new Candidacy.AnswerPreVotes());
    }

    @Test
    void whoLeadsOrHasNoLeaderAnswersAPreVoteAtOnce() {
        for (Seen state : List.of(leaderless(), new Seen(Role.LEADER, Optional.of(B), Duration.ZERO, ALL))) {
            engine = state;
            hear(engine);

            assertThat(hear(new Candidacy.PreVoteAsked(C))).containsExactly(new Candidacy.AnswerPreVotes());
        }
    }

    @Test
    void aLeaderThatFallsSilentIsKnockedAt() {
        engine = following(A, Candidacy.SILENCE.plusMillis(1));

        assertThat(hear(engine)).containsExactly(new Knock(A));
        engine = following(A, Duration.ZERO);
        assertThat(hear(engine)).isEmpty();
        hear(new Candidacy.Knocked(A, Answer.REFUSES));
        assertThat(pass(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void whoComesLaterInOrderGivesTheOthersTheirTurns() {
        member = new Candidacy(C);
        hear(engine);
        hear(new Candidacy.StreamEnded(A));
        hear(new Candidacy.Knocked(A, Answer.REFUSES));

        assertThat(pass(Candidacy.FIRST_TURN.minusMillis(1))).isEmpty();
        assertThat(pass(Duration.ofMillis(1))).containsExactly(new Stand());
    }

    @Test
    void whoIsAskedForItsVoteStandsBack() {
        member = new Candidacy(C);
        hear(engine);
        hear(new Candidacy.StreamEnded(A));
        hear(new Candidacy.Knocked(A, Answer.REFUSES));
        pass(Candidacy.FIRST_TURN.minusMillis(1));

        hear(new Candidacy.VoteAsked(B));
        engine = leaderless();
        assertThat(pass(Candidacy.FIRST_TURN)).isEmpty();
        engine = following(B, Duration.ZERO);
        assertThat(pass(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void whoGivesUpTheLeadDoesNotStandAgainstTheOneThatTakesIt() {
        member = new Candidacy(A);
        engine = new Seen(Role.LEADER, Optional.of(A), Duration.ZERO, ALL);
        hear(engine);

        hear(new Candidacy.VoteAsked(B));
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
            while (!pass(Duration.ofMillis(10)).contains(new Stand())) {
                assertThat(now).isBefore(last.plusSeconds(60));
                boolean isCounting = round > 0 && now.isBefore(last.plus(Candidacy.FIRST_TURN.multipliedBy(2)));
                engine = isCounting ? new Seen(Role.CANDIDATE, Optional.empty(), Duration.ZERO, ALL) : leaderless();
            }
            pauses.add(Duration.between(last, now));
            last = now;
        }

        assertThat(pauses).isSorted();
        assertThat(pauses.getLast()).isGreaterThan(Candidacy.LONGEST_TURN.multipliedBy(2));
    }

    @Test
    void aMemberAloneStandsAtOnceAndOneThatIsNoneNever() {
        member = new Candidacy(A);
        engine = new Seen(Role.FOLLOWER, Optional.empty(), Duration.ZERO, List.of(A));
        assertThat(hear(engine)).containsExactly(new Stand());

        member = new Candidacy(C);
        hear(engine);
        assertThat(pass(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void whoHasVainlyStoodStandsAgainWhenAnotherMemberIsThere() {
        member = new Candidacy(A);
        engine = leaderless();
        assertThat(hear(engine)).containsExactly(new Stand());
        assertThat(pass(Duration.ofMillis(500))).isEmpty();

        hear(new Candidacy.Greeted(B));
        assertThat(pass(Duration.ZERO)).containsExactly(new Stand());
    }

    @Test
    void whoseVotesAreRefusedInTimeStandsAgainSoon() {
        engine = leaderless();
        hear(engine);

        assertThat(pass(Duration.ofSeconds(30)).stream().filter(new Stand()::equals))
                .hasSizeGreaterThan(7);
    }

    @Test
    void oneThatIsNeverElectedKeepsNobodyFromStanding() {
        engine = leaderless();
        hear(engine);
        List<Effect> wanted = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            wanted.addAll(pass(Candidacy.FIRST_TURN));
            hear(new Candidacy.VoteAsked(A));
        }

        assertThat(wanted).contains(new Stand());
    }

    @Test
    void theRoundsAreShortAgainWhenOthersAreHeardAfterALongSilence() {
        engine = leaderless();
        hear(engine);
        pass(Candidacy.FIRST_TURN);
        engine = new Seen(Role.CANDIDATE, Optional.empty(), Duration.ZERO, ALL);
        pass(Duration.ofMinutes(2));
        engine = leaderless();

        hear(new Candidacy.VoteAsked(A));
        assertThat(pass(Candidacy.FIRST_TURN.multipliedBy(2))).containsExactly(new Stand());
    }
}
