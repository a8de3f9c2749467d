package io.panal.node.swarm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.panal.consensus.link.ByteStream;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.logs.LogStream;
import io.panal.node.engine.formats.LogFrames;
import io.panal.node.engine.formats.LogOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the wire format in which nodes send service log lines to a manager.
class SwarmLogsTest {
    /// Verifies that a malformed log line causes an `IOException`. Only that exception makes `docker service logs`
    /// report incomplete output.
    @ParameterizedTest(name = "{0} bytes, second {1}")
    @CsvSource({"9, 0", "100000, 0", "20, 9223372036854775807", "20, -9223372036854775807"})
    void aMalformedLineFailsTheLog(int bytes, long second) {
        ByteBuffer line =
                ByteBuffer.allocate(5 + bytes).put(0, (byte) 2).putInt(1, bytes).putLong(6, second);

        assertThatIOException().isThrownBy(() -> SwarmLogs.decodeMessage(line, (_, _, _) -> {}));
    }

    @ParameterizedTest(name = "{0} bytes, the first line has {1}")
    @CsvSource({"30, 26", "30, -1", "30, 24", "30, 2147483647", "100000, 20"})
    void aMalformedPackFailsTheLog(int bytes, int length) {
        ByteBuffer pack = ByteBuffer.allocate(bytes).put(0, (byte) 2).putInt(1, length);

        assertThatIOException().isThrownBy(() -> SwarmLogs.decodeMessage(pack, (_, _, _) -> {}));
    }

    @Test
    void allLinesArriveInTheirOrder() throws IOException {
        var link = new RecordingStream(new ArrayList<>());
        var sender = new SwarmLogs.BatchingSender(link);
        List<String> written = new ArrayList<>();
        for (int i = 0; i < 5000; i++) {
            LogStream stream = LogStream.values()[i % 2];
            sender.onLine(stream, Instant.ofEpochSecond(i, i), UTF_8.encode("line %d\n".formatted(i)));
            written.add("%s %s line %d\n".formatted(stream, Instant.ofEpochSecond(i, i), i));
        }
        sender.flushLines();

        List<String> read = new ArrayList<>();
        for (byte[] message : link.messages()) {
            SwarmLogs.decodeMessage(
                    ByteBuffer.wrap(message),
                    (stream, time, text) -> read.add("%s %s %s".formatted(stream, time, UTF_8.decode(text))));
        }
        assertThat(read).isEqualTo(written);
        assertThat(link.messages()).hasSize(3);
    }

    @Test
    void attributesReachAManagerButNeverReplaceItsOwn() throws Exception {
        var link = new RecordingStream(new ArrayList<>());
        var sender = new SwarmLogs.BatchingSender(link);
        sender.onAttributes("asdf=a b,task=forged,zone=1");
        sender.onLine(LogStream.STDOUT, Instant.EPOCH, UTF_8.encode("line"));
        sender.flushLines();

        var out = new ByteArrayOutputStream();
        var lines = new LogFrames(out, true)
                .logReceiver(new LogOptions(LogQuery.all(), false, true), Map.of("task", "true"));
        for (byte[] message : link.messages()) {
            SwarmLogs.decodeMessage(ByteBuffer.wrap(message), lines);
        }
        assertThat(out.toString(UTF_8)).isEqualTo("asdf=a+b,task=true,zone=1 line");
    }

    private record RecordingStream(List<byte[]> messages) implements ByteStream {
        @Override
        public void send(byte[] message) {
            messages.add(message);
        }

        @Override
        public Optional<byte[]> receive() {
            return Optional.empty();
        }

        @Override
        public void end() {}

        @Override
        public void abort(String reason) {}

        @Override
        public void close() {}
    }
}
