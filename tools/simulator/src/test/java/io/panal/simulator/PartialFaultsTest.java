package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Injects partial faults into a database's node, the standby's node or the leader, together or in sequence, and
/// checks [FailoverInvariants].
class PartialFaultsTest {
    /// The seeds that have each exposed a bug, and therefore run by default.
    private static final String REGRESSION_SEEDS = "570,1341,1830,1924,2536,2918";

    /// Verifies for many random faults that a volume fails over if and only if a failover is needed.
    /// `-Dpanal.seeds=FROM-TO,SEED,...` selects other seeds.
    @Test
    @Timeout(3600)
    void aFailoverHappensIfAndOnlyIfNeeded() {
        runSeeds("1-150," + REGRESSION_SEEDS, History::run);
    }

    /// Verifies the same for sequences in which each fault comes during the recovery from the one before.
    @Test
    @Timeout(3600)
    void aFaultDuringARecoveryIsSurvivedToo() {
        runSeeds("1-60", History::runSequence);
    }

    /// Runs a history for each seed.
    ///
    /// @param play the function that runs a history, and returns how often the volume has changed its owner
    private static void runSeeds(String defaultSeeds, ToLongFunction<History> play) {
        long[] seeds = Stream.of(System.getProperty("panal.seeds", defaultSeeds).split(","))
                .map(range -> range.split("-"))
                .flatMapToLong(
                        ends -> LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])))
                .toArray();
        List<String> failures = new CopyOnWriteArrayList<>();
        var moves = LongStream.of(seeds)
                .parallel()
                .map(seed -> {
                    var history = new History(seed);
                    try {
                        return play.applyAsLong(history);
                    } catch (RuntimeException | AssertionError broken) {
                        failures.add("%nseed %d %s: %s".formatted(seed, history.faults, broken));

                        return 0;
                    }
                })
                .summaryStatistics();
        assertThat(failures).isEmpty();
        assertThat(moves.getSum()).as("changes of the owner").isGreaterThanOrEqualTo(moves.getCount() / 4);
    }

    private enum Fault {
        DAEMON_STOPPED,
        DAEMON_KILLED,
        DAEMON_HUNG,
        SHUT_DOWN,
        POWER_LOST,
        ISOLATED,
        DRAINED,
        BIND_SOURCE_LOST,
        READ_ONLY,
        UNREADABLE,
        FROZEN,
        FULL,
        UNMOUNTED,
        BLACKOUT,
        NEW_LEADER
    }

    private static final class History {
        private final List<String> faults = new ArrayList<>();
        private final SplittableRandom random;
        private final SimulatedSwarm swarm;
        private final DatabaseScenario scenario;

        History(long seed) {
            random = new SplittableRandom(seed);
            swarm = seed % 16 == 0
                    ? SimulatedSwarm.withRaft(new World(seed), 3, 1)
                    : SimulatedSwarm.of(new World(seed), 3, (int) (seed % 2));
            swarm.machines().forEach(machine -> machine.drift(seed % 3 == 0 ? random.nextInt(-50, 51) : 0));
            scenario = new DatabaseScenario(swarm, "30s", "");
        }

        /// Injects and heals random faults, and asserts that the database recovers.
        ///
        /// @return the number of times that the volume moved to another node
        long run() {
            advanceMillis(random.nextLong(20_000));
            inject(scenario.owner());
            if (random.nextBoolean()) {
                advanceMillis(random.nextLong(random.nextBoolean() ? 5_000 : 45_000));
                inject(
                        random.nextBoolean()
                                ? scenario.standby().orElse(scenario.owner())
                                : swarm.machines().get(random.nextInt(3)));
            }
            return recover();
        }

        /// Injects two to four faults, each soon after the volume has changed its owner, mostly into the new owner.
        /// The victim of the fault before returns earlier, later or only at the end.
        ///
        /// @return the number of times that the volume moved to another node
        long runSequence() {
            advanceMillis(random.nextLong(20_000));
            Duration fullCopy = Duration.ofSeconds(random.nextInt(60));
            swarm.machines()
                    .forEach(machine -> swarm.volumeInvariants()
                            .diskOf(machine.id())
                            .standbys()
                            .delayFirstCopies(fullCopy));
            for (int left = random.nextInt(2, 5); left > 1; left--) {
                long changes = ownerChanges();
                SimulatedMachine victim = chooseVictim();
                injectOrMove(victim);
                for (int passed = 0; passed < 90 && ownerChanges() == changes; passed++) {
                    advanceMillis(1_000);
                }
                int order = random.nextInt(4);
                if (order < 2) {
                    advanceMillis(random.nextLong(random.nextBoolean() ? 2_000 : 25_000));
                    faults.add("%s %s returns".formatted(swarm.world().now(), victim));
                    swarm.heal();
                    heal(victim);
                } else if (order == 2) {
                    swarm.world().schedule(Duration.ofMillis(random.nextLong(90_000)), () -> heal(victim));
                }
                advanceMillis(random.nextLong(random.nextBoolean() ? 3_000 : 20_000));
                if (random.nextInt(4) == 0) {
                    swarm.log().transferLeadership();
                }
            }
            long changes = ownerChanges();
            injectOrMove(chooseVictim());
            for (int passed = 0; passed < 150 && ownerChanges() == changes; passed += 2) {
                advanceMillis(2_000);
            }
            return recover();
        }

        private SimulatedMachine chooseVictim() {
            return random.nextInt(6) == 0 ? scenario.standby().orElse(scenario.owner()) : scenario.owner();
        }

        /// Cuts the power, moves the volume, or injects any fault.
        private void injectOrMove(SimulatedMachine machine) {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> inject(machine, Fault.POWER_LOST);
                case 3 -> inject(machine, Fault.DRAINED);
                case 4 -> {
                    SimulatedMachine target = swarm.machines().get(random.nextInt(3));
                    faults.add("%s move to %s".formatted(swarm.world().now(), target));
                    swarm.log()
                            .leader()
                            .ifPresent(leader -> swarm.submit(
                                    leader, scenario.user.moveCommand(DatabaseScenario.VOLUME, target), _ -> {}));
                }
                default -> inject(machine);
            }
        }

        /// Heals all faults, and asserts that the database recovers.
        private long recover() {
            // The faults last until they are healed at a random time, or the service has left them behind.
            int seconds = random.nextBoolean() ? 300 : random.nextInt(200);
            for (int passed = 0; passed < seconds && !(ownerChanges() > 0 && scenario.isServed()); passed += 2) {
                advanceMillis(2_000);
            }
            for (int passed = 0; passed < 300 && !(passed > 2 && isRecovered()); passed += 2) {
                heal();
                advanceMillis(2_000);
            }
            assertThat(isRecovered()).as("%s", swarm.view().volumes().all()).isTrue();
            return ownerChanges();
        }

        private long ownerChanges() {
            return scenario.user.volume(DatabaseScenario.VOLUME).home().epoch() - 1;
        }

        private boolean isRecovered() {
            Volume volume = scenario.user.volume(DatabaseScenario.VOLUME);
            return scenario.isServed()
                    && volume.transfer().isEmpty()
                    && volume.home().former().isEmpty()
                    && scenario.user.liveTasks("db").stream().noneMatch(Task::hasExtendedLease);
        }

        private void advanceMillis(long milliseconds) {
            scenario.invariants.advance(Duration.ofMillis(milliseconds));
        }

        private void inject(SimulatedMachine machine) {
            inject(machine, Fault.values()[random.nextInt(Fault.values().length)]);
        }

        private void inject(SimulatedMachine machine, Fault fault) {
            faults.add("%s %s %s".formatted(swarm.world().now(), machine, fault));
            switch (fault) {
                case DAEMON_STOPPED -> scenario.stopDaemonGracefully(machine);
                case DAEMON_KILLED -> swarm.stopDaemon(machine);
                case DAEMON_HUNG -> swarm.agentOn(machine).hang(Duration.ofMillis(random.nextLong(60_000)));
                case SHUT_DOWN -> scenario.shutDown(machine);
                case POWER_LOST -> swarm.crash(machine);
                case ISOLATED -> HostFault.ISOLATED.apply(swarm, machine);
                case DRAINED -> scenario.setAvailability(machine, Node.Availability.DRAIN);
                case BIND_SOURCE_LOST -> machine.removePath(DatabaseScenario.BIND_SOURCE);
                case READ_ONLY, UNREADABLE, FROZEN, FULL, UNMOUNTED ->
                    swarm.changeDisk(machine, DiskState.valueOf(fault.name()));
                case NEW_LEADER -> swarm.log().transferLeadership();
                case BLACKOUT -> {
                    swarm.machines().forEach(swarm::crash);
                    advanceMillis(random.nextLong(400_000));
                    swarm.machines().stream()
                            .filter(other -> !other.equals(machine))
                            .forEach(swarm::restart);
                }
            }
        }

        private void heal() {
            swarm.heal();
            swarm.machines().forEach(this::heal);
        }

        private void heal(SimulatedMachine machine) {
            machine.createPath(DatabaseScenario.BIND_SOURCE);
            if (machine.disk() != DiskState.HEALTHY) {
                swarm.changeDisk(machine, DiskState.HEALTHY);
            }
            if (!machine.isUp()) {
                swarm.restart(machine);
            }
            scenario.setAvailability(machine, Node.Availability.ACTIVE);
        }
    }
}
