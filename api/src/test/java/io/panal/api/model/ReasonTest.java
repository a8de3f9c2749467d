package io.panal.api.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Verifies that the reason code of a task or node status survives serialization, and is derived from the message
/// for data of the previous Panal release.
class ReasonTest {
    private static <T> T roundTrip(Object value, Class<T> type) {
        return Codec.BINARY.read(Codec.BINARY.write(value), type);
    }

    @ParameterizedTest
    @EnumSource
    void aReasonCodeIsPreservedRegardlessOfTheMessage(TaskStatus.Reason kind) {
        TaskStatus status = TaskStatus.of(Instant.EPOCH, TaskState.FAILED, "").withError(kind, "out of memory");
        assertThat(roundTrip(status, TaskStatus.class).reason()).contains(kind);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            no suitable node (insufficient resources on 2 nodes) | NO_SUITABLE_NODE
            waits for service db to be created                   | DEPENDENCY
            volume db is on one, which is down                   | VOLUME_UNAVAILABLE
            volume db has a writer, service db                   | VOLUME_IN_USE
            out of memory (task: non-zero exit (137))            | OUT_OF_MEMORY
            task: non-zero exit (1)                              | OTHER
            """)
    void aTaskStatusOfThePreviousReleaseGetsItsReasonCodeOnRead(String error, TaskStatus.Reason kind) {
        assertThat(roundTrip(Map.of("Err", error), TaskStatus.class).reason()).contains(kind);
    }

    @ParameterizedTest
    @CsvSource({
        "the node left the swarm, LEFT",
        "its certificate expired at 2026-01-01T00:00:00Z, CERTIFICATE_EXPIRED",
        "heartbeat failure, OTHER"
    })
    void aNodeStatusOfThePreviousReleaseGetsItsReasonCodeOnRead(String message, Node.Reason kind) {
        assertThat(roundTrip(Map.of("Message", message), Node.Status.class).reason())
                .contains(kind);
    }
}
