package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.member.Candidacy.Effect;
import io.panal.core.member.Candidacy.Event;
import io.panal.core.member.Candidacy.ForgetLeader;
import io.panal.core.member.Candidacy.ProbeLeader;
import io.panal.core.member.Candidacy.ProbeResult;
import io.panal.core.member.Candidacy.QueryRaftStatus;
import io.panal.core.member.Candidacy.RaftStatus;
import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.Candidacy.StartElection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies when a Raft member's [Candidacy] probes the leader, responds to pre-votes and starts an election.
class CandidacyTest {
    private static final Id<Node> A = new Id<>("a");
    private static final Id<Node> B = new Id<>("b");
    private static final Id<Node> C = new Id<>("c");
    private static final List<Id<Node>> ALL = List.of(A, B, C);

    private Instant now = Instant.EPOCH.plusSeconds(100);
    private Candidacy member = new Candidacy(B);
    private RaftStatus raftState = followerOf(A, Duration.ZERO);

    private static RaftStatus followerOf(Id<Node> leader, Duration silence) {
        return new RaftStatus(Role.FOLLOWER, Optional.of(leader), silence, ALL);
    }

    private static RaftStatus leaderless() {
        return new RaftStatus(Role.FOLLOWER, Optional.empty(), Duration.ZERO, ALL);
    }

    /// Delivers an event to the member and returns the effects. Responds to each [Candidacy.QueryRaftStatus] with
    /// the simulated Raft state.
    private List<Effect> deliver(Event event) {
        List<Effect> effects = new ArrayList<>();
        for (Effect effect : member.on(event, now)) {
            if (effect instanceof ForgetLeader) {
                raftState = leaderless();
            }
            effects.addAll(effect instanceof QueryRaftStatus ? deliver(raftState) : List.of(effect));
        }
        return effects;
    }

    /// Advances the time, wakes the member at each requested time, and returns the resulting effects.
    private List<Effect> advanceTime(Duration time) {
        Instant end = now.plus(time);
        List<Effect> effects = new ArrayList<>();
        while (member.wakeAt().filter(at -> !at.isAfter(end)).isPresent()) {
            Instant at = member.wakeAt().orElseThrow();
            now = at.isAfter(now) ? at : now;
            effects.addAll(deliver(new Candidacy.Woken()));
        }
        now = end;
        return effects;
    }

    @Test
    void aFollowerOfAHealthyLeaderSetsNoTimer() {
        assertThat(deliver(raftState)).isEmpty();
        assertThat(member.wakeAt()).isEmpty();
    }

    @Test
    void theFirstMemberStartsAnElectionImmediatelyWhenTheLeadersPortIsClosed() {
        deliver(raftState);

        assertThat(deliver(new Candidacy.StreamEnded(A))).containsExactly(new ProbeLeader(A));
        assertThat(deliver(new Candidacy.LeaderProbed(A, ProbeResult.REFUSES)))
                .containsExactly(new ForgetLeader(A), new StartElection());
    }

    @Test
    void aClosedStreamStartsNoElectionWhileTheLeaderListens() {
        deliver(raftState);
        deliver(new Candidacy.StreamEnded(A));

        deliver(new Candidacy.LeaderProbed(A, ProbeResult.LISTENS));
        assertThat(advanceTime(Candidacy.FIRST_PROBE_PAUSE)).containsExactly(new ProbeLeader(A));
        deliver(new Candidacy.StreamBegan(A));
        assertThat(advanceTime(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void aSingleProbeTimeoutStartsNoElection() {
        deliver(raftState);
        deliver(new Candidacy.StreamEnded(A));

        deliver(new Candidacy.LeaderProbed(A, ProbeResult.SILENT));
        assertThat(advanceTime(Duration.ZERO)).containsExactly(new ProbeLeader(A));
        assertThat(deliver(new Candidacy.LeaderProbed(A, ProbeResult.SILENT)))
                .containsExactly(new ForgetLeader(A), new StartElection());
    }

    @Test
    void noElectionStartsWhenTheLostLeaderReturns() {
        deliver(raftState);
        deliver(new Candidacy.StreamEnded(A));
        deliver(new Candidacy.LeaderProbed(A, ProbeResult.REFUSES));

        raftState = followerOf(A, Duration.ZERO);
        assertThat(deliver(raftState)).containsExactly(new ProbeLeader(A));
        deliver(new Candidacy.LeaderProbed(A, ProbeResult.LISTENS));
        assertThat(advanceTime(Duration.ofMinutes(1))).containsOnly(new ProbeLeader(A));
    }

    @Test
    void aPreVoteDoesNotDeposeALeaderThatListens() {
        deliver(raftState);

        assertThat(deliver(new Candidacy.PreVoteRequested(C))).containsExactly(new ProbeLeader(A));
        assertThat(deliver(new Candidacy.LeaderProbed(A, ProbeResult.LISTENS)))
                .containsExactly(new Candidacy.RespondToPreVotes());
    }

    @Test
    void aFollowerClearsADeadLeaderBeforeRespondingToAPreVote() {
        deliver(raftState);
        deliver(new Candidacy.PreVoteRequested(C));

        assertThat(deliver(new Candidacy.LeaderProbed(A, ProbeResult.SILENT))).isEmpty();
        assertThat(advanceTime(Duration.ZERO)).containsExactly(new ProbeLeader(A));
        assertThat(deliver(new Candidacy.LeaderProbed(A, ProbeResult.SILENT)))
                .containsExactly(new ForgetLeader(A), new Candidacy.RespondToPreVotes());
    }

    @Test
    void aMemberThatFollowsNoLeaderRespondsToAPreVoteImmediately() {
        for (RaftStatus state :
                List.of(leaderless(), new RaftStatus(Role.LEADER, Optional.of(B), Duration.ZERO, ALL))) {
            raftState = state;
            deliver(raftState);

            assertThat(deliver(new Candidacy.PreVoteRequested(C))).containsExactly(new Candidacy.RespondToPreVotes());
        }
    }

    @Test
    void aSilentLeaderIsProbed() {
        raftState = followerOf(A, Candidacy.SILENCE_LIMIT.plusMillis(1));

        assertThat(deliver(raftState)).containsExactly(new ProbeLeader(A));
        raftState = followerOf(A, Duration.ZERO);
        assertThat(deliver(raftState)).isEmpty();
        deliver(new Candidacy.LeaderProbed(A, ProbeResult.REFUSES));
        assertThat(advanceTime(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void membersStartElectionsInTheOrderOfTheirIds() {
        member = new Candidacy(C);
        deliver(raftState);
        deliver(new Candidacy.StreamEnded(A));
        deliver(new Candidacy.LeaderProbed(A, ProbeResult.REFUSES));

        assertThat(advanceTime(Candidacy.FIRST_SLOT_LENGTH.minusMillis(1))).isEmpty();
        assertThat(advanceTime(Duration.ofMillis(1))).containsExactly(new StartElection());
    }

    @Test
    void aRequestForAVotePostponesTheOwnElection() {
        member = new Candidacy(C);
        deliver(raftState);
        deliver(new Candidacy.StreamEnded(A));
        deliver(new Candidacy.LeaderProbed(A, ProbeResult.REFUSES));
        advanceTime(Candidacy.FIRST_SLOT_LENGTH.minusMillis(1));

        deliver(new Candidacy.VoteRequested(B));
        raftState = leaderless();
        assertThat(advanceTime(Candidacy.FIRST_SLOT_LENGTH)).isEmpty();
        raftState = followerOf(B, Duration.ZERO);
        assertThat(advanceTime(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void aLeaderThatStepsDownDoesNotCompeteWithItsSuccessor() {
        member = new Candidacy(A);
        raftState = new RaftStatus(Role.LEADER, Optional.of(A), Duration.ZERO, ALL);
        deliver(raftState);

        deliver(new Candidacy.VoteRequested(B));
        raftState = leaderless();
        assertThat(deliver(raftState)).isEmpty();
        assertThat(advanceTime(Candidacy.FIRST_SLOT_LENGTH)).isEmpty();
    }

    @Test
    void electionRoundsBackOffToAllowForSlowVotes() {
        raftState = leaderless();
        deliver(raftState);
        List<Duration> pauses = new ArrayList<>();
        Instant last = now;
        for (int round = 0; round < 6; round++) {
            while (!advanceTime(Duration.ofMillis(10)).contains(new StartElection())) {
                assertThat(now).isBefore(last.plusSeconds(60));
                boolean isCounting = round > 0 && now.isBefore(last.plus(Candidacy.FIRST_SLOT_LENGTH.multipliedBy(2)));
                raftState = isCounting
                        ? new RaftStatus(Role.CANDIDATE, Optional.empty(), Duration.ZERO, ALL)
                        : leaderless();
            }
            pauses.add(Duration.between(last, now));
            last = now;
        }

        assertThat(pauses).isSorted();
        assertThat(pauses.getLast()).isGreaterThan(Candidacy.SLOT_LENGTH_MAX.multipliedBy(2));
    }

    @Test
    void aSingleMemberStartsAnElectionAtOnceAndANonMemberNever() {
        member = new Candidacy(A);
        raftState = new RaftStatus(Role.FOLLOWER, Optional.empty(), Duration.ZERO, List.of(A));
        assertThat(deliver(raftState)).containsExactly(new StartElection());

        member = new Candidacy(C);
        deliver(raftState);
        assertThat(advanceTime(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void candidateRetriesWhenAPeerReturns() {
        member = new Candidacy(A);
        raftState = leaderless();
        assertThat(deliver(raftState)).containsExactly(new StartElection());
        assertThat(advanceTime(Duration.ofMillis(500))).isEmpty();

        deliver(new Candidacy.PeerStarted(B));
        assertThat(advanceTime(Duration.ZERO)).containsExactly(new StartElection());
    }

    @Test
    void candidateRetriesSoonAfterAPromptRefusal() {
        raftState = leaderless();
        deliver(raftState);

        assertThat(advanceTime(Duration.ofSeconds(30)).stream().filter(new StartElection()::equals))
                .hasSizeGreaterThan(7);
    }

    @Test
    void aCandidateThatCannotWinBlocksNoOtherElection() {
        raftState = leaderless();
        deliver(raftState);
        List<Effect> effects = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            effects.addAll(advanceTime(Candidacy.FIRST_SLOT_LENGTH));
            deliver(new Candidacy.VoteRequested(A));
        }

        assertThat(effects).contains(new StartElection());
    }

    @Test
    void theElectionBackoffResetsWhenPeersBecomeReachableAgain() {
        raftState = leaderless();
        deliver(raftState);
        advanceTime(Candidacy.FIRST_SLOT_LENGTH);
        raftState = new RaftStatus(Role.CANDIDATE, Optional.empty(), Duration.ZERO, ALL);
        advanceTime(Duration.ofMinutes(2));
        raftState = leaderless();

        deliver(new Candidacy.VoteRequested(A));
        assertThat(advanceTime(Candidacy.FIRST_SLOT_LENGTH.multipliedBy(2))).containsExactly(new StartElection());
    }
}
