package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskStatus;
import io.panal.core.manager.control.Command;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests fenced services under partitions, clock drift, hung daemons and crashes, checked by [FenceInvariant].
class FenceChaosTest {
    private static final int STEPS = 10;
    private static final int DRIFT_PER_MILLE = 50;
    private static final String ONE = "{\"Replicated\": {\"Replicas\": 1}}";

    /// Verifies for many random fault sequences that a fenced slot never has two active tasks.
    /// `-Dpanal.seeds=FROM-TO` selects other seeds.
    @Test
    @Timeout(3600)
    void aFencedSlotNeverHasTwoActiveTasks() {
        String[] range = System.getProperty("panal.seeds", "1-100").split("-");
        assertThat(LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]))
                        .parallel()
                        .mapToObj(FenceChaosTest::failure)
                        .flatMap(Optional::stream))
                .isEmpty();
    }

    @Test
    void theMarginCoversTheDriftAndNoMore() {
        cutOffWithDrift(DRIFT_PER_MILLE);
        assertThatThrownBy(() -> cutOffWithDrift(3 * DRIFT_PER_MILLE)).hasMessageContaining("never has two tasks");
    }

    private static void cutOffWithDrift(int perMille) {
        SimulatedSwarm swarm = withDatabase(1, 3);
        SimulatedMachine host = host(swarm);
        swarm.machines().forEach(machine -> machine.drift(machine.equals(host) ? -perMille : perMille));
        swarm.partition(List.of(List.of(host)));
        swarm.world().advance(Duration.ofMinutes(1));
        assertThat(host(swarm)).isNotEqualTo(host);
    }

    @Test
    void theSuccessorOfALeadersTaskRunsWithinFortyFiveSeconds() {
        for (long seed = 1; seed <= 5; seed++) {
            SimulatedSwarm swarm = withDatabase(seed, 3);
            SimulatedMachine leader = swarm.machine("leader").orElseThrow();
            for (Node.Availability next : List.of(Node.Availability.DRAIN, Node.Availability.ACTIVE)) {
                swarm.view().nodes().all().stream()
                        .filter(node -> !node.id().equals(leader.id()))
                        .forEach(node -> submit(swarm, availability(node, next)));
                swarm.world().advance(Duration.ofSeconds(10));
            }
            assertThat(host(swarm)).isEqualTo(leader);
            swarm.crash(host(swarm));
            assertThat(swarm.world().runUntil(() -> !swarm.runningTasks().isEmpty(), Duration.ofSeconds(45)))
                    .isTrue();
        }
    }

    @Test
    void restartsOfDaemonsAndChangesOfTheLeaderStopNothing() {
        for (int managers : List.of(1, 3)) {
            SimulatedSwarm swarm = withDatabase(managers, managers);
            var before = swarm.runningTasks();
            for (SimulatedMachine machine : swarm.machines()) {
                swarm.stopDaemon(machine);
                swarm.world().advance(Duration.ofSeconds(8));
                swarm.restart(machine);
                swarm.world().advance(Duration.ofSeconds(40));
            }
            assertThat(swarm.runningTasks()).hasSize(1).isEqualTo(before);
        }
    }

    @Test
    void aTaskStopsWithoutQuorumAndRestartsWithQuorumRegardlessOfMaxAttempts() {
        SimulatedSwarm swarm = withDatabase(1, 3);
        for (int outage = 0; outage < 3; outage++) {
            swarm.partition(swarm.machines().stream().map(List::of).toList());
            swarm.world().advance(Duration.ofSeconds(30));
            assertThat(swarm.runningTasks()).isEmpty();
            swarm.heal();
            swarm.world().advance(Duration.ofSeconds(25));
            assertThat(swarm.runningTasks()).hasSize(1);
        }
        assertThat(swarm.view().tasks().all())
                .filteredOn(task -> task.status().hasReason(TaskStatus.Reason.LEASE_ENDED))
                .hasSize(3);
    }

    @ParameterizedTest(name = "{0} managers, {1} turns of {2} s")
    @CsvSource({"1, 1, 75", "1, 1, 240", "3, 1, 240", "1, 30, 9", "3, 100, 3"})
    void slowTurnsEndNoLeaseAndMarkNoNodeDown(int managers, int turns, long seconds) {
        SimulatedSwarm swarm = withDatabase(1, managers);
        submit(swarm, deployment(swarm, spec("global", true, "{\"Global\": {}}", "db:1", 0)));
        swarm.world().advance(Duration.ofSeconds(10));
        var before = swarm.runningTasks();
        SimulatedManagerRole leader =
                swarm.machine("leader").flatMap(swarm::managerOn).orElseThrow();

        leader.slowDown(turns, Duration.ofSeconds(seconds));
        for (int turn = 0; turn < turns; turn++) {
            leader.submit(new Command.RemoveService(new Id<>("missing")), _ -> {});
        }

        Duration watched = Duration.ofSeconds(turns * seconds + 60);
        assertThat(swarm.world()
                        .runUntil(() -> swarm.view().nodes().all().stream().anyMatch(Node::isDown), watched))
                .isFalse();
        assertThat(swarm.runningTasks()).hasSize(4).isEqualTo(before);
    }

    private static SimulatedSwarm withDatabase(long seed, int managers) {
        SimulatedSwarm swarm = SimulatedSwarm.withRaft(new World(seed), managers, 3 - managers);
        submit(swarm, deployment(swarm, spec("db", true, ONE, "db:1", 1)));
        swarm.world().advance(Duration.ofSeconds(10));
        return swarm;
    }

    private static SimulatedMachine host(SimulatedSwarm swarm) {
        return swarm.machines().stream()
                .filter(machine ->
                        !swarm.agentOn(machine).containers().runningTasks().isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private static Optional<String> failure(long seed) {
        try {
            run(seed);
            return Optional.empty();
        } catch (InvariantViolation broken) {
            return Optional.of("-Dpanal.seeds=%1$d-%1$d: %2$s".formatted(seed, broken.getMessage()));
        }
    }

    private static void run(long seed) {
        var world = new World(seed);
        SimulatedSwarm swarm = seed % 4 == 0 ? SimulatedSwarm.withRaft(world, 3, 1) : SimulatedSwarm.of(world, 3, 1);
        var chance = new SplittableRandom(seed);
        swarm.fenceInvariant().exempt("relabelled");
        swarm.machines().forEach(machine -> machine.drift(DRIFT_PER_MILLE * chance.nextInt(-1, 2)));
        submit(swarm, deployment(swarm, spec("db", true, replicas(3), "db:0", 0)));
        for (int step = 0; step < STEPS; step++) {
            injectFault(swarm, chance);
            world.advance(Duration.ofMillis(chance.nextLong(chance.nextBoolean() ? 500 : 8_000)));
            actAsUser(swarm, chance);
            world.advance(Duration.ofMillis(chance.nextLong(chance.nextBoolean() ? 1_000 : 45_000)));
        }
        swarm.heal();
        swarm.network().degrade(5, 0);
        swarm.machines().stream().filter(machine -> !machine.isUp()).forEach(swarm::restart);
        List<String> open = List.of("nothing was looked at");
        for (int look = 0; look < 60 && !open.isEmpty(); look++) {
            for (Service service : swarm.view().services().all()) {
                // A job would run for ever.
                if (service.jobStatus().isPresent()) {
                    submit(swarm, new Command.RemoveService(service.id()));
                }
            }
            swarm.view().nodes().all().stream()
                    .filter(node -> node.spec().availability() != Node.Availability.ACTIVE)
                    .forEach(node -> submit(swarm, availability(node, Node.Availability.ACTIVE)));
            world.advance(Duration.ofMillis(5_100));
            open = ConvergenceChecks.findDifferences(swarm);
        }
        if (!open.isEmpty()) {
            throw new InvariantViolation("without faults the cluster reaches the state in its specs: " + open);
        }
    }

    private static void injectFault(SimulatedSwarm swarm, SplittableRandom chance) {
        SimulatedMachine any =
                swarm.machines().get(chance.nextInt(swarm.machines().size()));
        SimulatedMachine machine =
                chance.nextInt(4) == 0 ? swarm.machine("leader").orElse(any) : any;
        switch (chance.nextInt(12)) {
            case 0, 1 -> HostFault.values()[chance.nextInt(HostFault.values().length)].apply(swarm, machine);
            case 2 -> swarm.partition(List.of(List.of(machine, swarm.machines().getLast())));
            case 3 -> swarm.agentOn(machine).hang(Duration.ofMillis(chance.nextLong(10_000, 50_000)));
            case 4 -> swarm.restart(machine);
            case 5 -> machine.skewClock(Duration.ofSeconds(chance.nextLong(-600, 600)));
            case 6 -> swarm.network().degrade(chance.nextLong(5, 1_500), chance.nextInt(30));
            case 7 -> swarm.log().transferLeadership();
            case 8, 9 ->
                swarm.machine("leader")
                        .flatMap(swarm::managerOn)
                        .ifPresent(leader ->
                                leader.slowDown(chance.nextInt(1, 4), Duration.ofSeconds(chance.nextLong(1, 40))));
            default -> {
                swarm.heal();
                swarm.machines().stream().filter(other -> !other.isUp()).forEach(swarm::restart);
            }
        }
    }

    private static void actAsUser(SimulatedSwarm swarm, SplittableRandom chance) {
        String image = "db:" + chance.nextInt(2);
        Optional<Service> database = swarm.view().serviceNamed("db");
        List<Node> nodes = List.copyOf(swarm.view().nodes().all());
        switch (chance.nextInt(10)) {
            case 0 -> database.ifPresent(service -> submit(swarm, new Command.RemoveService(service.id())));
            case 1 ->
                database.ifPresent(service -> submit(
                        swarm,
                        new Command.UpdateService(
                                service.id(), service.meta().version().index(), service.spec(), true, "")));
            case 2 -> submit(swarm, availability(nodes.get(chance.nextInt(nodes.size())), Node.Availability.DRAIN));
            case 3 -> submit(swarm, deployment(swarm, spec("global", true, "{\"Global\": {}}", image, 0)));
            case 4 -> submit(swarm, deployment(swarm, spec("job", true, "{\"ReplicatedJob\": {}}", image, 0)));
            case 5, 6, 7 ->
                submit(swarm, deployment(swarm, spec("relabelled", chance.nextBoolean(), replicas(2), image, 0)));
            default -> submit(swarm, deployment(swarm, spec("db", true, replicas(chance.nextInt(4)), image, 0)));
        }
    }

    private static Command availability(Node node, Node.Availability next) {
        return new Command.UpdateNode(
                node.id(),
                node.meta().version().index(),
                new Node.NodeSpec("", Map.of(), node.spec().role(), next));
    }

    private static Command deployment(SimulatedSwarm swarm, ServiceSpec spec) {
        return swarm.view()
                .serviceNamed(spec.name())
                .<Command>map(known -> new Command.UpdateService(
                        known.id(), known.meta().version().index(), spec, false, ""))
                .orElseGet(
                        () -> new Command.CreateService(new Id<>(swarm.world().freshName()), spec, ""));
    }

    private static void submit(SimulatedSwarm swarm, Command command) {
        swarm.machine("leader").flatMap(swarm::managerOn).ifPresent(leader -> swarm.submit(leader, command, _ -> {}));
    }

    private static String replicas(int count) {
        return "{\"Replicated\": {\"Replicas\": %d}}".formatted(count);
    }

    private static ServiceSpec spec(String name, boolean isFenced, String mode, String image, int attempts) {
        String order = mode.contains("Job") ? "" : """
                , "UpdateConfig": {"Order": "start-first", "FailureAction": "continue"},
                "RollbackConfig": {"Order": "start-first", "FailureAction": "continue"}""";
        String json = """
                {"Name": "%s", "Labels": {"io.panal.fence": "%s"}, "Mode": %s,
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s"}, "RestartPolicy": {"MaxAttempts": %d}} %s}
                """.formatted(name, isFenced, mode, image, attempts, order);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }
}
