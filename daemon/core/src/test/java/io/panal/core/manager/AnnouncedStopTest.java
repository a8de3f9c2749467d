package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.core.manager.control.Command;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies that a node's announced stop lasts until the node connects again. A stopping node still sends
/// membership reports, for example when it releases a moving address.
class AnnouncedStopTest {
    private static final Id<Node> WORKER = new Id<>("node1");
    private static final Membership.Report REPORT =
            new Membership.Report("", Optional.empty(), Optional.empty(), "", "", List.of());

    private final FakeCluster cluster = FakeCluster.of(2);

    @Test
    void aReportAfterTheAnnouncedShutdownIsStoredAndLeavesTheNodeDown() {
        cluster.submit(new Command.PartNode(WORKER));

        cluster.deliver(createReportEvent());
        cluster.settle();

        assertShuttingDown();
        assertThat(worker().membership().report()).contains(REPORT);
    }

    @Test
    void aReportInTheBatchOfTheAnnouncedShutdownLeavesTheNodeDown() {
        deliverInOneBatch(createReportEvent(), askFor(new Command.PartNode(WORKER)));

        assertShuttingDown();
    }

    @Test
    void aShutdownThatIsAnnouncedInTheBatchOfTheSessionsOpeningLeavesTheNodeDown() {
        deliverInOneBatch(openSession(), askFor(new Command.PartNode(WORKER)));

        assertShuttingDown();
    }

    @Test
    void aReportAfterTheAnnouncedStopOfTheDaemonKeepsTheGracePeriod() {
        cluster.submit(new Command.AnnounceStop(WORKER));

        cluster.deliver(createReportEvent());
        cluster.settle();

        assertThat(worker().isInPlannedStop()).isTrue();
    }

    @Test
    void aNewSessionEndsTheStopEvenIfAReportFollowsInItsBatch() {
        cluster.submit(new Command.PartNode(WORKER));
        cluster.settle();

        deliverInOneBatch(openSession(), createReportEvent());

        assertReady();
    }

    @Test
    void aNewSessionEndsTheStopEvenIfItsBatchIsLostWhileAReportWaits() {
        cluster.submit(new Command.PartNode(WORKER));
        cluster.settle();
        cluster.nextCommitOutcome = FakeCluster.CommitOutcome.LOST;

        cluster.deliverTogether(List.of(openSession(), createReportEvent()));
        cluster.advance(Duration.ofSeconds(2));

        assertReady();
    }

    /// Delivers the events while another command is being committed, so that they share the next batch.
    private void deliverInOneBatch(ManagerEvent first, ManagerEvent second) {
        var other = new ManagerEvent.Asked(1000, new Command.AnnounceStop(new Id<>("node2")));
        cluster.deliverTogether(List.of(other, first, second));
        cluster.settle();
    }

    private static ManagerEvent askFor(Command command) {
        return new ManagerEvent.Asked(1001, command);
    }

    /// Gives the worker a new session, and returns the event that tells the leader about it.
    private ManagerEvent openSession() {
        FakeNode node = cluster.nodes.get(WORKER).withSession("next");
        cluster.nodes.put(WORKER, node);
        return new ManagerEvent.SessionOpened(WORKER, node.session, node.description, node.address);
    }

    private ManagerEvent createReportEvent() {
        return new ManagerEvent.MembershipReported(WORKER, cluster.nodes.get(WORKER).session, REPORT);
    }

    private Node worker() {
        return cluster.view.nodes().require(WORKER);
    }

    private void assertShuttingDown() {
        assertThat(worker().status().state()).isEqualTo(Node.State.DOWN);
        assertThat(worker().status().reason()).contains(Node.Reason.SHUTTING_DOWN);
        assertThat(worker().isInPlannedStop()).isTrue();
    }

    private void assertReady() {
        assertThat(worker().status().state()).isEqualTo(Node.State.READY);
        assertThat(worker().isInPlannedStop()).isFalse();
        assertThat(worker().membership().report()).contains(REPORT);
    }
}
