package io.panal.containers.logs;

import io.panal.containers.logs.LogFile.Part;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Streams the lines that a query selects from a container's log files to one receiver. Not thread-safe.
public final class LogReader {
    /// The number of bytes read from a log file at a time.
    private static final int CHUNK_BYTES = 64 << 10;

    /// Ends the reading at the first line that is not before the query's `until`.
    private static final class UntilReachedException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /// The container's log, including the rotated files.
    private final LogFile file;
    /// The options of `docker logs` that select the lines.
    private final LogQuery query;
    /// Receives the selected log lines.
    private final LogReceiver receiver;
    private final LogParser parser = new LogParser();
    /// The bytes read from the log file but not parsed yet. Grows for long lines.
    private byte[] buffer = new byte[CHUNK_BYTES];
    /// The number of unparsed bytes at the start of the read buffer.
    private int bufferedBytes;

    /// Creates a reader for one query of a log. No file is opened before [#read].
    public LogReader(LogFile file, LogQuery query, LogReceiver receiver) {
        this.file = file;
        this.query = query;
        this.receiver = receiver;
    }

    /// Sends the selected lines to the receiver, and blocks until the log's end.
    ///
    /// @throws InterruptedIOException if the thread is interrupted
    /// @throws IOException also at the end of a followed log, if rotation has deleted unread files
    public void read() throws IOException {
        var parts = file.openParts();
        try {
            long start = query.tail() < 0 || parts.isEmpty() ? 0 : findTailStart(parts);
            long position = start;
            for (var part : parts) {
                position = read(part.channel(), offsetInPart(part, parts, start));
            }
            if (query.follow()) {
                follow(parts.isEmpty() ? Optional.empty() : Optional.of(parts.getLast()), position);
            }
        } catch (UntilReachedException _) {
            return;
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted while following a log");
        } finally {
            LogFile.close(parts);
        }
    }

    /// Converts a byte offset over all log files to the offset within one file.
    private static long offsetInPart(Part part, List<Part> parts, long start) throws IOException {
        long before = 0;
        for (var other : parts) {
            if (other.generation() == part.generation()) {
                break;
            }
            before += other.channel().size();
        }
        return Math.max(0, Math.min(start - before, part.channel().size()));
    }

    /// Returns the offset of the first line that `tail` selects, in bytes over all log files.
    private long findTailStart(List<Part> parts) throws IOException {
        long end = 0;
        for (var part : parts) {
            end += part.channel().size();
        }
        long missing = query.tail() + 1;
        for (var part : parts.reversed()) {
            long size = part.channel().size();
            end -= size;
            long at = size;
            while (at > 0) {
                int length = (int) Math.min(CHUNK_BYTES, at);
                at -= length;
                var piece = ByteBuffer.allocate(length);
                while (piece.hasRemaining() && part.channel().read(piece, at + piece.position()) > 0) {}
                for (int i = length - 1; i >= 0; i--) {
                    if (piece.array()[i] == '\n' && --missing == 0) {
                        return end + at + i + 1;
                    }
                }
            }
        }
        return 0;
    }

    /// Streams new lines across rotations until the container stops, as `docker logs --follow` does.
    ///
    /// @param reached the offset already read in `from`
    private void follow(Optional<Part> from, long reached) throws IOException, InterruptedException {
        var part = from;
        long position = reached;
        long missedFiles = 0;
        try {
            receiver.flushLines();
            for (var next = file.awaitMore(part, position); next.isPresent(); next = file.awaitMore(part, position)) {
                long step = next.get().generation() - part.map(Part::generation).orElse(-1L);
                if (step > 0) {
                    missedFiles += step - 1;
                    bufferedBytes = 0;
                    position = 0;
                    close(part);
                }
                part = next;
                position = read(part.get().channel(), position);
                receiver.flushLines();
            }
        } finally {
            close(part);
        }
        if (missedFiles > 0) {
            throw new IOException(
                    "lines are missing, because %d files of the log were deleted before they were read: read faster, or raise the log options max-size and max-file"
                            .formatted(missedFiles));
        }
    }

    /// Closes a log file that was opened for reading, if present.
    private static void close(Optional<Part> part) throws IOException {
        if (part.isPresent()) {
            part.get().channel().close();
        }
    }

    /// Sends the selected lines from an offset up to the file's current end.
    ///
    /// @return the position after the last byte
    private long read(FileChannel channel, long from) throws IOException {
        long position = from;
        while (true) {
            if (bufferedBytes == buffer.length) {
                buffer = Arrays.copyOf(buffer, buffer.length * 2);
            }
            int count = channel.read(ByteBuffer.wrap(buffer, bufferedBytes, buffer.length - bufferedBytes), position);
            if (count <= 0) {
                return position;
            }
            position += count;
            int scanned = bufferedBytes;
            bufferedBytes += count;
            parseBufferedLines(scanned);
        }
    }

    /// Parses and delivers the complete lines in the read buffer, and keeps the incomplete rest.
    ///
    /// @param scanned the number of leading bytes known to contain no newline
    private void parseBufferedLines(int scanned) throws IOException {
        int start = 0;
        for (int at = scanned; at < bufferedBytes; at++) {
            if (buffer[at] == '\n') {
                parser.parse(buffer, start, at, this::deliverIfSelected);
                start = at + 1;
            }
        }
        System.arraycopy(buffer, start, buffer, 0, bufferedBytes - start);
        bufferedBytes -= start;
    }

    /// Passes a line that matches the query to the receiver. Aborts the reading at the query's `until`.
    private void deliverIfSelected(LogStream stream, Instant time, ByteBuffer text) throws IOException {
        if (query.until().isPresent() && !time.isBefore(query.until().get())) {
            throw new UntilReachedException();
        }
        if (query.matches(stream, time)) {
            receiver.onLine(stream, time, text);
        }
    }
}
