package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.MANAGER;
import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.manager.control.Command;
import io.panal.core.store.Change;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the restart policy of a service or job decides whether and when a task that has ended is
/// replaced.
class RestartTest {
    @Test
    void aFailedTaskIsReplacedInItsSlotAfterTheDelay() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(replicatedSpec("web", 1, "web:1"));
        cluster.settle();
        Task first = cluster.runningTasks(web).getFirst();

        cluster.nodes.get(MANAGER).crashTask(first.id(), cluster.now);
        cluster.deliver(new ManagerEvent.Reported(
                MANAGER,
                cluster.nodes.get(MANAGER).session,
                cluster.nodes.get(MANAGER).allReports()));
        cluster.settle();

        Task second = cluster.liveTasks(web).getFirst();
        assertThat(second.desiredState()).isEqualTo(TaskState.READY);
        assertThat(second.status().state()).isEqualTo(TaskState.READY);
        assertThat(second.origin().slot()).isEqualTo(1);
        cluster.advance(Duration.ofSeconds(5));
        assertThat(cluster.runningTasks(web)).extracting(Task::id).containsExactly(second.id());
    }

    @Test
    void aSlotKeepsAHistoryOfFiveTasks() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(replicatedSpec("web", 1, "bad:1"));

        cluster.advance(Duration.ofMinutes(2));

        assertThat(cluster.view.tasksOf(web)).hasSize(5);
        assertThat(cluster.liveTasks(web)).hasSize(1);
    }

    @Test
    void aJobRunsUntilAllItsTasksHaveSucceeded() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> job = cluster.create(FakeCluster.spec(
                "job", "done:1", "{\"ReplicatedJob\": {\"MaxConcurrent\": 2, \"TotalCompletions\": 5}}", ""));
        cluster.onCommit = view -> assertThat(cluster.liveTasks(job)).hasSizeLessThanOrEqualTo(2);

        cluster.advance(Duration.ofSeconds(10));

        assertThat(cluster.view.tasksOf(job))
                .hasSize(5)
                .allMatch(task ->
                        task.status().state() == TaskState.COMPLETE && task.desiredState() == TaskState.COMPLETE);
    }

    /// Verifies that a job's slots are numbered from 0 without gaps, even after failures. The docker client counts
    /// completions by slot, from 0, and waits forever for a missing slot.
    @Test
    void aJobsSlotsCountFromZeroAlsoWhenTheirTasksFail() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> job = cluster.create(FakeCluster.spec(
                "job", "bad:1", "{\"ReplicatedJob\": {\"MaxConcurrent\": 2, \"TotalCompletions\": 2}}", ""));

        cluster.advance(Duration.ofSeconds(20));

        assertThat(cluster.service(job).jobStatus().orElseThrow().lastExecution())
                .isPresent();
        assertThat(cluster.view.tasksOf(job))
                .hasSizeGreaterThan(2)
                .allMatch(task -> task.origin().slot() >= 0 && task.origin().slot() < 2);
        cluster.update(
                job,
                FakeCluster.spec(
                        "job", "done:1", "{\"ReplicatedJob\": {\"MaxConcurrent\": 2, \"TotalCompletions\": 2}}", ""));
        cluster.advance(Duration.ofSeconds(20));
        assertThat(cluster.view.tasksOf(job).stream()
                        .filter(task -> task.status().state() == TaskState.COMPLETE)
                        .map(task -> task.origin().slot()))
                .containsExactlyInAnyOrder(0, 1);
    }

    @Test
    void aGlobalJobRunsOnceOnEachNode() {
        FakeCluster cluster = FakeCluster.of(2);
        Id<Service> job = cluster.create(FakeCluster.spec("job", "done:1", "{\"GlobalJob\": {}}", ""));

        cluster.advance(Duration.ofSeconds(10));

        assertThat(cluster.view.tasksOf(job))
                .hasSize(3)
                .allMatch(task ->
                        task.status().state() == TaskState.COMPLETE && task.desiredState() == TaskState.COMPLETE);
        cluster.update(job, FakeCluster.spec("job", "done:2", "{\"GlobalJob\": {}}", ""));
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.view.tasksOf(job))
                .hasSize(3)
                .allMatch(task -> FakeCluster.image(task, cluster.view).equals("done:2"));
    }

    @Test
    void aGlobalJobSkipsANodeThatJoinsLaterAndRerunsOnANodeThatLostItsTask() {
        FakeCluster cluster = FakeCluster.of(2);
        Id<Service> job = cluster.create(FakeCluster.spec("job", "web:1", "{\"GlobalJob\": {}}", ""));
        cluster.advance(Duration.ofSeconds(10));
        Id<Node> late = new Id<>("node9");
        cluster.submit(new Command.AdmitNode(late, Node.Role.WORKER, "192.168.0.99", Optional.empty()));
        cluster.connectNode(late, "192.168.0.99", Map.of());
        Id<Node> drained = new Id<>("node1");
        cluster.updateNode(drained, Node.Availability.DRAIN);
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.liveTasks(job)).hasSize(2);

        cluster.updateNode(drained, Node.Availability.ACTIVE);
        cluster.advance(Duration.ofSeconds(10));

        assertThat(cluster.liveTasks(job))
                .extracting(task -> task.nodeId().orElseThrow())
                .containsExactlyInAnyOrder(MANAGER, drained, new Id<>("node2"));
    }

    @ParameterizedTest(name = "{0} after {1}: {2} tasks run")
    @CsvSource(delimiter = '|', textBlock = """
                    none       | done | 0
                    on-failure | done | 0
                    none       | bad  | 0
                    """)
    void aTaskIsNotReplacedIfTheRestartConditionForbidsIt(String condition, String image, int live) {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> once = cluster.create(specWithTaskFields(
                "once", image + ":1", "\"RestartPolicy\": {\"Condition\": \"%s\"}".formatted(condition)));

        cluster.advance(Duration.ofSeconds(30));

        assertThat(cluster.liveTasks(once)).hasSize(live);
        assertThat(cluster.view.tasksOf(once)).hasSize(1);
    }

    @Test
    void aTaskThatCannotBePreparedIsRetriedWithADelay() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(replicatedSpec("web", 1, "none:1"));
        int before = cluster.log.size();

        cluster.advance(Duration.ofSeconds(22));

        assertThat(cluster.log.size() - before).isLessThan(25);
        assertThat(cluster.view.tasksOf(web)).hasSizeBetween(4, 5);
        cluster.update(web, replicatedSpec("web", 1, "web:1"));
        cluster.advance(Duration.ofSeconds(7));
        assertThat(cluster.runningTasks(web)).hasSize(1);
    }

    @Test
    void noMoreAttemptsAreMadeThanThePolicyAllows() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> tried = cluster.create(
                specWithTaskFields("tried", "bad:1", "\"RestartPolicy\": {\"Delay\": 1000000000, \"MaxAttempts\": 7}"));
        cluster.advance(Duration.ofSeconds(4));
        cluster.changeLeader();
        cluster.advance(Duration.ofMinutes(1));

        assertThat(cluster.liveTasks(tried)).isEmpty();
        assertThat(cluster.view.tasksOf(tried)).hasSize(5);
        assertThat(cluster.log.stream()
                        .flatMap(batch -> batch.changes().stream())
                        .filter(change -> change instanceof Change.Put(Task task)
                                        && task.meta().equals(Meta.UNSTAMPED)
                                || change instanceof Change.Put(Task made)
                                        && made.status().state() == TaskState.ASSIGNED)
                        .map(change -> ((Change.Put) change).object().id())
                        .distinct())
                .hasSize(8);
    }

    private static ServiceSpec specWithTaskFields(String name, String image, String more) {
        return Codec.JSON.read("""
                {"Name": "%s", "TaskTemplate": {"ContainerSpec": {"Image": "%s"}, %s}}
                """.formatted(name, image, more).getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    /// Verifies that a replacement does not start while the old task is within its stop grace period, because two
    /// running tasks could write to the same volume.
    @Test
    void aReplacementWaitsForTheOldTasksStopGracePeriod() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(specWithLongGracePeriod("web:1"));
        cluster.settle();
        Task first = cluster.runningTasks(web).getFirst();
        cluster.nodes.get(MANAGER).stopsTasks = false;

        cluster.update(web, specWithLongGracePeriod("web:2"));
        cluster.advance(Duration.ofSeconds(175));

        assertThat(cluster.liveTasks(web)).isNotEmpty().allMatch(task -> task.desiredState() == TaskState.READY);
        cluster.nodes.get(MANAGER).stopsTasks = true;
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.runningTasks(web))
                .hasSize(1)
                .noneMatch(task -> task.id().equals(first.id()));
    }

    private static ServiceSpec specWithLongGracePeriod(String image) {
        return Codec.JSON.read("""
                {"Name": "web", "Mode": {"Replicated": {"Replicas": 1}},
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s", "StopGracePeriod": 180000000000}}}
                """.formatted(image).getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    /// Returns a map that later commits fill with the start delay of each replacement task, in milliseconds, by
    /// the number of consecutive crashes.
    private static Map<Integer, Long> recordRestartDelays(FakeCluster cluster, Id<Service> service) {
        Map<Integer, Long> delays = new TreeMap<>();
        cluster.onCommit = view -> view.tasksOf(service)
                .forEach(task -> task.pace()
                        .startAfter()
                        .ifPresent(start -> delays.put(
                                task.pace().crashes(),
                                Duration.between(task.meta().createdAt(), start).toMillis())));
        return delays;
    }

    @Test
    void aCrashLoopBacksOffFromItsDelayToAMinuteAlsoUnderANewLeader() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web =
                cluster.create(specWithTaskFields("web", "bad:1", "\"RestartPolicy\": {\"Delay\": 1000000000}"));
        Map<Integer, Long> delays = recordRestartDelays(cluster, web);

        cluster.advance(Duration.ofSeconds(20));
        cluster.changeLeader();
        cluster.advance(Duration.ofSeconds(170));

        assertThat(delays.values())
                .containsExactly(
                        1000L, 1000L, 1000L, 1000L, 1600L, 3200L, 6400L, 12_800L, 25_600L, 51_200L, 60_000L, 60_000L);
    }

    @Test
    void aCommandThatSucceedsIsRestartedWithoutBackoff() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web =
                cluster.create(specWithTaskFields("web", "done:1", "\"RestartPolicy\": {\"Delay\": 5000000000}"));
        Map<Integer, Long> delays = recordRestartDelays(cluster, web);

        cluster.advance(Duration.ofSeconds(70));

        assertThat(delays.values()).hasSizeGreaterThan(10).containsOnly(5000L);
    }

    @Test
    void anUpdateEndsTheBackoffAtOnce() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(replicatedSpec("web", 1, "bad:1"));
        cluster.advance(Duration.ofSeconds(140));

        cluster.update(web, replicatedSpec("web", 1, "web:1"));
        cluster.advance(Duration.ofSeconds(2));

        assertThat(cluster.runningTasks(web))
                .extracting(task -> task.pace().crashes())
                .containsExactly(0);
    }

    @Test
    void aStableRunEndsACrashLoop() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(replicatedSpec("web", 1, "web:1"));
        List<Integer> counts = new ArrayList<>();

        for (int seconds : new int[] {10, 10, 10, 70, 10}) {
            cluster.advance(Duration.ofSeconds(seconds));
            FakeNode node = cluster.nodes.get(MANAGER);
            node.crashTask(cluster.runningTasks(web).getFirst().id(), cluster.now);
            cluster.deliver(new ManagerEvent.Reported(MANAGER, node.session, node.allReports()));
            counts.add(cluster.settle().liveTasks(web).getFirst().pace().crashes());
        }

        assertThat(counts).containsExactly(1, 2, 3, 0, 1);
    }
}
