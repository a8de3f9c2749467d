package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies rolling updates and rollbacks: how a service's tasks are replaced after a change of the spec.
class UpdateTest {
    @Test
    void anUpdateReplacesOneTaskAfterTheOther() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(replicatedSpec("web", 3, "web:1"));
        cluster.settle();

        cluster.update(web, replicatedSpec("web", 3, "web:2"));
        cluster.settle();
        assertThat(cluster.service(web).updateStatus().orElseThrow().message()).isEqualTo("update in progress");
        cluster.advance(Duration.ofSeconds(6));

        assertThat(cluster.runningTasks(web))
                .hasSize(3)
                .allMatch(task -> FakeCluster.image(task, cluster.view).equals("web:2"));
        assertThat(cluster.service(web).updateStatus().orElseThrow().message()).isEqualTo("update completed");
    }

    @Test
    void anUpdateKeepsItsParallelismWithoutTaskHistory() {
        FakeCluster cluster = FakeCluster.of(1);
        cluster.keepNoTaskHistory();
        Id<Service> web = cluster.create(replicatedSpec("web", 4, "web:1"));
        cluster.settle();
        cluster.onCommit = view -> assertThat(cluster.runningTasks(web)).hasSizeGreaterThanOrEqualTo(3);

        cluster.update(web, replicatedSpec("web", 4, "web:2"));
        cluster.advance(Duration.ofSeconds(8));

        assertThat(cluster.service(web).updateStatus().orElseThrow().message()).isEqualTo("update completed");
        assertThat(cluster.view.tasksOf(web)).hasSize(4);
    }

    @Test
    void aFailingUpdatePauses() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(replicatedSpec("web", 3, "web:1"));
        cluster.settle();

        cluster.update(web, replicatedSpec("web", 3, "bad:2"));
        cluster.advance(Duration.ofSeconds(20));

        assertThat(cluster.runningTasks(web))
                .isNotEmpty()
                .allMatch(task -> FakeCluster.image(task, cluster.view).equals("web:1"));
        assertThat(cluster.service(web).updateStatus().orElseThrow().message())
                .startsWith("update paused due to failure or early termination of task ");
    }

    @Test
    void aFailingUpdateRollsBackIfConfigured() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Service> web = cluster.create(replicatedSpec("web", 3, "web:1"));
        cluster.settle();

        cluster.update(
                web,
                replicatedSpec(
                        "web",
                        3,
                        "bad:2",
                        ", \"UpdateConfig\": {\"Parallelism\": 1, \"FailureAction\": \"rollback\"}"));
        cluster.advance(Duration.ofSeconds(30));

        assertThat(cluster.runningTasks(web))
                .hasSize(3)
                .allMatch(task -> FakeCluster.image(task, cluster.view).equals("web:1"));
        assertThat(cluster.service(web).updateStatus().orElseThrow().message()).isEqualTo("rollback completed");
        assertThat(cluster.submit(new Command.UpdateService(
                        web,
                        cluster.service(web).meta().version().index(),
                        replicatedSpec("web", 3, "web:1"),
                        true,
                        "")))
                .isEqualTo(new Response.Refused(
                        "rpc error: code = FailedPrecondition desc = service service1 does not have a previous spec"));
    }

    @Test
    void inStartFirstOrderTheOldTaskRunsUntilTheNewOneDoes() {
        FakeCluster cluster = FakeCluster.of(1);
        String startFirst = ", \"UpdateConfig\": {\"Parallelism\": 1, \"Order\": \"start-first\"}";
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "web:1", startFirst));
        cluster.settle();
        cluster.onCommit = view -> assertThat(cluster.runningTasks(web)).hasSizeBetween(2, 3);

        cluster.update(web, replicatedSpec("web", 2, "web:2", startFirst));
        cluster.advance(Duration.ofSeconds(7));

        assertThat(cluster.runningTasks(web))
                .hasSize(2)
                .allMatch(task -> FakeCluster.image(task, cluster.view).equals("web:2"));
        assertThat(cluster.service(web).updateStatus().orElseThrow().message()).isEqualTo("update completed");
    }

    @Test
    void onlyOneOfTwoUpdatesOfTheSameVersionSucceeds() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(replicatedSpec("web", 1, "web:1"));
        cluster.settle();
        long version = cluster.service(web).meta().version().index();

        Response first =
                cluster.submit(new Command.UpdateService(web, version, replicatedSpec("web", 2, "web:1"), false, ""));
        Response second =
                cluster.submit(new Command.UpdateService(web, version, replicatedSpec("web", 3, "web:1"), false, ""));

        assertThat(first).isInstanceOf(Response.Done.class);
        assertThat(second)
                .isEqualTo(new Response.OutOfSequence("rpc error: code = Unknown desc = update out of sequence"));
    }

    @Test
    void rollingBackSwapsTheTwoSpecs() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "web:1"));
        cluster.settle();
        cluster.update(web, replicatedSpec("web", 2, "web:2"));
        cluster.advance(Duration.ofSeconds(7));

        long version = cluster.service(web).meta().version().index();
        cluster.submit(new Command.UpdateService(web, version, replicatedSpec("web", 2, "web:2"), true, ""));
        cluster.advance(Duration.ofSeconds(7));

        assertThat(cluster.runningTasks(web))
                .hasSize(2)
                .allMatch(task -> FakeCluster.image(task, cluster.view).equals("web:1"));
        assertThat(cluster.service(web).updateStatus().orElseThrow().message()).isEqualTo("rollback completed");

        long later = cluster.service(web).meta().version().index();
        cluster.submit(new Command.UpdateService(web, later, replicatedSpec("web", 2, "web:1"), true, ""));
        cluster.advance(Duration.ofSeconds(7));

        assertThat(cluster.runningTasks(web))
                .hasSize(2)
                .allMatch(task -> FakeCluster.image(task, cluster.view).equals("web:2"));
    }

    @Test
    void anUpdateThatChangesNoTaskReplacesNone() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "web:1"));
        cluster.settle();
        List<Id<Task>> before = cluster.runningTasks(web).stream().map(Task::id).toList();

        cluster.update(web, replicatedSpec("web", 3, "web:1"));
        cluster.advance(Duration.ofSeconds(7));

        assertThat(cluster.runningTasks(web)).hasSize(3).extracting(Task::id).containsAll(before);
        assertThat(cluster.service(web).updateStatus()).isEmpty();
    }

    /// Verifies that an update keeps the old task during the image pull only while the node is up and supports
    /// early pulls. Fake nodes never report the result of a pull, as if the registry hung.
    @ParameterizedTest(name = "pulls early: {0}")
    @CsvSource({"true,web:1", "false,web:2"})
    void anUpdateWaitsForAPrePullOnlyOnALiveNodeThatSupportsIt(boolean pullsEarly, String expected) {
        FakeCluster cluster = FakeCluster.of(2);
        cluster.updateNode(FakeCluster.MANAGER, Node.Availability.DRAIN);
        cluster.membershipReport = Optional.of(new Membership.Report(
                "",
                Optional.empty(),
                Optional.empty(),
                "",
                "",
                List.of(),
                pullsEarly,
                Optional.empty(),
                Optional.empty(),
                0,
                Optional.empty()));
        cluster.changeLeader();
        Id<Service> web = cluster.create(replicatedSpec("web", 1, "web:1"));
        cluster.settle();

        cluster.update(web, replicatedSpec("web", 1, "web:2"));
        cluster.changeLeader();
        cluster.advance(Duration.ofSeconds(30));
        Task serving = cluster.runningTasks(web).getFirst();
        assertThat(FakeCluster.image(serving, cluster.view)).isEqualTo(expected);

        cluster.nodes.get(serving.nodeId().orElseThrow()).isUp = false;
        cluster.advance(Duration.ofMinutes(1));
        assertThat(cluster.service(web).updateStatus().orElseThrow().message()).isEqualTo("update completed");
    }
}
