package io.panal.web.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how the dashboard parses a service's log stream, in both multiplexed and TTY format.
class LogStreamParserTest {
    private static final String TIME = "2026-01-02T03:04:05.000000006Z";

    @Test
    void framesDistinguishStdoutStderrAndFailures() throws Exception {
        String log = frame(1, linePrefix("a") + "out \u00ff\n")
                + frame(2, linePrefix("b") + "err\n")
                + frame(2, linePrefix("b") + "node n is not available\n")
                + frame(3, "incomplete\n");

        assertThat(read(log))
                .containsExactly(
                        piece("a", false, "out \ufffd\n"),
                        piece("b", true, "err\n"),
                        new LogMessage.Missing("node n is not available"),
                        new LogMessage.Missing("incomplete"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "ab", "abc"})
    void aLongLineArrivesInPartsWithWholeCharacters(String start) throws Exception {
        String line = start + "\ud83d\udc1d".repeat(100_000) + "\n";

        List<LogMessage> parts = read(frame(1, linePrefix("a") + new String(line.getBytes(UTF_8), ISO_8859_1)));

        assertThat(parts).hasSize(4);
        assertThat(parts.stream().map(part -> ((LogMessage.Piece) part).text()).collect(Collectors.joining()))
                .isEqualTo(line);
    }

    @Test
    void aTruncatedFrameIsRejected() {
        String whole = frame(1, linePrefix("a") + "out\n");

        assertThatThrownBy(() -> read(whole.substring(0, whole.length() - 2))).isInstanceOf(EOFException.class);
    }

    @Test
    void thePrefixIsStrippedFromEachPartOfALongTtyLine() throws Exception {
        String part = "x".repeat(16_384);
        String log = (linePrefix("a") + part).repeat(9) + linePrefix("b") + "between\r\n" + linePrefix("a") + "end";

        List<LogMessage> read = read(log);

        assertThat(read.subList(0, 9)).containsOnly(piece("a", false, part));
        assertThat(read.subList(9, read.size()))
                .containsExactly(piece("b", false, "between\r\n"), piece("a", false, "end"));
    }

    /// Returns the timestamp and details that precede a task's log line. Includes a value from the log option
    /// `env`, which the parser must drop, because read-only users may not see environment variables.
    private static String linePrefix(String task) {
        return TIME + " A=secret,com.docker.swarm.node.id=n,com.docker.swarm.service.id=s,com.docker.swarm.task.id="
                + task + ",tag=x ";
    }

    private static String frame(int stream, String text) {
        byte[] head = ByteBuffer.allocate(8)
                .putInt(stream << 24)
                .putInt(text.length())
                .array();
        return new String(head, ISO_8859_1) + text;
    }

    private static LogMessage piece(String task, boolean isError, String text) {
        return new LogMessage.Piece(new LogMessage.Origin("s", task, "n"), TIME, isError, text);
    }

    private static List<LogMessage> read(String bytes) throws Exception {
        List<LogMessage> messages = new ArrayList<>();
        LogStreamParser.read(new ByteArrayInputStream(bytes.getBytes(ISO_8859_1)), messages::add);
        return messages;
    }
}
