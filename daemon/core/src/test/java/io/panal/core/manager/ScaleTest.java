package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.core.agent.Assignment;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.turn.Agenda;
import io.panal.core.manager.turn.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies the leader's behaviour in large clusters, with up to 1,000 nodes or 10,000 tasks.
class ScaleTest {
    @Test
    void tenThousandTasksAreScheduledOnFiveHundredNodesInOneTurn() {
        FakeCluster cluster = FakeCluster.of(499, new Manager(Limits.DEFAULT.withBatchChanges(20_000)));
        int turns = cluster.log.size();

        Id<Service> web = cluster.create(FakeCluster.replicatedSpec("web", 10_000, "web:1"));

        assertThat(cluster.log).hasSize(turns + 1);
        assertThat(cluster.liveTasks(web)).hasSize(10_000);
        assertThat(cluster.view.nodes().all())
                .allMatch(node -> cluster.view.tasksOn(node.id()).size() == 20);
    }

    @Test
    void oneMoreTaskLeavesTheOrdersOfTheNodesOtherTasksAsTheyAre() {
        FakeCluster cluster = FakeCluster.of(0);
        cluster.create(FakeCluster.replicatedSpec("web", 5, "web:1"));
        FakeNode node = cluster.settle().nodes.get(FakeCluster.MANAGER);
        List<Assignment> before = node.lastOrders.orElseThrow().tasks();

        cluster.create(FakeCluster.replicatedSpec("other", 1, "other:1"));
        cluster.settle();

        List<Assignment> after = node.lastOrders.orElseThrow().tasks();
        assertThat(after).hasSize(6);
        assertThat(before).hasSize(5).allMatch(previous -> after.stream().anyMatch(same -> same == previous));
    }

    @Test
    void aNewLeaderOfAThousandNodesWaitsHalfAMinuteForThemAndLongerWhileTheyArrive() {
        FakeCluster cluster = FakeCluster.of(0);
        for (int i = 1; i < 1_000; i++) {
            cluster.submit(
                    new Command.AdmitNode(new Id<>("late" + i), Node.Role.WORKER, "192.168.0.2", Optional.empty()));
        }
        cluster.changeLeader();

        assertThat(cluster.advance(Duration.ofSeconds(25)).view.nodes().all()).noneMatch(Node::isDown);
        cluster.connectNode(new Id<>("late1"), "192.168.0.2", Map.of());
        assertThat(cluster.advance(Duration.ofSeconds(29)).view.nodes().all()).noneMatch(Node::isDown);
        assertThat(cluster.advance(Duration.ofSeconds(2)).view.nodes().all())
                .filteredOn(Node::isDown)
                .hasSize(998);
    }

    @Test
    void aNodeThatJoinedASmallSwarmLearnsToBackOffFurtherWhenTheSwarmGrows() {
        FakeCluster cluster = FakeCluster.of(0);
        FakeNode early = cluster.settle().nodes.get(FakeCluster.MANAGER);
        assertThat(early.lastOrders.orElseThrow().backoffMax()).isEmpty();

        for (int i = 1; i < 600; i++) {
            cluster.submit(
                    new Command.AdmitNode(new Id<>("late" + i), Node.Role.WORKER, "192.168.0.2", Optional.empty()));
        }
        cluster.settle();

        assertThat(early.lastOrders.orElseThrow().backoffMax()).hasValue(Duration.ofMillis(512 * 15));
    }

    @Test
    void thePeriodicSweepOfAllServicesPausesBetweenChunks() {
        FakeCluster cluster = FakeCluster.of(0);
        cluster.create(FakeCluster.replicatedSpec("web", Limits.DEFAULT.sweepTasks() + 1, "web:1"));
        ServiceSweep sweep = new ServiceSweep(Limits.DEFAULT);
        Agenda agenda = new Agenda();

        sweep.advance(cluster.view, cluster.now, agenda);
        int first = agenda.next().orElseThrow().slots().size();
        sweep.advance(cluster.view, cluster.now, agenda);
        assertThat(agenda.isIdle()).isTrue();

        sweep.advance(cluster.view, cluster.now.plusMillis(100), agenda);
        assertThat(first + agenda.next().orElseThrow().slots().size())
                .isEqualTo(cluster.view.tasks().size());
    }
}
