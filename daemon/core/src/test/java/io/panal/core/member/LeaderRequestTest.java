package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CommandRetries;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.member.LeaderRequest.AwaitLeader;
import io.panal.core.member.LeaderRequest.AwaitView;
import io.panal.core.member.LeaderRequest.Effect;
import io.panal.core.member.LeaderRequest.End;
import io.panal.core.member.LeaderRequest.Event;
import io.panal.core.member.LeaderRequest.SendToLeader;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies how a [LeaderRequest] forwards a command or a read to the leader, retries after a lost leader, and
/// times out.
class LeaderRequestTest {
    private static final Instant BEGIN = Instant.EPOCH;
    private static final Instant DEADLINE = BEGIN.plusSeconds(20);
    private static final Command IDEMPOTENT_COMMAND = new Command.RemoveService(new Id<>("web"));
    private static final Command NON_IDEMPOTENT_COMMAND = new Command.FarewellNode(new Id<>("node"));
    private static final Response MISSING = new Response.Missing("service web not found");

    private Instant now = BEGIN;
    private LeaderRequest request = LeaderRequest.forCommand(IDEMPOTENT_COMMAND, DEADLINE);

    private Effect deliver(Event event) {
        return request.on(event, now).getFirst();
    }

    @Test
    void theResponseIsReturnedOnceTheLocalViewContainsTheChange() {
        Response done = new Response.Done("web", 7, List.of());

        assertThat(deliver(new LeaderRequest.Begun())).isEqualTo(new SendToLeader(Optional.of(IDEMPOTENT_COMMAND)));
        assertThat(deliver(new LeaderRequest.Responded(done))).isEqualTo(new AwaitView(7, DEADLINE));
        assertThat(deliver(new LeaderRequest.ViewWaitEnded(View.EMPTY))).isEqualTo(new End(done));
    }

    @Test
    void anUnprocessedRequestIsRetriedWithTheNextLeader() {
        deliver(new LeaderRequest.Begun());

        assertThat(deliver(new LeaderRequest.LeaderNotReached(false))).isEqualTo(new AwaitLeader(DEADLINE));
        assertThat(deliver(new LeaderRequest.LeaderWaitEnded()))
                .isEqualTo(new SendToLeader(Optional.of(IDEMPOTENT_COMMAND)));
        assertThat(deliver(new LeaderRequest.LeaderNotReached(true)))
                .isInstanceOfSatisfying(
                        AwaitLeader.class, wait -> assertThat(wait.until()).isBefore(BEGIN.plusSeconds(1)));
    }

    @Test
    void theOutcomeAfterALostLeaderIsReadFromTheNewestState() {
        deliver(new LeaderRequest.Begun());
        deliver(new LeaderRequest.ResponseLost());
        assertThat(deliver(new LeaderRequest.LeaderWaitEnded()))
                .isEqualTo(new SendToLeader(Optional.of(IDEMPOTENT_COMMAND)));

        assertThat(deliver(new LeaderRequest.Responded(MISSING))).isEqualTo(new SendToLeader(Optional.empty()));
        assertThat(deliver(new LeaderRequest.Confirmed(9))).isEqualTo(new AwaitView(9, DEADLINE));
        assertThat(deliver(new LeaderRequest.ViewWaitEnded(View.EMPTY)))
                .isInstanceOfSatisfying(
                        End.class, end -> assertThat(end.response()).isInstanceOf(Response.Done.class));
    }

    @Test
    void aRejectedRetryHasAnUnknownOutcomeWithoutTheNewestState() {
        deliver(new LeaderRequest.Begun());
        deliver(new LeaderRequest.ResponseLost());
        deliver(new LeaderRequest.LeaderWaitEnded());
        deliver(new LeaderRequest.Responded(MISSING));
        now = DEADLINE;

        assertThat(deliver(new LeaderRequest.LeaderNotReached(false)))
                .isEqualTo(new End(CommandRetries.OUTCOME_UNKNOWN));
    }

    @Test
    void aNonIdempotentCommandIsNotRetried() {
        request = LeaderRequest.forCommand(NON_IDEMPOTENT_COMMAND, DEADLINE);
        deliver(new LeaderRequest.Begun());

        assertThat(deliver(new LeaderRequest.ResponseLost())).isEqualTo(new End(Responses.NO_LEADER));
    }

    @Test
    void aReadNeedsAConfirmedLeaderAndAViewAsNewAsTheLeaders() {
        request = LeaderRequest.forCatchUp(DEADLINE);

        assertThat(deliver(new LeaderRequest.Begun())).isEqualTo(new SendToLeader(Optional.empty()));
        assertThat(deliver(new LeaderRequest.Confirmed(5))).isEqualTo(new AwaitView(5, DEADLINE));
        assertThat(deliver(new LeaderRequest.ViewWaitEnded(View.EMPTY))).isEqualTo(new End(Responses.NO_LEADER));
    }

    @Test
    void aRequestTimesOutWithoutALeader() {
        request = LeaderRequest.forCatchUp(DEADLINE);
        deliver(new LeaderRequest.Begun());
        deliver(new LeaderRequest.LeaderNotReached(false));
        now = DEADLINE;

        assertThat(deliver(new LeaderRequest.LeaderWaitEnded())).isEqualTo(new End(Responses.NO_LEADER));
    }

    @Test
    void aManagerWithAFullDiskServesReadsOnlyIfItIsTheOnlyManager() {
        LeaderRequest.Halted alone = new LeaderRequest.Halted("the disk is full", true);
        LeaderRequest.Halted one = new LeaderRequest.Halted("the disk is full", false);

        assertThat(deliver(alone)).isEqualTo(new End(new Response.Unavailable("the disk is full")));
        request = LeaderRequest.forCatchUp(DEADLINE);
        assertThat(deliver(one)).isEqualTo(new End(new Response.Unavailable("the disk is full")));
        assertThat(deliver(alone))
                .isInstanceOfSatisfying(
                        End.class, end -> assertThat(end.response()).isInstanceOf(Response.Done.class));
    }
}
