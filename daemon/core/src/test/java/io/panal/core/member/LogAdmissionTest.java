package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Verifies which managers [LogAdmission] allows to make Raft calls to this member, also while this member is
/// joining or lags behind.
class LogAdmissionTest {
    private static final Optional<Id<Node>> NO_LEADER = Optional.empty();

    private Instant now = Instant.EPOCH;
    private int membershipQueries;
    private LogAdmission admission = new LogAdmission(Set.of());

    private static LogAdmission.LocalMembers localMembership(Optional<Id<Node>> leader, String... nodes) {
        return new LogAdmission.LocalMembers(10, ids(nodes), nodes.length > 0, nodes.length, leader);
    }

    private static Set<Id<Node>> ids(String... nodes) {
        return Stream.of(nodes).map(Id<Node>::new).collect(Collectors.toSet());
    }

    private boolean isAdmitted(String node, LogAdmission.LocalMembers known) {
        LogAdmission.Verdict verdict = admission.checkCaller(new Id<>(node), known, node.equals("former"), now);
        membershipQueries += verdict.shouldQueryMembers() ? 1 : 0;
        return verdict.isAdmitted();
    }

    private void receiveMembership(long index, String... nodes) {
        admission.onPeerMembers(new LogAdmission.PeerMembers(index, ids(nodes)), now);
    }

    private void advanceTime(Duration duration) {
        now = now.plus(duration);
    }

    @Test
    void aJoinerWithoutAnIntroductionAdmitsAnyManager() {
        assertThat(isAdmitted("any", localMembership(NO_LEADER))).isTrue();
    }

    @Test
    void aJoinerAdmitsOnlyTheMembersFromItsIntroduction() {
        admission = new LogAdmission(ids("a", "b"));

        assertThat(isAdmitted("a", localMembership(NO_LEADER))).isTrue();
        assertThat(isAdmitted("former", localMembership(NO_LEADER))).isFalse();
    }

    /// Verifies that a joining member admits the current members. A member that receives the log from the
    /// beginning finds outdated member lists in the log.
    @Test
    void aJoinerAdmitsCurrentMembersDespiteOldConfigurationsInItsLog() {
        admission = new LogAdmission(ids("b", "c"));
        var once = new LogAdmission.LocalMembers(3, ids("a", "b"), false, 2, NO_LEADER);

        assertThat(isAdmitted("c", once)).isTrue();
        assertThat(isAdmitted("a", once)).isFalse();
    }

    @Test
    void onlyMembersAreAdmittedWhileALeaderIsKnown() {
        var healthy = localMembership(Optional.of(new Id<>("b")), "a", "b", "c");

        assertThat(isAdmitted("b", healthy)).isTrue();
        assertThat(isAdmitted("former", healthy)).isFalse();
        assertThat(isAdmitted("new", healthy)).isFalse();
        assertThat(membershipQueries).isZero();
    }

    @Test
    void aMemberOfAGroupOfTwoRejectsWithoutQueryingPeers() {
        assertThat(isAdmitted("new", localMembership(NO_LEADER, "a", "b"))).isFalse();
        assertThat(membershipQueries).isZero();
    }

    @Test
    void aLeaderThatRemovedItselfIsAdmittedOnlyBriefly() {
        var left = localMembership(Optional.of(new Id<>("a")), "b", "c");

        assertThat(isAdmitted("a", left)).isTrue();
        advanceTime(Duration.ofSeconds(1));
        assertThat(isAdmitted("a", left)).isTrue();
        advanceTime(Duration.ofSeconds(1));
        assertThat(isAdmitted("a", left)).isFalse();
    }

    @Test
    void aPeersNewerMemberListAppliesUntilTheLocalLogCatchesUp() {
        var behind = localMembership(NO_LEADER, "a", "b", "c");
        assertThat(isAdmitted("new", behind)).isFalse();
        assertThat(membershipQueries).isOne();

        receiveMembership(12, "a", "c", "new");

        assertThat(isAdmitted("new", behind)).isTrue();
        assertThat(isAdmitted("other", behind)).isFalse();
        assertThat(isAdmitted("new", new LogAdmission.LocalMembers(12, ids("a", "b", "c"), true, 3, NO_LEADER)))
                .isFalse();
    }

    @Test
    void aRemovedMemberIsRejectedEvenIfNoPeerResponds() {
        var alone = localMembership(NO_LEADER, "a", "b", "c");
        for (int second = 0; second < 20; second++) {
            assertThat(isAdmitted("former", alone)).isFalse();
            advanceTime(Duration.ofSeconds(1));
        }
        assertThat(membershipQueries).isEqualTo(20);
    }

    @Test
    void anUnknownManagerIsAdmittedIfNoPeerResponds() {
        var alone = localMembership(NO_LEADER, "a", "b", "c");
        assertThat(isAdmitted("new", alone)).isFalse();
        advanceTime(Duration.ofSeconds(6));
        assertThat(isAdmitted("new", alone)).isTrue();

        receiveMembership(10, "a", "b", "c");
        assertThat(isAdmitted("new", alone)).isFalse();
    }
}
