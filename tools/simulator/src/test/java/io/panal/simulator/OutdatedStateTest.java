package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Problem;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.VolumeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that no task starts on a previous node's files when the swarm goes on from an outdated state. A manager
/// that has missed changes stands for a backup of the state.
class OutdatedStateTest {
    private static final String ON_WORKERS =
            "\"Placement\": {\"Constraints\": [\"node.role==worker\", \"node.hostname!=docker-swarm-manager-1\", \"node.hostname!=docker-swarm-manager-2\"]}";
    private static final String STANDBY = "rows,io.panal.volume.standby=10s";

    private final World world = new World(1);
    private final SimulatedSwarm swarm = SimulatedSwarm.of(world, 3, 3);
    private final VolumeUser user = new VolumeUser(swarm);
    private final List<SimulatedMachine> lostManagers = swarm.machines().subList(0, 2);
    private final SimulatedMachine survivor = swarm.machines().get(2);
    private final StackClient client = new StackClient(swarm, survivor);

    /// Starts the database, and returns its node.
    private SimulatedMachine deploy(String mount) {
        user.submit(user.deployCommand(VolumeUser.spec("db", "db:1", 1, ON_WORKERS, mount)));
        return user.ownerOf("rows");
    }

    private void crash(SimulatedMachine machine) {
        swarm.crash(machine);
        world.advance(Duration.ofMinutes(1));
    }

    private void restart(SimulatedMachine machine) {
        swarm.restart(machine);
        world.advance(Duration.ofMinutes(1));
    }

    /// Loses the two managers that are up to date, and goes on with the third.
    private void recoverState() {
        lostManagers.forEach(swarm::crash);
        swarm.restart(survivor);
        assertThat(swarm.forceNewCluster(swarm.managerOn(survivor).orElseThrow()))
                .isInstanceOf(Response.Done.class);
        world.advance(Duration.ofMinutes(1));
    }

    private void remove(List<SimulatedMachine> machines) {
        machines.forEach(machine -> client.expect(0, "node rm --force " + machine));
        world.advance(Duration.ofSeconds(30));
    }

    private Response failOver() {
        return user.submit(new Command.ChangeVolume(
                "rows",
                new VolumeRequest.TakeOver(
                        world.freshName(), user.volume("rows").home().epoch())));
    }

    private SimulatedMachine otherWorker(SimulatedMachine... taken) {
        return swarm.machines().stream()
                .skip(3)
                .filter(machine -> !List.of(taken).contains(machine))
                .findFirst()
                .orElseThrow();
    }

    /// Gives the volume to another node behind the survivor's back, switches that node off, and returns it.
    private SimulatedMachine changeOwner(SimulatedMachine previous, String change) {
        crash(survivor);
        crash(previous);
        if (change.equals("failover")) {
            failOver();
        } else {
            user.submit(user.forget(user.volume("rows")));
        }
        SimulatedMachine next = user.ownerOf("rows");
        assertThat(user.placements("db")).containsExactly(next.toString());
        swarm.crash(next);
        return next;
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "forget"})
    void aServiceWaitsForTheNodeThatGotItsVolumeMeanwhile(String change) {
        SimulatedMachine previous = deploy(change.equals("failover") ? STANDBY : "rows");
        SimulatedMachine next = changeOwner(previous, change);
        long rows = swarm.volumeInvariants().rows();
        swarm.restart(previous);

        recoverState();
        remove(lostManagers);

        assertThat(user.ownerOf("rows")).isEqualTo(previous);
        assertThat(swarm.volumeInvariants().rows()).isEqualTo(rows);
        assertThat(user.placements("db").getFirst()).contains(next + " may have newer files", "docker node rm");
        assertThat(user.problems()).extracting(Problem::cause).anyMatch(cause -> cause.contains("newer files"));
        assertThat(client.expect(1, "volume move rows " + otherWorker(previous, next)))
                .contains("newer files");

        restart(next);
        assertThat(user.placements("db")).containsExactly(next.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"node rm", "adopt"})
    void aUserCanGiveUpTheNewerFiles(String remedy) {
        SimulatedMachine previous = deploy("rows");
        SimulatedMachine next = changeOwner(previous, "forget");
        swarm.restart(previous);
        recoverState();
        remove(lostManagers);

        if (remedy.equals("adopt")) {
            user.submit(new Command.ChangeVolume(
                    "rows", new VolumeRequest.Adopt("adoption", previous.id(), Map.of("rows", "rows"))));
        } else {
            remove(List.of(next));
        }

        assertThat(user.placements("db")).containsExactly(previous.toString());
    }

    @Test
    void aStandbyDoesNotTakeOverWhileAnotherNodeMayHaveNewerFiles() {
        SimulatedMachine previous = deploy(STANDBY);
        crash(survivor);
        SimulatedMachine standby = swarm.machines().stream()
                .filter(machine ->
                        user.volume("rows").standby().orElseThrow().node().equals(machine.id()))
                .findFirst()
                .orElseThrow();
        crash(standby);
        SimulatedMachine next = otherWorker(previous, standby);
        user.submit(user.moveCommand("rows", next));
        assertThat(user.ownerOf("rows")).isEqualTo(next);
        List.of(previous, next).forEach(swarm::crash);
        swarm.restart(standby);
        recoverState();
        remove(lostManagers);

        assertThat(failOver().toString()).contains(next + " may have newer files");

        restart(next);
        remove(List.of(previous));
        assertThat(user.placements("db")).containsExactly(next.toString());
    }

    @Test
    void aTaskThatRunsIsLeftAloneAndItsSuccessorStartsOnceAllNodesAreAccountedFor() {
        SimulatedMachine owner = deploy("rows");
        var task = user.liveTasks("db").getFirst().id();
        crash(survivor);

        recoverState();
        assertThat(swarm.runningTasks()).containsExactly(task);

        remove(lostManagers);
        swarm.kill(user.liveTasks("db").getFirst());
        world.advance(Duration.ofSeconds(30));
        assertThat(user.placements("db")).containsExactly(owner.toString());
        assertThat(swarm.view().cluster().orElseThrow().backups().awaitedNodes())
                .isEmpty();
    }
}
