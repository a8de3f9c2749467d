package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a node whose outages are each too short for a failover is reported, and hands its volumes over.
class FlappingNodesTest {
    private final SimulatedSwarm swarm = SimulatedSwarm.withRaft(new World(1), 3, 0);
    private final DatabaseScenario scenario = new DatabaseScenario(swarm, "60s", "");

    private void advanceSeconds(int seconds) {
        scenario.invariants.advance(Duration.ofSeconds(seconds));
    }

    /// Takes a machine away for 20 s of 40.
    private void interrupt(SimulatedMachine machine, Consumer<SimulatedMachine> fault) {
        fault.accept(machine);
        advanceSeconds(20);
        swarm.heal();
        if (!machine.isUp()) {
            swarm.restart(machine);
        }
        advanceSeconds(20);
    }

    private void flap(SimulatedMachine machine, int times) {
        for (int cut = 0; cut < times; cut++) {
            interrupt(machine, _ -> HostFault.ISOLATED.apply(swarm, machine));
        }
    }

    private List<String> flapping() {
        return scenario.user.problems().stream()
                .map(Problem::cause)
                .filter(cause -> cause.contains(" flaps"))
                .toList();
    }

    private long epoch() {
        return scenario.user.volume(DatabaseScenario.VOLUME).home().epoch();
    }

    @ParameterizedTest(name = "it leads: {0}")
    @ValueSource(booleans = {false, true})
    void aFlappingOwnerHandsOverWithoutLossAndIsAProblemUntilItIsSteady(boolean leads) {
        while (swarm.machine("leader").orElseThrow().equals(scenario.owner()) != leads) {
            swarm.log().transferLeadership();
            advanceSeconds(5);
        }
        SimulatedMachine owner = scenario.owner();
        flap(owner, 2);
        assertThat(flapping()).isEmpty();

        flap(owner, 1);
        assertThat(scenario.owner()).isNotEqualTo(owner);
        assertThat(scenario.isServed()).isTrue();
        assertThat(scenario.invariants.discardedRows()).isZero();

        flap(owner, 5);
        swarm.log().transferLeadership();
        advanceSeconds(540);
        assertThat(flapping()).hasSize(1);
        assertThat(scenario.standby().orElseThrow()).isNotEqualTo(owner);
        assertThat(epoch()).isEqualTo(2);

        advanceSeconds(70);
        assertThat(flapping()).isEmpty();
    }

    @Test
    void aStandbyLeavesAFlappingNode() {
        SimulatedMachine standby = scenario.standby().orElseThrow();
        flap(standby, 7);
        assertThat(scenario.standby().orElseThrow()).isNotEqualTo(standby);
    }

    @Test
    void aVolumeStaysIfAllNodesFlapInTurn() {
        for (int cycle = 0; cycle < 8; cycle++) {
            swarm.machines().forEach(machine -> flap(machine, 1));
        }
        assertThat(flapping()).hasSize(3);
        assertThat(epoch()).isOne();
    }

    @Test
    void powerCutsCountButOrderlyRestartsDoNot() {
        SimulatedMachine owner = scenario.owner();
        for (int restart = 0; restart < 4; restart++) {
            interrupt(owner, scenario::shutDown);
            interrupt(owner, scenario::stopDaemonGracefully);
        }
        assertThat(flapping()).isEmpty();
        assertThat(epoch()).isOne();

        for (int cut = 0; cut < 3; cut++) {
            interrupt(owner, swarm::crash);
        }
        assertThat(flapping()).hasSize(1);
        assertThat(scenario.owner()).isNotEqualTo(owner);
        assertThat(scenario.invariants.discardedRows()).isZero();
    }
}
