package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.MANAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that tasks wait for the services in `io.panal.depends-on`, and that the task status states the reason.
class DependenciesTest {
    private static final String DEPENDS_ON_HEALTHY_DB = "{\"db\":{\"condition\":\"service_healthy\"}}";

    private final FakeCluster cluster = FakeCluster.of(1);

    private static ServiceSpec dependent(String name, String image, String dependsOn) {
        return spec(name, image, "{\"Replicated\": {\"Replicas\": 2}}", dependsOn, "");
    }

    private static ServiceSpec spec(String name, String image, String mode, String dependsOn, String restart) {
        String label = dependsOn.isEmpty() ? "" : "\"io.panal.depends-on\": " + Codec.JSON.tree(dependsOn);
        String json = """
                {"Name": "%s", "Labels": {%s}, "Mode": %s,
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s"}, "RestartPolicy": {%s}}}
                """.formatted(name, label, mode, image, restart);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private String pendingReasons(Id<Service> service) {
        List<String> reasons = cluster.liveTasks(service).stream()
                .filter(task -> task.status().state() == TaskState.PENDING)
                .map(task -> task.status().err())
                .distinct()
                .toList();
        return String.join(" and ", reasons);
    }

    private long runningCount(Id<Service> service, String image) {
        return cluster.runningTasks(service).stream()
                .filter(task -> FakeCluster.image(task, cluster.view).equals(image))
                .count();
    }

    @Test
    void aTaskIsPendingWithAReasonAndTimestampUntilItsDependencyRuns() {
        Id<Service> web = cluster.create(dependent("web", "web:1", DEPENDS_ON_HEALTHY_DB));
        cluster.settle();
        assertThat(pendingReasons(web)).isEqualTo("waits for service db to be created");
        Instant since = cluster.liveTasks(web).getFirst().status().timestamp();

        Id<Service> db = cluster.create(dependent("db", "slow:1", ""));
        cluster.advance(Duration.ofSeconds(10));
        assertThat(pendingReasons(web)).isEqualTo("waits for service db to be healthy: 0 of 2 tasks");
        assertThat(cluster.liveTasks(web))
                .allMatch(task -> task.status().timestamp().equals(since));

        cluster.changeLeader();
        cluster.update(db, dependent("db", "db:1", ""));
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.runningTasks(web)).hasSize(2);
    }

    @ParameterizedTest(name = "{0} of {1}, required {2}: {3}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            started                | slow:1 | any        | true  | waits for service db to start: 0 of 1 tasks
            started                | slow:1 | any        | false | waits for service db to start: 0 of 1 tasks
            started                | starting:1 | any    | true  | waits for service db to start: 0 of 1 tasks
            started                | warming:1 | any     | true  |
            healthy                | warming:1 | any     | true  | waits for service db to be healthy: 0 of 1 tasks
            started                | done:1 | none       | true  |
            healthy                | done:1 | none       | true  | waits for service db to be healthy: 0 of 1 tasks
            healthy                | bad:1  | none       | true  | waits for service db to be healthy: 0 of 1 tasks; one has failed
            healthy                | bad:1  | none       | false |
            completed_successfully | done:1 | none       | true  |
            completed_successfully | done:1 | on-failure | true  |
            completed_successfully | web:1  | none       | true  | waits for service db to complete: 0 of 1 tasks
            completed_successfully | bad:1  | none       | true  | waits for service db to complete: 0 of 1 tasks; one has failed
            completed_successfully | done:1 | any        | true  | waits for service db to complete, which it never does: its restart policy is "any"
            """)
    void eachConditionIsWaitedFor(String condition, String image, String restart, boolean required, String waits) {
        cluster.create(spec(
                "db", image, "{\"Replicated\": {\"Replicas\": 1}}", "", "\"Condition\": \"%s\"".formatted(restart)));
        cluster.advance(Duration.ofSeconds(2));
        Id<Service> web = cluster.create(dependent(
                "web",
                "web:1",
                "{\"db\":{\"condition\":\"service_%s\",\"required\":%s}}".formatted(condition, required)));
        cluster.advance(Duration.ofSeconds(2));

        assertThat(pendingReasons(web)).startsWith(waits == null ? "" : waits);
        assertThat(cluster.runningTasks(web)).hasSize(waits == null ? 2 : 0);
    }

    @Test
    void aJobIsAwaitedUntilAllItsTasksHaveSucceeded() {
        Id<Service> job = cluster.create(
                spec("db", "web:1", "{\"ReplicatedJob\": {\"MaxConcurrent\": 1, \"TotalCompletions\": 3}}", "", ""));
        Id<Service> web = cluster.create(
                dependent("web", "web:1", "{\"db\":{\"condition\":\"service_completed_successfully\"}}"));
        cluster.settle();
        assertThat(pendingReasons(web)).isEqualTo("waits for service db to complete: 0 of 3 tasks");

        cluster.update(
                job,
                spec("db", "done:1", "{\"ReplicatedJob\": {\"MaxConcurrent\": 1, \"TotalCompletions\": 3}}", "", ""));
        cluster.advance(Duration.ofSeconds(3));
        assertThat(cluster.runningTasks(web)).hasSize(2);
    }

    @Test
    void aMissingOptionalDependencyIsNotAwaited() {
        Id<Service> web = cluster.create(
                dependent("web", "web:1", "{\"db\":{\"condition\":\"service_healthy\",\"required\":false}}"));
        cluster.settle();
        assertThat(cluster.runningTasks(web)).hasSize(2);
    }

    @Test
    void anUpdateWaitsForItsDependencyWhileTheOldTasksKeepRunning() {
        Id<Service> db = cluster.create(dependent("db", "db:1", ""));
        Id<Service> web = cluster.create(dependent("web", "web:1", DEPENDS_ON_HEALTHY_DB));
        cluster.advance(Duration.ofSeconds(2));

        cluster.update(db, dependent("db", "slow:1", ""));
        cluster.update(web, dependent("web", "web:2", DEPENDS_ON_HEALTHY_DB));
        cluster.advance(Duration.ofSeconds(20));
        assertThat(runningCount(web, "web:1")).isEqualTo(2);
        assertThat(cluster.service(web).updateStatus().orElseThrow().message())
                .startsWith("waits for service db to be healthy");

        cluster.update(db, dependent("db", "db:2", ""));
        cluster.advance(Duration.ofSeconds(30));
        assertThat(runningCount(web, "web:2")).isEqualTo(2);
        assertThat(cluster.service(web).updateStatus().orElseThrow().message()).isEqualTo("update completed");
    }

    @Test
    void aTaskThatFailsIsReplacedThoughItsDependencyIsDown() {
        Id<Service> db = cluster.create(dependent("db", "db:1", ""));
        Id<Service> web = cluster.create(dependent("web", "web:1", DEPENDS_ON_HEALTHY_DB));
        cluster.advance(Duration.ofSeconds(2));
        cluster.update(db, dependent("db", "slow:1", ""));
        cluster.advance(Duration.ofSeconds(2));

        Task lost = cluster.runningTasks(web).getFirst();
        FakeNode node = cluster.nodes.get(lost.nodeId().orElse(MANAGER));
        node.crashTask(lost.id(), cluster.now);
        cluster.deliver(new ManagerEvent.Reported(node.id, node.session, node.allReports()));
        cluster.advance(Duration.ofSeconds(8));

        assertThat(cluster.runningTasks(web))
                .hasSize(2)
                .noneMatch(task -> task.id().equals(lost.id()));
    }

    @ParameterizedTest(name = "restart {0}")
    @CsvSource({"true, 0", "false, 2"})
    void tasksRestartAfterADependencysUpdateOnlyWithTheRestartOption(boolean restart, int left) {
        String dependsOn = "{\"db\":{\"condition\":\"service_started\",\"restart\":%s}}".formatted(restart);
        Id<Service> db = cluster.create(dependent("db", "db:1", ""));
        Id<Service> web = cluster.create(dependent("web", "web:1", dependsOn));
        cluster.advance(Duration.ofSeconds(2));
        List<Task> before = cluster.runningTasks(web);

        cluster.update(db, dependent("db", "db:2", ""));
        cluster.advance(Duration.ofSeconds(40));

        assertThat(cluster.runningTasks(web)).hasSize(2);
        assertThat(cluster.runningTasks(web).stream().filter(before::contains)).hasSize(left);
    }

    @Test
    void aDependencyCycleIsRejected() {
        cluster.create(dependent("web", "web:1", "{\"api\":{\"condition\":\"service_started\"}}"));
        cluster.create(dependent("api", "api:1", DEPENDS_ON_HEALTHY_DB));

        assertThat(cluster.tryCreate(dependent("db", "db:1", "{\"web\":{\"condition\":\"service_started\"}}")))
                .isEqualTo(new Response.Refused("rpc error: code = InvalidArgument desc = services that wait for each"
                        + " other never start: db depends on web depends on api depends on db"));
        assertThat(cluster.tryCreate(dependent("db", "db:1", DEPENDS_ON_HEALTHY_DB)))
                .isInstanceOfSatisfying(
                        Response.Refused.class,
                        refused -> assertThat(refused.why()).endsWith("db depends on db"));
    }

    @Test
    void aDependencyWithZeroReplicasIsNotAwaited() {
        cluster.create(spec("db", "db:1", "{\"Replicated\": {\"Replicas\": 0}}", "", ""));
        Id<Service> web = cluster.create(dependent("web", "web:1", DEPENDS_ON_HEALTHY_DB));
        cluster.advance(Duration.ofSeconds(2));
        assertThat(cluster.runningTasks(web)).hasSize(2);
    }

    @Test
    void tasksThatWaitedForAnUpdateAreNotRestartedByIt() {
        String follow = "{\"db\":{\"condition\":\"service_healthy\",\"restart\":true}}";
        Id<Service> db = cluster.create(dependent("db", "db:1", ""));
        Id<Service> web = cluster.create(dependent("web", "web:1", follow));
        cluster.advance(Duration.ofSeconds(5));

        cluster.update(db, dependent("db", "db:2", ""));
        cluster.update(web, dependent("web", "web:2", follow));
        cluster.advance(Duration.ofSeconds(120));

        assertThat(runningCount(web, "web:2")).isEqualTo(2);
        assertThat(cluster.view.tasksOf(web).stream()
                        .filter(task -> FakeCluster.image(task, cluster.view).equals("web:2")))
                .hasSize(2);
    }
}
