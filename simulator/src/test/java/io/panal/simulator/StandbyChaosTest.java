package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.model.Id;
import io.panal.core.model.Service;
import io.panal.core.model.Standby;
import io.panal.core.model.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Standbys are renewed and take over behind the fence, while machines, daemons, links and clocks fail.
/// [VolumeInvariants] checks each row that a task writes.
class StandbyChaosTest {
    private static final String AUTO = "rows,io.panal.volume.standby=10s,io.panal.volume.takeover=auto";

    /// `-Dpanal.seeds=FROM-TO` runs other seeds.
    @Test
    @Timeout(600)
    void noTaskWritesToAReplacedCopyAndNoCopyIsOlderThanSaid() {
        String[] range = System.getProperty("panal.seeds", "1-100").split("-");
        var takeovers = LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]))
                .parallel()
                .map(seed -> {
                    try {
                        return new History(seed).run();
                    } catch (RuntimeException | AssertionError broken) {
                        throw new AssertionError("seed %d: %s".formatted(seed, broken), broken);
                    }
                })
                .summaryStatistics();
        assertThat(takeovers.getSum()).as("take-overs").isGreaterThanOrEqualTo(takeovers.getCount() / 4);
    }

    private static final class History {
        private final SplittableRandom chance;
        private final World world;
        private final SimulatedSwarm swarm;
        private final VolumeUser user;
        /// Only with true clocks can the leader's times be compared with the world's.
        private final boolean drifts;
        /// A history either removes the service or moves it: without a service, a move would part its volumes.
        private final boolean removes;

        History(long seed) {
            chance = new SplittableRandom(seed);
            world = new World(seed);
            swarm = seed % 4 == 0 ? SimulatedSwarm.voting(world, 3, 1) : SimulatedSwarm.of(world, 3, 1);
            user = new VolumeUser(swarm);
            swarm.volumeInvariants().fence("rows");
            swarm.volumeInvariants().fence("log");
            removes = chance.nextBoolean();
            drifts = seed % 3 != 0;
            swarm.machines().forEach(machine -> machine.drift(drifts ? chance.nextInt(-50, 51) : 0));
        }

        private Command deploy() {
            return user.deploy(VolumeUser.spec("db", "db:" + chance.nextInt(3), 1, "", AUTO, "log"));
        }

        /// @return the number of take-overs
        long run() {
            swarm.await(swarm.managers().getFirst(), deploy());
            world.advance(Duration.ofSeconds(5));
            pass(12_000);
            swarm.log().calm(false);
            for (int step = 0; step < 2; step++) {
                hit(victim());
                pass(25_000);
                actAsUser();
                pass(45_000);
                befall();
                pass(8_000);
                swarm.heal();
                swarm.machines().stream().filter(machine -> !machine.isUp()).forEach(swarm::restart);
                actAsUser();
                pass(20_000);
            }
            swarm.log().calm(true);
            world.advance(Duration.ofSeconds(5));
            Instant healedAt = user.volume("rows").meta().updatedAt();
            for (int waits = 0; waits < 40 && !isCalm(healedAt); waits++) {
                if (swarm.view().serviceNamed("db").isEmpty()) {
                    ask(deploy());
                }
                pass(10_000);
            }
            assertThat(isCalm(healedAt))
                    .as(
                            "%s %s",
                            ConvergenceChecks.open(swarm),
                            swarm.view().volumes().all())
                    .isTrue();
            assertThat(swarm.volumeInvariants().rows()).isPositive();
            return swarm.volumeInvariants().moments().size();
        }

        private boolean isCalm(Instant since) {
            return swarm.view().serviceNamed("db").isPresent()
                    && ConvergenceChecks.open(swarm).isEmpty()
                    && swarm.view().volumes().all().stream()
                            .allMatch(volume -> volume.nodes().size() == 2
                                    && volume.standby()
                                            .flatMap(Standby::copy)
                                            .filter(copy -> copy.at().isAfter(since))
                                            .isPresent());
        }

        private void pass(int mostMilliseconds) {
            world.advance(Duration.ofMillis(chance.nextLong(mostMilliseconds)));
            Volume volume = user.volume("rows");
            Instant moment =
                    swarm.volumeInvariants().moments().get(volume.home().arrival());
            if (moment != null && !drifts) {
                assertThat(moment)
                        .isAfterOrEqualTo(
                                volume.standbys().takeover().orElseThrow().copiedAt());
            }
        }

        private <T> T any(List<T> all) {
            return all.get(chance.nextInt(all.size()));
        }

        private SimulatedMachine victim() {
            return chance.nextInt(3) == 0 ? any(swarm.machines()) : user.ownerOf("rows");
        }

        private void actAsUser() {
            switch (chance.nextInt(10)) {
                case 0, 1 -> ask(deploy());
                case 2 -> {
                    if (!removes) {
                        ask(user.move("rows", any(swarm.machines())));
                    }
                }
                case 3, 4 ->
                    ask(new Command.ChangeVolume(
                            "log",
                            new VolumeRequest.TakeOver(
                                    world.freshName(), user.volume("log").home().epoch())));
                case 5 -> {
                    if (removes) {
                        swarm.view().serviceNamed("db").ifPresent(this::createAgain);
                    }
                }
                default -> {}
            }
        }

        private void createAgain(Service known) {
            ask(new Command.RemoveService(known.id()));
            pass(3_000);
            ask(new Command.CreateService(new Id<>(world.freshName()), known.spec(), ""));
        }

        private void ask(Command command) {
            SimulatedManagerRole manager = any(swarm.managers());
            if (manager.machine().isUp()) {
                swarm.submit(manager, command, _ -> {});
            }
        }

        private void hit(SimulatedMachine machine) {
            if (chance.nextInt(8) == 0) {
                swarm.agentOn(machine).hang(Duration.ofMillis(chance.nextLong(60_000)));
            } else {
                any(List.of(HostFault.values())).apply(swarm, machine);
            }
        }

        private void befall() {
            switch (chance.nextInt(3)) {
                case 0 -> hit(victim());
                case 1 -> swarm.restart(victim());
                default -> swarm.log().transfer();
            }
        }
    }
}
