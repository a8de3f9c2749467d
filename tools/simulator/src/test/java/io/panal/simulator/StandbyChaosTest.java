package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests standby replication and fenced failover while machines, daemons, links and clocks fail at random.
/// [VolumeInvariants] checks each row that a task writes.
class StandbyChaosTest {
    private static final String AUTO = "rows,io.panal.volume.standby=10s,io.panal.volume.takeover=auto";

    /// Verifies for many random seeds that no task writes to a superseded copy of a volume, and that no standby is
    /// older than reported. `-Dpanal.seeds=FROM-TO` selects other seeds.
    @Test
    @Timeout(600)
    void noTaskWritesToAReplacedCopyAndNoCopyIsOlderThanReported() {
        String[] range = System.getProperty("panal.seeds", "1-100").split("-");
        var failovers = LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]))
                .parallel()
                .map(seed -> {
                    try {
                        return new History(seed).run();
                    } catch (RuntimeException | AssertionError broken) {
                        throw new AssertionError("seed %d: %s".formatted(seed, broken), broken);
                    }
                })
                .summaryStatistics();
        assertThat(failovers.getSum()).as("take-overs").isGreaterThanOrEqualTo(failovers.getCount() / 4);
    }

    private static final class History {
        private final SplittableRandom random;
        private final World world;
        private final SimulatedSwarm swarm;
        private final VolumeUser user;
        /// Indicates whether the machines' clocks drift. The leader's timestamps are comparable with the
        /// simulation's time only without drift.
        private final boolean hasClockDrift;
        /// Indicates whether this run removes the service instead of moving the volume. A run never does both,
        /// because a move without a service would separate the two volumes.
        private final boolean removesService;

        History(long seed) {
            random = new SplittableRandom(seed);
            world = new World(seed);
            swarm = seed % 4 == 0 ? SimulatedSwarm.withRaft(world, 3, 1) : SimulatedSwarm.of(world, 3, 1);
            user = new VolumeUser(swarm);
            swarm.volumeInvariants().markFenced("rows");
            swarm.volumeInvariants().markFenced("log");
            removesService = random.nextBoolean();
            hasClockDrift = seed % 3 != 0;
            swarm.machines().forEach(machine -> machine.drift(hasClockDrift ? random.nextInt(-50, 51) : 0));
        }

        private Command deploy() {
            return user.deployCommand(VolumeUser.spec("db", "db:" + random.nextInt(3), 1, "", AUTO, "log"));
        }

        /// Runs random faults and user commands, and asserts that the swarm recovers.
        ///
        /// @return the number of failovers
        long run() {
            swarm.await(swarm.managers().getFirst(), deploy());
            world.advance(Duration.ofSeconds(5));
            advanceRandomly(12_000);
            swarm.log().setFaultFree(false);
            for (int step = 0; step < 2; step++) {
                injectHostFault(victim());
                advanceRandomly(25_000);
                actAsUser();
                advanceRandomly(45_000);
                injectFault();
                advanceRandomly(8_000);
                swarm.heal();
                swarm.machines().stream().filter(machine -> !machine.isUp()).forEach(swarm::restart);
                actAsUser();
                advanceRandomly(20_000);
            }
            swarm.log().setFaultFree(true);
            world.advance(Duration.ofSeconds(5));
            Instant healedAt = user.volume("rows").meta().updatedAt();
            for (int waits = 0; waits < 40 && !isRecovered(healedAt); waits++) {
                if (swarm.view().serviceNamed("db").isEmpty()) {
                    submit(deploy());
                }
                advanceRandomly(10_000);
            }
            assertThat(isRecovered(healedAt))
                    .as(
                            "%s %s",
                            ConvergenceChecks.findDifferences(swarm),
                            swarm.view().volumes().all())
                    .isTrue();
            assertThat(swarm.volumeInvariants().rows()).isPositive();
            return swarm.volumeInvariants().captureTimes().size();
        }

        private boolean isRecovered(Instant since) {
            return swarm.view().serviceNamed("db").isPresent()
                    && ConvergenceChecks.findDifferences(swarm).isEmpty()
                    && swarm.view().volumes().all().stream()
                            .allMatch(volume -> volume.nodes().size() == 2
                                    && volume.standby()
                                            .flatMap(Standby::copy)
                                            .filter(copy -> copy.at().isAfter(since))
                                            .isPresent());
        }

        private void advanceRandomly(int mostMilliseconds) {
            world.advance(Duration.ofMillis(random.nextLong(mostMilliseconds)));
            Volume volume = user.volume("rows");
            Instant moment =
                    swarm.volumeInvariants().captureTimes().get(volume.home().arrival());
            if (moment != null && !hasClockDrift) {
                assertThat(moment)
                        .isAfterOrEqualTo(
                                volume.standbys().takeover().orElseThrow().copiedAt());
            }
        }

        private <T> T pickRandom(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        private SimulatedMachine victim() {
            return random.nextInt(3) == 0 ? pickRandom(swarm.machines()) : user.ownerOf("rows");
        }

        private void actAsUser() {
            switch (random.nextInt(10)) {
                case 0, 1 -> submit(deploy());
                case 2 -> {
                    if (!removesService) {
                        submit(user.moveCommand("rows", pickRandom(swarm.machines())));
                    }
                }
                case 3, 4 ->
                    submit(new Command.ChangeVolume(
                            "log",
                            new VolumeRequest.TakeOver(
                                    world.freshName(), user.volume("log").home().epoch())));
                case 5 -> {
                    if (removesService) {
                        swarm.view().serviceNamed("db").ifPresent(this::createAgain);
                    }
                }
                default -> {}
            }
        }

        private void createAgain(Service known) {
            submit(new Command.RemoveService(known.id()));
            advanceRandomly(3_000);
            submit(new Command.CreateService(new Id<>(world.freshName()), known.spec(), ""));
        }

        private void submit(Command command) {
            SimulatedManagerRole manager = pickRandom(swarm.managers());
            if (manager.machine().isUp()) {
                swarm.submit(manager, command, _ -> {});
            }
        }

        private void injectHostFault(SimulatedMachine machine) {
            if (random.nextInt(8) == 0) {
                swarm.agentOn(machine).hang(Duration.ofMillis(random.nextLong(60_000)));
            } else {
                pickRandom(List.of(HostFault.values())).apply(swarm, machine);
            }
        }

        private void injectFault() {
            switch (random.nextInt(3)) {
                case 0 -> injectHostFault(victim());
                case 1 -> swarm.restart(victim());
                default -> swarm.log().transferLeadership();
            }
        }
    }
}
