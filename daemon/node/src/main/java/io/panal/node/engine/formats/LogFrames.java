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

/// Writes container output in Docker's stream format: multiplexed frames with an eight-byte header, or raw bytes
/// for a terminal.
///
/// Thread-safe; frames are never interleaved.
public final class LogFrames {
    /// The media type of a stream with stdout and stderr frames.
    public static final String MULTIPLEXED = "application/vnd.docker.multiplexed-stream";
    /// The media type of a terminal's stream, which has no frames.
    public static final String RAW = "application/vnd.docker.raw-stream";

    /// The stream type of a frame with a daemon error, in Docker's multiplexed format.
    private static final int DAEMON_ERROR_STREAM = 3;
    /// The size of a frame header, which holds the stream type and the payload length.
    private static final int HEADER_BYTES = 8;
    /// The largest log payload that is sent together with the frame header in a single write. Fits a full log line
    /// of 16 KiB, plus the timestamp and the attributes.
    private static final int LONGEST_LINE_BYTES = 20 << 10;

    /// The response stream to the client.
    private final OutputStream out;
    /// Omits the frame headers if true, as for a container with a terminal.
    private final boolean raw;

    /// Creates a writer on a response stream.
    ///
    /// @param raw whether to omit the frame headers, as for a container with a terminal
    public LogFrames(OutputStream out, boolean raw) {
        this.out = out;
        this.raw = raw;
    }

    /// Returns the `Content-Type` of an output stream. Clients before API 1.42 always get the raw type.
    public static String mediaType(boolean raw, boolean supportsMultiplexed) {
        return raw || !supportsMultiplexed ? RAW : MULTIPLEXED;
    }

    /// Writes one frame of output and flushes immediately.
    public synchronized void send(LogStream stream, byte[] bytes) throws IOException {
        write(stream, bytes);
        out.flush();
    }

    /// A callback that writes the content of a log response.
    public interface Source {
        /// Writes the whole log output to the client.
        void send() throws IOException;
    }

    /// Runs a callback that writes logs, and reports an I/O failure to the client as an error frame, so that the
    /// client fails too. Disconnects and interrupts are rethrown.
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

    /// Ends the output with an error, which the client prints before failing.
    ///
    /// @throws IOException for a terminal, whose stream has no error frame, so that the response must be aborted
    public synchronized void fail(String reason) throws IOException {
        write(DAEMON_ERROR_STREAM, (reason + "\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
        if (raw) {
            throw new IOException(reason);
        }
    }

    /// Writes one frame of output, which stays buffered until [#flush] or until the buffer is full.
    public synchronized void write(LogStream stream, byte[] bytes) throws IOException {
        int kind = switch (stream) {
            case STDOUT -> 1;
            case STDERR -> 2;
        };
        write(kind, bytes);
    }

    /// Writes one frame for a numeric stream type.
    ///
    /// A log frame takes a single write, and so forms one HTTP chunk, as in dockerd: rsyslog's `imdocker` reads
    /// only one frame from each chunk.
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

    /// Returns a receiver that writes each log line as a frame, and flushes whenever the log pauses.
    ///
    /// @param context the attributes to add to each line, besides the log's own attributes
    public LogReceiver logReceiver(LogOptions options, Map<String, String> context) {
        return new LogReceiver() {
            // The `name=value,...` prefix of each log line for `docker logs --details`.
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

    /// Sends the buffered frames to the client.
    public synchronized void flush() throws IOException {
        out.flush();
    }
}
