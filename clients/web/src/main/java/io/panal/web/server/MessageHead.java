package io.panal.web.server;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The start line and headers of a proxied HTTP request or response. Headers that are not replaced are forwarded
/// verbatim.
///
/// @param start the request line or status line
/// @param lines the header lines
record MessageHead(String start, List<String> lines) {
    /// The maximum total size of an HTTP message's start line and headers.
    private static final int HEAD_BYTES_MAX = 32 << 10;
    /// Limits the number of header lines, because even a line of two bytes takes fifty bytes of heap.
    private static final int HEADER_LINES_MAX = 256;

    MessageHead {
        lines = List.copyOf(lines);
    }

    /// Reads the start line and headers up to the empty line, without consuming the body.
    ///
    /// @throws IOException if the stream ends early, or the head is too large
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
        throw new IOException(
                "an HTTP head is longer than %d bytes or %d lines".formatted(HEAD_BYTES_MAX, HEADER_LINES_MAX));
    }

    /// Returns a request's target or a response's status code; an empty string if the start line has neither.
    String targetOrStatus() {
        String[] words = start.split(" ", 3);
        return words.length < 2 ? "" : words[1];
    }

    /// Returns the values of all HTTP headers with this name, ignoring case.
    List<String> headerValues(String name) {
        return lines.stream()
                .filter(line -> isNamed(line, name))
                .map(line -> line.substring(name.length() + 1).strip())
                .toList();
    }

    /// Returns a copy in which `values` replace all headers of this name. An empty list removes the header.
    MessageHead withHeader(String name, List<String> values) {
        return new MessageHead(
                start,
                Stream.concat(
                                lines.stream().filter(line -> !isNamed(line, name)),
                                values.stream().map(value -> name + ": " + value))
                        .toList());
    }

    /// Returns a copy in which a single value replaces all HTTP headers of this name.
    MessageHead withHeader(String name, String value) {
        return withHeader(name, List.of(value));
    }

    /// Returns whether an HTTP header line has the given name, ignoring case.
    private static boolean isNamed(String line, String name) {
        return line.regionMatches(true, 0, name + ":", 0, name.length() + 1);
    }

    /// Writes the HTTP start line, the headers and the terminating empty line.
    void write(OutputStream out) throws IOException {
        var text = new StringBuilder(start).append("\r\n");
        for (String line : lines) {
            text.append(line).append("\r\n");
        }
        out.write(text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
    }
}
