package io.panal.web.server;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The head of an HTTP request or response that is passed on. Lines that nobody replaces stay as they are.
///
/// @param start the request line or status line
record MessageHead(String start, List<String> lines) {
    private static final int HEAD_BYTES_MAX = 32 << 10;
    /// A line of two bytes takes fifty in memory.
    private static final int HEADER_LINES_MAX = 256;

    MessageHead {
        lines = List.copyOf(lines);
    }

    /// Reads up to the empty line, and no further.
    static MessageHead read(InputStream in) throws IOException {
        var lines = new ArrayList<String>();
        var line = new StringBuilder();
        for (int count = 0; count < HEAD_BYTES_MAX && lines.size() <= HEADER_LINES_MAX; count++) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("the connection ended before the end of an HTTP head");
            } else if (next != '\n') {
                line.append(next == '\r' ? "" : Character.toString(next));
            } else if (!line.isEmpty()) {
                lines.add(line.toString());
                line.setLength(0);
            } else if (!lines.isEmpty()) {
                return new MessageHead(lines.getFirst(), lines.subList(1, lines.size()));
            }
        }
        throw new IOException("an HTTP head is longer than %d bytes or %d lines".formatted(HEAD_BYTES_MAX, HEADER_LINES_MAX));
    }

    /// A request's target, or a response's status; empty if there is none.
    String targetOrStatus() {
        String[] words = start.split(" ", 3);
        return words.length < 2 ? "" : words[1];
    }

    List<String> headerValues(String name) {
        return lines.stream()
                .filter(line -> isNamed(line, name))
                .map(line -> line.substring(name.length() + 1).strip())
                .toList();
    }

    /// Replaces all headers of this name.
    MessageHead withHeader(String name, List<String> values) {
        return new MessageHead(
                start,
                Stream.concat(
                                lines.stream().filter(line -> !isNamed(line, name)),
                                values.stream().map(value -> name + ": " + value))
                        .toList());
    }

    MessageHead withHeader(String name, String value) {
        return withHeader(name, List.of(value));
    }

    private static boolean isNamed(String line, String name) {
        return line.regionMatches(true, 0, name + ":", 0, name.length() + 1);
    }

    void write(OutputStream out) throws IOException {
        var text = new StringBuilder(start).append("\r\n");
        for (String line : lines) {
            text.append(line).append("\r\n");
        }
        out.write(text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
    }
}
