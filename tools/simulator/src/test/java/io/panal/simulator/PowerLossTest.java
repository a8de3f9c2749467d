package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the leader distinguishes a powered-off host from a briefly partitioned host, and from a host whose
/// daemon has exited.
class PowerLossTest {
    private static final int REPLICAS = 10;
    private static final Duration LIMIT = Duration.ofSeconds(8);

    private final World world = new World(11);
    private final SimulatedSwarm swarm = SimulatedSwarm.of(world, 3, 2);

    @BeforeEach
    void createService() {
        byte[] json = """
                {"Name": "web", "Mode": {"Replicated": {"Replicas": %d}},
                 "TaskTemplate": {"ContainerSpec": {"Image": "web:1"}}}
                """.formatted(REPLICAS).getBytes(StandardCharsets.UTF_8);
        Id<Service> web = new Id<>("0123456789abcdefghijklmno");
        Command create = new Command.CreateService(web, Codec.JSON.read(json, ServiceSpec.class), "");
        assertThat(swarm.await(swarm.managers().getFirst(), create)).isInstanceOf(Response.Done.class);
        swarm.settle();
        assertThat(swarm.runningTasks()).hasSize(REPLICAS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker-swarm-worker-1", "docker-swarm-manager-2", "docker-swarm-manager-3"})
    void tasksOfAHostWithoutPowerRunElsewhereWithinEightSeconds(String name) {
        SimulatedMachine machine = swarm.machine(name).orElseThrow();
        swarm.crash(machine);

        assertThat(world.runUntil(() -> swarm.runningTasks().size() == REPLICAS, LIMIT))
                .isTrue();
    }

    @Test
    void tasksOfALeaderWithoutPowerRunElsewhereWithinEightSecondsOfTheNextOne() {
        SimulatedMachine leader = swarm.machine("leader").orElseThrow();
        swarm.crash(leader);
        assertThat(world.runUntil(
                        () -> swarm.machine("leader")
                                .filter(next -> !next.equals(leader))
                                .isPresent(),
                        Duration.ofMinutes(1)))
                .isTrue();

        assertThat(world.runUntil(() -> swarm.runningTasks().size() == REPLICAS, LIMIT))
                .isTrue();
    }

    @Test
    void aHostThatIsCutOffForThreeSecondsKeepsItsTasks() {
        Set<Id<Task>> before = Set.copyOf(swarm.runningTasks());
        SimulatedMachine worker = swarm.machine("docker-swarm-worker-1").orElseThrow();

        for (int times = 0; times < 5; times++) {
            swarm.partition(List.of(List.of(worker)));
            world.advance(Duration.ofSeconds(3));
            swarm.heal();
            world.advance(Duration.ofSeconds(20));
        }

        assertThat(Set.copyOf(swarm.runningTasks())).isEqualTo(before);
    }

    @Test
    void aHostWhoseDaemonIsStartedAgainAfterTenSecondsKeepsItsTasks() {
        Set<Id<Task>> before = Set.copyOf(swarm.runningTasks());
        SimulatedMachine worker = swarm.machine("docker-swarm-worker-1").orElseThrow();

        swarm.stopDaemon(worker);
        world.advance(Duration.ofSeconds(10));
        assertThat(swarm.view().nodes().all()).allMatch(node -> node.status().state() == Node.State.READY);
        swarm.restart(worker);
        world.advance(Duration.ofSeconds(20));

        assertThat(Set.copyOf(swarm.runningTasks())).isEqualTo(before);
    }
}
