package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.model.Volume;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Injects one or two partial faults into a database's node, the standby's node or the leader, and checks
/// [FailoverInvariants].
class PartialFaultsTest {
    /// The seeds that have each exposed a bug, and therefore run by default.
    private static final String REGRESSION_SEEDS = "570,1341,1830,1924,2536,2918";

    /// Verifies for many random faults that a volume fails over if and only if a failover is needed.
    /// `-Dpanal.seeds=FROM-TO,SEED,...` selects other seeds.
    @Test
    @Timeout(3600)
    void aFailoverHappensIfAndOnlyIfNeeded() {
        long[] seeds = Stream.of(System.getProperty("panal.seeds", "1-150," + REGRESSION_SEEDS)
                        .split(","))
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
                        return history.run();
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
            Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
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
            for (SimulatedMachine machine : swarm.machines()) {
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
}
