package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `panal node rebalance` in a simulated swarm of three managers and a worker that was down while the
/// services were created.
class RebalanceTest {
    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(7), 3, 1);
    private final StackClient client = new StackClient(swarm, swarm.machines().get(1));
    private final SimulatedMachine worker = swarm.machines().getLast();

    private String runSuccessfully(String command) {
        int status = client.panal(command.split(" +"));
        String printed = client.takeOutput();
        assertThat(status).as(printed).isZero();
        return printed;
    }

    private void createWhileWorkerIsDown(String... services) {
        swarm.crash(worker);
        swarm.world().advance(Duration.ofSeconds(30));
        for (String service : services) {
            runSuccessfully("service create --quiet --name " + service);
        }
        swarm.restart(worker);
        swarm.world().advance(Duration.ofSeconds(30));
    }

    private List<Task> running() {
        return swarm.view().tasks().all().stream()
                .filter(task -> task.isDesired() && task.status().state() == TaskState.RUNNING)
                .toList();
    }

    private List<Long> taskCountsPerNode() {
        return swarm.machines().stream()
                .map(machine -> running().stream()
                        .filter(task -> task.nodeId().equals(Optional.of(machine.id())))
                        .count())
                .toList();
    }

    private Service web() {
        return swarm.view().serviceNamed("web").orElseThrow();
    }

    @ParameterizedTest(name = "{0}: at least {1} run")
    @CsvSource({"stop-first, 11", "start-first, 12"})
    void theFewestTasksMoveWithinTheUpdateRulesAlsoUnderANewLeader(String order, int least) {
        createWhileWorkerIsDown("web --replicas 12 --update-delay 20s --update-order %s web:1".formatted(order));
        List<Task> before = running();
        assertThat(runSuccessfully("node rebalance --dry-run").lines()).hasSize(1 + 3);
        assertThat(web().rebalance()).isEmpty();

        runSuccessfully("node rebalance --detach");
        swarm.world().advance(Duration.ofSeconds(5));
        SimulatedMachine leader = swarm.managers().stream()
                .filter(SimulatedManagerRole::isLeading)
                .findFirst()
                .orElseThrow()
                .machine();
        swarm.stopDaemon(leader);
        swarm.world().advance(Duration.ofSeconds(4));
        swarm.restart(leader);
        assertThat(taskCountsPerNode().getLast()).isEqualTo(1);
        boolean hasEnded = swarm.world()
                .runUntil(
                        () -> {
                            assertThat(running().size()).isBetween(least, least + 1);
                            return web().rebalanceUnderWay().isEmpty();
                        },
                        Duration.ofMinutes(2));

        assertThat(hasEnded).isTrue();
        assertThat(taskCountsPerNode()).containsExactly(3L, 3L, 3L, 3L);
        List<Instant> starts = running().stream()
                .filter(task -> before.stream().noneMatch(old -> old.id().equals(task.id())))
                .map(task -> task.meta().createdAt())
                .sorted()
                .toList();
        assertThat(starts).hasSize(3);
        assertThat(Duration.between(starts.getFirst(), starts.getLast())).isGreaterThan(Duration.ofSeconds(40));
        assertThat(web().updateStatus()).isEmpty();
        assertThat(runSuccessfully("node rebalance")).isEqualTo("No task needs to move.\n");
    }

    @ParameterizedTest(name = "{0}: {1} move")
    @CsvSource(delimiter = '|', textBlock = """
            web --replicas 9 --constraint node.role==manager web:1                | 0
            web --replicas 12 --replicas-max-per-node 4 web:1                     | 3
            web --replicas 3 web:1                                                | 0
            a web:1; b web:1; c web:1; d web:1; e web:1; f web:1; g web:1; h web:1 | 2
            """)
    void onlyMovesThatHelpAndAreAllowedAreMade(String services, long moved) {
        createWhileWorkerIsDown(services.split("; "));

        runSuccessfully("node rebalance");

        assertThat(taskCountsPerNode().getLast()).isEqualTo(moved);
        assertThat(swarm.view().tasks().size()).isEqualTo(running().size() + (int) moved);
    }

    @Test
    void placementPreferencesTakePrecedenceOverAnEvenSpread() {
        runSuccessfully("node update --label-add zone=b " + worker.id());
        createWhileWorkerIsDown("web --replicas 6 --placement-pref spread=node.labels.zone web:1");

        assertThat(runSuccessfully("node rebalance web")).endsWith("3 tasks have moved.\n");

        assertThat(taskCountsPerNode()).containsExactly(1L, 1L, 1L, 3L);
    }

    @Test
    void aNodeGetsOnlyWhatItHasRoomFor() {
        long memory = swarm.view()
                .nodes()
                .require(worker.id())
                .description()
                .orElseThrow()
                .resources()
                .memoryBytes();
        createWhileWorkerIsDown("web --replicas 12 --reserve-memory %d web:1".formatted(memory / 5));
        runSuccessfully("service create --quiet --name big --constraint node.role==worker --reserve-memory %d web:1"
                .formatted(memory * 7 / 10));

        assertThat(runSuccessfully("node rebalance")).endsWith("1 task has moved.\n");
    }

    @Test
    void pinnedTasksStayAndTheCommandSaysSo() {
        createWhileWorkerIsDown("web --replicas 8 --mount type=volume,source=data{{.Task.Slot}},target=/data web:1");

        assertThat(runSuccessfully("node rebalance"))
                .contains("web is left alone: it is pinned", "No task needs to move.");
        assertThat(runSuccessfully("service why web")).containsPattern("Volume data8 is pinned to \\S+manager-\\d\\.");
    }

    @Test
    void aFailureStopsTheMovesAndRollsNoSpecBack() {
        createWhileWorkerIsDown(
                "web --replicas 12 --update-order start-first --update-failure-action rollback --update-delay 5s old:1");
        runSuccessfully("service update --quiet --constraint-add node.role==manager --image web:1 web");
        runSuccessfully("service update --quiet --constraint-rm node.role==manager web");
        ServiceSpec spec = web().spec();
        swarm.images().configure("web", new ImageBehaviour.Script.PullFails("no such image"));

        assertThat(client.panal("node", "rebalance")).isEqualTo(1);

        assertThat(client.takeOutput()).contains("0 of 3 tasks have moved", "failed on its new node", "no such image");
        assertThat(taskCountsPerNode()).containsExactly(4L, 4L, 4L, 0L);
        assertThat(web().spec()).isEqualTo(spec);
    }

    @Test
    void anUpdateSupersedesARebalance() {
        createWhileWorkerIsDown("web --replicas 12 --update-order start-first web:1");
        swarm.images().configure("web", new ImageBehaviour.Script.HealthCheck(Optional.empty(), Optional.empty()));
        runSuccessfully("node rebalance --detach");
        swarm.world().advance(Duration.ofSeconds(5));

        runSuccessfully("service update --quiet --image next:1 web");

        assertThat(web().rebalance().orElseThrow().message()).contains("an update");
        assertThat(swarm.view().tasks().all().stream().filter(Task::isDesired))
                .hasSize(12)
                .allMatch(task -> task.origin().revision().equals(web().revision()));
    }
}
