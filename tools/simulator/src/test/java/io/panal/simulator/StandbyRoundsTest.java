package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Standby;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests when the leader begins a standby's rounds, and where the standby goes if they do not fit.
class StandbyRoundsTest {
    private static final String WORKERS = "\"Placement\": {\"Constraints\": [\"node.role==worker\"]}";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 3, 3);
    private final VolumeUser user = new VolumeUser(swarm);

    private String deploy(int seconds) {
        String mount = "rows,io.panal.volume.standby=%ds,io.panal.volume.takeover=auto".formatted(seconds);
        return user.submit(user.deployCommand(VolumeUser.spec("db", "db", 1, WORKERS, mount)))
                .toString();
    }

    private Standby standby() {
        return user.volume("rows").standby().orElseThrow();
    }

    private SimulatedMachine standbysMachine() {
        return swarm.machines().stream()
                .filter(machine -> machine.id().equals(standby().node()))
                .findFirst()
                .orElseThrow();
    }

    private SimulatedMachine thirdWorker() {
        return swarm.machines().subList(3, 6).stream()
                .filter(machine ->
                        !List.of(user.ownerOf("rows"), standbysMachine()).contains(machine))
                .findFirst()
                .orElseThrow();
    }

    private SimulatedVolumes disk(SimulatedMachine machine) {
        return swarm.volumeInvariants().diskOf(machine.id());
    }

    private void fill(SimulatedMachine machine) {
        disk(machine).standbys().refuseRounds(true);
        disk(machine).reportFreeSpace(0);
    }

    private void advanceSeconds(int seconds) {
        swarm.world().advance(Duration.ofSeconds(seconds));
    }

    private Duration copyAge() {
        return Duration.between(
                standby().copy().orElseThrow().at(), swarm.world().now());
    }

    @Test
    void aStandbyLeavesAFullNodeAtOnceAndKeepsItsCopyUntilTheNextIsWhole() {
        deploy(5);
        advanceSeconds(30);
        SimulatedMachine full = standbysMachine();
        SimulatedMachine third = thirdWorker();
        fill(full);

        for (int second = 0; second < 20; second++) {
            advanceSeconds(1);
            assertThat(disk(full).standbys().count() + disk(third).standbys().count())
                    .isPositive();
        }

        assertThat(standbysMachine()).isEqualTo(third);
        assertThat(copyAge()).isLessThan(Duration.ofSeconds(12));
        advanceSeconds(10);
        assertThat(disk(full).standbys().count()).isZero();
    }

    @Test
    void withoutRoomElsewhereTheCopyStaysAndDoctorSaysWhy() {
        deploy(5);
        advanceSeconds(30);
        SimulatedMachine full = standbysMachine();
        fill(thirdWorker());
        fill(full);
        advanceSeconds(300);

        assertThat(standbysMachine()).isEqualTo(full);
        assertThat(standby().copy()).isPresent();
        assertThat(user.problems()).anyMatch(problem -> problem.cause().contains("its disk is full"));
    }

    @Test
    void theEarlierCopyGetsRoundsAgainIfTheNextNodeOnlySeemsToHaveRoom() {
        deploy(5);
        advanceSeconds(30);
        SimulatedMachine first = standbysMachine();
        String id = standby().id();
        disk(thirdWorker()).standbys().refuseRounds(true);
        fill(first);
        advanceSeconds(200);
        assertThat(disk(first).standbys().count()).isOne();

        // There is room for a round, but not for a second copy.
        disk(first).standbys().refuseRounds(false);
        advanceSeconds(40);

        assertThat(standby().id()).isEqualTo(id);
        assertThat(copyAge()).isLessThan(Duration.ofSeconds(12));
    }

    @ParameterizedTest(name = "interval of {0} s")
    @ValueSource(ints = {60, 600})
    void aStandbysNodeThatReturnsGetsItsRoundAtOnce(int interval) {
        deploy(interval);
        advanceSeconds(30);
        SimulatedMachine second = standbysMachine();
        swarm.crash(second);
        advanceSeconds(45);

        swarm.restart(second);
        while (swarm.view().nodes().require(second.id()).isDown()) {
            advanceSeconds(1);
        }
        Instant back = swarm.world().now();
        advanceSeconds(8);

        assertThat(standby().copy().orElseThrow().at()).isAfter(back.minusSeconds(1));
    }

    @Test
    void anIntervalMayBeShorterThanTheRoundsOfALongOne() {
        deploy(60);
        standbysMachine().slowDown(8);
        advanceSeconds(200);
        assertThat(standby().copy().orElseThrow().took()).isGreaterThan(Duration.ofSeconds(5));

        assertThat(deploy(5)).doesNotContain("cannot be");
    }
}
