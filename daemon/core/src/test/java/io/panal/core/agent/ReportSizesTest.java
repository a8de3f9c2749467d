package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.SpecLimits;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the leader accepts the reports of a node, however many tasks and ports the node has.
class ReportSizesTest {
    @ParameterizedTest(name = "{0} tasks with {1} ports")
    @CsvSource({"5," + SpecLimits.PORTS_MAX, "20000,0"})
    void allReportsArriveInMessagesWithinTheLeadersLimit(int tasks, int ports) {
        var port = new PortConfig("", PortConfig.Protocol.UDP, 50_000, 50_000, PortConfig.PublishMode.HOST);
        TaskStatus status =
                TaskStatus.of(Instant.EPOCH, TaskState.RUNNING, "started").withPorts(Collections.nCopies(ports, port));
        List<Report> reports = Collections.nCopies(tasks, new Report(new Id<>("task"), status));

        assertThat(Report.partition(reports).stream()
                        .map(message -> Codec.BINARY.write(new Upward.Reports(message)))
                        .map(bytes -> (Upward.Reports) Codec.BINARY.readLimited(bytes, Upward.class))
                        .mapToInt(message -> message.reports().size())
                        .sum())
                .isEqualTo(tasks);
    }
}
