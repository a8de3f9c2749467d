package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import io.panal.core.store.Batch;
import io.panal.core.store.Snapshot;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that the cluster's invariants hold during random faults, and that the cluster converges to the desired
/// state afterwards.
class FaultsTest {
    private static final String PORT = ", \"EndpointSpec\": {\"Ports\": [{\"TargetPort\": 80}]}";
    private static final String START_FIRST =
            ", \"UpdateConfig\": {\"Parallelism\": 2, \"Order\": \"start-first\", \"FailureAction\": \"continue\"}";
    private static final String STOP_FIRST =
            ", \"UpdateConfig\": {\"Parallelism\": 2, \"FailureAction\": \"continue\"}";

    private final FakeCluster cluster = FakeCluster.of(4);
    private View previousView = cluster.view;
    private int serviceCount;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
    void theClusterConvergesToTheDesiredStateAfterRandomFaults(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        cluster.onCommit = view -> {
            Invariants.check(previousView, view);
            previousView = view;
        };
        for (int step = 0; step < 40; step++) {
            runRandomStep(random);
            if (random.nextInt(3) > 0) {
                cluster.advance(Duration.ofMillis(random.nextInt(8_000)));
            }
        }
        heal();
        cluster.advance(Duration.ofMinutes(3));

        cluster.view.services().all().forEach(this::assertConverged);
        assertThat(cluster.view.tasks().all().stream()
                        .filter(task ->
                                cluster.view.services().find(task.serviceId()).isEmpty()))
                .isEmpty();
        assertLogReplayGivesSameState();
        assertOrdersMatchANewLeaders();
    }

    /// Asserts that the incrementally updated orders of all nodes equal the orders that a new leader computes from
    /// the cluster state alone.
    private void assertOrdersMatchANewLeaders() {
        List<?> updated = orders();
        cluster.changeLeader();
        assertThat(orders()).isEqualTo(updated);
    }

    private List<?> orders() {
        return cluster.nodes.values().stream()
                .map(node -> node.lastOrders.orElseThrow())
                .map(nodeOrders -> List.of(nodeOrders.tasks(), nodeOrders.network(), nodeOrders.managers()))
                .toList();
    }

    private void runRandomStep(SplittableRandom random) {
        List<Service> services = List.copyOf(cluster.view.services().all());
        Optional<Service> some =
                services.isEmpty() ? Optional.empty() : Optional.of(services.get(random.nextInt(services.size())));
        List<FakeNode> nodes = List.copyOf(cluster.nodes.values());
        FakeNode node = nodes.get(random.nextInt(nodes.size()));
        switch (random.nextInt(13)) {
            case 0, 1 -> createRandomService(random);
            case 2, 3, 4 -> some.ifPresent(service -> updateRandomly(service, random));
            case 5 -> {
                if (services.size() > 3) {
                    some.ifPresent(service -> cluster.submit(new Command.RemoveService(service.id())));
                }
            }
            case 6 -> node.isUp = false;
            case 7, 8 -> reconnectIfDown(node);
            case 9 -> cluster.updateNode(node.id, Node.Availability.values()[random.nextInt(3)]);
            case 10 -> crashRandomTask(node, random);
            case 11 -> cluster.changeLeader();
            case 12 -> {
                cluster.nextCommitOutcome =
                        random.nextBoolean() ? FakeCluster.CommitOutcome.LOST : FakeCluster.CommitOutcome.UNHEARD;
                if (random.nextBoolean()) {
                    createRandomService(random);
                } else {
                    crashRandomTask(node, random);
                    cluster.settle();
                }
                if (random.nextBoolean()) {
                    cluster.changeLeader();
                }
            }
            default -> throw new IllegalStateException();
        }
    }

    private void createRandomService(SplittableRandom random) {
        serviceCount++;
        String order = random.nextBoolean() ? "first" : "stop";
        String name = order + serviceCount;
        String more = (order.equals("first") ? START_FIRST : STOP_FIRST) + (random.nextBoolean() ? PORT : "");
        cluster.tryCreate(
                random.nextInt(4) == 0
                        ? FakeCluster.spec(name, "web:1", "{\"Global\": {}}", more)
                        : FakeCluster.replicatedSpec(name, random.nextInt(6), "web:1", more));
    }

    private void updateRandomly(Service service, SplittableRandom random) {
        String image = (random.nextInt(5) == 0 ? "bad:" : "web:") + random.nextInt(3);
        cluster.update(service.id(), spec(service, image, random.nextInt(6), random.nextBoolean() ? PORT : ""));
    }

    private static ServiceSpec spec(Service service, String image, int replicas, String ports) {
        String name = service.spec().name();
        String more = (name.startsWith("first") ? START_FIRST : STOP_FIRST) + ports;
        return service.spec().mode() instanceof Mode.Global
                ? FakeCluster.spec(name, image, "{\"Global\": {}}", more)
                : FakeCluster.replicatedSpec(name, replicas, image, more);
    }

    private void reconnectIfDown(FakeNode node) {
        if (!node.isUp) {
            cluster.reconnect(node);
        }
    }

    private void crashRandomTask(FakeNode node, SplittableRandom random) {
        List<Task> tasks = cluster.view.tasksOn(node.id).stream()
                .filter(Task::isLive)
                .filter(Task::isAssigned)
                .toList();
        if (node.isUp && !tasks.isEmpty()) {
            node.crashTask(tasks.get(random.nextInt(tasks.size())).id(), cluster.now);
            cluster.deliver(new ManagerEvent.Reported(node.id, node.session, node.allReports()));
        }
    }

    private void heal() {
        List.copyOf(cluster.nodes.values()).forEach(this::reconnectIfDown);
        for (Id<Node> id : List.copyOf(cluster.nodes.keySet())) {
            cluster.updateNode(id, Node.Availability.ACTIVE);
        }
        for (Service service : List.copyOf(cluster.view.services().all())) {
            if (FakeCluster.imageOf(service).startsWith("bad")) {
                cluster.update(service.id(), spec(service, "web:9", 3, ""));
            }
        }
    }

    private void assertConverged(Service service) {
        List<Task> running = cluster.runningTasks(service.id());
        String image = FakeCluster.imageOf(service);
        assertThat(running)
                .as("%s", service)
                .hasSize(
                        switch (service.spec().mode()) {
                            case Mode.Replicated replicated -> (int) replicated.count();
                            case Mode.Global _ -> cluster.nodes.size();
                            case Mode.ReplicatedJob _, Mode.GlobalJob _ -> 0;
                        })
                .allMatch(task -> FakeCluster.image(task, cluster.view).equals(image));
        long runningOnNodes = cluster.nodes.values().stream()
                .mapToLong(FakeNode::runningCount)
                .sum();
        assertThat(runningOnNodes)
                .isEqualTo(cluster.view.services().all().stream()
                        .mapToLong(anyService ->
                                cluster.runningTasks(anyService.id()).size())
                        .sum());
        service.updateStatus()
                .ifPresent(status -> assertThat(status.state())
                        .as("%s", service)
                        .isIn(Service.UpdateState.COMPLETED, Service.UpdateState.ROLLBACK_COMPLETED));
    }

    private void assertLogReplayGivesSameState() {
        View replayed = View.EMPTY;
        for (Batch batch : cluster.log) {
            replayed = replayed.after(batch);
        }
        assertThat(Snapshot.write(replayed)).isEqualTo(Snapshot.write(cluster.view));
    }
}
