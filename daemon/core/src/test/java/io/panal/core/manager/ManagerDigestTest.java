package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.agent.Assignment;
import io.panal.core.manager.control.Command;
import io.panal.core.sharing.NeededImages;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies which image digest the manager sends to the nodes for a service that names the image only by tag.
class ManagerDigestTest {
    private static final String FIRST_DIGEST = "sha256:1";
    private static final String SECOND_DIGEST = "sha256:2";

    private final FakeCluster cluster = FakeCluster.of(1);

    private Id<Service> create(ServiceSpec spec, String digest) {
        var command = (Command.CreateService) cluster.createServiceCommand(spec);
        cluster.submit(command.withManagerDigest(digest));
        cluster.settle();
        return command.id();
    }

    private void update(Id<Service> id, ServiceSpec spec, boolean rollback, String digest) {
        cluster.submit(new Command.UpdateService(
                        id, cluster.service(id).meta().version().index(), spec, rollback, "")
                .withManagerDigest(digest));
        cluster.advance(Duration.ofSeconds(20));
    }

    private List<String> digestsInOrders() {
        return cluster.nodes.values().stream()
                .flatMap(node -> node.lastOrders.stream())
                .flatMap(orders -> orders.tasks().stream())
                .filter(order -> order.desired() == TaskState.RUNNING)
                .map(Assignment::managerDigest)
                .toList();
    }

    @Test
    void aNewBuildAloneReplacesNoTaskButLaterTasksGetIt() {
        Id<Service> web = create(replicatedSpec("web", 1, "app"), FIRST_DIGEST);
        Id<Task> task = cluster.runningTasks(web).getFirst().id();
        assertThat(digestsInOrders()).containsExactly(FIRST_DIGEST);

        update(web, replicatedSpec("web", 2, "app"), false, SECOND_DIGEST);

        assertThat(cluster.runningTasks(web)).extracting(Task::id).contains(task);
        assertThat(digestsInOrders()).containsExactly(SECOND_DIGEST, SECOND_DIGEST);
    }

    @ParameterizedTest
    @CsvSource({"app, " + FIRST_DIGEST, "other, ''"})
    void aManagerWithoutTheImageKeepsTheDigestOfTheSameTagOnly(String image, String digest) {
        Id<Service> web = create(replicatedSpec("web", 1, "app"), FIRST_DIGEST);

        update(web, withVariable(image), false, "");

        assertThat(digestsInOrders()).containsExactly(digest);
    }

    private static ServiceSpec withVariable(String image) {
        return replicatedSpec("web", 1, image + "\", \"Env\": [\"A=b\"], \"Dir\": \"/");
    }

    @Test
    void aRollbackReturnsToThePreviousBuildThoughNoTaskRunsIt() {
        Id<Service> web = create(replicatedSpec("web", 0, "app"), FIRST_DIGEST);
        update(web, withVariable("app"), false, SECOND_DIGEST);
        assertThat(NeededImages.of(cluster.view)).contains(FIRST_DIGEST, SECOND_DIGEST);

        update(web, withVariable("app"), true, SECOND_DIGEST);
        update(web, replicatedSpec("web", 1, "app"), false, "");

        assertThat(digestsInOrders()).containsExactly(FIRST_DIGEST);
    }

    @ParameterizedTest
    @CsvSource({
        "app:latest@" + FIRST_DIGEST + ", true",
        "app:latest@" + SECOND_DIGEST + ", false",
        "other:latest@" + FIRST_DIGEST + ", false"
    })
    void pinningTheDigestThatATaskAlreadyRunsDoesNotReplaceTheTask(String pinned, boolean stays) {
        cluster.nodes.values().forEach(node -> node.imageDigest = FIRST_DIGEST);
        Id<Service> web = create(replicatedSpec("web", 1, "app"), "");
        Id<Task> task = cluster.runningTasks(web).getFirst().id();

        update(web, replicatedSpec("web", 1, pinned), false, "");

        assertThat(cluster.runningTasks(web))
                .singleElement()
                .matches(running -> running.id().equals(task) == stays);
    }
}
