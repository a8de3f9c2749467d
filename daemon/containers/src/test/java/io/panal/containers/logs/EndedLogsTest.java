package io.panal.containers.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Condition;
import io.panal.containers.forwarding.LogSource;
import io.panal.containers.plan.LogPlan;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how a closed container log is archived by [PackedLogs], and how forwarding to a log driver resumes.
@Timeout(60)
class EndedLogsTest {
    @TempDir
    Path directory;

    private LogFile writeNumberedLines(LogPlan plan, int from, int to) throws IOException {
        try (var log = new LogFile(directory.resolve("log"), plan, new LogLines())) {
            for (int number = from; number <= to; number++) {
                byte[] line = (number + "\n").getBytes(UTF_8);
                log.append(LogStream.STDOUT, line, line.length);
            }
        }
        return new LogFile(directory.resolve("log"), plan, new LogLines());
    }

    private List<Integer> packAndReadTail(long bytesMax, long tail) throws IOException {
        PackedLogs.write(
                writeNumberedLines(new LogPlan(true, 600_000, 5), 1, 20_000), directory.resolve("zip"), bytesMax);
        List<Integer> read = new ArrayList<>();
        PackedLogs.read(
                directory.resolve("zip"),
                LogQuery.all().withTail(tail),
                (_, _, text) ->
                        read.add(Integer.valueOf(UTF_8.decode(text).toString().strip())));
        return read;
    }

    @ParameterizedTest
    @CsvSource({"-1, 1", "0, 20001", "10, 19991", "12000, 8001", "99999, 1"})
    void aPackedLogSupportsAnyTailLength(long tail, int first) throws IOException {
        assertThat(packAndReadTail(1 << 30, tail))
                .isEqualTo(IntStream.rangeClosed(first, 20_000).boxed().toList());
    }

    @Test
    void anOversizedLogKeepsItsNewestLines() throws IOException {
        assertThat(packAndReadTail(1, -1)).endsWith(20_000).hasSizeLessThan(5000);
    }

    private static LogPlan syslogPlan(String address) {
        var sender = new LogSource("a".repeat(64), "web", "", "", Map.of(), "web");
        var driver = new LogPlan.Forwarding("syslog", Map.of("syslog-address", address), sender);
        return new LogPlan(true, 1000, 5, Optional.empty(), Optional.of(driver), Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({"50, false", "500, true"})
    void forwardingResumesAcrossRotationsOrReportsSkippedLines(int last, boolean skips) throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var forwarders = new Forwarders()) {
            LogPlan plan = syslogPlan("tcp://127.0.0.1:" + server.getLocalPort());
            LogFile before = writeNumberedLines(plan, 1, 5);
            Files.write(
                    LogForwarding.positionFile(before),
                    LogPosition.endOf(before).bytes());

            forwarders.resume(plan, writeNumberedLines(plan, 6, last));

            try (var connection = server.accept()) {
                List<String> lines = new String(connection.getInputStream().readAllBytes(), UTF_8)
                        .lines()
                        .toList();
                assertThat(lines.getLast()).endsWith(": " + last);
                assertThat(lines.size() != last - 5).isEqualTo(skips);
            }
            assertThat(forwarders.conditions())
                    .map(Condition::cause)
                    .allMatch(cause -> cause.contains("lines of web were skipped"))
                    .hasSize(skips ? 1 : 0);
        }
    }
}
