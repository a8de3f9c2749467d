package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.core.member.MembershipChange.Done;
import io.panal.core.member.MembershipChange.Effect;
import io.panal.core.member.MembershipChange.End;
import io.panal.core.member.MembershipChange.Event;
import io.panal.core.member.MembershipChange.Failed;
import io.panal.core.member.MembershipChange.KeyMissing;
import io.panal.core.member.MembershipChange.ListMembers;
import io.panal.core.member.MembershipChange.MembersListed;
import io.panal.core.member.MembershipChange.NotLeader;
import io.panal.core.member.MembershipChange.Pause;
import io.panal.core.member.MembershipChange.PauseEnded;
import io.panal.core.member.MembershipChange.Replace;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Verifies the steps and retries with which a [MembershipChange] adds or removes a Raft member.
class MembershipChangeTest {
    private static final MemberId JOINER = MemberId.parse("b.2");

    private final MembershipChange adding = MembershipChange.forAddition(JOINER);
    private Instant now = Instant.EPOCH;

    private static List<MemberId> members(String... ids) {
        return Stream.of(ids).map(MemberId::parse).toList();
    }

    private Effect deliver(MembershipChange change, Event event) {
        return change.on(event, now).getFirst();
    }

    @Test
    void aNodesPreviousMembershipIsRemovedBeforeTheNewOneIsAdded() {
        assertThat(deliver(adding, new MembersListed(members("a.1", "b.1"))))
                .isEqualTo(new Replace(members("a.1", "b.1"), members("a.1")));
        assertThat(deliver(adding, new Done())).isEqualTo(new ListMembers());
        assertThat(deliver(adding, new MembersListed(members("a.1"))))
                .isEqualTo(new Replace(members("a.1"), members("a.1", "b.2")));
        assertThat(deliver(adding, new MembersListed(members("a.1", "b.2")))).isEqualTo(new End(new Done()));
    }

    @Test
    void aRemovalIsCompleteOnceTheNodeIsNoMember() {
        MembershipChange removing = MembershipChange.forRemoval(new Id<>("b"));

        assertThat(deliver(removing, new MembersListed(members("a.1", "b.1", "c.1"))))
                .isEqualTo(new Replace(members("a.1", "b.1", "c.1"), members("a.1", "c.1")));
        assertThat(deliver(removing, new MembersListed(members("a.1", "c.1")))).isEqualTo(new End(new Done()));
    }

    /// Verifies that the removal of the last member fails, because two concurrent removals must not empty the Raft
    /// group.
    @Test
    void theLastMemberIsNeverRemoved() {
        MembershipChange removing = MembershipChange.forRemoval(new Id<>("b"));

        deliver(removing, new MembersListed(members("a.1", "b.1")));
        assertThat(deliver(removing, new MembersListed(members("b.1"))))
                .isInstanceOfSatisfying(
                        End.class, end -> assertThat(end.outcome()).isInstanceOf(Failed.class));
    }

    @Test
    void aRemovalSparesANodeThatHasRejoined() {
        MembershipChange removing = MembershipChange.forRemoval(new Id<>("b"));

        deliver(removing, new MembersListed(members("a.1", "b.1")));
        assertThat(deliver(removing, new MembersListed(members("a.1", "b.2")))).isEqualTo(new End(new Done()));
    }

    /// Verifies that a stale join request does not end the node's newer membership. A request from an earlier
    /// membership may still be in progress.
    @Test
    void aStaleJoinRequestKeepsTheNewerMembership() {
        deliver(adding, new MembersListed(members("a.1")));
        assertThat(deliver(adding, new MembersListed(members("a.1", "b.3")))).isInstanceOf(End.class);
    }

    @Test
    void aFailedChangeIsRetriedForAMinute() {
        Failed failed = new Failed("another change is under way");

        assertThat(deliver(adding, failed)).isInstanceOf(Pause.class);
        assertThat(deliver(adding, new PauseEnded())).isEqualTo(new ListMembers());
        now = now.plus(Duration.ofMinutes(1));
        assertThat(deliver(adding, failed)).isEqualTo(new End(failed));
    }

    @Test
    void aMissingKeyEndsTheChangeWithoutRetry() {
        assertThat(deliver(adding, new KeyMissing())).isEqualTo(new End(new KeyMissing()));
    }

    @Test
    void aChangeOnANonLeaderEndsWithTheCurrentLeader() {
        NotLeader elsewhere = new NotLeader(Optional.of(new Id<>("c")));

        assertThat(deliver(adding, elsewhere)).isEqualTo(new End(elsewhere));
    }
}
