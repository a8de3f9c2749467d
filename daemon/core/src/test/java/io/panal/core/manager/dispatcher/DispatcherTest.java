package io.panal.core.manager.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.core.agent.Report;
import io.panal.core.manager.ManagerEvent.Reported;
import io.panal.core.manager.ManagerEvent.SessionOpened;
import io.panal.core.manager.turn.Limits;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Verifies that the [Dispatcher] ends the session of a node that floods the leader with task reports, without
/// affecting other nodes.
class DispatcherTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Id<Node> FLOODING_NODE = new Id<>("loud");
    private static final Id<Node> OTHER = new Id<>("other");

    private final Dispatcher dispatcher = new Dispatcher(Limits.DEFAULT, NOW);

    private void openSession(Id<Node> node) {
        var description = new Node.Description(
                node.value(),
                new TaskSpec.Platform("x86_64", "linux"),
                new TaskSpec.Resources(1, 1, List.of()),
                new Node.Engine("", Map.of(), List.of()),
                new Node.TlsInfo("", "", ""),
                List.of());
        dispatcher.onSessionOpened(new SessionOpened(node, "of " + node, description, "192.168.0.1"), NOW);
    }

    private void report(Id<Node> node, int count) {
        var report = new Report(new Id<>("task"), TaskStatus.of(NOW, TaskState.RUNNING, "started"));
        dispatcher.onTasksReported(new Reported(node, "of " + node, Collections.nCopies(count, report)), NOW);
    }

    /// Verifies that the queue of reports is also limited in bytes. Reports stay queued for the duration of a
    /// commit, and these few reports would take 64 MB.
    @Test
    void aNodeWithFewButLargeReportsIsDisconnected() {
        openSession(FLOODING_NODE);
        openSession(OTHER);
        var large = new Report(new Id<>("a".repeat(1 << 20)), TaskStatus.of(NOW, TaskState.RUNNING, "started"));

        report(OTHER, 1_000);
        dispatcher.onTasksReported(new Reported(FLOODING_NODE, "of loud", Collections.nCopies(32, large)), NOW);
        report(OTHER, 1);

        assertThat(dispatcher.onHeartbeat(OTHER, "of other", NOW)).isTrue();
        assertThat(dispatcher.onHeartbeat(FLOODING_NODE, "of loud", NOW)).isFalse();
    }

    @Test
    void aNodeWithTooManyReportsIsDisconnectedWithoutAffectingOthers() {
        openSession(FLOODING_NODE);
        openSession(OTHER);

        report(OTHER, 1);
        report(FLOODING_NODE, Limits.DEFAULT.waitingReports());
        report(OTHER, 1);

        assertThat(dispatcher.onHeartbeat(OTHER, "of other", NOW)).isTrue();
        assertThat(dispatcher.onHeartbeat(FLOODING_NODE, "of loud", NOW)).isFalse();
    }
}
