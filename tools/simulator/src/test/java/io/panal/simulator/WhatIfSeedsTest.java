package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import io.panal.core.whatif.Consequence;
import io.panal.core.whatif.Consequence.Kind;
import io.panal.core.whatif.Forecast;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.node.ObjectNode;

/// Tests `what-if` forecasts on random swarms: requests a forecast for a node, kills or drains the node, and
/// compares the forecast with the running containers.
class WhatIfSeedsTest {
    /// Verifies for many random swarms that the forecast matches the actual outcome. `-Dpanal.seeds=FROM-TO`
    /// selects other seeds.
    @Test
    @Timeout(3600)
    void theForecastMatchesTheActualOutcome() {
        String[] range = System.getProperty("panal.seeds", "1-300").split("-");
        long first = Long.parseLong(range[0]);
        long last = Long.parseLong(range[1]);
        var failures = new ConcurrentLinkedQueue<String>();
        Set<Kind> ofDeaths = ConcurrentHashMap.newKeySet();
        LongStream.rangeClosed(first, last).parallel().forEach(seed -> {
            try {
                var trial = new Trial(seed);
                Forecast forecast = trial.forecast();
                trial.check(forecast);
                if (!trial.isDrain) {
                    forecast.consequences().forEach(consequence -> ofDeaths.add(consequence.kind()));
                }
            } catch (RuntimeException | AssertionError broken) {
                failures.add("seed %d: %s".formatted(seed, broken));
            }
        });
        assertThat(failures).isEmpty();
        if (last - first >= 299) {
            assertThat(ofDeaths)
                    .contains(
                            Kind.QUORUM_LOST,
                            Kind.TASKS_MOVE,
                            Kind.TASKS_WAIT,
                            Kind.TASKS_END,
                            Kind.TASKS_FENCED,
                            Kind.MEMBERS_LOST,
                            Kind.VOLUME_MOVES,
                            Kind.VOLUME_WAITS);
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "QUORUM_LOST",
                "TASKS_MOVE",
                "TASKS_WAIT",
                "TASKS_END",
                "TASKS_FENCED",
                "VOLUME_MOVES",
                "VOLUME_WAITS"
            })
    void theCheckDetectsAnOmittedConsequence(Kind hidden) {
        Trial trial = LongStream.rangeClosed(1, 300)
                .mapToObj(Trial::new)
                .filter(candidate -> !candidate.isDrain
                        && candidate.forecast().consequences().stream()
                                .anyMatch(consequence -> consequence.kind() == hidden))
                .findFirst()
                .orElseThrow();
        var incompleteForecast = new Forecast(trial.forecast().consequences().stream()
                .filter(consequence -> consequence.kind() != hidden)
                .toList());
        assertThatThrownBy(() -> trial.check(incompleteForecast)).isInstanceOf(AssertionError.class);
    }

    private static final class Trial {
        private final SplittableRandom random;
        private final SimulatedSwarm swarm;
        private final VolumeUser user;
        private final SimulatedMachine victim;
        private final boolean isDrain;
        /// Indicates whether the tasks' new nodes are unpredictable: in a drain, the fenced task that stops
        /// first gets the best node (seed 10220).
        private boolean isPlacementRacy;

        Trial(long seed) {
            random = new SplittableRandom(seed);
            isDrain = seed % 5 == 0;
            int managers = pickRandom(1, 2, 3, 3, 3, 3);
            swarm = SimulatedSwarm.of(new World(seed), managers, random.nextInt(2) + (managers == 1 ? 1 : 0));
            user = new VolumeUser(swarm);
            for (int count = random.nextInt(2, 5); count > 0; count--) {
                // Some specs are rejected, such as automatic failover with two managers.
                Response _ = swarm.await(swarm.managers().getFirst(), user.deployCommand(spec("s" + count)));
            }
            advanceSeconds(8);
            switch (random.nextInt(8)) {
                case 0 -> submit(user.availabilityCommand(anyMachine(), Node.Availability.PAUSE));
                case 1 -> {
                    if (managers == 3) {
                        swarm.crash(anyMachine());
                        advanceSeconds(70);
                    }
                }
                default -> {}
            }
            victim = anyMachine();
            // A first copy that ends while its source dies would be better than any forecast can promise.
            for (int second = 0;
                    !isDrain
                            && second < 30
                            && swarm.view().volumesOn(victim.id()).stream()
                                    .anyMatch(volume -> volume.runningRound().isPresent());
                    second++) {
                advanceSeconds(1);
            }
        }

        @SafeVarargs
        private <T> T pickRandom(T... all) {
            return all[random.nextInt(all.length)];
        }

        private SimulatedMachine anyMachine() {
            List<SimulatedMachine> up =
                    swarm.machines().stream().filter(SimulatedMachine::isUp).toList();
            return up.get(random.nextInt(up.size()));
        }

        private void advanceSeconds(int seconds) {
            swarm.world().advance(Duration.ofSeconds(seconds));
        }

        private void submit(Command command) {
            assertThat(swarm.await(swarm.log().leader().orElseThrow(), command)).isInstanceOf(Response.Done.class);
        }

        private ServiceSpec spec(String name) {
            String standby = ",io.panal.volume.standby=120s";
            String auto = standby + ",io.panal.volume.takeover=auto";
            boolean hasVolume = random.nextInt(5) < 2;
            String[] mounts = {
                name + "-{{.Task.Slot}}" + pickRandom("", standby, auto, auto)
                        + pickRandom("", ",io.panal.volume.move=drain")
            };
            var tree = (ObjectNode) Codec.JSON.tree(
                    VolumeUser.spec(name, "app", pickRandom(1, 1, 2, 3), "", hasVolume ? mounts : new String[0]));
            tree.remove("EndpointSpec");
            for (int traits = random.nextInt(3); traits > 0; traits--) {
                addTrait(tree);
            }
            switch (hasVolume ? -1 : random.nextInt(8)) {
                case 0 -> tree.putObject("Mode").putObject("Global");
                case 1 -> tree.putObject("Mode").putObject("GlobalJob");
                case 2 -> tree.putObject("Mode").putObject("ReplicatedJob").put("MaxConcurrent", 2);
                default -> {}
            }
            tree.remove("UpdateConfig");
            return Codec.JSON.bind(tree, ServiceSpec.class);
        }

        private void addTrait(ObjectNode spec) {
            ObjectNode task = spec.withObjectProperty("TaskTemplate");
            switch (random.nextInt(8)) {
                case 0, 1 ->
                    task.putObject("Resources").putObject("Reservations").put("MemoryBytes", pickRandom(3L, 5L) << 30);
                case 2 ->
                    task.withObjectProperty("Placement")
                            .putArray("Constraints")
                            .add("node.hostname" + pickRandom("==", "!=")
                                    + anyMachine().name());
                case 3 -> task.withObjectProperty("Placement").put("MaxReplicas", 1);
                case 4 ->
                    spec.putObject("EndpointSpec")
                            .putArray("Ports")
                            .addObject()
                            .put("TargetPort", 80)
                            .put("PublishedPort", 80)
                            .put("PublishMode", "host");
                case 5 -> task.putObject("RestartPolicy").put("Condition", "none");
                case 6 -> spec.withObjectProperty("Labels").put("io.panal.fence", "true");
                default -> spec.withObjectProperty("Labels").put("io.panal.max-unavailable", "1");
            }
        }

        Forecast forecast() {
            return Forecast.of(
                    swarm.view().nodes().require(victim.id()),
                    isDrain,
                    swarm.view(),
                    swarm.world().now());
        }

        void check(Forecast forecast) {
            View before = swarm.view();
            Instant askedAt = swarm.world().now();
            List<Task> ran = running();
            long fenced =
                    before.tasksOn(victim.id()).stream().filter(Task::isLeased).count();
            isPlacementRacy = isDrain && fenced > 1;
            if (isDrain) {
                submit(user.availabilityCommand(victim, Node.Availability.DRAIN));
            } else {
                swarm.crash(victim);
            }
            advanceSeconds(isDrain ? 45 : 55);
            // A forecast expects each copy to succeed, and some simulated ones break off.
            if (isDrain
                    && swarm.view().volumes().all().stream()
                            .flatMap(volume -> volume.transfers().last().stream())
                            .anyMatch(last -> last.isFailed() && !last.result().isEmpty())) {
                return;
            }
            assertThat(swarm.log()
                            .leader()
                            .filter(leader -> leader.machine().isUp() && leader.isLeading())
                            .isEmpty())
                    .as("no leader; %s", forecast)
                    .isEqualTo(findConsequence(forecast, "", Kind.QUORUM_LOST).isPresent());
            for (Service service : before.services().all()) {
                checkTasks(
                        service,
                        forecast,
                        ran.stream()
                                .filter(task -> task.serviceId().equals(service.id()))
                                .toList());
            }
            before.volumes().all().stream()
                    .filter(volume -> volume.isOwnedBy(victim.id()))
                    .forEach(volume -> checkVolume(volume.name(), forecast, askedAt));
        }

        private void checkTasks(Service service, Forecast forecast, List<Task> ran) {
            String name = service.spec().name();
            List<Task> runs = running().stream()
                    .filter(task -> task.serviceId().equals(service.id()))
                    .toList();
            Map<Kind, Integer> happened = new TreeMap<>();
            Set<String> hosts = new TreeSet<>();
            for (Task task : ran) {
                Optional<Task> next =
                        runs.stream().filter(other -> isSameSlot(task, other)).findFirst();
                if (task.nodeId().equals(Optional.of(victim.id()))) {
                    happened.merge(actualOutcome(task, next), 1, Integer::sum);
                    next.flatMap(Task::nodeId)
                            .filter(node -> !node.equals(victim.id()))
                            .ifPresent(node ->
                                    hosts.add(swarm.view().nodes().require(node).hostname()));
                } else if (next.isEmpty()) {
                    happened.merge(Kind.TASKS_FENCED, 1, Integer::sum);
                }
            }
            List<Consequence> predicted = forecast.consequences().stream()
                    .filter(consequence -> consequence.object().name().equals(name) && consequence.tasks() > 0)
                    .toList();
            assertThat(happened)
                    .as("%s: %s", name, predicted)
                    .isEqualTo(predicted.stream().collect(Collectors.toMap(Consequence::kind, Consequence::tasks)));
            if (!isPlacementRacy) {
                assertThat(hosts)
                        .as("%s: %s", name, predicted)
                        .containsExactlyElementsOf(findConsequence(forecast, name, Kind.TASKS_MOVE)
                                .map(Consequence::to)
                                .orElse(List.of()));
            }
            boolean hasStopped = happened.containsKey(Kind.TASKS_FENCED)
                    || (service.jobStatus().isEmpty() && !ran.isEmpty() && runs.isEmpty());
            assertThat(hasStopped)
                    .as("%s has stopped: %s", name, predicted)
                    .isEqualTo(predicted.stream().anyMatch(consequence -> consequence.severity() == Severity.CRITICAL));
        }

        private Kind actualOutcome(Task task, Optional<Task> next) {
            if (next.isPresent()) {
                return next.get().nodeId().equals(task.nodeId()) ? Kind.TASKS_STAY : Kind.TASKS_MOVE;
            }
            return swarm.view().tasksOf(task.serviceId()).stream()
                            .anyMatch(other -> isSameSlot(task, other) && other.isLive() && !other.isAssigned())
                    ? Kind.TASKS_WAIT
                    : Kind.TASKS_END;
        }

        private void checkVolume(String name, Forecast forecast, Instant askedAt) {
            Volume volume = user.volume(name);
            boolean hasStayed =
                    volume.isOwnedBy(victim.id()) && volume.transfer().isEmpty();
            Optional<Consequence> predicted =
                    findConsequence(forecast, name, hasStayed ? Kind.VOLUME_WAITS : Kind.VOLUME_MOVES);
            assertThat(predicted)
                    .as("%s has stayed: %s; %s", name, hasStayed, forecast)
                    .isPresent();
            if (!hasStayed && !isDrain) {
                assertThat(predicted.get().to()).containsExactly(volume.home().hostname());
                assertThat(Duration.between(
                                        volume.standbys()
                                                .takeover()
                                                .orElseThrow()
                                                .copiedAt(),
                                        askedAt)
                                .toSeconds())
                        .isEqualTo(predicted.get().dataAgeSeconds().orElseThrow());
            }
        }

        private static boolean isSameSlot(Task one, Task other) {
            return one.isGlobal()
                    ? one.nodeId().equals(other.nodeId())
                    : one.origin().slot() == other.origin().slot();
        }

        private static Optional<Consequence> findConsequence(Forecast forecast, String name, Kind kind) {
            return forecast.consequences().stream()
                    .filter(consequence -> consequence.kind() == kind
                            && consequence.object().name().equals(name))
                    .findFirst();
        }

        private List<Task> running() {
            return swarm.runningTasks().stream()
                    .map(swarm.view().tasks()::require)
                    .toList();
        }
    }
}
