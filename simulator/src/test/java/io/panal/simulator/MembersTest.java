package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Command;
import io.panal.core.member.MembershipChange;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members join and leave, each with its own copy of the log, and the swarm keeps a leader.
class MembersTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final World world = new World(3);
    private final SimulatedSwarm swarm = SimulatedSwarm.voting(world, 3, 1);

    @Test
    void aLogKeepsItsLastMemberThoughAllAreToGoAtOnce() {
        swarm.managers().forEach(manager -> swarm.log().remove(manager.machine().id()));
        world.advance(LIMIT);

        assertThat(swarm.log().members()).hasSize(1);
        assertThat(swarm.log().leader()).isPresent();
    }

    /// A change has two entries. If the leader dies, others may have only the first.
    @ParameterizedTest(name = "that dies {0} ms after it was to take itself out")
    @ValueSource(longs = {2, 4, 6, 8, 10, 12, 14, 16, 18, 20})
    void aChangeOfMembersIsEndedByTheNextLeader(long millis) {
        SimulatedManagerRole leader = swarm.log().leader().orElseThrow();
        Id<Node> leaving = leader.machine().id();
        // Entries written at the same time are between these two.
        swarm.log().confirm(leader, _ -> {});
        for (Node node : List.copyOf(swarm.view().nodes().all())) {
            long version = node.meta().version().index();
            swarm.submit(leader, new Command.UpdateNode(node.id(), version, labelled(node)), _ -> {});
        }
        swarm.log().remove(leaving);
        world.advance(Duration.ofMillis(millis));
        swarm.stopDaemon(leader.machine());

        assertThat(world.until(() -> swarm.log().leader().isPresent(), LIMIT)).isTrue();
        assertThat(world.until(() -> !swarm.log().members().contains(leaving), LIMIT))
                .as("%s is out of %s", leader.machine(), swarm.log())
                .isTrue();
    }

    /// It then deletes its log. With two members, the other one could do nothing without it until the change is
    /// committed.
    @Test
    void whoHearsThatItIsTakenOutIsNotNeededAnyMore() {
        swarm.log().remove(swarm.managers().getLast().machine().id());
        assertThat(world.until(() -> swarm.log().members().size() == 2, LIMIT)).isTrue();
        SimulatedMachine leaving = swarm.log().leader().orElseThrow().machine();
        List<MembershipChange.Event> heard = new ArrayList<>();
        Replica copy = ((Replicas) swarm.log()).of(leaving.id()).orElseThrow();
        copy.leaderState().replacement().make(MembershipChange.removing(leaving.id()), outcome -> {
            heard.add(outcome);
            swarm.crash(leaving);
        });

        assertThat(world.until(() -> !heard.isEmpty(), LIMIT)).isTrue();
        assertThat(heard).containsExactly(new MembershipChange.Done());
        assertThat(world.until(() -> swarm.log().leader().isPresent(), LIMIT))
                .as("a leader of %s", swarm.log())
                .isTrue();
    }

    /// In this seed, a leader learned too early that it had been removed.
    @Test
    void afterMembersHaveGoneAndComeSomebodyLeads() {
        assertThat(Chaos.runVoting(13_854, 25)).isNotEmpty();
    }

    private static Node.NodeSpec labelled(Node node) {
        return new Node.NodeSpec(
                "", Map.of("disk", "ssd"), node.spec().role(), node.spec().availability());
    }
}
