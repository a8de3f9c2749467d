package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that timeouts and delays keep their length when the leader's wall clock jumps.
class ClockTest {
    private static final Id<Node> WORKER = new Id<>("node1");
    private static final Duration FIFTY_YEARS = Duration.ofDays(50 * 365);

    private final FakeCluster cluster = FakeCluster.of(2);

    private Id<Service> deployWeb(String image, String more) {
        Id<Service> web = cluster.create(FakeCluster.replicatedSpec("web", 2, image, more));
        cluster.settle();
        return web;
    }

    private long startedTaskCount(Id<Service> service) {
        return cluster.view.tasksOf(service).stream()
                .filter(task -> task.desiredState() == TaskState.RUNNING || task.isEnded())
                .count();
    }

    @ParameterizedTest
    @ValueSource(ints = {3_600, -3_600, 40, -40, 2, -2})
    void aClockJumpDoesNotChangeTheHeartbeatTimeout(int seconds) {
        Id<Service> web = deployWeb("web:1", "");
        cluster.nodes.get(WORKER).isUp = false;
        cluster.advance(Duration.ofSeconds(8));

        cluster.jumpClock(Duration.ofSeconds(seconds));
        cluster.advance(Duration.ofSeconds(3));
        assertThat(cluster.view.nodes().all()).allMatch(node -> node.status().state() == Node.State.READY);

        cluster.advance(Duration.ofSeconds(7));
        assertThat(cluster.view.nodes().all().stream()
                        .filter(node -> node.status().state() == Node.State.DOWN)
                        .map(Node::id))
                .containsExactly(WORKER);
        assertThat(cluster.runningTasks(web)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3_600, -3_600, 3})
    void aReplacementStartsAfterItsDelay(int seconds) {
        Id<Service> web = deployWeb("bad:1", "");
        assertThat(startedTaskCount(web)).isEqualTo(2);

        cluster.jumpClock(Duration.ofSeconds(seconds));
        cluster.advance(Duration.ofSeconds(3));
        assertThat(startedTaskCount(web)).isEqualTo(2);

        cluster.advance(Duration.ofSeconds(4));
        assertThat(startedTaskCount(web)).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {3_600, -3_600})
    void aClockJumpKeepsRestartAttemptsInTheirWindow(int seconds) {
        Id<Service> web = cluster.create(Codec.JSON.read("""
                {"Name": "web", "Mode": {"Replicated": {"Replicas": 2}},
                 "TaskTemplate": {"ContainerSpec": {"Image": "bad:1"},
                                  "RestartPolicy": {"Delay": 1000000000, "MaxAttempts": 1, "Window": 600000000000}}}
                """.getBytes(StandardCharsets.UTF_8), ServiceSpec.class));
        cluster.settle();
        cluster.advance(Duration.ofSeconds(1));

        cluster.jumpClock(Duration.ofSeconds(seconds));
        cluster.advance(Duration.ofSeconds(60));

        assertThat(startedTaskCount(web)).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {3_600, -3_600})
    void anUpdateKeepsItsPauseBetweenSlots(int seconds) {
        String update = ", \"UpdateConfig\": {\"Parallelism\": 1, \"Delay\": 10000000000}";
        Id<Service> web = deployWeb("web:1", update);
        cluster.update(web, FakeCluster.replicatedSpec("web", 2, "web:2", update));
        cluster.settle();

        cluster.jumpClock(Duration.ofSeconds(seconds));
        cluster.advance(Duration.ofSeconds(7));
        assertThat(updatedTaskCount(web)).isEqualTo(1);

        cluster.advance(Duration.ofSeconds(12));
        assertThat(updatedTaskCount(web)).isEqualTo(2);
        assertThat(cluster.service(web).updateStatus().orElseThrow().message()).isEqualTo("update completed");
    }

    private long updatedTaskCount(Id<Service> web) {
        Service service = cluster.service(web);
        return cluster.runningTasks(web).stream()
                .filter(task -> task.origin().revision().equals(service.revision()))
                .count();
    }

    @Test
    void timestampsAreCorrectAfterTheClockIsSetFrom1970() {
        cluster.nodes.get(WORKER).isUp = false;
        deployWeb("web:1", "");
        cluster.advance(Duration.ofSeconds(20));

        cluster.jumpClock(FIFTY_YEARS);
        cluster.advance(Duration.ofSeconds(5));
        Id<Service> late = cluster.create(FakeCluster.replicatedSpec("late", 1, "web:1"));

        assertThat(Duration.between(cluster.service(late).meta().createdAt(), cluster.now))
                .isBetween(Duration.ZERO, Duration.ofSeconds(1));
        assertThat(cluster.view.tasksOn(WORKER)).noneMatch(task -> task.status().state() == TaskState.ORPHANED);
    }

    @Test
    void timestampsAreMonotonicAndConvergeToTheClock() {
        Id<Service> web = deployWeb("web:1", "");
        Instant before = cluster.service(web).meta().createdAt();

        cluster.jumpClock(Duration.ofMinutes(-1));
        Id<Service> next = cluster.create(FakeCluster.replicatedSpec("next", 1, "web:1"));
        assertThat(cluster.service(next).meta().createdAt()).isAfter(before);

        cluster.advance(Duration.ofMinutes(9));
        Id<Service> late = cluster.create(FakeCluster.replicatedSpec("late", 1, "web:1"));
        assertThat(cluster.service(late).meta().createdAt()).isBeforeOrEqualTo(cluster.now);
        assertThat(cluster.runningTasks(web))
                .hasSize(2)
                .extracting(Task::isEnded)
                .containsOnly(false);
    }
}
