package io.panal.containers.logs;

import io.panal.containers.forwarding.Receiver;
import io.panal.containers.forwarding.Receivers;
import io.panal.containers.logs.LogFile.Part;
import io.panal.containers.plan.LogPlan;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/// Forwards one container's log to a receiver. Reads from the log file, so the container never waits. Stores the
/// position after each line, so no line is lost while the receiver or the daemon is briefly down.
final class LogForwarding {
    private static final System.Logger LOG = System.getLogger(LogForwarding.class.getName());
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    /// The number of bytes read from the log file at a time.
    private static final int CHUNK_BYTES = 64 << 10;
    /// The explanation for log lines that rotation deleted before delivery.
    private static final String ROTATED_REASON = "the log was rotated before they were sent";

    /// The log driver, the driver's options and the container's metadata.
    final LogPlan.Forwarding plan;
    /// The container's log file, from which the lines to send are read.
    final LogFile log;

    /// The time for which the current line has waited for delivery; empty between lines.
    volatile Optional<Stopwatch> lineWaitTime = Optional.empty();
    /// The error of the last attempt to send a line; empty after a success.
    volatile Optional<String> failure = Optional.empty();
    /// The local TCP port of the connection to the log server, for detecting stalls; 0 without TCP.
    volatile int localPort;
    /// Indicates that lines were written to a TCP connection whose peer no longer acknowledges packets.
    volatile boolean isConnectionStalled;
    /// Stops the forwarding before the next line, when set by another thread.
    volatile boolean isStopped;

    /// Receives the reason whenever log lines are lost.
    private final Consumer<String> onLinesLost;
    private final LogParser parser = new LogParser();

    /// Creates the forwarder of one log, without connecting.
    ///
    /// @param onLinesLost the callback for the reason whenever lines are lost
    LogForwarding(LogPlan.Forwarding plan, LogFile log, Consumer<String> onLinesLost) {
        this.plan = plan;
        this.log = log;
        this.onLinesLost = onLinesLost;
    }

    /// Returns the file that records how far the log has been forwarded.
    static Path positionFile(LogFile log) {
        return log.path().resolveSibling(LogPosition.FILE);
    }

    /// Returns whether the whole log has been forwarded or is deleted. An empty current file does not count as
    /// done, because rotated files may be unsent.
    boolean isDone() throws IOException {
        LogPosition end = LogPosition.endOf(log);
        return !Files.exists(log.path()) || (end.offset() > 0 && end.equals(LogPosition.read(positionFile(log))));
    }

    /// Forwards lines from the stored position on, and blocks until the log ends or the forwarding is stopped.
    void run() throws IOException, InterruptedException {
        LogPosition stored = LogPosition.read(positionFile(log));
        Optional<Part> part = openStartingPart(stored);
        // An interrupt would close a channel between a line and its position.
        try (var position = new RandomAccessFile(positionFile(log).toFile(), "rw");
                Receiver receiver = Receivers.of(plan.driver(), plan.options(), plan.sender())) {
            long name = part.isEmpty()
                    ? 0
                    : LogPosition.firstLineChecksum(part.get().channel());
            long offset = part.isPresent() && name == stored.file()
                    ? Math.min(stored.offset(), part.get().channel().size())
                    : 0;
            long seen = offset;
            for (var next = log.awaitMore(part, seen);
                    next.isPresent() && !isStopped;
                    next = log.awaitMore(part, seen)) {
                long step = next.get().generation() - part.map(Part::generation).orElse(-1L);
                if (step > 1) {
                    onLinesLost.accept(ROTATED_REASON);
                }
                if (step > 0) {
                    LogFile.close(part.stream().toList());
                    offset = 0;
                }
                part = next;
                FileChannel file = next.get().channel();
                seen = file.size();
                name = offset == 0 ? LogPosition.firstLineChecksum(file) : name;
                offset = send(new Range(file, name, offset, seen), receiver, position);
            }
        } finally {
            LogFile.close(part.stream().toList());
        }
    }

    /// Opens the log file that contains the stored position. If rotation has deleted that file, reports the loss
    /// and opens the oldest file.
    private Optional<Part> openStartingPart(LogPosition stored) throws IOException {
        List<Part> parts = log.openParts();
        try {
            for (int i = 0; i < parts.size(); i++) {
                if (stored.equals(LogPosition.BEGINNING)
                        || LogPosition.firstLineChecksum(parts.get(i).channel()) == stored.file()) {
                    return Optional.of(parts.remove(i));
                }
            }
            if (parts.isEmpty()) {
                return Optional.empty();
            }
            onLinesLost.accept(ROTATED_REASON);
            return Optional.of(parts.removeFirst());
        } finally {
            LogFile.close(parts);
        }
    }

    /// A byte range of one log file that is to be forwarded.
    ///
    /// @param fileChecksum the checksum of the first line, which identifies the file
    private record Range(FileChannel file, long fileChecksum, long start, long end) {}

    /// Forwards the complete lines in a byte range, and stores the position after each line.
    ///
    /// @return the offset after the last complete line
    private long send(Range range, Receiver receiver, RandomAccessFile position) throws IOException {
        long offset = range.start();
        for (int length = CHUNK_BYTES; ; ) {
            byte[] piece = LogFile.bytesAt(range.file(), offset, Math.clamp(range.end() - offset, 0, length));
            int start = 0;
            for (int end = LogFile.lineEnd(piece, 0); end < piece.length; end = LogFile.lineEnd(piece, start)) {
                if (offset + start == 0) {
                    store(new LogPosition(range.fileChecksum(), 0), position);
                }
                parser.parse(piece, start, end, (stream, time, text) -> deliver(receiver, line(stream, time, text)));
                start = end + 1;
                store(new LogPosition(range.fileChecksum(), offset + start), position);
            }
            offset += start;
            if (piece.length < length) {
                return offset;
            }
            length = start == 0 ? 2 * length : CHUNK_BYTES;
        }
    }

    /// Stores the forwarding position, and ignores failures: a full disk must not stop the forwarding. The next
    /// daemon then resends some lines.
    private static void store(LogPosition next, RandomAccessFile file) {
        try {
            file.seek(0);
            file.write(next.bytes());
        } catch (IOException full) {
            LOG.log(Level.DEBUG, () -> "cannot store the position in a log reason=" + full);
        }
    }

    /// Decodes a log line as UTF-8 without the trailing newline, for sending to a log driver.
    private static Receiver.Line line(LogStream stream, Instant time, ByteBuffer text) {
        String whole = StandardCharsets.UTF_8.decode(text.duplicate()).toString();
        String withoutNewline = whole.endsWith("\n") ? whole.substring(0, whole.length() - 1) : whole;
        return new Receiver.Line(stream == LogStream.STDERR, time, withoutNewline);
    }

    /// Sends one line, and retries every second until the line is delivered or the forwarding is stopped.
    private void deliver(Receiver receiver, Receiver.Line line) throws IOException {
        lineWaitTime = Optional.of(Stopwatch.start());
        while (!isStopped) {
            try {
                receiver.send(line);
                localPort = receiver.localPort();
                lineWaitTime = Optional.empty();
                failure = Optional.empty();
                return;
            } catch (IOException unreached) {
                failure = Optional.of(Objects.toString(unreached.getMessage(), "Connection refused"));
                if (isConnectionStalled) {
                    isConnectionStalled = false;
                    onLinesLost.accept("its connection broke while they were on their way");
                }
                Interrupts.runOrReturn(() -> Thread.sleep(RETRY_DELAY));
            }
        }
        throw new InterruptedIOException("the forwarding was stopped");
    }
}
