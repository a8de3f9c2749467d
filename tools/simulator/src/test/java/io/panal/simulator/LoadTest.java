package io.panal.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.core.agent.LoadReport;
import io.panal.core.agent.Upward;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests autoscaling under steps, spikes and waves of requests, while leaders and workers fail. `-Dpanal.seeds=N`
/// runs more seeds.
class LoadTest {
    private static final Id<Service> WEB = new Id<>("0123456789abcdefghijklmno");
    private static final int REQUESTS_PER_REPLICA = 20;
    private static final int REPLICAS_MAX = 12;
    private static final int COOLDOWN = 60;
    private static final int SECONDS = 400;
    private static final String SPEC = """
            {"Name": "web", "TaskTemplate": {"ContainerSpec": {"Image": "web:1"}},
             "Labels": {"io.panal.https": "web.test:80", "io.panal.scale.min": "0", "io.panal.scale.max": "12",
             "io.panal.scale.requests": "20", "io.panal.scale.cooldown": "60s", "io.panal.scale.idle": "70s"}}
            """;

    enum Shape {
        STEPS(second -> List.of(20, 200, 60, 500).get(second / 100)),
        SPIKES(second -> second % 130 < 10 ? 150 : 0),
        WAVES(second -> (int) (100 + 80 * Math.sin(second / 6.0))),
        AT_A_BORDER(second -> second / 80 % 2 == 0 ? 61 : 58);

        final IntUnaryOperator load;

        Shape(IntUnaryOperator load) {
            this.load = load;
        }
    }

    static Stream<Arguments> runs() {
        return Stream.of(Shape.values())
                .flatMap(shape -> IntStream.rangeClosed(0, Integer.getInteger("panal.seeds", 2))
                        .mapToObj(seed -> Arguments.of(shape, seed)));
    }

    /// Verifies that the replica count covers the load, and never shrinks within the cooldown after a scale-up.
    /// Seed 0 runs without faults.
    @ParameterizedTest(name = "{0}, seed {1}")
    @MethodSource("runs")
    void theReplicaCountFollowsTheLoadWithoutFlapping(Shape shape, int seed) {
        SimulatedSwarm swarm = SimulatedSwarm.of(new World(seed), 3, 2);
        assertThat(swarm.await(
                        swarm.managers().getFirst(),
                        new Command.CreateService(WEB, Codec.JSON.read(SPEC.getBytes(UTF_8), ServiceSpec.class), "")))
                .isInstanceOf(Response.Done.class);
        int lastUp = 0;
        for (int second = 0; second < SECONDS; second++) {
            long before = replicaCount(swarm);
            if (seed > 0 && second % 100 == seed * 7 % 60) {
                injectFault(swarm);
            }
            simulateSecond(swarm, shape.load.applyAsInt(second));
            assertThat(replicaCount(swarm)).isBetween(0L, (long) REPLICAS_MAX);
            lastUp = replicaCount(swarm) > before ? second : lastUp;
            if (replicaCount(swarm) < before) {
                if (shape == Shape.WAVES || shape == Shape.AT_A_BORDER) {
                    // Until a dead ingress node is marked down, that node's last load report counts in addition to
                    // the next ingress node's report.
                    assertThat(seed).isPositive();
                    assertThat(replicaCount(swarm)).isGreaterThanOrEqualTo(shape == Shape.WAVES ? 8 : 3);
                }
                assertThat(second - lastUp).as("seconds since the last step up").isGreaterThanOrEqualTo(COOLDOWN - 1);
                assertThat(replicaCount(swarm)).isGreaterThanOrEqualTo(requiredReplicas(shape, second));
            }
            if (seed == 0) {
                assertThat((long) swarm.runningTasks().size())
                        .as("at %d s", second)
                        .isGreaterThanOrEqualTo(requiredReplicas(shape, second));
            }
        }
        IntStream.range(0, 110).forEach(_ -> simulateSecond(swarm, 0));
        assertThat(swarm.runningTasks()).isEmpty();
        IntStream.range(0, 5).forEach(_ -> simulateSecond(swarm, 1));
        assertThat(swarm.runningTasks()).hasSize(1);
    }

    /// Returns the replica count required for the lowest load of the last ten seconds.
    private static long requiredReplicas(Shape shape, int second) {
        return second < 9
                ? 0
                : Math.min(
                        REPLICAS_MAX,
                        Math.ceilDiv(
                                IntStream.rangeClosed(second - 9, second)
                                        .map(shape.load)
                                        .min()
                                        .orElseThrow(),
                                REQUESTS_PER_REPLICA));
    }

    private static long replicaCount(SimulatedSwarm swarm) {
        return swarm.view().services().require(WEB).spec().replicas();
    }

    /// Simulates a second in which `load` requests arrive at the last machine that has power.
    private static void simulateSecond(SimulatedSwarm swarm, int load) {
        SimulatedMachine entrance = swarm.machines().stream()
                .filter(SimulatedMachine::hasPower)
                .toList()
                .getLast();
        for (SimulatedMachine machine : swarm.machines()) {
            var report = machine == entrance && load > 0
                    ? new LoadReport(Map.of(WEB.value(), load), Map.of())
                    : LoadReport.NONE;
            swarm.agentOn(machine).link().ifPresent(link -> link.sendToManager(new Upward.OfLoad(report)));
        }
        swarm.world().advance(Duration.ofSeconds(1));
    }

    private static void injectFault(SimulatedSwarm swarm) {
        World world = swarm.world();
        SimulatedMachine victim = world.happens(500)
                ? swarm.machine("leader").orElseThrow()
                : swarm.machines().getLast();
        switch (world.random().nextInt(4)) {
            case 0 -> swarm.crash(victim);
            case 1 -> swarm.stopDaemon(victim);
            case 2 -> swarm.partition(List.of(List.of(victim)));
            default -> victim.skewClock(Duration.ofMinutes(10));
        }
        world.schedule(world.randomDuration(2_000, 30_000), () -> {
            swarm.heal();
            swarm.restart(victim);
        });
    }
}
