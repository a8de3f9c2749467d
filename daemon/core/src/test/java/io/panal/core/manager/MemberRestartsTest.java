package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Verifies the restart timing of the replicas of a clustered service, such as a database whose health check needs
/// a quorum.
class MemberRestartsTest {
    private final FakeCluster cluster = FakeCluster.of(2);

    @Test
    void membersThatFailAlternatelyAreRestartedTogetherAndSoon() {
        Id<Service> id = cluster.create(Codec.JSON.read("""
                {"Name": "db", "Mode": {"Replicated": {"Replicas": 2}}, "TaskTemplate": {"ContainerSpec":
                  {"Image": "db", "Hostname": "db-{{.Task.Slot}}", "Healthcheck": {"Test": ["CMD", "quorum"]}}}}
                """.getBytes(StandardCharsets.UTF_8), ServiceSpec.class));
        cluster.settle();

        for (int round = 0; round < 12; round++) {
            for (Task task : cluster.runningTasks(id)) {
                FakeNode node = cluster.nodes.get(task.nodeId().orElseThrow());
                node.crashTask(task.id(), cluster.now);
                cluster.deliver(new ManagerEvent.Reported(node.id, node.session, node.allReports()));
                cluster.advance(Duration.ofSeconds(1));
            }
            assertThat(cluster.runningTasks(id)).isEmpty();
            assertThat(cluster.liveTasks(id).stream()
                            .map(task -> task.pace().startAfter())
                            .distinct())
                    .hasSize(1);
            assertThat(cluster.advance(Duration.ofSeconds(5)).runningTasks(id)).hasSize(2);
        }
    }
}
