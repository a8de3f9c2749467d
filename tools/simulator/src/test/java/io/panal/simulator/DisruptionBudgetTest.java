package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the disruption budget of a simulated three-replica service, with a volume for each replica, on three
/// nodes.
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
        user.submit(user.deployCommand(
                VolumeUser.withBudget(VolumeUser.spec("etcd", image, 3, "", mounts), 1, "stop-first", 1)));
    }

    private String volumeOn(SimulatedMachine machine) {
        return swarm.view().volumesOn(machine.id()).iterator().next().name();
    }

    private List<String> problemCauses() {
        world.advance(Duration.ofSeconds(10));
        return user.problems().stream().map(Problem::cause).toList();
    }

    private void assertHealthyAndOnSeparateNodes() {
        world.advance(Duration.ofSeconds(40));
        assertThat(ConvergenceChecks.findDifferences(swarm)).isEmpty();
        assertThat(user.placements("etcd")).doesNotHaveDuplicates();
        assertThat(problemCauses()).noneMatch(cause -> cause.contains("etcd") || cause.contains("data-"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"update", "drain", "move", "backup"})
    void disruptiveWorkWaitsForADeadMemberAndReportsTheWait(String work) {
        deploy("etcd:1", DATA);
        String dead = volumeOn(third).replace("data-", "etcd.");
        String volume = volumeOn(second);
        swarm.crash(third);
        world.advance(Duration.ofSeconds(30));
        List<Id<Task>> living = swarm.runningTasks();

        switch (work) {
            case "update" -> deploy("etcd:2", DATA);
            case "drain" -> user.submit(user.availabilityCommand(second, Node.Availability.DRAIN));
            case "move" -> user.submit(user.moveCommand(volume, swarm.machines().getFirst()));
            default -> user.submit(new Command.ChangeVolume(volume, new VolumeRequest.BackUp("run", "", false)));
        }

        assertThat(problemCauses())
                .anyMatch(cause -> cause.startsWith("service etcd: the " + work)
                        && cause.endsWith("waits for %s, whose node %s is down".formatted(dead, third.name())));
        assertThat(user.problems().toString()).contains(work.equals("backup") ? "needs no pause" : "needs no majority");
        assertThat(swarm.runningTasks()).hasSize(2).isEqualTo(living);
        assertThat(user.volume(volume).backups().last()).isEmpty();

        swarm.restart(third);
        world.advance(Duration.ofSeconds(60));
        assertThat(problemCauses()).noneMatch(cause -> cause.contains("waits for"));
        assertThat(swarm.runningTasks().containsAll(living)).isEqualTo(work.equals("backup"));
        assertThat(user.volume(volume).backups().lastGood().isPresent()).isEqualTo(work.equals("backup"));
    }

    @Test
    void aMemberCountsAsUnavailableWhileItsHostIsUnresponsive() {
        deploy("etcd:1", DATA);
        swarm.crash(third);
        world.advance(Duration.ofSeconds(3));
        List<Id<Task>> living = swarm.runningTasks();

        swarm.await(swarm.managers().getFirst(), user.availabilityCommand(second, Node.Availability.DRAIN));

        assertThat(swarm.view().nodes().require(second.id()).spec().availability())
                .isEqualTo(Node.Availability.DRAIN);
        assertThat(swarm.view().nodes().require(third.id()).isDown()).isFalse();
        world.advance(Duration.ofSeconds(60));
        assertThat(swarm.runningTasks()).isEqualTo(living);
    }

    @Test
    void membersThatAreNotReadyAreAllReplacedAtOnce() {
        swarm.images().configure("broken", new ImageBehaviour.Script.HealthCheck(Optional.empty(), Optional.empty()));
        deploy("broken:1", DATA);

        deploy("broken:2", DATA);

        assertThat(user.liveTasks("etcd"))
                .hasSize(3)
                .allMatch(task -> swarm.view().revisionOf(task).imageName().equals("broken:2"));
        deploy("etcd:1", DATA);
        assertHealthyAndOnSeparateNodes();
    }

    @Test
    void aDrainLeavesAVolumeInPlaceRatherThanColocateTwoMembers() {
        deploy("etcd:1", MOVING);
        String volume = volumeOn(third);

        user.submit(user.availabilityCommand(third, Node.Availability.DRAIN));

        assertThat(user.ownerOf(volume)).isEqualTo(third);
        assertThat(swarm.runningTasks()).hasSize(2);
        user.submit(user.availabilityCommand(third, Node.Availability.ACTIVE));
        assertHealthyAndOnSeparateNodes();
    }

    @Test
    void aMemberThatFailsOnItsNewNodeGoesBackAndStays() {
        SimulatedMachine first = swarm.machines().getFirst();
        user.submit(user.availabilityCommand(second, Node.Availability.DRAIN));
        user.submit(user.availabilityCommand(third, Node.Availability.DRAIN));
        deploy("etcd:1", MOVING);

        swarm.await(swarm.managers().getFirst(), user.availabilityCommand(second, Node.Availability.ACTIVE));
        swarm.await(swarm.managers().getFirst(), user.availabilityCommand(third, Node.Availability.ACTIVE));

        assertThat(killTasksOnOtherNodes(first)).isPositive();
        assertThat(killTasksOnOtherNodes(first)).isZero();
        assertThat(swarm.runningTasks()).hasSize(3);
    }

    private int killTasksOnOtherNodes(SimulatedMachine home) {
        int kills = 0;
        for (int look = 0; look < 240; look++) {
            world.advance(Duration.ofMillis(500));
            for (Task task : user.liveTasks("etcd")) {
                if (swarm.runningTasks().contains(task.id()) && !task.nodeId().equals(Optional.of(home.id()))) {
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
            user.submit(user.availabilityCommand(third, Node.Availability.DRAIN));
            assertThat(problemCauses()).anyMatch(cause -> cause.contains("2 of its 3 members are on"));

            user.submit(user.availabilityCommand(third, Node.Availability.ACTIVE));

            assertThat(user.placements("etcd")).doesNotHaveDuplicates();
        }
        assertHealthyAndOnSeparateNodes();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aVolumeReturnsByItselfIfItMayMoveAndElseByARebalance(boolean mayMove) {
        deploy("etcd:1", mayMove ? MOVING : DATA);
        user.submit(user.availabilityCommand(third, Node.Availability.DRAIN));
        user.submit(user.moveCommand(volumeOn(third), second));

        user.submit(user.availabilityCommand(third, Node.Availability.ACTIVE));

        if (!mayMove) {
            assertThat(problemCauses()).anyMatch(cause -> cause.contains("2 of its 3 members are on " + second.name()));
            user.submit(new Command.RebalanceServices(List.of()));
        }
        assertHealthyAndOnSeparateNodes();
    }
}
