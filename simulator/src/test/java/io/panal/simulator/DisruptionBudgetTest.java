package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Problem;
import io.panal.core.model.Task;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three members with a volume each, on three nodes.
class DisruptionBudgetTest {
    private static final String DATA = "data-{{.Task.Slot}},io.panal.backup.to=s3";
    private static final String MOVING = DATA + ",io.panal.volume.move=drain";

    private final World world = new World(1);
    private final SimulatedSwarm swarm = SimulatedSwarm.of(world, 3, 0);
    private final VolumeUser user = new VolumeUser(swarm);
    private final SimulatedMachine second = swarm.machines().get(1);
    private final SimulatedMachine third = swarm.machines().get(2);

    @BeforeEach
    void createRepository() {
        user.createRepository();
    }

    private void deploy(String image, String... mounts) {
        user.ask(user.deploy(VolumeUser.withBudget(VolumeUser.spec("etcd", image, 3, "", mounts), 1, "stop-first", 1)));
    }

    private String volumeOn(SimulatedMachine machine) {
        return swarm.view().volumesOn(machine.id()).iterator().next().name();
    }

    private List<String> causes() {
        world.advance(Duration.ofSeconds(10));
        return user.problems().stream().map(Problem::cause).toList();
    }

    private void assertWellAndApart() {
        world.advance(Duration.ofSeconds(40));
        assertThat(ConvergenceChecks.open(swarm)).isEmpty();
        assertThat(user.places("etcd")).doesNotHaveDuplicates();
        assertThat(causes()).noneMatch(cause -> cause.contains("etcd") || cause.contains("data-"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"update", "drain", "move", "backup"})
    void workWaitsForADeadMemberAndSaysSo(String work) {
        deploy("etcd:1", DATA);
        String dead = volumeOn(third).replace("data-", "etcd.");
        String volume = volumeOn(second);
        swarm.crash(third);
        world.advance(Duration.ofSeconds(30));
        List<Id<Task>> living = swarm.running();

        switch (work) {
            case "update" -> deploy("etcd:2", DATA);
            case "drain" -> user.ask(user.set(second, Node.Availability.DRAIN));
            case "move" -> user.ask(user.move(volume, swarm.machines().getFirst()));
            default -> user.ask(new Command.ChangeVolume(volume, new VolumeRequest.BackUp("run", "", false)));
        }

        assertThat(causes())
                .anyMatch(cause -> cause.startsWith("service etcd: the " + work)
                        && cause.endsWith("waits for %s, whose node %s is down".formatted(dead, third.name())));
        assertThat(user.problems().toString()).contains(work.equals("backup") ? "needs no pause" : "needs no majority");
        assertThat(swarm.running()).hasSize(2).isEqualTo(living);
        assertThat(user.volume(volume).backups().last()).isEmpty();

        swarm.restart(third);
        world.advance(Duration.ofSeconds(60));
        assertThat(causes()).noneMatch(cause -> cause.contains("waits for"));
        assertThat(swarm.running().containsAll(living)).isEqualTo(work.equals("backup"));
        assertThat(user.volume(volume).backups().lastGood().isPresent()).isEqualTo(work.equals("backup"));
    }

    @Test
    void aMemberDoesNotCountWhileItsHostIsSilent() {
        deploy("etcd:1", DATA);
        swarm.crash(third);
        world.advance(Duration.ofSeconds(3));
        List<Id<Task>> living = swarm.running();

        swarm.await(swarm.managers().getFirst(), user.set(second, Node.Availability.DRAIN));

        assertThat(swarm.view().nodes().require(second.id()).spec().availability())
                .isEqualTo(Node.Availability.DRAIN);
        assertThat(swarm.view().nodes().require(third.id()).isDown()).isFalse();
        world.advance(Duration.ofSeconds(60));
        assertThat(swarm.running()).isEqualTo(living);
    }

    @Test
    void membersThatAreNotReadyAreAllReplacedAtOnce() {
        swarm.images().say("broken", new ImageBehaviour.Script.HealthCheck(Optional.empty(), Optional.empty()));
        deploy("broken:1", DATA);

        deploy("broken:2", DATA);

        assertThat(user.live("etcd"))
                .hasSize(3)
                .allMatch(task -> swarm.view().revisionOf(task).imageName().equals("broken:2"));
        deploy("etcd:1", DATA);
        assertWellAndApart();
    }

    @Test
    void aDrainLeavesAVolumeRatherThanJoinTwoMembers() {
        deploy("etcd:1", MOVING);
        String volume = volumeOn(third);

        user.ask(user.set(third, Node.Availability.DRAIN));

        assertThat(user.ownerOf(volume)).isEqualTo(third);
        assertThat(swarm.running()).hasSize(2);
        user.ask(user.set(third, Node.Availability.ACTIVE));
        assertWellAndApart();
    }

    @Test
    void aMemberThatFailsOnItsNewNodeGoesBackAndStays() {
        SimulatedMachine first = swarm.machines().getFirst();
        user.ask(user.set(second, Node.Availability.DRAIN));
        user.ask(user.set(third, Node.Availability.DRAIN));
        deploy("etcd:1", MOVING);

        swarm.await(swarm.managers().getFirst(), user.set(second, Node.Availability.ACTIVE));
        swarm.await(swarm.managers().getFirst(), user.set(third, Node.Availability.ACTIVE));

        assertThat(killsAwayFrom(first)).isPositive();
        assertThat(killsAwayFrom(first)).isZero();
        assertThat(swarm.running()).hasSize(3);
    }

    private int killsAwayFrom(SimulatedMachine home) {
        int kills = 0;
        for (int look = 0; look < 240; look++) {
            world.advance(Duration.ofMillis(500));
            for (Task task : user.live("etcd")) {
                if (swarm.running().contains(task.id()) && !task.nodeId().equals(Optional.of(home.id()))) {
                    swarm.kill(task);
                    kills++;
                }
            }
        }
        return kills;
    }

    @Test
    void membersWithoutVolumesReturnAfterEachDrain() {
        deploy("etcd:1");
        for (int round = 0; round < 2; round++) {
            user.ask(user.set(third, Node.Availability.DRAIN));
            assertThat(causes()).anyMatch(cause -> cause.contains("2 of its 3 members are on"));

            user.ask(user.set(third, Node.Availability.ACTIVE));

            assertThat(user.places("etcd")).doesNotHaveDuplicates();
        }
        assertWellAndApart();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aVolumeReturnsByItselfIfItMayMoveAndElseByARebalance(boolean mayMove) {
        deploy("etcd:1", mayMove ? MOVING : DATA);
        user.ask(user.set(third, Node.Availability.DRAIN));
        user.ask(user.move(volumeOn(third), second));

        user.ask(user.set(third, Node.Availability.ACTIVE));

        if (!mayMove) {
            assertThat(causes()).anyMatch(cause -> cause.contains("2 of its 3 members are on " + second.name()));
            user.ask(new Command.RebalanceServices(List.of()));
        }
        assertWellAndApart();
    }
}
