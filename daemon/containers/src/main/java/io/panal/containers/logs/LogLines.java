package io.panal.containers.logs;

import io.panal.containers.plan.LogPlan;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/// Encodes log lines in the format of Docker's `json-file`:
/// `{"log":"text\n","stream":"stdout","time":"2026-01-02T03:04:05.000000006Z"}`.
///
/// Uses no JSON library, for speed: a container may print hundreds of thousands of lines per second. An instance
/// is a buffer, and is not thread-safe.
public final class LogLines {
    /// The bytes with which each JSON log line begins, up to the message.
    static final byte[] HEAD = ascii("{\"log\":\"");
    /// The JSON between the message and the timestamp, for a line from stdout.
    static final byte[] STDOUT = ascii("\",\"stream\":\"stdout\",\"time\":\"");
    /// The JSON between the message and the timestamp, for a line from stderr.
    private static final byte[] STDERR = ascii("\",\"stream\":\"stderr\",\"time\":\"");
    /// The bytes that end each JSON log line, after the timestamp.
    private static final byte[] TAIL = ascii("\"}\n");
    /// The digits for escaping control characters in JSON.
    private static final byte[] HEX = ascii("0123456789abcdef");
    /// The Unicode replacement character in UTF-8, written for each invalid byte.
    private static final byte[] REPLACEMENT = "\ufffd".getBytes(StandardCharsets.UTF_8);
    /// Formats a log timestamp in UTC, up to the decimal point.
    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.").withZone(ZoneOffset.UTC);
    /// The length in bytes of a timestamp such as `2026-01-02T03:04:05.000000006Z`.
    static final int TIME_LENGTH = 30;
    /// The most bytes that one input byte can take after JSON escaping.
    private static final int LONGEST_ESCAPE = 6;

    /// The JSON that directly precedes a log line's timestamp.
    static final byte[] TIME = ascii(",\"time\":\"");

    /// The encoded JSON log lines, valid up to `length`.
    private byte[] buffer = new byte[4 << 10];
    /// The encoded `attrs` JSON fragment to add to each line; empty for none.
    private byte[] attributes = new byte[0];
    /// The number of encoded bytes in the buffer.
    private int length;
    /// The epoch second whose formatted timestamp is cached.
    private long formattedSecond = Long.MIN_VALUE;
    /// The cached timestamp of the previous line, without the nanoseconds.
    private byte[] formatted = new byte[0];

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /// Empties the buffer, and sets the attributes of the following lines.
    ///
    /// @param lineAttributes the attributes as encoded by [#attributes]
    void clear(byte[] lineAttributes) {
        length = 0;
        attributes = lineAttributes;
    }

    /// Encodes a log's attributes as the JSON fragment `,"attrs":{...}`; no bytes if there are no attributes.
    static byte[] attributes(LogPlan plan) {
        return plan.attributes()
                .map(named -> ",\"attrs\":" + JsonMapper.shared().writeValueAsString(new TreeMap<>(named)))
                .orElse("")
                .getBytes(StandardCharsets.UTF_8);
    }

    /// Returns the size in bytes of the encoded lines.
    int length() {
        return length;
    }

    /// Returns the encoded JSON lines without copying. The result is valid until the next change.
    ByteBuffer bytes() {
        return ByteBuffer.wrap(buffer, 0, length);
    }

    /// Encodes the bytes from `start` to `end` as one JSON log line in the buffer. Invalid UTF-8 is replaced.
    void add(LogStream stream, Instant time, byte[] text, int start, int end) {
        int most = HEAD.length
                + (end - start) * LONGEST_ESCAPE
                + STDOUT.length
                + TIME_LENGTH
                + TAIL.length
                + attributes.length;
        if (buffer.length - length < most) {
            buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + most));
        }
        put(HEAD);
        escape(text, start, end);
        put(stream == LogStream.STDOUT ? STDOUT : STDERR);
        if (attributes.length > 0) {
            length -= TIME.length;
            put(attributes);
            put(TIME);
        }
        putTime(time);
        put(TAIL);
    }

    /// Appends bytes to the buffer unescaped. The caller must have ensured the capacity.
    private void put(byte[] bytes) {
        System.arraycopy(bytes, 0, buffer, length, bytes.length);
        length += bytes.length;
    }

    /// Appends an RFC 3339 timestamp with nanoseconds to the buffer.
    private void putTime(Instant time) {
        if (time.getEpochSecond() != formattedSecond) {
            formattedSecond = time.getEpochSecond();
            formatted = ascii(SECONDS.format(time));
        }
        put(formatted);
        int nanos = time.getNano();
        for (int place = length + 8; place >= length; place--) {
            buffer[place] = (byte) ('0' + nanos % 10);
            nanos /= 10;
        }
        length += 9;
        buffer[length++] = 'Z';
    }

    /// Appends a range of output as the content of a JSON string, replacing invalid UTF-8.
    private void escape(byte[] text, int start, int end) {
        int at = start;
        while (at < end) {
            byte one = text[at];
            if (one >= ' ' && one != '"' && one != '\\') {
                buffer[length++] = one;
                at++;
            } else if (one >= 0) {
                escape(one);
                at++;
            } else {
                int size = utf8SequenceLength(text, at, end);
                if (size == 0) {
                    put(REPLACEMENT);
                    at++;
                } else {
                    System.arraycopy(text, at, buffer, length, size);
                    length += size;
                    at += size;
                }
            }
        }
    }

    /// Appends the JSON escape for a quote, backslash or control character.
    private void escape(byte one) {
        buffer[length++] = '\\';
        switch (one) {
            case '"', '\\' -> buffer[length++] = one;
            case '\n' -> buffer[length++] = 'n';
            case '\r' -> buffer[length++] = 'r';
            case '\t' -> buffer[length++] = 't';
            default -> {
                buffer[length++] = 'u';
                buffer[length++] = '0';
                buffer[length++] = '0';
                buffer[length++] = HEX[one >> 4];
                buffer[length++] = HEX[one & 15];
            }
        }
    }

    /// Returns the length of the multi-byte UTF-8 sequence at a position; zero if the sequence is invalid.
    private static int utf8SequenceLength(byte[] text, int at, int end) {
        int first = text[at] & 0xff;
        int size;
        if (first >= 0xc2 && first < 0xe0) {
            size = 2;
        } else if (first >= 0xe0 && first < 0xf0) {
            size = 3;
        } else if (first >= 0xf0 && first < 0xf5) {
            size = 4;
        } else {
            return 0;
        }
        if (at + size > end) {
            return 0;
        }
        for (int i = 1; i < size; i++) {
            if ((text[at + i] & 0xc0) != 0x80) {
                return 0;
            }
        }
        int second = text[at + 1] & 0xff;
        boolean overlong = (first == 0xe0 && second < 0xa0) || (first == 0xf0 && second < 0x90);
        boolean beyond = (first == 0xed && second >= 0xa0) || (first == 0xf4 && second >= 0x90);
        return overlong || beyond ? 0 : size;
    }
}
