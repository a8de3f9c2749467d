package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Volume;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.simulator.SimulatedRepository.Behaviour;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests volume moves, backups and node drains under random faults. [VolumeInvariants] checks each row that a task
/// writes.
class VolumeChaosTest {
    private static final List<String> VOLUMES = List.of("rows", "files", "shard-1", "shard-2");
    private static final String DRAIN = ",io.panal.volume.move=drain";
    private static final String BACKUP_LABELS = ",io.panal.backup.to=s3,io.panal.backup.schedule=* * * * *";
    private static final String SHARED = "files" + DRAIN + ",io.panal.volume.writers=many";

    /// Verifies for many random seeds that no row is lost and no volume has two writers. `-Dpanal.seeds=FROM-TO`
    /// selects other seeds.
    @Test
    @Timeout(600)
    void noRowIsLostAndNoVolumeHasTwoWriters() {
        String[] range = System.getProperty("panal.seeds", "1-30").split("-");
        long moves = LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]))
                .parallel()
                .map(seed -> {
                    try {
                        return new History(seed).run();
                    } catch (RuntimeException | AssertionError broken) {
                        throw new AssertionError("seed %d: %s".formatted(seed, broken), broken);
                    }
                })
                .sum();

        assertThat(moves)
                .as("changes of owner")
                .isGreaterThan(2 * (Long.parseLong(range[1]) - Long.parseLong(range[0])));
    }

    private static final class History {
        private final SplittableRandom random;
        private final World world;
        private final SimulatedSwarm swarm;
        private final VolumeUser user;

        History(long seed) {
            random = new SplittableRandom(seed);
            world = new World(seed);
            swarm = seed % 3 == 0 ? SimulatedSwarm.withRaft(world, 3, 2) : SimulatedSwarm.of(world, 3, 2);
            user = new VolumeUser(swarm);
            user.createNetwork("10.9.0.0/24");
            swarm.volumeInvariants().markShared("files");
        }

        private List<ServiceSpec> specs(String image) {
            return List.of(
                    VolumeUser.spec("db", image, 1, VolumeUser.IN_NETWORK, "rows" + DRAIN + BACKUP_LABELS, SHARED),
                    VolumeUser.spec("indexer", image, 1, "", SHARED),
                    VolumeUser.spec(
                            "shards",
                            image,
                            2,
                            VolumeUser.IN_NETWORK,
                            "shard-{{.Task.Slot}}" + BACKUP_LABELS + ",io.panal.backup.verify=*/2 * * * *"));
        }

        /// Runs random user commands and faults, and asserts that the swarm recovers and backups resume.
        ///
        /// @return the number of times that volumes moved to another node
        long run() {
            user.createRepository();
            specs("db:0").forEach(spec -> user.submit(user.deployCommand(spec)));
            swarm.log().setFaultFree(false);
            for (int step = 0; step < 40; step++) {
                actAsUser();
                world.advance(Duration.ofMillis(random.nextLong(4_000)));
                injectFault();
                world.advance(Duration.ofMillis(random.nextLong(random.nextInt(4) == 0 ? 25_000 : 4_000)));
            }
            healAndRedeploy();
            // Whichever of these the leader accepts must keep the invariant.
            for (String mount : List.of(
                    "typo" + BACKUP_LABELS.replace("backup.", "backups."),
                    "cache" + BACKUP_LABELS + ",io.panal.volume.pin=false",
                    "log-{{.Node.ID}}" + BACKUP_LABELS)) {
                swarm.await(
                        swarm.managers().getFirst(),
                        user.deployCommand(VolumeUser.spec(mount.substring(0, 3), "db:1", 1, "", mount)));
            }
            BackupInvariant.check(swarm);
            repository().changeBehaviour(Behaviour.WORKS);
            int before = repository().snapshots().size();
            world.advance(Duration.ofSeconds(70));
            assertThat(repository().snapshots().stream().skip(before).map(SimulatedRepository.Snapshot::volume))
                    .containsAll(VOLUMES);
            long rows = swarm.volumeInvariants().rows();
            world.advance(Duration.ofSeconds(1));

            assertThat(swarm.volumeInvariants().rows()).isGreaterThan(rows);
            // An entry may be on its way to the followers just now.
            world.runUntil(() -> ConvergenceChecks.findDifferences(swarm).isEmpty(), Duration.ofSeconds(1));
            assertThat(ConvergenceChecks.findDifferences(swarm)).isEmpty();
            assertThat(swarm.view().volumes().all()).hasSize(VOLUMES.size()).allSatisfy(volume -> {
                assertThat(volume.condition().state()).isEqualTo(Volume.State.PRESENT);
                assertThat(volume.nodes()).hasSize(1);
            });
            return swarm.view().volumes().all().stream()
                    .mapToLong(volume -> volume.home().epoch() - 1)
                    .sum();
        }

        private SimulatedRepository repository() {
            return swarm.volumeInvariants().repository();
        }

        private void healAndRedeploy() {
            swarm.heal();
            swarm.log().setFaultFree(true);
            swarm.machines().stream().filter(machine -> !machine.isUp()).forEach(swarm::restart);
            world.advance(Duration.ofMinutes(1));
            swarm.machines()
                    .forEach(machine -> user.submit(user.availabilityCommand(machine, Node.Availability.ACTIVE)));
            specs("db:9").forEach(spec -> user.submit(user.deployCommand(spec)));
        }

        private <T> T pickRandom(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        private void actAsUser() {
            ServiceSpec spec = pickRandom(specs("db:" + random.nextInt(3)));
            String volume = pickRandom(VOLUMES);
            switch (random.nextInt(20)) {
                case 0, 1, 2 -> submit(user.deployCommand(spec));
                case 3 -> {
                    if (!spec.name().equals("db")) {
                        swarm.view().serviceNamed(spec.name()).ifPresent(known -> {
                            submit(new Command.RemoveService(known.id()));
                            submit(new Command.CreateService(new Id<>(world.freshName()), spec, ""));
                        });
                    }
                }
                case 4, 5 -> submit(user.availabilityCommand(pickRandom(swarm.machines()), Node.Availability.DRAIN));
                case 6, 7, 8 ->
                    swarm.machines()
                            .forEach(machine -> submit(user.availabilityCommand(machine, Node.Availability.ACTIVE)));
                case 9 -> submit(new Command.ChangeVolume(volume, new VolumeRequest.Cancel()));
                case 10 -> {
                    if (volume.startsWith("shard")) {
                        swarm.view().volumeNamed(volume).map(user::forget).ifPresent(this::submit);
                    }
                }
                case 11 ->
                    submit(new Command.ChangeVolume(volume, new VolumeRequest.BackUp(world.freshName(), "", false)));
                default -> submit(user.moveCommand(volume, pickRandom(swarm.machines())));
            }
        }

        private void submit(Command command) {
            swarm.managers().stream()
                    .filter(manager -> manager.machine().isUp())
                    .findFirst()
                    .ifPresent(manager -> swarm.submit(manager, command, _ -> {}));
        }

        private void injectFault() {
            repository().changeBehaviour(random.nextInt(5) == 0 ? Behaviour.FAILS : Behaviour.WORKS);
            switch (random.nextInt(8)) {
                case 0, 1 -> pickRandom(List.of(HostFault.values())).apply(swarm, pickRandom(swarm.machines()));
                case 2 -> swarm.restart(pickRandom(swarm.machines()));
                case 3 -> swarm.log().transferLeadership();
                default -> {
                    swarm.heal();
                    swarm.machines().stream().filter(machine -> !machine.isUp()).forEach(swarm::restart);
                }
            }
        }
    }
}
