package io.panal.containers.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;

/// Parses the JSON log lines that [LogLines] has written. Not thread-safe, because the last timestamp's second is
/// cached.
final class LogParser {
    /// The length of a timestamp without the fraction, such as `2026-01-02T03:04:05`.
    private static final int SECOND_LENGTH = 19;
    /// The last two bytes of a complete JSON log line.
    private static final byte[] END = {'"', '}'};

    /// The previous log line's timestamp text, truncated to whole seconds. Lines from the same second reuse the
    /// parsed value.
    private byte[] second = new byte[SECOND_LENGTH];
    /// The previous line's parsed time, reused for further lines within the same second.
    private long epochSecond;

    /// Parses one JSON log line for a receiver, and skips a line that a crash has left incomplete.
    ///
    /// @param line the buffer with the line, from the opening brace and without the newline; overwritten with the
    ///     decoded text
    void parse(byte[] line, int start, int end, LogReceiver receiver) throws IOException {
        int at = start + LogLines.HEAD.length;
        if (end - at < LogLines.STDOUT.length + LogLines.TIME_LENGTH
                || !Arrays.equals(line, start, at, LogLines.HEAD, 0, LogLines.HEAD.length)) {
            return;
        }
        int out = start;
        while (at < end && line[at] != '"') {
            if (line[at] != '\\') {
                line[out++] = line[at++];
            } else if (at + 5 < end && line[at + 1] == 'u') {
                line[out++] = (byte) Integer.parseInt(new String(line, at + 4, 2, StandardCharsets.US_ASCII), 16);
                at += 6;
            } else if (at + 1 < end) {
                line[out++] = unescape(line[at + 1]);
                at += 2;
            } else {
                return;
            }
        }
        // Attributes may precede the time.
        int time = end - LogLines.TIME_LENGTH - END.length;
        if (time < at + LogLines.STDOUT.length || !Arrays.equals(line, end - END.length, end, END, 0, END.length)) {
            return;
        }
        // A line that is cut after its attributes ends like a whole one.
        if (!Arrays.equals(line, time - LogLines.TIME.length, time, LogLines.TIME, 0, LogLines.TIME.length)) {
            return;
        }
        var stream = line[at + LogLines.STDOUT.length - 13] == 'o' ? LogStream.STDOUT : LogStream.STDERR;
        receiver.onLine(stream, parseTime(line, time), ByteBuffer.wrap(line, start, out - start));
    }

    /// Parses a line's timestamp. Caches the seconds, which most lines share with the previous line.
    private Instant parseTime(byte[] line, int at) {
        if (!Arrays.equals(line, at, at + SECOND_LENGTH, second, 0, SECOND_LENGTH)) {
            second = Arrays.copyOfRange(line, at, at + SECOND_LENGTH);
            epochSecond = Instant.parse(new String(second, StandardCharsets.US_ASCII) + "Z")
                    .getEpochSecond();
        }
        int nanos = 0;
        for (int digit = at + SECOND_LENGTH + 1; digit < at + LogLines.TIME_LENGTH - 1; digit++) {
            nanos = nanos * 10 + line[digit] - '0';
        }
        return Instant.ofEpochSecond(epochSecond, nanos);
    }

    /// Returns the byte that a JSON escape letter stands for, such as a newline for `n`.
    private static byte unescape(byte escaped) {
        return switch (escaped) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            default -> escaped;
        };
    }
}
