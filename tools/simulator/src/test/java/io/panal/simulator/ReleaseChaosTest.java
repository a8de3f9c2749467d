package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Task;
import io.panal.core.store.StackHistory;
import io.panal.simulator.ReleasedShop.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests that a stack whose last good release could run does run, whatever has failed since: releases, tasks,
/// nodes and leaders, each at any moment of the others.
class ReleaseChaosTest {
    /// `-Dpanal.seeds=FROM-TO` selects other seeds.
    @Test
    @Timeout(7200)
    void theLastGoodReleaseRuns() {
        String[] range = System.getProperty("panal.seeds", "1-200").split("-");
        var failures = new ConcurrentLinkedQueue<String>();
        LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]))
                .parallel()
                .forEach(seed -> {
                    var history = new History(seed);
                    try {
                        history.run();
                    } catch (RuntimeException | AssertionError broken) {
                        failures.add("seed %d %s: %s%n".formatted(seed, history.steps, broken));
                    }
                });
        assertThat(failures).isEmpty();
    }

    @Test
    void aServiceThatOutlastedARolledBackReleaseIsAFallbackWhileItsNodeIsDown() {
        new History(754).run();
    }

    @Test
    void aVersionThatHasRunOnlyForSecondsOfAnUnfinishedReleaseIsNoFallback() {
        new History(1527).run();
    }

    @Test
    void aLostTaskOfAVersionThatNeverRanIsNotKeptAlive() {
        new History(3630).run();
    }

    @Test
    void aTaskOfASupersededVersionStillWaitsForItsDependencies() {
        new History(6242).run();
    }

    private static final class History {
        private final List<String> steps = new ArrayList<>();
        private final SplittableRandom random;
        private final World world;
        private final SimulatedSwarm swarm;
        private final StackClient client;
        private final ReleasedShop shop;
        private final int replicas;

        History(long seed) {
            random = new SplittableRandom(seed);
            world = new World(seed);
            swarm = seed % 4 == 0 ? SimulatedSwarm.of(world, 3, 0) : SimulatedSwarm.of(world, 1, 1);
            client = new StackClient(swarm, swarm.machines().getFirst());
            replicas = 1 + random.nextInt(3);
            String settings = "replicas: %d\n      update_config: {parallelism: 1%s%s}"
                    .formatted(
                            replicas,
                            seed % 3 == 0 ? "" : random.nextBoolean() ? ", order: start-first" : ", order: stop-first",
                            random.nextInt(4) == 0 ? ", failure_action: rollback" : "");
            steps.add(settings.replaceAll("\\s+", " "));
            shop = new ReleasedShop(swarm, client, settings);
        }

        void run() {
            shop.expect(0, 1, Fault.NONE);
            for (int version = 2, last = 2 + random.nextInt(3); version <= last; version++) {
                Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
                steps.add(fault.name());
                int _ = shop.deploy(version, fault, "--detach");
                for (int faults = random.nextInt(3); faults > 0; faults--) {
                    pause();
                    disturb();
                }
                pause();
            }
            assertThat(awaitSteadyService() || cannotRunLastGoodRelease())
                    .as(() -> client.expect(0, "stack history --format {{.Verdict}}:{{.Note}} shop")
                            + client.expect(0, "stack ps shop"))
                    .isTrue();
        }

        /// Returns whether a version that crashes late was replaced before it had shown that.
        private boolean cannotRunLastGoodRelease() {
            var history = new StackHistory("shop", swarm.view());
            return history.defaultRollbackTarget()
                    .flatMap(release -> history.member(release, "shop_web"))
                    .filter(member -> member.spec().taskTemplate().image().startsWith("bad-late"))
                    .isPresent();
        }

        private void pause() {
            int millis = random.nextInt(List.of(1_000, 4_000, 15_000, 40_000).get(random.nextInt(4)));
            steps.add(millis + "ms");
            world.advance(Duration.ofMillis(millis));
        }

        private void disturb() {
            SimulatedMachine machine =
                    swarm.machines().get(random.nextInt(swarm.machines().size()));
            switch (random.nextInt(4)) {
                case 0 -> {
                    steps.add("kill");
                    shop.serving("web").forEach(swarm::kill);
                }
                case 1 -> {
                    steps.add("cut " + machine.name());
                    swarm.crash(machine);
                    pause();
                    swarm.restart(machine);
                }
                case 2 -> {
                    steps.add("restart " + machine.name());
                    swarm.stopDaemon(machine);
                    swarm.restart(machine);
                }
                default -> {
                    steps.add("drain " + machine.name());
                    int _ = client.panal("node", "update", "--availability", "drain", machine.name());
                    pause();
                    assertThat(world.runUntil(
                                    () -> client.panal("node", "update", "--availability", "active", machine.name())
                                            == 0,
                                    Duration.ofMinutes(1)))
                            .isTrue();
                }
            }
        }

        /// Returns whether all replicas have come to run a good image, and have done so for 40 seconds.
        private boolean awaitSteadyService() {
            List<Task> previous = List.of();
            for (int round = 0; round < 12; round++) {
                List<Task> serving = shop.serving("web");
                boolean isGood = serving.size() == replicas
                        && shop.images("web").stream().allMatch(image -> image.startsWith("web:"))
                        && shop.images("api").equals(List.of("api:latest"));
                if (isGood && serving.equals(previous)) {
                    return true;
                }
                previous = serving;
                world.advance(Duration.ofSeconds(40));
            }
            return false;
        }
    }
}
