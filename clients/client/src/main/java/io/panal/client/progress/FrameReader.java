package io.panal.client.progress;

import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Reads Docker's multiplexed log streams. Each frame's header has one byte for stdout or stderr, three zero
/// bytes, and four bytes for the length.
public final class FrameReader {
    /// The buffer size for copying the unframed logs of a container with a TTY.
    private static final int BUFFER_BYTES = 8192;
    /// The size of a frame header in Docker's multiplexed log stream.
    private static final int HEADER_BYTES = 8;

    private FrameReader() {}

    /// Transforms a log line before printing. Each frame holds one line.
    @FunctionalInterface
    public interface LineFormatter {
        /// Returns the text to print for a raw log line.
        String format(String line) throws CommandFailure, IOException;
    }

    /// Copies the unframed log stream of a container with a TTY to stdout.
    public static void copyPlain(InputStream in, ClientSession session) throws IOException {
        byte[] part = new byte[BUFFER_BYTES];
        for (int count = in.read(part); count >= 0; count = in.read(part)) {
            session.out().write(part, 0, count);
            session.out().flush();
        }
    }

    /// One line of a multiplexed log stream.
    ///
    /// @param isError whether the line belongs to stderr
    public record Frame(boolean isError, String line) {
        /// Prints the line to stdout or stderr, matching the original stream.
        public void print(ClientSession session) {
            PrintStream out = isError ? session.err() : session.out();
            // Printing a string would pass it through two more buffers.
            byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
            out.write(bytes, 0, bytes.length);
        }
    }

    /// Reads the next frame; returns empty at the end of the stream.
    ///
    /// @throws CommandFailure if the frame is an error from the daemon
    public static Optional<Frame> next(InputStream in) throws CommandFailure, IOException {
        Optional<Header> header = readHeader(in);
        if (header.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Frame(
                header.get().isError(), new String(in.readNBytes(header.get().length()), StandardCharsets.UTF_8)));
    }

    /// The header of a frame.
    ///
    /// @param isError whether the content belongs to stderr
    /// @param length the length of the content in bytes
    private record Header(boolean isError, int length) {}

    /// Reads the next frame's header; returns empty at the end of the stream, and throws an error of the daemon.
    private static Optional<Header> readHeader(InputStream in) throws CommandFailure, IOException {
        byte[] header = in.readNBytes(HEADER_BYTES);
        if (header.length == 0) {
            return Optional.empty();
        }
        if (header.length < HEADER_BYTES) {
            throw new EOFException("unexpected EOF");
        }
        int length = ByteBuffer.wrap(header, 4, 4).getInt();
        if (header[0] == 3) {
            throw CommandFailure.because(
                    "error from daemon in stream: " + new String(in.readNBytes(length), StandardCharsets.UTF_8));
        }
        return Optional.of(new Header(header[0] == 2, length));
    }

    /// Copies the bytes of each frame unchanged to stdout or stderr, until the stream ends.
    public static void copyBinary(InputStream in, ClientSession session) throws CommandFailure, IOException {
        for (var header = readHeader(in); header.isPresent(); header = readHeader(in)) {
            byte[] content = in.readNBytes(header.get().length());
            PrintStream out = header.get().isError() ? session.err() : session.out();
            out.write(content);
            out.flush();
            if (content.length < header.get().length()) {
                throw new EOFException("unexpected EOF");
            }
        }
    }

    /// Formats and prints each frame to stdout or stderr, until the stream ends.
    public static void copy(InputStream in, ClientSession session, LineFormatter formatter)
            throws CommandFailure, IOException {
        for (var frame = next(in); frame.isPresent(); frame = next(in)) {
            Frame read = frame.get();
            new Frame(read.isError(), formatter.format(read.line())).print(session);
            if (in.available() == 0) {
                (read.isError() ? session.err() : session.out()).flush();
            }
        }
    }

    /// Parses the URL-encoded attributes at the start of a log line, such as `a=b,c=d`.
    public static Map<String, String> parseDetails(String text) {
        var details = new TreeMap<String, String>();
        for (String pair : text.split(",", -1)) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                details.put(urlDecode(pair.substring(0, equals)), urlDecode(pair.substring(equals + 1)));
            }
        }
        return details;
    }

    private static String urlDecode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
