package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Membership.LogId;
import io.panal.api.model.Membership.Phase;
import io.panal.api.model.Node;
import io.panal.api.model.Voters;
import io.panal.core.manager.control.Command;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the effects with which the leader makes the Raft membership follow the nodes' roles. The simulator's
/// `MembersTest` tests the leader's side and the nodes' side together.
class MemberReconcilerTest {
    private static final Id<Node> LEADER = FakeCluster.MANAGER;
    private static final Id<Node> OTHER = new Id<>("node1");

    private final FakeCluster cluster = FakeCluster.of(1);

    private List<ManagerEffect> membershipEffectsAfter(ManagerEvent event) {
        cluster.effects.clear();
        cluster.deliver(event);
        cluster.advance(Duration.ofSeconds(2));
        return cluster.effects.stream()
                .filter(ManagerEffect.OfMembers.class::isInstance)
                .toList();
    }

    private Membership otherNodesMembership() {
        return cluster.view.nodes().require(OTHER).membership();
    }

    @Test
    void aFailedRemovalIsRetriedWithoutAnotherChange() {
        var roll = new ManagerEffect.CallRoll(List.of(LEADER));
        assertThat(membershipEffectsAfter(new ManagerEvent.MembersSeen(Voters.of(List.of(LEADER, OTHER)))))
                .containsExactly(roll);
        assertThat(membershipEffectsAfter(new ManagerEvent.RollCalled(Set.of(LEADER))))
                .containsExactly(new ManagerEffect.RemoveMember(OTHER));

        assertThat(membershipEffectsAfter(new ManagerEvent.ChangeEnded(false))).containsExactly(roll);
        assertThat(otherNodesMembership().phase()).isEqualTo(Phase.LEAVING);
    }

    @ParameterizedTest(name = "generation {0}: {1}")
    @CsvSource({"1, true", "2, false"})
    void onlyALogOfTheLeadersGenerationIsDismissed(long generation, boolean isDismissed) {
        membershipEffectsAfter(new ManagerEvent.MembersSeen(Voters.of(List.of(LEADER, OTHER))));
        membershipEffectsAfter(
                new ManagerEvent.MembersSeen(new Voters(generation, Map.of(LEADER, "node0"), Set.of(LEADER), true)));

        assertThat(otherNodesMembership().phase()).isEqualTo(Phase.WORKER);
        assertThat(otherNodesMembership().dismissed())
                .isEqualTo(isDismissed ? Optional.of(new LogId("node1", 1)) : Optional.empty());
    }

    @Test
    void aDismissedLogNeverGetsAVoteAgain() {
        membershipEffectsAfter(new ManagerEvent.MembersSeen(Voters.of(List.of(LEADER, OTHER))));
        membershipEffectsAfter(new ManagerEvent.MembersSeen(Voters.of(List.of(LEADER))));
        membershipEffectsAfter(new ManagerEvent.RollCalled(Set.of()));
        Node node = cluster.view.nodes().require(OTHER);
        cluster.submit(new Command.UpdateNode(
                OTHER,
                node.meta().version().index(),
                node.withRole(Node.Role.MANAGER).spec()));
        cluster.submit(new Command.EnlistMember(OTHER, "host:2377"));

        assertThat(membershipEffectsAfter(new ManagerEvent.MemberOffered(OTHER, "node1", 1)))
                .isEmpty();
        assertThat(membershipEffectsAfter(new ManagerEvent.MemberOffered(OTHER, "node1.2", 1)))
                .containsExactly(new ManagerEffect.AddMember("node1.2", "host:2377", 1));
    }
}
