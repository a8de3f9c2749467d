package io.panal.web.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the Engine API's log stream of a service or task, with timestamps and details, into [LogMessage]s.
final class LogStreamParser {
    /// The highest stream number in a multiplexed log, which carries the daemon's own errors.
    private static final int SYSTEM_ERROR_STREAM = 3;
    /// The stream number of stderr in Docker's multiplexed log format.
    private static final int STDERR = 2;

    /// Limits the buffered characters of a TTY log line; a frame may have twice as many bytes. Daemons split lines
    /// into fragments of 16 KiB.
    private static final int BUFFERED_LINE_MAX = 64 << 10;

    /// Matches the header of a log line: the timestamp, and the details with the node, service and task ids. The
    /// details are sorted by name, and the log driver's options may add more.
    private static final Pattern LINE_HEADER = Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{9}Z) "
            + "\\S{0,2000}?com\\.docker\\.swarm\\.node\\.id=(\\w{1,64}),com\\.docker\\.swarm\\.service\\.id=(\\w{1,64}),"
            + "com\\.docker\\.swarm\\.task\\.id=(\\w{1,64})(?:,\\S{0,2000})? ");

    /// The callback for each parsed log message.
    private final Receiver receiver;
    /// The origin and time of the TTY line whose newline has not arrived yet.
    private Optional<LogMessage.Piece> currentHeader = Optional.empty();

    /// A callback for the messages parsed from a log stream.
    interface Receiver {
        /// Receives the next log message, and may block to apply backpressure.
        void accept(LogMessage message) throws InterruptedException;
    }

    private LogStreamParser(Receiver receiver) {
        this.receiver = receiver;
    }

    /// Parses a multiplexed or TTY log stream to the end, and passes each message to `receiver`.
    static void read(InputStream log, Receiver receiver) throws IOException, InterruptedException {
        var in = new BufferedInputStream(log);
        in.mark(1);
        int first = in.read();
        in.reset();
        // A frame begins with its stream's number, a terminal's line with its time.
        if (first > SYSTEM_ERROR_STREAM) {
            new LogStreamParser(receiver).readTerminal(new InputStreamReader(in, UTF_8));
        } else {
            new LogStreamParser(receiver).readFrames(new DataInputStream(in));
        }
    }

    /// Parses Docker's multiplexed log format to the end, and emits a message for each frame.
    private void readFrames(DataInputStream in) throws IOException, InterruptedException {
        for (int stream = in.read(); stream >= 0; stream = in.read()) {
            in.skipNBytes(3);
            long length = Integer.toUnsignedLong(in.readInt());
            byte[] part = readPart(in, length);
            String text = new String(part, UTF_8);
            Matcher head = LINE_HEADER.matcher(text);
            if (stream == SYSTEM_ERROR_STREAM || !head.lookingAt()) {
                in.skipNBytes(length - part.length);
                receiver.accept(new LogMessage.Missing(text.strip()));
                continue;
            }
            emit(piece(head, stream == STDERR, text.substring(head.end())));
            for (long left = length - part.length; left > 0; left -= part.length) {
                part = readPart(in, left);
                receiver.accept(piece(head, stream == STDERR, new String(part, UTF_8)));
            }
        }
    }

    /// Parses the unframed log of a container with a TTY to the end, and emits the lines.
    private void readTerminal(Reader in) throws IOException, InterruptedException {
        var line = new StringBuilder();
        char[] part = new char[8192];
        for (int count = in.read(part); count >= 0; count = in.read(part)) {
            for (int at = 0; at < count; at++) {
                line.append(part[at]);
                if (part[at] == '\n' || line.length() >= BUFFERED_LINE_MAX) {
                    emitFragments(line, part[at] == '\n');
                }
            }
        }
        emitFragments(line, true);
    }

    /// Splits buffered TTY output at the line headers, and emits the fragments. Only the next header marks the end
    /// of a long line's fragment.
    ///
    /// @param line the buffer, from which the emitted text is removed
    /// @param isWhole whether the line is complete; otherwise the last of several fragments stays buffered
    private void emitFragments(StringBuilder line, boolean isWhole) throws InterruptedException {
        Matcher head = LINE_HEADER.matcher(line);
        int start = 0;
        int lastHead = 0;
        while (head.find()) {
            emitText(line.substring(start, head.start()));
            currentHeader = Optional.of(piece(head, false, ""));
            lastHead = head.start();
            start = head.end();
        }
        if (isWhole || lastHead == 0) {
            emitText(line.substring(start));
            line.setLength(0);
        } else {
            line.delete(0, lastHead);
        }
    }

    /// Emits a piece of a TTY log as a message, with the source and timestamp from the current line's prefix. Text
    /// without such a prefix is emitted as a notice that log lines are missing.
    private void emitText(String text) throws InterruptedException {
        if (text.isEmpty()) {
            return;
        }
        if (currentHeader.isEmpty()) {
            receiver.accept(new LogMessage.Missing(text.strip()));
            return;
        }
        emit(new LogMessage.Piece(
                currentHeader.get().from(), currentHeader.get().time(), false, text));
        if (text.endsWith("\n")) {
            currentHeader = Optional.empty();
        }
    }

    /// Passes a parsed log line to the receiver.
    ///
    /// The line `node … is not available` becomes a report of missing lines instead. That line is not task output:
    /// Panal inserts the line into a followed log if the task's node is unreachable.
    private void emit(LogMessage.Piece piece) throws InterruptedException {
        boolean isReport = piece.text().equals("node " + piece.from().node() + " is not available\n");
        receiver.accept(isReport ? new LogMessage.Missing(piece.text().strip()) : piece);
    }

    /// Builds a log message from text and a matched header with the timestamp and the node, service and task IDs.
    private static LogMessage.Piece piece(Matcher head, boolean isError, String text) {
        var from = new LogMessage.Origin(head.group(3), head.group(4), head.group(2));
        return new LogMessage.Piece(from, head.group(1), isError, text);
    }

    /// Reads the next part of a frame, up to the end of a character. A frame has a whole line, however long.
    private static byte[] readPart(DataInputStream in, long leftBytes) throws IOException {
        int length = (int) Math.min(leftBytes, 2 * BUFFERED_LINE_MAX);
        byte[] bytes = new byte[(int) Math.min(leftBytes, length + 3L)];
        in.readFully(bytes, 0, length);
        for (; length < bytes.length; length++) {
            in.mark(1);
            bytes[length] = in.readByte();
            if ((bytes[length] & 0xC0) != 0x80) {
                in.reset();
                break;
            }
        }
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }
}
