package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the leader marks a node as down when the node's kernel stops responding.
///
/// A kernel responds even if the host is busy, so a host with an unresponsive kernel has no power or no network
/// connection.
class DeadHostTest {
    private static final Id<Node> WORKER = new Id<>("node1");

    private final FakeCluster cluster = FakeCluster.of(3);

    private void reportKernelSilences(Map<Id<Node>, Duration> silences) {
        cluster.deliver(new ManagerEvent.KernelsAnswered(silences));
        cluster.settle();
    }

    /// Parses the seconds since the last response of each node's kernel, from a string such as
    /// `node1=5 node2=0.3`.
    private static Map<Id<Node>, Duration> parseSilences(String text) {
        Map<Id<Node>, Duration> silences = new TreeMap<>();
        for (String entry : text.split(" ")) {
            String[] pair = entry.split("=");
            silences.put(new Id<>(pair[0]), Duration.ofMillis((long) (Double.parseDouble(pair[1]) * 1000)));
        }
        return silences;
    }

    private String downNodeIds() {
        return String.join(
                " ",
                cluster.view.nodes().all().stream()
                        .filter(node -> node.status().state() == Node.State.DOWN)
                        .map(node -> node.id().value())
                        .toList());
    }

    @ParameterizedTest(name = "answered, in seconds ago: {0}; down: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            node1=4.9 node2=0.2 node3=0.9 | ''
            node1=5.0 node2=0.2 node3=0.9 | node1
            node1=5.1 node2=5.3 node3=0.9 | node1 node2
            node1=5.1                     | node1
            node1=5.1 node2=4.2 node3=4.6 | ''
            node1=9.0 node2=9.0 node3=9.0 | ''
            gone=9.0 node2=0.2            | ''
            """)
    void aSilentHostIsDeadUnlessAllAreSilent(String ago, String down) {
        reportKernelSilences(parseSilences(ago));

        assertThat(downNodeIds()).isEqualTo(down);
    }

    @Test
    void theTasksOfADeadHostRunElsewhereWithoutMissedHeartbeats() {
        Id<Service> web = cluster.create(FakeCluster.replicatedSpec("web", 8, "web:1"));
        cluster.settle();
        cluster.nodes.get(WORKER).isUp = false;

        reportKernelSilences(parseSilences("node1=5 node2=0.3 node3=0.1"));

        assertThat(cluster.runningTasks(web))
                .hasSize(8)
                .noneMatch(task -> task.nodeId().equals(Optional.of(WORKER)));
    }

    @Test
    void aNewLeaderDetectsADeadHostThatNeverOpenedASession() {
        cluster.nodes.get(WORKER).isUp = false;
        cluster.changeLeader();

        reportKernelSilences(parseSilences("node1=5 node2=0.3"));

        assertThat(downNodeIds()).isEqualTo("node1");
    }

    @Test
    void aNodeWhoseDaemonExitedMayReconnectWithinTheHeartbeatTimeout() {
        FakeNode ended = cluster.nodes.get(WORKER);
        ended.isUp = false;
        cluster.deliver(new ManagerEvent.SessionClosed(WORKER, ended.session));
        cluster.advance(Duration.ofSeconds(12));
        assertThat(downNodeIds()).isEmpty();

        cluster.reconnect(ended);
        cluster.advance(Duration.ofSeconds(30));
        assertThat(downNodeIds()).isEmpty();
    }

    @Test
    void aHostThatRespondsAgainIsReadyWithItsNextSession() {
        reportKernelSilences(parseSilences("node1=5 node2=0.3"));

        cluster.reconnect(cluster.nodes.get(WORKER));
        cluster.settle();

        assertThat(downNodeIds()).isEmpty();
    }

    @Test
    void aDeadHostIsMarkedDownEvenIfTheFirstBatchIsLost() {
        cluster.nextCommitOutcome = FakeCluster.CommitOutcome.LOST;
        reportKernelSilences(parseSilences("node1=5 node2=0.3"));

        reportKernelSilences(parseSilences("node1=5.3 node2=0.2"));

        assertThat(downNodeIds()).isEqualTo("node1");
    }
}
