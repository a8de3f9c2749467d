package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CommandRetries;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.member.LeaderRequest.SendToLeader;
import io.panal.core.member.LeaderRequest.AwaitLeader;
import io.panal.core.member.LeaderRequest.AwaitView;
import io.panal.core.member.LeaderRequest.Effect;
import io.panal.core.member.LeaderRequest.End;
import io.panal.core.member.LeaderRequest.Event;
import io.panal.core.model.Id;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaderRequestTest {
    private static final Instant BEGIN = Instant.EPOCH;
    private static final Instant DEADLINE = BEGIN.plusSeconds(20);
    private static final Command HARMLESS = new Command.RemoveService(new Id<>("web"));
    private static final Command ONCE = new Command.FarewellNode(new Id<>("node"));
    private static final Response MISSING = new Response.Missing("service web not found");

    private Instant now = BEGIN;
    private LeaderRequest request = LeaderRequest.toDo(HARMLESS, DEADLINE);

    private Effect hear(Event event) {
        return request.on(event, now).getFirst();
    }

    @Test
    void anAnswerIsGivenWhenThisManagersViewShowsIt() {
        Response done = new Response.Done("web", 7, List.of());

        assertThat(hear(new LeaderRequest.Begun())).isEqualTo(new SendToLeader(Optional.of(HARMLESS)));
        assertThat(hear(new LeaderRequest.Responded(done))).isEqualTo(new AwaitView(7, DEADLINE));
        assertThat(hear(new LeaderRequest.ViewWaitEnded(View.EMPTY))).isEqualTo(new End(done));
    }

    @Test
    void whatNobodyLookedAtIsAskedForAgainWhenAnotherMayLead() {
        hear(new LeaderRequest.Begun());

        assertThat(hear(new LeaderRequest.LeaderNotReached(false))).isEqualTo(new AwaitLeader(DEADLINE));
        assertThat(hear(new LeaderRequest.LeaderWaitEnded())).isEqualTo(new SendToLeader(Optional.of(HARMLESS)));
        assertThat(hear(new LeaderRequest.LeaderNotReached(true)))
                .isInstanceOfSatisfying(
                        AwaitLeader.class, wait -> assertThat(wait.until()).isBefore(BEGIN.plusSeconds(1)));
    }

    @Test
    void whatALostLeaderMayHaveDoneIsReadFromTheNewestState() {
        hear(new LeaderRequest.Begun());
        hear(new LeaderRequest.ResponseLost());
        assertThat(hear(new LeaderRequest.LeaderWaitEnded())).isEqualTo(new SendToLeader(Optional.of(HARMLESS)));

        assertThat(hear(new LeaderRequest.Responded(MISSING))).isEqualTo(new SendToLeader(Optional.empty()));
        assertThat(hear(new LeaderRequest.Confirmed(9))).isEqualTo(new AwaitView(9, DEADLINE));
        assertThat(hear(new LeaderRequest.ViewWaitEnded(View.EMPTY)))
                .isInstanceOfSatisfying(
                        End.class, end -> assertThat(end.response()).isInstanceOf(Response.Done.class));
    }

    @Test
    void theRefusalOfASecondAttemptIsNoAnswerWithoutTheNewestState() {
        hear(new LeaderRequest.Begun());
        hear(new LeaderRequest.ResponseLost());
        hear(new LeaderRequest.LeaderWaitEnded());
        hear(new LeaderRequest.Responded(MISSING));
        now = DEADLINE;

        assertThat(hear(new LeaderRequest.LeaderNotReached(false))).isEqualTo(new End(CommandRetries.UNKNOWN));
    }

    @Test
    void whatMustNotBeDoneTwiceIsNotAskedForAgain() {
        request = LeaderRequest.toDo(ONCE, DEADLINE);
        hear(new LeaderRequest.Begun());

        assertThat(hear(new LeaderRequest.ResponseLost())).isEqualTo(new End(Responses.NO_LEADER));
    }

    @Test
    void aReadNeedsALeaderThatIsOneAndAViewAsNewAsItsOwn() {
        request = LeaderRequest.toCatchUp(DEADLINE);

        assertThat(hear(new LeaderRequest.Begun())).isEqualTo(new SendToLeader(Optional.empty()));
        assertThat(hear(new LeaderRequest.Confirmed(5))).isEqualTo(new AwaitView(5, DEADLINE));
        assertThat(hear(new LeaderRequest.ViewWaitEnded(View.EMPTY))).isEqualTo(new End(Responses.NO_LEADER));
    }

    @Test
    void timeEndsWithoutALeader() {
        request = LeaderRequest.toCatchUp(DEADLINE);
        hear(new LeaderRequest.Begun());
        hear(new LeaderRequest.LeaderNotReached(false));
        now = DEADLINE;

        assertThat(hear(new LeaderRequest.LeaderWaitEnded())).isEqualTo(new End(Responses.NO_LEADER));
    }

    @Test
    void aManagerWhoseDiskIsFullAnswersReadsOnlyWhenItIsTheOnlyOne() {
        LeaderRequest.Halted alone = new LeaderRequest.Halted("the disk is full", true);
        LeaderRequest.Halted one = new LeaderRequest.Halted("the disk is full", false);

        assertThat(hear(alone)).isEqualTo(new End(new Response.Unavailable("the disk is full")));
        request = LeaderRequest.toCatchUp(DEADLINE);
        assertThat(hear(one)).isEqualTo(new End(new Response.Unavailable("the disk is full")));
        assertThat(hear(alone))
                .isInstanceOfSatisfying(
                        End.class, end -> assertThat(end.response()).isInstanceOf(Response.Done.class));
    }
}
