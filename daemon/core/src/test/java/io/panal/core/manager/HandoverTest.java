package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.manager.control.Command;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Verifies connection draining: a task that should stop keeps running until no node sends new connections to the
/// task.
class HandoverTest {
    private static final String PORT = ", \"EndpointSpec\": {\"Ports\": [{\"TargetPort\": 80}]}";

    private final FakeCluster cluster = FakeCluster.of(3);
    private final Id<Service> web = cluster.create(FakeCluster.replicatedSpec("web", 4, "web:1", PORT));
    private final FakeNode unresponsiveNode = node("node1");

    private FakeNode node(String id) {
        return cluster.nodes.get(new Id<>(id));
    }

    private void scaleDown() {
        scaleDown(3);
    }

    private void scaleDown(int replicas) {
        cluster.settle();
        assertThat(cluster.runningTasks(web)).hasSize(4);
        cluster.update(web, FakeCluster.replicatedSpec("web", replicas, "web:1", PORT));
        cluster.settle();
    }

    /// Returns the tasks that should stop, but whose nodes still have orders to run the tasks.
    private List<Task> drainingTasks() {
        return cluster.view.tasksOf(web).stream()
                .filter(task ->
                        !task.isDesired() && nodeOf(task).isUp && desiredStateInOrders(task) == TaskState.RUNNING)
                .toList();
    }

    private FakeNode nodeOf(Task task) {
        return node(task.nodeId().orElseThrow().value());
    }

    private TaskState desiredStateInOrders(Task task) {
        return nodeOf(task).lastOrders.orElseThrow().tasks().stream()
                .filter(order -> order.task().equals(task.id()))
                .map(Assignment::desired)
                .findFirst()
                .orElse(TaskState.REMOVE);
    }

    private void acknowledge(FakeNode node) {
        long generation = node.lastOrders.orElseThrow().generation();
        cluster.deliver(new ManagerEvent.Connected(node.id, node.session, generation));
        cluster.settle();
    }

    @Test
    void anOldTaskEndsSoonAfterAllNodesHaveAcknowledged() {
        scaleDown();

        cluster.advance(Duration.ofSeconds(1));

        assertThat(drainingTasks()).isEmpty();
        assertThat(cluster.view.tasksOf(web)).hasSize(3);
    }

    @Test
    void anOldTaskKeepsRunningUntilTheLastNodeAcknowledges() {
        cluster.settle();
        unresponsiveNode.acknowledges = false;
        scaleDown();
        cluster.advance(Duration.ofSeconds(3));
        assertThat(drainingTasks()).hasSize(1);

        acknowledge(unresponsiveNode);

        assertThat(drainingTasks()).isEmpty();
    }

    @Test
    void anAcknowledgementOfPreviousOrdersIsNotEnough() {
        cluster.settle();
        unresponsiveNode.acknowledges = false;
        long previous = unresponsiveNode.lastOrders.orElseThrow().generation();
        scaleDown();

        cluster.deliver(new ManagerEvent.Connected(unresponsiveNode.id, unresponsiveNode.session, previous));
        cluster.settle();

        assertThat(drainingTasks()).hasSize(1);
    }

    @Test
    void theWaitForAnAcknowledgementTimesOut() {
        cluster.settle();
        unresponsiveNode.acknowledges = false;
        scaleDown();

        cluster.advance(Duration.ofSeconds(10));
        assertThat(drainingTasks()).as("its daemon may be coming back").hasSize(1);
        cluster.advance(Duration.ofSeconds(6));

        assertThat(drainingTasks()).isEmpty();
        assertThat(cluster.view.tasksOf(web)).hasSize(3);
    }

    @Test
    void aNodeThatIsDownIsNotWaitedFor() {
        cluster.settle();
        unresponsiveNode.isUp = false;
        cluster.advance(Duration.ofSeconds(20));
        assertThat(cluster.view.nodes().require(unresponsiveNode.id).status().state())
                .isEqualTo(Node.State.DOWN);
        scaleDown(1);

        cluster.advance(Duration.ofSeconds(1));

        assertThat(drainingTasks()).isEmpty();
    }

    @Test
    void aNewLeaderWaitsForItsOwnAcknowledgements() {
        cluster.settle();
        unresponsiveNode.acknowledges = false;
        scaleDown();
        cluster.changeLeader();
        cluster.settle();
        assertThat(drainingTasks()).hasSize(1);

        acknowledge(node("node1"));

        assertThat(drainingTasks()).isEmpty();
    }

    /// Returns the overlay addresses that are located on `node`, according to the orders of another node.
    private List<String> endpointsAt(FakeNode node) {
        return node("node2").lastOrders.orElseThrow().network().overlays().getFirst().peers().stream()
                .filter(peer -> peer.host().equals(node.address))
                .map(NetworkOrders.Peer::ip)
                .toList();
    }

    @Test
    void aLostNodesEndpointsAreRemovedOnceItsTasksAreReplaced() {
        cluster.settle();
        List<String> before = endpointsAt(unresponsiveNode);
        assertThat(before).as("its own and its tasks'").hasSizeGreaterThan(1);

        unresponsiveNode.isUp = false;
        cluster.advance(Duration.ofSeconds(4));
        assertThat(endpointsAt(unresponsiveNode))
                .as("while it is merely silent")
                .isEqualTo(before);

        cluster.advance(Duration.ofSeconds(20));
        assertThat(endpointsAt(unresponsiveNode)).as("its own alone").hasSize(1);
    }

    @Test
    void tasksOfAHostThatShutsDownKeepTheirConnectionsWhileTheyStop() {
        cluster.settle();
        List<String> before = endpointsAt(unresponsiveNode);
        unresponsiveNode.isUp = false;

        cluster.submit(new Command.PartNode(unresponsiveNode.id));
        cluster.advance(Duration.ofSeconds(14));

        assertThat(endpointsAt(unresponsiveNode)).isEqualTo(before);
        assertThat(node("node2")
                        .lastOrders
                        .orElseThrow()
                        .network()
                        .overlays()
                        .getFirst()
                        .services()
                        .getFirst()
                        .backends())
                .hasSize(4)
                .noneMatch(task -> before.contains(task.ip()));
        cluster.advance(Duration.ofSeconds(2));
        assertThat(endpointsAt(unresponsiveNode)).hasSizeLessThan(before.size());
    }
}
