package io.panal.node.engine.formats;

import io.panal.containers.logs.LogReceiver;
import io.panal.containers.logs.LogStream;
import io.panal.containers.plan.LogPlan;
import io.panal.http.ClientGoneException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;

/// Writes output for Docker's clients: with a header of eight bytes before each piece, or unchanged for a terminal.
///
/// Thread-safe; pieces are never mixed.
public final class LogFrames {
    public static final String MULTIPLEXED = "application/vnd.docker.multiplexed-stream";
    public static final String RAW = "application/vnd.docker.raw-stream";

    private static final int DAEMON_ERROR_STREAM = 3;
    private static final int HEADER_BYTES = 8;
    /// Logs divide lines at 16 KiB; the rest is for the time and the attributes. Longer pieces are not copied.
    private static final int LONGEST_LINE_BYTES = 20 << 10;

    private final OutputStream out;
    private final boolean raw;

    public LogFrames(OutputStream out, boolean raw) {
        this.out = out;
        this.raw = raw;
    }

    /// The media type of a stream; clients before API 1.42 always get the raw one.
    public static String mediaType(boolean raw, boolean supportsMultiplexed) {
        return raw || !supportsMultiplexed ? RAW : MULTIPLEXED;
    }

    /// Sends one piece at once.
    public synchronized void send(LogStream stream, byte[] bytes) throws IOException {
        write(stream, bytes);
        out.flush();
    }

    /// Writes a stream's content.
    public interface Source {
        void send() throws IOException;
    }

    /// Runs a source. If it fails, the client learns why, and fails too.
    public void runReportingErrors(Source source) throws IOException {
        try {
            source.send();
        } catch (ClientGoneException | InterruptedIOException gone) {
            throw gone;
        } catch (ClosedByInterruptException _) {
            throw new InterruptedIOException("interrupted while reading a log");
        } catch (IOException failed) {
            fail("Error grabbing logs: " + failed.getMessage());
        }
    }

    /// Ends the output with an error, which the client prints before it fails.
    ///
    /// @throws IOException for a terminal, whose stream has no frame for errors: the response must break off
    public synchronized void fail(String reason) throws IOException {
        write(DAEMON_ERROR_STREAM, (reason + "\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
        if (raw) {
            throw new IOException(reason);
        }
    }

    /// Buffers a piece until [#flush] or until the buffer is full.
    public synchronized void write(LogStream stream, byte[] bytes) throws IOException {
        int kind = switch (stream) {
            case STDOUT -> 1;
            case STDERR -> 2;
        };
        write(kind, bytes);
    }

    /// A log's frame is one write, and so one chunk, as from dockerd: rsyslog's `imdocker` reads one of each chunk.
    private void write(int kind, byte[] bytes) throws IOException {
        if (raw) {
            out.write(bytes);
            return;
        }
        int joined = bytes.length <= LONGEST_LINE_BYTES ? bytes.length : 0;
        out.write(ByteBuffer.allocate(HEADER_BYTES + joined)
                .putInt(kind << 24)
                .putInt(bytes.length)
                .put(bytes, 0, joined)
                .array());
        if (joined < bytes.length) {
            out.write(bytes);
        }
    }

    /// Writes the lines of a log, and sends them whenever it pauses.
    ///
    /// @param context attributes of each line, in addition to those of the log
    public LogReceiver logReceiver(LogOptions options, Map<String, String> context) {
        return new LogReceiver() {
            private String attributes = LogPlan.details(context);

            @Override
            public void onAttributes(String details) throws IOException {
                attributes = LogPlan.details(details, context);
            }

            @Override
            public void onLine(LogStream stream, Instant time, ByteBuffer text) throws IOException {
                write(stream, options.formatLine(time, attributes, text));
            }

            @Override
            public void flushLines() throws IOException {
                flush();
            }
        };
    }

    public synchronized void flush() throws IOException {
        out.flush();
    }
}
