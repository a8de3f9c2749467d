package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.api.model.Service;
import io.panal.api.model.Service.UpdateState;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a service update pulls the new image before stopping any task.
class EarlyPullsTest {
    private static final String ONE = "'Mode': {'Replicated': {'Replicas': 1}}";

    private final World world = new World(1);
    private final SimulatedSwarm swarm = SimulatedSwarm.of(world, 3, 1);
    private final VolumeUser user = new VolumeUser(swarm);

    @BeforeEach
    void makeNextImageUnavailable() {
        swarm.images().configure("next", new ImageBehaviour.Script.PullFails("No such image: next"));
    }

    private Command deploy(String image, String action, String ofService, String ofTask) {
        String json =
                "{'Name': 'web', %s, 'UpdateConfig': {'FailureAction': '%s'}, 'TaskTemplate': {'ContainerSpec': {'Image': '%s' %s}}}"
                        .formatted(ofService, action, image, ofTask);
        return user.deployCommand(
                Codec.JSON.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), ServiceSpec.class));
    }

    private Service.UpdateStatus status() {
        return swarm.view().serviceNamed("web").orElseThrow().updateStatus().orElseThrow();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'EndpointSpec': {'Ports': [{'TargetPort': 80}]} | ""
            'EndpointSpec': {'Ports': [{'TargetPort': 80, 'PublishedPort': 81, 'PublishMode': 'host'}]} | ""
            'Labels': {} | , 'Mounts': [{'Type': 'volume', 'Source': 'rows', 'Target': '/rows'}]
            'Labels': {} | }, 'Resources': {'Reservations': {'NanoCPUs': 3000000000}
            'Mode': {'Global': {}} | ""
            'Mode': {'Replicated': {'Replicas': 40}} | ""
            """)
    void aFailedPullStopsNoTask(String more, String ofTask) {
        String ofService = more.startsWith("'Mode'") ? more : ONE + "," + more;
        user.submit(deploy("first", "pause", ofService, ofTask));
        var running = List.copyOf(swarm.runningTasks());
        List<String> places = user.placements("web");

        user.submit(deploy("next", "rollback", ofService, ofTask));
        assertThat(status().state()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
        user.submit(deploy("next", "pause", ofService, ofTask));
        assertThat(status().message()).startsWith("update paused").endsWith("No such image: next");
        assertThat(user.problems())
                .filteredOn(problem -> problem.cause().contains("cannot pull its image"))
                .singleElement()
                .extracting(Problem::actions)
                .isEqualTo(List.of(RemedyAction.ROLL_BACK_SERVICE, RemedyAction.RESTART_SERVICE));
        user.submit(deploy("next", "continue", ofService, ofTask));
        assertThat(status().state()).isEqualTo(UpdateState.UPDATING);
        assertThat(swarm.runningTasks()).isNotEmpty().isSubsetOf(running).hasSize(Math.min(32, running.size()));

        swarm.images().reset("next");
        world.advance(Duration.ofSeconds(90));
        assertThat(status().state()).isEqualTo(UpdateState.COMPLETED);
        assertThat(swarm.runningTasks()).hasSameSizeAs(running).doesNotContainAnyElementsOf(running);
        assertThat(user.placements("web")).isSubsetOf(places);
        assertThat(user.problems()).noneMatch(problem -> problem.cause().contains("web"));
    }

    @Test
    void replicasDoNotWaitForTheSlowPullOfAnEarlierSlot() {
        deployOneAtATime("first");
        Task slow = delayPull(1, Duration.ofMinutes(1));

        deployOneAtATime("second");

        assertThat(user.liveTasks("web"))
                .filteredOn(
                        task -> task.origin().revision().equals(slow.origin().revision()))
                .map(Task::id)
                .containsExactly(slow.id());
        world.advance(Duration.ofMinutes(1));
        assertThat(status().state()).isEqualTo(UpdateState.COMPLETED);
    }

    @Test
    void aSecondBadReleaseHitsTheReplicaThatTheFirstHasBroken() {
        swarm.images().configure("bad", new ImageBehaviour.Script.HealthCheck(Optional.empty(), Optional.empty()));
        deployOneAtATime("first");
        Task first = delayPull(1, Duration.ofSeconds(5));
        Task second = delayPull(2, Duration.ofSeconds(5));

        deployOneAtATime("bad:1");
        deployOneAtATime("bad:2");

        assertThat(user.liveTasks("web")).map(Task::id).contains(first.id(), second.id());
        assertThat(user.liveTasks("web"))
                .anyMatch(task -> swarm.view().revisionOf(task).imageName().startsWith("bad:2"));
    }

    private void deployOneAtATime(String image) {
        String json = """
                {"Name": "web", "Mode": {"Replicated": {"Replicas": 3}}, "UpdateConfig": {"Parallelism": 1},
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s"}}}""".formatted(image);
        user.submit(user.deployCommand(Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class)));
    }

    /// Slows down the pulls on the node of a slot, and returns the slot's task.
    private Task delayPull(int slot, Duration time) {
        Task task = user.liveTasks("web").stream()
                .filter(live -> live.origin().slot() == slot)
                .findFirst()
                .orElseThrow();
        swarm.images()
                .setPullTime(
                        swarm.view()
                                .nodes()
                                .require(task.nodeId().orElseThrow())
                                .hostname(),
                        time);
        return task;
    }

    @Test
    void allNodesPullAtTheStartOfAStartFirstUpdate() {
        for (String image : List.of("first", "second")) {
            String json = """
                    {"Name": "web", "Mode": {"Replicated": {"Replicas": 3}},
                     "UpdateConfig": {"Order": "start-first", "Parallelism": 1, "Delay": 3600000000000},
                     "TaskTemplate": {"ContainerSpec": {"Image": "%s"}}}""".formatted(image);
            user.submit(user.deployCommand(Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class)));
        }

        assertThat(user.liveTasks("web"))
                .filteredOn(task -> swarm.view().revisionOf(task).imageName().startsWith("first"))
                .hasSize(2)
                .allMatch(task -> task.status().pull().isPresent());
    }

    @Test
    void whileARefusedImagePausesAnUpdateTheOldVersionIsRestarted() {
        user.submit(deploy("first", "pause", ONE, ""));
        user.submit(deploy("next", "pause", ONE, ""));

        for (int more = 0; more < 8; more++) {
            swarm.kill(user.liveTasks("web").getFirst());
            world.advance(Duration.ofSeconds(30));

            assertThat(swarm.runningTasks()).hasSize(1);
        }
    }
}
