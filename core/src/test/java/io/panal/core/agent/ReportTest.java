package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.model.Id;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ReportTest {
    @Test
    void terminalEscapeCharactersInAnErrorAreReplaced() {
        TaskStatus status = TaskStatus.of(Instant.EPOCH, TaskState.FAILED, "started")
                .withError(TaskStatus.Reason.OTHER, "no\u001b[1m\nroom");

        assertThat(new Report(new Id<>("task"), status).status().err()).isEqualTo("no?[1m\nroom");
    }
}
