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
import io.panal.core.ClockJumps;
import io.panal.core.manager.allocator.Allocator;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.scheduler.Scheduler;
import io.panal.core.manager.turn.IdGenerator;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.manager.turn.Turn;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the leader does not retry tasks without an address or a node in every turn, yet never leaves a
/// task pending that could proceed.
class PendingTaskRetriesTest {
    /// Returns a service spec that reserves `cores` CPU cores for each task. Each fake node has four cores.
    private static ServiceSpec spec(String name, int replicas, int cores, boolean isInNetwork) {
        return read(
                """
                {"Name": "%s", "Mode": {"Replicated": {"Replicas": %d}}, "TaskTemplate": {"Networks": [%s],
                "ContainerSpec": {"Image": "web:1"}, "Resources": {"Reservations": {"NanoCPUs": %d}}}}
                """.formatted(name, replicas, isInNetwork ? "{\"Target\": \"net\"}" : "", cores * 1_000_000_000L),
                ServiceSpec.class);
    }

    private static <T> T read(String json, Class<T> type) {
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), type);
    }

    private static FakeCluster cluster(int batchChanges) {
        FakeCluster cluster = FakeCluster.of(2, new Manager(Limits.DEFAULT.withBatchChanges(batchChanges)));
        cluster.submit(new Command.CreateNetwork(new Id<>("net"), read("""
                {"Name": "net", "Driver": "overlay", "IPAM": {"Config": [{"Subnet": "10.7.0.0/28"}]}}
                """, Network.NetworkSpec.class)));
        return cluster;
    }

    private static Turn turn(FakeCluster cluster) {
        return new Turn(cluster.view, new Moment(cluster.now, ClockJumps.NONE), new IdGenerator(1), Limits.DEFAULT);
    }

    @ParameterizedTest(name = "seed {0}, {1} changes in a batch")
    @CsvSource({"1, 1200", "2, 1200", "3, 1200", "4, 4", "5, 4", "6, 4"})
    void noTaskStaysPendingThatCouldProceed(long seed, int batchChanges) {
        var chance = new SplittableRandom(seed);
        FakeCluster cluster = cluster(batchChanges);
        List<Id<Service>> services = new ArrayList<>();
        int waited = 0;
        for (int step = 0; step < 40; step++) {
            if (services.size() < 3) {
                services.add(cluster.create(
                        spec("web" + step, chance.nextInt(16), chance.nextInt(3), chance.nextBoolean())));
            } else if (chance.nextBoolean()) {
                cluster.submit(new Command.RemoveService(services.remove(chance.nextInt(services.size()))));
            } else {
                List<Node> nodes = List.copyOf(cluster.view.nodes().all());
                cluster.updateNode(
                        nodes.get(chance.nextInt(nodes.size())).id(),
                        chance.nextInt(3) == 0 ? Node.Availability.DRAIN : Node.Availability.ACTIVE);
            }
            cluster.advance(Duration.ofSeconds(1));

            for (Task task : cluster.view.tasks().all()) {
                if (task.isDesired() && !task.isAssigned()) {
                    waited++;
                    assertThat(canProceed(task, cluster))
                            .as("step %d: %s", step, task)
                            .isFalse();
                }
            }
        }
        assertThat(waited).isPositive();
    }

    private static boolean canProceed(Task task, FakeCluster cluster) {
        return task.status().state() == TaskState.NEW
                ? new Allocator(turn(cluster)).wouldRetryDiffer(task)
                : Scheduler.fitsOn(cluster.view.nodes().all(), cluster.view.revisionOf(task), cluster.view);
    }

    @Test
    void allPendingReasonsAreUpdatedAfterANodeChangeAcrossSeveralBatches() {
        FakeCluster cluster = cluster(4);
        Id<Service> web = cluster.create(spec("web", 10, 5, false));
        cluster.settle();

        cluster.updateNode(FakeCluster.MANAGER, Node.Availability.PAUSE);
        cluster.settle();

        assertThat(cluster.liveTasks(web))
                .hasSize(10)
                .extracting(task -> task.status().err())
                .containsOnly(
                        "no suitable node (insufficient resources on 2 nodes; 1 node not available for new tasks)");
    }

    @Test
    void aTurnForAnotherServiceRetriesNoPendingTask() {
        FakeCluster cluster = cluster(1_200);
        cluster.create(spec("unplaced", 10, 5, false));
        cluster.create(spec("unaddressed", 20, 0, true));
        Id<Service> other = cluster.create(spec("other", 1, 0, false));
        Turn turn = turn(cluster.settle());

        assertThat(PendingTaskRetries.findDue(turn, List.of(other), new Allocator(turn)))
                .isEmpty();
        assertThat(turn.pendingTasks()).isEmpty();
        assertThat(turn.view().queues().revisionsUnplaced()).hasSize(1);
        assertThat(turn.view().queues().revisionsUnaddressed()).hasSize(1);
    }
}
