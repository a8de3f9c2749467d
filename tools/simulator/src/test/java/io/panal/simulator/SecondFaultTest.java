package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a volume survives the loss of its new owner before another node has a standby, because the previous
/// owner's copy takes over.
class SecondFaultTest {
    private static final String MANUAL = "rows,io.panal.volume.standby=60s";
    private static final String AUTO = MANUAL + ",io.panal.volume.takeover=auto";

    private SimulatedSwarm swarm;
    private VolumeUser user;
    private SimulatedMachine first;
    private SimulatedMachine second;
    private SimulatedMachine third;

    /// Runs a task with two volumes on three nodes, between which a full copy takes minutes from then on.
    ///
    /// @param onWorkers whether three further nodes are the managers, so that two lost nodes cost no quorum
    private void deploy(String mount, boolean onWorkers) {
        swarm = SimulatedSwarm.of(new World(1), 3, onWorkers ? 3 : 0);
        user = new VolumeUser(swarm);
        swarm.volumeInvariants().markFenced("rows");
        swarm.volumeInvariants().markFenced("log");
        String placement = onWorkers ? "\"Placement\": {\"Constraints\": [\"node.role==worker\"]}" : "";
        user.submit(user.deployCommand(VolumeUser.spec("db", "db", 1, placement, mount, "log")));
        first = user.ownerOf("rows");
        second = standby();
        third = swarm.machines().reversed().stream()
                .filter(machine -> !List.of(first, second).contains(machine))
                .findFirst()
                .orElseThrow();
        delayFirstCopies(300);
    }

    private void delayFirstCopies(int seconds) {
        swarm.machines()
                .forEach(machine -> swarm.volumeInvariants()
                        .diskOf(machine.id())
                        .standbys()
                        .delayFirstCopies(Duration.ofSeconds(seconds)));
    }

    private Volume rows() {
        return user.volume("rows");
    }

    private SimulatedMachine standby() {
        return swarm.machines().stream()
                .filter(machine ->
                        machine.id().equals(rows().standby().orElseThrow().node()))
                .findFirst()
                .orElseThrow();
    }

    private String name(SimulatedMachine machine) {
        return swarm.view().nodes().require(machine.id()).hostname();
    }

    private void advanceSeconds(int seconds) {
        swarm.world().advance(Duration.ofSeconds(seconds));
    }

    private void await(int seconds, BooleanSupplier condition) {
        assertThat(swarm.world().runUntil(condition, Duration.ofSeconds(seconds)))
                .as(() -> rows().toString())
                .isTrue();
    }

    private void awaitWriteOn(SimulatedMachine machine, int seconds) {
        Instant since = swarm.world().now();
        await(
                seconds,
                () -> swarm.volumeInvariants()
                        .diskOf(machine.id())
                        .lastWriteAt()
                        .isAfter(since));
        assertThat(user.ownerOf("log")).isEqualTo(machine);
    }

    private void awaitRoundOn(SimulatedMachine machine, int seconds) {
        Instant since = swarm.world().now();
        await(
                seconds,
                () -> rows().standby()
                        .flatMap(Standby::copy)
                        .filter(copy -> !copy.isInherited() && copy.at().isAfter(since))
                        .isPresent());
        assertThat(standby()).isEqualTo(machine);
    }

    private String panal(String words) {
        var client = new StackClient(swarm, swarm.machine("leader").orElseThrow());
        int _ = client.panal(words.split(" "));
        return client.takeOutput();
    }

    private String problems() {
        return user.problems().stream()
                .map(problem -> problem.severity().name() + " " + problem.cause() + ": " + problem.cure())
                .toList()
                .toString();
    }

    private void failOver() {
        swarm.crash(first);
        awaitWriteOn(second, 45);
    }

    @ParameterizedTest(name = "cut after {0} s, new leader {1}")
    @CsvSource({"0, false", "1, false", "2, true", "3, false", "5, true", "10, false", "10, true", "20, false"})
    void aSecondPowerCutIsOverWithin45Seconds(int seconds, boolean changesLeader) {
        deploy(AUTO, false);
        failOver();
        swarm.restart(first);
        advanceSeconds(seconds);
        if (changesLeader) {
            swarm.log().transferLeadership();
        }

        swarm.crash(second);

        awaitWriteOn(first, 45);
        assertThat(problems()).contains("on %s has taken over from %s".formatted(name(first), name(second)));
    }

    @ParameterizedTest(name = "back after {0} s")
    @ValueSource(ints = {1, 20, 100})
    void theReturningOwnerIsTheStandbyWithin15SecondsEvenIfAnotherCopyIsUnderWay(int seconds) {
        deploy(AUTO, false);
        failOver();
        advanceSeconds(seconds);
        assertThat(problems()).contains("WARNING volume rows has no standby", "or start " + name(first));

        swarm.restart(first);

        awaitRoundOn(first, 15);
        assertThat(problems()).doesNotContain("no standby");
        assertThat(rows().nodes()).containsExactlyInAnyOrder(first.id(), second.id());
    }

    @Test
    void theFirstOwnerMayReturnAfterTheSecondCutAndThenAThirdFollows() {
        deploy(AUTO, true);
        failOver();
        advanceSeconds(10);
        swarm.crash(second);
        advanceSeconds(600);
        assertThat(panal("service why db")).contains("start %s, whose earlier copy".formatted(name(first)));

        swarm.restart(first);
        awaitWriteOn(first, 10);

        swarm.restart(second);
        advanceSeconds(10);
        swarm.crash(first);
        awaitWriteOn(second, 45);
    }

    @Test
    void aFallbackThatLacksMoreThanTheLabelAcceptsWaitsForTheUser() {
        deploy(AUTO + ",io.panal.volume.takeover.loss=90s", true);
        failOver();
        advanceSeconds(80);
        swarm.crash(second);
        swarm.restart(first);
        advanceSeconds(120);
        assertThat(user.ownerOf("rows")).isEqualTo(second);
        assertThat(problems()).contains("does not happen by itself, because it lacks up to 1m");

        assertThat(panal("volume takeover -f rows")).contains("will be lost");
        assertThat(user.placements("db")).containsExactly(name(first));
    }

    @Test
    void aManualFailoverCanBeRepeated() {
        deploy(MANUAL, true);
        swarm.crash(first);
        advanceSeconds(30);
        panal("volume takeover -f rows");
        swarm.crash(second);
        advanceSeconds(30);
        swarm.restart(first);
        advanceSeconds(30);
        assertThat(panal("service why db")).contains("panal volume takeover");

        panal("volume takeover -f rows");
        assertThat(user.placements("db")).containsExactly(name(first));
    }

    @Test
    void aNodeWithoutRoomGetsNoRoundsButItsCopyTakesOver() {
        deploy(AUTO, true);
        swarm.volumeInvariants().diskOf(first.id()).reportFreeSpace(0);
        failOver();
        swarm.restart(first);
        advanceSeconds(30);
        assertThat(standby()).isEqualTo(third);
        assertThat(problems()).contains(name(first) + " keeps its earlier copy");

        swarm.crash(second);
        awaitWriteOn(first, 45);
    }

    @Test
    void aCopyOnANodeThatCannotRunTheServiceIsNamedAsTheRemedy() {
        deploy(AUTO, true);
        failOver();
        panal("node update --availability pause " + name(first));
        swarm.restart(first);
        advanceSeconds(10);
        swarm.crash(second);
        advanceSeconds(60);
        assertThat(List.of(panal("service why db"), problems())).allMatch(text -> text.contains("panal volume adopt"));

        panal("node update --availability active " + name(first));
        awaitWriteOn(first, 10);
    }

    @Test
    void aMoveToTheStandbysNodeLeavesAStandbyAtOnce() {
        deploy(AUTO, false);
        swarm.await(swarm.managers().getFirst(), user.moveCommand("rows", second));
        awaitWriteOn(second, 30);

        swarm.crash(second);
        awaitWriteOn(first, 45);
    }

    private void drainFirst() {
        swarm.await(swarm.managers().getFirst(), user.availabilityCommand(first, Node.Availability.DRAIN));
        awaitWriteOn(second, 30);
        awaitRoundOn(first, 15);
    }

    @ParameterizedTest
    @ValueSource(strings = {"power", "disk"})
    void aDrainedNodesCopyTakesOverAndMovesOnWithoutRunningATask(String fault) {
        deploy(AUTO, false);
        delayFirstCopies(0);
        drainFirst();
        Instant lastWrite = swarm.volumeInvariants().diskOf(first.id()).lastWriteAt();

        if (fault.equals("power")) {
            swarm.crash(second);
        } else {
            swarm.changeDisk(second, DiskState.UNREADABLE);
        }

        awaitWriteOn(third, fault.equals("power") ? 45 : 60);
        assertThat(swarm.volumeInvariants().diskOf(first.id()).lastWriteAt()).isEqualTo(lastWrite);
    }

    @ParameterizedTest
    @ValueSource(strings = {"active again", "switched off", "left drained"})
    void aDrainedNodeKeepsTheStandbyOnlyIfItIsActiveAgain(String next) {
        deploy(AUTO, false);
        delayFirstCopies(0);
        drainFirst();

        switch (next) {
            case "active again" -> {
                user.submit(user.availabilityCommand(first, Node.Availability.ACTIVE));
                advanceSeconds(200);
                assertThat(standby()).isEqualTo(first);
            }
            case "switched off" -> {
                swarm.shutDown(first);
                awaitRoundOn(third, 15);
            }
            default -> {
                advanceSeconds(140);
                assertThat(rows().nodes()).containsExactlyInAnyOrder(second.id(), third.id());
            }
        }
    }

    @Test
    void twoPowerCutsAreSurvivedWithRealElections() {
        var scenario = new DatabaseScenario(SimulatedSwarm.withRaft(new World(1), 3, 0), "60s", "");
        swarm = scenario.swarm;
        user = scenario.user;
        for (int cut = 0; cut < 2; cut++) {
            SimulatedMachine owner = scenario.owner();
            while (!swarm.machine("leader").equals(Optional.of(owner)) && cut == 0) {
                swarm.log().transferLeadership();
                advanceSeconds(5);
            }
            swarm.crash(owner);
            await(45, () -> !scenario.owner().equals(owner) && scenario.isServed());
            swarm.restart(owner);
            advanceSeconds(10);
        }
    }

    @Test
    void theFallbackEndsWhenANewerStandbyIsWhole() {
        deploy(AUTO, false);
        delayFirstCopies(0);
        failOver();
        awaitRoundOn(third, 30);
        swarm.restart(first);
        advanceSeconds(15);
        assertThat(rows().nodes()).containsExactlyInAnyOrder(second.id(), third.id());
    }
}
