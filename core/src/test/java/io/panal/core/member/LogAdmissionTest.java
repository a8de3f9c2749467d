package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogAdmissionTest {
    private static final Optional<Id<Node>> NO_LEADER = Optional.empty();

    private Instant now = Instant.EPOCH;
    private int questions;
    private LogAdmission admission = new LogAdmission(Set.of());

    private static LogAdmission.LocalMembers known(Optional<Id<Node>> leader, String... nodes) {
        return new LogAdmission.LocalMembers(10, ids(nodes), nodes.length > 0, nodes.length, leader);
    }

    private static Set<Id<Node>> ids(String... nodes) {
        return Stream.of(nodes).map(Id<Node>::new).collect(Collectors.toSet());
    }

    private boolean admits(String node, LogAdmission.LocalMembers known) {
        LogAdmission.Verdict verdict = admission.called(new Id<>(node), known, node.equals("former"), now);
        questions += verdict.isAsking() ? 1 : 0;
        return verdict.isAdmitted();
    }

    private void hear(long index, String... nodes) {
        admission.hear(new LogAdmission.PeerMembers(index, ids(nodes)), now);
    }

    private void pass(Duration duration) {
        now = now.plus(duration);
    }

    @Test
    void whoIsJoiningHearsAnyManager() {
        assertThat(admits("any", known(NO_LEADER))).isTrue();
    }

    @Test
    void whoIsJoiningAfterAnIntroductionHearsOnlyThoseWhoWereMembersThen() {
        admission = new LogAdmission(ids("a", "b"));

        assertThat(admits("a", known(NO_LEADER))).isTrue();
        assertThat(admits("former", known(NO_LEADER))).isFalse();
    }

    /// A member that receives the log from its beginning finds old lists of members there.
    @Test
    void whoIsJoiningHearsTheMembersOfTodayWhateverItsLogSaysSoFar() {
        admission = new LogAdmission(ids("b", "c"));
        var once = new LogAdmission.LocalMembers(3, ids("a", "b"), false, 2, NO_LEADER);

        assertThat(admits("c", once)).isTrue();
        assertThat(admits("a", once)).isFalse();
    }

    @Test
    void membersAreLetInAndOthersAreNotWhileALeaderIsKnown() {
        var healthy = known(Optional.of(new Id<>("b")), "a", "b", "c");

        assertThat(admits("b", healthy)).isTrue();
        assertThat(admits("former", healthy)).isFalse();
        assertThat(admits("new", healthy)).isFalse();
        assertThat(questions).isZero();
    }

    @Test
    void oneOfTwoMembersNeedsToAskNobody() {
        assertThat(admits("new", known(NO_LEADER, "a", "b"))).isFalse();
        assertThat(questions).isZero();
    }

    @Test
    void aLeaderThatTookItselfOutIsHeardForAMomentOnly() {
        var left = known(Optional.of(new Id<>("a")), "b", "c");

        assertThat(admits("a", left)).isTrue();
        pass(Duration.ofSeconds(1));
        assertThat(admits("a", left)).isTrue();
        pass(Duration.ofSeconds(1));
        assertThat(admits("a", left)).isFalse();
    }

    @Test
    void whoeverTheNewerMembersNameIsLetInUntilTheLogSaysSoItself() {
        var behind = known(NO_LEADER, "a", "b", "c");
        assertThat(admits("new", behind)).isFalse();
        assertThat(questions).isOne();

        hear(12, "a", "c", "new");

        assertThat(admits("new", behind)).isTrue();
        assertThat(admits("other", behind)).isFalse();
        assertThat(admits("new", new LogAdmission.LocalMembers(12, ids("a", "b", "c"), true, 3, NO_LEADER)))
                .isFalse();
    }

    @Test
    void aFormerMemberIsNotLetInThoughNobodyAnswers() {
        var alone = known(NO_LEADER, "a", "b", "c");
        for (int second = 0; second < 20; second++) {
            assertThat(admits("former", alone)).isFalse();
            pass(Duration.ofSeconds(1));
        }
        assertThat(questions).isEqualTo(20);
    }

    @Test
    void aNodeNeverSeenIsLetInOnceNobodyAnswers() {
        var alone = known(NO_LEADER, "a", "b", "c");
        assertThat(admits("new", alone)).isFalse();
        pass(Duration.ofSeconds(6));
        assertThat(admits("new", alone)).isTrue();

        hear(10, "a", "b", "c");
        assertThat(admits("new", alone)).isFalse();
    }
}
