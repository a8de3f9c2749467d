package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/// Verifies that a node's task [Report] cannot inject escape sequences into a user's terminal.
class ReportTest {
    @Test
    void terminalEscapeCharactersInAnErrorAreReplaced() {
        TaskStatus status = TaskStatus.of(Instant.EPOCH, TaskState.FAILED, "started")
                .withError(TaskStatus.Reason.OTHER, "no\u001b[1m\nroom");

        assertThat(new Report(new Id<>("task"), status).status().err()).isEqualTo("no?[1m\nroom");
    }
}
