package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.turn.Limits;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Verifies that the size of a Raft batch does not grow with the cluster. The log would reject an oversized batch
/// on every retry, and the changes would never be stored.
class BatchSizeTest {
    private static final int BATCH_CHANGES_MAX = 10;
    private static final int WORKERS = 60;

    private final FakeCluster cluster =
            FakeCluster.of(WORKERS, new Manager(Limits.DEFAULT.withBatchChanges(BATCH_CHANGES_MAX)));

    /// Asserts that no committed batch exceeds twice the limit. Unresponsive nodes and the addresses of services
    /// have a separate allowance, so that a busy leader still stores these changes.
    @AfterEach
    void checkBatches() {
        assertThat(cluster.log.stream()
                        .mapToInt(batch -> batch.changes().size())
                        .max()
                        .orElseThrow())
                .isLessThanOrEqualTo(2 * BATCH_CHANGES_MAX);
    }

    /// Stops the heartbeats of all workers at the same time, and waits beyond the heartbeat timeout.
    private void silenceWorkers() {
        cluster.advance(Duration.ofSeconds(1));
        cluster.nodes.values().forEach(node -> node.isUp = node.id.equals(FakeCluster.MANAGER));
        cluster.advance(Duration.ofSeconds(20));
    }

    @Test
    void allWorkersMissTheirHeartbeatsAtOnce() {
        silenceWorkers();

        assertThat(cluster.view.nodes().all()).filteredOn(Node::isDown).hasSize(WORKERS);
    }

    @Test
    void theTasksOfAllWorkersAreOrphanedAtOnce() {
        cluster.create(replicatedSpec("web", 3 * WORKERS, "web:1"));
        cluster.settle();
        silenceWorkers();

        cluster.now = cluster.now.plus(Limits.DEFAULT.orphanedAfter());
        cluster.advance(Duration.ofSeconds(1));

        assertThat(cluster.view.tasks().all())
                .filteredOn(task -> !task.nodeId().orElseThrow().equals(FakeCluster.MANAGER))
                .isNotEmpty()
                .allMatch(task -> task.status().state() == TaskState.ORPHANED);
    }

    @Test
    void aNodeWithManyTasksIsRemoved() {
        Id<Node> crowded = new Id<>("node1");
        cluster.nodes.keySet().forEach(node -> cluster.updateNode(node, Node.Availability.PAUSE));
        cluster.updateNode(crowded, Node.Availability.ACTIVE);
        Id<Service> web = cluster.create(replicatedSpec("web", 10 * BATCH_CHANGES_MAX, "web:1"));
        cluster.settle().updateNode(FakeCluster.MANAGER, Node.Availability.ACTIVE);
        cluster.nodes.remove(crowded);

        assertThat(cluster.submit(new Command.RemoveNode(crowded, true))).isInstanceOf(Response.Done.class);

        assertThat(cluster.settle().runningTasks(web))
                .hasSize(10 * BATCH_CHANGES_MAX)
                .allMatch(task -> task.nodeId().orElseThrow().equals(FakeCluster.MANAGER));
        assertThat(cluster.view.tasksOn(crowded)).allMatch(task -> task.status().state() == TaskState.ORPHANED);
    }

    @Test
    void manyPendingTasksAreScheduledAtOnce() {
        cluster.nodes.keySet().forEach(node -> cluster.updateNode(node, Node.Availability.PAUSE));
        Id<Service> web = cluster.create(replicatedSpec("web", 100, "web:1"));
        assertThat(cluster.settle().liveTasks(web)).hasSize(100).noneMatch(Task::isAssigned);

        cluster.updateNode(FakeCluster.MANAGER, Node.Availability.ACTIVE);

        assertThat(cluster.settle().runningTasks(web)).hasSize(100);
    }

    @Test
    void manyServicesGetTheirAddressesAtOnce() {
        cluster.submit(new Command.CreateNetwork(new Id<>("net"), overlay()));

        cluster.submitConcurrently(IntStream.range(0, 100)
                .mapToObj(i -> cluster.createServiceCommand(
                        replicatedSpec("web" + i, 0, "web:1", ", \"Networks\": [{\"Target\": \"net\"}]")))
                .toList());

        assertThat(cluster.settle().view.services().all())
                .hasSize(100)
                .allMatch(service -> service.endpoint().virtualIps().size() == 1);
    }

    private static Network.NetworkSpec overlay() {
        return new Network.NetworkSpec(
                "net", Map.of(), "overlay", Map.of(), false, false, false, false, Optional.empty());
    }

    @Test
    void theIngressNetworkIsReplaced() {
        Network previous = cluster.view.ingress().orElseThrow();
        var next = new Id<Network>("next");

        cluster.submit(new Command.RemoveNetwork(previous.id()));
        assertThat(cluster.settle().view.nodesIn(previous.id())).isEmpty();
        cluster.submit(new Command.CreateNetwork(next, previous.spec()));

        assertThat(cluster.settle().view.nodesIn(next)).hasSize(WORKERS + 1);
    }
}
