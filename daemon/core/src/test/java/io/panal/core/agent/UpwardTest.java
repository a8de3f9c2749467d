package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the validation and the size limits of the messages that a node sends to the leader.
class UpwardTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"Reports\":{\"Reports\":[{}]}}",
                "{\"Reports\":{\"Reports\":[null]}}",
                "{\"Reports\":{\"Reports\":[{\"Task\":\"t\"}]}}",
                "{\"Reports\":{\"Reports\":[{\"Task\":\"t\",\"Status\":{}}]}}",
                "{\"Reports\":{\"Reports\":[{\"Task\":\"t\",\"Status\":{\"State\":\"running\"}}]}}",
                "{\"Hello\":{}}",
                "{\"Hello\":{\"Description\":{\"Hostname\":\"n\"}}}",
                "{\"Hosts\":{\"Container\":\"c\",\"Network\":\"n\",\"Names\":[]}}",
                "{\"Unheard\":{}}",
                "[]"
            })
    void aMessageWithoutRequiredFieldsIsMalformed(String json) {
        byte[] message = json.getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> Codec.JSON.read(message, Upward.class)).isInstanceOf(Codec.Malformed.class);
    }

    @Test
    void longTextsInAReportAreTruncated() {
        TaskStatus status = TaskStatus.of(Instant.EPOCH, TaskState.FAILED, "m".repeat(2_000_000))
                .withError(TaskStatus.Reason.OTHER, "e".repeat(2_000_000));

        Report report = new Report(new Id<>("t"), status);

        assertThat(report.status().message()).hasSize(259).startsWith("mm");
        assertThat(report.status().err()).hasSize(1027).endsWith("...");
    }

    @Test
    void aReportsContainerAndPortFieldsAreLimitedInSize() {
        TaskStatus running = TaskStatus.of(Instant.EPOCH, TaskState.RUNNING, "started");
        TaskStatus ofContainer = running.withContainer(new TaskStatus.ContainerStatus("c".repeat(2_000_000), 1, 0));
        var port = new PortConfig("p".repeat(1_000), PortConfig.Protocol.TCP, 80, 80, PortConfig.PublishMode.HOST);
        TaskStatus ofPorts = running.withPorts(Collections.nCopies(2_000, port));

        assertThat(Codec.BINARY.write(new Report(new Id<>("t"), ofContainer))).hasSizeLessThan(5_000);
        assertThat(Codec.BINARY.write(new Report(new Id<>("t"), ofPorts))).hasSizeLessThan(1 << 20);
    }
}
