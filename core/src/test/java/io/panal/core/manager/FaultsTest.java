package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.manager.control.Command;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.ServiceSpec.Mode;
import io.panal.core.model.Task;
import io.panal.core.store.Batch;
import io.panal.core.store.Snapshot;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the invariants during faults. After the faults, the cluster must reach the state that its specs
/// describe.
class FaultsTest {
    private static final String PORT = ", \"EndpointSpec\": {\"Ports\": [{\"TargetPort\": 80}]}";
    private static final String FIRST =
            ", \"UpdateConfig\": {\"Parallelism\": 2, \"Order\": \"start-first\", \"FailureAction\": \"continue\"}";
    private static final String STOP = ", \"UpdateConfig\": {\"Parallelism\": 2, \"FailureAction\": \"continue\"}";

    private final FakeCluster cluster = FakeCluster.of(4);
    private View last = cluster.view;
    private int names;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
    void theClusterConvergesToTheDesiredStateAfterRandomFaults(long seed) {
        SplittableRandom chance = new SplittableRandom(seed);
        cluster.check = view -> {
            Invariants.check(last, view);
            last = view;
        };
        for (int step = 0; step < 40; step++) {
            runRandomStep(chance);
            if (chance.nextInt(3) > 0) {
                cluster.advance(Duration.ofMillis(chance.nextInt(8_000)));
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

    /// Orders are updated change by change; a new leader computes them from the state alone.
    private void assertOrdersMatchANewLeaders() {
        List<?> updated = orders();
        cluster.changeLeader();
        assertThat(orders()).isEqualTo(updated);
    }

    private List<?> orders() {
        return cluster.nodes.values().stream()
                .map(node -> node.told.orElseThrow())
                .map(told -> List.of(told.tasks(), told.network(), told.managers()))
                .toList();
    }

    private void runRandomStep(SplittableRandom chance) {
        List<Service> services = List.copyOf(cluster.view.services().all());
        Optional<Service> some =
                services.isEmpty() ? Optional.empty() : Optional.of(services.get(chance.nextInt(services.size())));
        List<FakeNode> nodes = List.copyOf(cluster.nodes.values());
        FakeNode node = nodes.get(chance.nextInt(nodes.size()));
        switch (chance.nextInt(13)) {
            case 0, 1 -> createRandomService(chance);
            case 2, 3, 4 -> some.ifPresent(service -> updateRandomly(service, chance));
            case 5 -> {
                if (services.size() > 3) {
                    some.ifPresent(service -> cluster.submit(new Command.RemoveService(service.id())));
                }
            }
            case 6 -> node.isUp = false;
            case 7, 8 -> reconnectIfDown(node);
            case 9 -> cluster.updateNode(node.id, Node.Availability.values()[chance.nextInt(3)]);
            case 10 -> crashRandomTask(node, chance);
            case 11 -> cluster.changeLeader();
            case 12 -> {
                cluster.fate = chance.nextBoolean() ? FakeCluster.CommitOutcome.LOST : FakeCluster.CommitOutcome.UNHEARD;
                if (chance.nextBoolean()) {
                    createRandomService(chance);
                } else {
                    crashRandomTask(node, chance);
                    cluster.settle();
                }
                if (chance.nextBoolean()) {
                    cluster.changeLeader();
                }
            }
            default -> throw new IllegalStateException();
        }
    }

    private void createRandomService(SplittableRandom chance) {
        names++;
        String order = chance.nextBoolean() ? "first" : "stop";
        String name = order + names;
        String more = (order.equals("first") ? FIRST : STOP) + (chance.nextBoolean() ? PORT : "");
        cluster.tryCreate(
                chance.nextInt(4) == 0
                        ? FakeCluster.spec(name, "web:1", "{\"Global\": {}}", more)
                        : FakeCluster.replicatedSpec(name, chance.nextInt(6), "web:1", more));
    }

    private void updateRandomly(Service service, SplittableRandom chance) {
        String image = (chance.nextInt(5) == 0 ? "bad:" : "web:") + chance.nextInt(3);
        cluster.update(service.id(), spec(service, image, chance.nextInt(6), chance.nextBoolean() ? PORT : ""));
    }

    private static ServiceSpec spec(Service service, String image, int replicas, String ports) {
        String name = service.spec().name();
        String more = (name.startsWith("first") ? FIRST : STOP) + ports;
        return service.spec().mode() instanceof Mode.Global
                ? FakeCluster.spec(name, image, "{\"Global\": {}}", more)
                : FakeCluster.replicatedSpec(name, replicas, image, more);
    }

    private void reconnectIfDown(FakeNode node) {
        if (!node.isUp) {
            cluster.reconnect(node);
        }
    }

    private void crashRandomTask(FakeNode node, SplittableRandom chance) {
        List<Task> tasks = cluster.view.tasksOn(node.id).stream()
                .filter(Task::isLive)
                .filter(Task::isAssigned)
                .toList();
        if (node.isUp && !tasks.isEmpty()) {
            node.crashTask(tasks.get(chance.nextInt(tasks.size())).id(), cluster.now);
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
        long really =
                cluster.nodes.values().stream().mapToLong(FakeNode::runningCount).sum();
        assertThat(really)
                .isEqualTo(cluster.view.services().all().stream()
                        .mapToLong(each -> cluster.runningTasks(each.id()).size())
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
