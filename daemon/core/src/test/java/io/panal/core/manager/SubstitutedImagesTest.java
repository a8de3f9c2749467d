package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.TaskState;
import io.panal.core.agent.TaskImage;
import io.panal.core.manager.control.Command;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that a service whose tasks run an image made from Debian's packages keeps that image until it is asked.
class SubstitutedImagesTest {
    private final FakeCluster cluster = FakeCluster.of(2);

    private Id<Service> create(String image, boolean isSubstitute) {
        for (FakeNode node : cluster.nodes.values()) {
            node.imageDigest = "sha256:made";
            node.hasSubstitutes = isSubstitute;
        }
        var command = (Command.CreateService) cluster.createServiceCommand(replicatedSpec("db", 1, image));
        cluster.submit(command);
        cluster.settle();
        return command.id();
    }

    private Command.UpdateService update(Id<Service> id, int replicas, String image) {
        return new Command.UpdateService(
                id, cluster.service(id).meta().version().index(), replicatedSpec("db", replicas, image), false, "");
    }

    @ParameterizedTest(name = "{0} (substitute: {1}) gets {2} (in a deployment: {3}), and runs {4}")
    @CsvSource(delimiter = '|', textBlock = """
            postgres                | true  | postgres:latest@sha256:real | true  | postgres
            postgres:15@sha256:made | true  | postgres:15@sha256:real     | true  | postgres:15@sha256:made
            postgres:15@sha256:made | true  | postgres:15                 | true  | postgres:15@sha256:made
            postgres:15             | true  | postgres:15@sha256:made     | true  | postgres:15@sha256:made
            postgres:15             | true  | postgres:16@sha256:real     | true  | postgres:16@sha256:real
            postgres:15             | true  | postgres:15@sha256:real     | false | postgres:15@sha256:real
            postgres:15             | false | postgres:15@sha256:real     | true  | postgres:15@sha256:real
            """)
    void aDeploymentsLookupAloneReplacesNoSubstitute(
            String image, boolean isSubstitute, String sent, boolean isDeployment, String expected) {
        Id<Service> db = create(image, isSubstitute);

        Command.UpdateService command = update(db, 1, sent);
        cluster.submit(isDeployment ? command.withDeployment(Deployment.ofId("run")) : command);
        cluster.advance(Duration.ofSeconds(20));

        assertThat(cluster.service(db).spec().taskTemplate().image()).isEqualTo(expected);
    }

    @Test
    void aNewReplicaIsOrderedToRunTheSubstitute() {
        Id<Service> db = create("postgres", true);
        cluster.nodes.values().forEach(node -> node.imageDigest = "");

        cluster.submit(update(db, 2, "postgres"));
        cluster.advance(Duration.ofSeconds(20));

        List<String> digests = cluster.nodes.values().stream()
                .flatMap(node -> node.lastOrders.stream())
                .flatMap(orders -> orders.tasks().stream())
                .filter(order -> order.slot() == 2 && order.desired() == TaskState.RUNNING)
                .map(order -> TaskImage.of(order).substituteDigest())
                .toList();
        assertThat(digests).containsExactly("sha256:made");
    }
}
