package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.member.MembershipAction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the simulated swarm keeps a leader while managers join and leave the Raft group, each with a
/// separate copy of the log.
class MembersTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final World world = new World(3);
    private final SimulatedSwarm swarm = SimulatedSwarm.withRaft(world, 3, 1);

    private SimulatedManagerRole leader() {
        return swarm.log().leader().orElseThrow();
    }

    private Response changeRole(SimulatedMachine machine, Node.Role role) {
        return swarm.await(leader(), swarm.roleChange(machine, role));
    }

    private Membership membership(SimulatedMachine machine) {
        return swarm.view().nodes().require(machine.id()).membership();
    }

    private void assertAgreement() {
        boolean _ = swarm.awaitRoleAgreement(LIMIT);
        assertThat(swarm.findRoleMismatches()).isEmpty();
    }

    @Test
    void theLastRaftMemberStaysWhenAllManagersAreDemotedAtOnce() {
        swarm.managers()
                .forEach(manager ->
                        swarm.submit(leader(), swarm.roleChange(manager.machine(), Node.Role.WORKER), _ -> {}));
        world.advance(LIMIT);

        assertThat(swarm.log().members()).containsExactly(leader().machine().id());
        assertAgreement();
    }

    /// Verifies that a new leader completes an interrupted Raft membership change. A change takes two log entries,
    /// and the followers may have only the first entry when the leader dies.
    @ParameterizedTest(name = "that dies {0} ms after the first entry")
    @ValueSource(longs = {0, 2, 4, 6, 8, 10, 12, 14, 16, 18})
    void theNextLeaderCompletesAMembershipChange(long millis) {
        changeRole(swarm.machines().get(2), Node.Role.WORKER);
        assertThat(world.runUntil(() -> !swarm.log().voters(leader()).isSettled(), LIMIT))
                .isTrue();
        world.advance(Duration.ofMillis(millis));
        swarm.restart(leader().machine());

        assertAgreement();
    }

    /// Verifies that a demoted node may crash as soon as the node is shown as a worker. With two managers, the
    /// remaining manager needs the demoted node for quorum until the change is committed.
    @Test
    void aNodeInTheWorkerPhaseIsNoLongerNeededForQuorum() {
        changeRole(swarm.machines().get(2), Node.Role.WORKER);
        assertAgreement();
        SimulatedMachine leaving = leader().machine();

        changeRole(leaving, Node.Role.WORKER);
        assertThat(world.runUntil(() -> membership(leaving).phase() == Membership.Phase.WORKER, LIMIT))
                .isTrue();
        swarm.crash(leaving);

        assertThat(swarm.catchUp(leader())).isTrue();
    }

    @Test
    void aManagerWithAFullDiskIsReadyButUnreachableAndNoOtherMayBeDemoted() {
        SimulatedMember full = swarm.members().get(1);
        full.fillDisk(true);
        world.advance(Duration.ofSeconds(7));

        assertThat(swarm.view().nodes().require(full.machine().id()).status().state())
                .isEqualTo(Node.State.READY);
        assertThat(membership(full.machine()).reachable()).isFalse();
        assertThat(changeRole(swarm.machines().get(2), Node.Role.WORKER)).isEqualTo(Responses.LOSS_OF_QUORUM);
        assertThat(changeRole(full.machine(), Node.Role.WORKER)).isInstanceOf(Response.Done.class);
    }

    @Test
    void aMemberRemovalWaitsForQuorumAndResumesAutomatically() {
        SimulatedMachine demoted = swarm.machines().get(2);
        swarm.members().get(1).fillDisk(true);
        assertThat(changeRole(demoted, Node.Role.WORKER)).isInstanceOf(Response.Done.class);
        world.advance(LIMIT);
        assertThat(swarm.view().nodes().require(demoted.id()).roleChangeBlocker())
                .startsWith("the demotion waits");
        assertThat(swarm.catchUp(leader())).isTrue();

        swarm.members().get(1).fillDisk(false);

        assertAgreement();
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "GET_MANAGER_CERTIFICATE",
                "CREATE_LOG",
                "STORE_SEAT",
                "ASK_FOR_VOTE",
                "CLOSE_LOG",
                "ERASE_LOG",
                "GET_WORKER_CERTIFICATE"
            })
    void aRoleChangeResumesAfterACrashAtAnyStep(MembershipAction.Step after) {
        SimulatedMember member = swarm.members().getLast();
        var crashes = new AtomicInteger();
        member.afterEachStep(step -> {
            if (step == after && crashes.getAndIncrement() < 2) {
                swarm.restart(member.machine());
            }
        });

        for (Node.Role role : List.of(Node.Role.MANAGER, Node.Role.WORKER)) {
            assertThat(changeRole(member.machine(), role)).isInstanceOf(Response.Done.class);
            assertAgreement();
        }
        assertThat(crashes).hasPositiveValue();
    }
}
