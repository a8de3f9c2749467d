package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.turn.Limits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that a leader that reconciles incrementally reaches the same result as a new leader, which reads the
/// whole cluster state.
class PartialLooksTest {
    private static final int WORKERS = 5;

    private final FakeCluster cluster = FakeCluster.of(WORKERS, new Manager(Limits.DEFAULT.withBatchChanges(12)));

    private static ServiceSpec web(int port, String mode, int image, String order) {
        String json = """
                {"Name": "web%d", "Mode": %s, "EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishedPort": %1$d}]},
                "UpdateConfig": {"Parallelism": 2, "Order": "%s", "FailureAction": "continue", "Monitor": 1000000000},
                "TaskTemplate": {"ContainerSpec": {"Image": "web:%d", "Hostname": "{{.Node.Hostname}}"},
                "RestartPolicy": {"Delay": 0}, "Networks": [{"Target": "net"}]}}
                """.formatted(port, mode, order, image);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private static String replicas(int count) {
        return "{\"Replicated\": {\"Replicas\": %d}}".formatted(count);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void updatesCompleteAndNetworkOrdersAreCorrectUnderRandomFaults(int seed) {
        Random random = new Random(seed);
        byte[] network = "{\"Name\": \"net\", \"Driver\": \"overlay\"}".getBytes(StandardCharsets.UTF_8);
        cluster.submit(new Command.CreateNetwork(new Id<>("net"), Codec.JSON.read(network, Network.NetworkSpec.class)));
        String order = seed % 2 == 0 ? "start-first" : "stop-first";
        Id<Service> replicated = cluster.create(web(8000, replicas(20), 0, order));
        Id<Service> global = cluster.create(web(8001, "{\"Global\": {}}", 0, order));
        int image = 0;
        for (int round = 0; round < 60; round++) {
            FakeNode node = cluster.nodes.get(new Id<Node>("node" + (1 + random.nextInt(WORKERS))));
            switch (random.nextInt(12)) {
                case 0 -> cluster.update(replicated, web(8000, replicas(1 + random.nextInt(40)), ++image, order));
                case 1 -> cluster.update(global, web(8001, "{\"Global\": {}}", ++image, order));
                case 2 -> cluster.updateNode(node.id, Node.Availability.DRAIN);
                case 3, 4 -> cluster.updateNode(node.id, Node.Availability.ACTIVE);
                case 5 ->
                    cluster.nextCommitOutcome =
                            random.nextBoolean() ? FakeCluster.CommitOutcome.LOST : FakeCluster.CommitOutcome.UNHEARD;
                case 6 ->
                    cluster.view.tasksOn(node.id).stream()
                            .filter(task -> task.isLive() && task.status().state() == TaskState.RUNNING)
                            .findFirst()
                            .ifPresent(task -> crash(node, task));
                default -> step();
            }
            step();
        }
        // Less than the time between two checks of all services.
        cluster.advance(Duration.ofSeconds(40));

        for (Id<Service> id : List.of(replicated, global)) {
            assertThat(cluster.service(id).updateStatus().map(Service.UpdateStatus::state))
                    .contains(Service.UpdateState.COMPLETED);
            assertThat(cluster.liveTasks(id))
                    .isEqualTo(cluster.runningTasks(id))
                    .allMatch(task ->
                            task.origin().revision().equals(cluster.service(id).revision()));
        }
        List<NetworkOrders> incrementalOrders = networks();
        List<Task> running =
                cluster.view.tasks().all().stream().filter(Task::isLive).toList();
        cluster.changeLeader();
        cluster.advance(Duration.ofSeconds(2));
        assertThat(networks()).isEqualTo(incrementalOrders);
        assertThat(cluster.view.tasks().all().stream().filter(Task::isLive).map(Task::id))
                .containsExactlyElementsOf(running.stream().map(Task::id).toList());
    }

    private void crash(FakeNode node, Task task) {
        node.crashTask(task.id(), cluster.now);
        cluster.deliver(new ManagerEvent.Reported(node.id, node.session, node.allReports()));
    }

    /// Advances the time by 100 ms and lets each node report only once, so that updates are still in progress at
    /// the next event.
    private void step() {
        cluster.now = cluster.now.plusMillis(100);
        for (FakeNode node : List.copyOf(cluster.nodes.values())) {
            cluster.deliver(new ManagerEvent.Reported(node.id, node.session, node.step(cluster.now)));
        }
    }

    private List<NetworkOrders> networks() {
        return cluster.nodes.values().stream()
                .map(node -> node.lastOrders.orElseThrow().network())
                .toList();
    }

    @Test
    void anUpdateDoesNotMonitorTheTaskOfADrainedNode() {
        String json = """
                {"Name": "web", "Mode": {"Global": {}}, "TaskTemplate": {"ContainerSpec": {"Image": "web:%d"}},
                "UpdateConfig": {"Parallelism": 5, "Delay": 10000000000, "Monitor": 30000000000}}
                """;
        IntFunction<ServiceSpec> spec =
                image -> Codec.JSON.read(json.formatted(image).getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
        Id<Service> web = cluster.create(spec.apply(0));
        cluster.settle().update(web, spec.apply(1));
        cluster.advance(Duration.ofSeconds(22)).updateNode(FakeCluster.MANAGER, Node.Availability.ACTIVE);

        cluster.updateNode(cluster.nodes.lastKey(), Node.Availability.DRAIN);

        assertThat(cluster.advance(Duration.ofSeconds(10))
                        .service(web)
                        .updateStatus()
                        .map(Service.UpdateStatus::state))
                .contains(Service.UpdateState.COMPLETED);
    }

    @Test
    void overlayPeersFollowANodesAddressChange() {
        byte[] network = "{\"Name\": \"net\", \"Driver\": \"overlay\"}".getBytes(StandardCharsets.UTF_8);
        cluster.submit(new Command.CreateNetwork(new Id<>("net"), Codec.JSON.read(network, Network.NetworkSpec.class)));
        cluster.create(web(8001, "{\"Global\": {}}", 0, "stop-first"));
        FakeNode moving = cluster.settle().nodes.get(new Id<Node>("node1"));

        cluster.nodes.put(moving.id, moving.withSession("moved"));
        cluster.deliver(new ManagerEvent.SessionOpened(moving.id, "moved", moving.description, "192.168.0.99"));

        assertThat(cluster.settle()
                        .nodes
                        .get(FakeCluster.MANAGER)
                        .lastOrders
                        .orElseThrow()
                        .network()
                        .overlays())
                .hasSize(2)
                .allSatisfy(overlay -> assertThat(overlay.peers())
                        .extracting(NetworkOrders.Peer::host)
                        .contains("192.168.0.99")
                        .doesNotContain(moving.address));
    }
}
