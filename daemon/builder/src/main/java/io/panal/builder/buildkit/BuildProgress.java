package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.panal.api.text.Printable;
import io.panal.buildkit.control.StatusResponse;
import io.panal.buildkit.control.Vertex;
import io.panal.buildkit.control.VertexLog;
import io.panal.buildkit.control.VertexStatus;
import io.panal.buildkit.control.VertexWarning;
import io.panal.buildkit.ops.Position;
import io.panal.buildkit.ops.Range;
import io.panal.buildkit.ops.SourceInfo;
import io.panal.images.reference.Digest;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/// Buffers a build's progress updates for the client. Any number of threads may write, and a single thread reads.
final class BuildProgress {
    /// The size of unread progress updates above which build steps block, or older log output is dropped.
    private static final int PENDING_BYTES_MAX = 1 << 20;

    /// The progress updates that the client has not read yet, merged into one message.
    private StatusResponse.Builder pendingUpdates = StatusResponse.newBuilder();
    /// The approximate serialized size of the unread progress updates.
    private long pendingBytes;
    /// Records whether a client has begun to read the progress. Only then does a full buffer block build steps.
    private boolean hasReader;
    /// Records whether the build has ended or the reading client has disconnected.
    private boolean ended;

    /// Returns the progress updates since the last call, blocking until there is an update.
    ///
    /// @return empty once the stream has ended and is drained
    synchronized Optional<StatusResponse> next() throws InterruptedException {
        hasReader = true;
        while (pendingBytes == 0 && !ended) {
            wait();
        }
        if (pendingBytes == 0) {
            return Optional.empty();
        }
        StatusResponse updates = pendingUpdates.build();
        pendingUpdates = StatusResponse.newBuilder();
        pendingBytes = 0;
        notifyAll();
        return Optional.of(updates);
    }

    /// Ends the progress stream and wakes blocked threads. Call this when the build has ended or the reader has
    /// disconnected.
    synchronized void end() {
        ended = true;
        notifyAll();
    }

    /// Buffers a progress update, blocking the build step while the client reads too slowly. Without a reader, a
    /// full buffer drops the older log output.
    private synchronized void publish(StatusResponse update) {
        boolean interrupted = false;
        while (hasReader && !ended && pendingBytes > PENDING_BYTES_MAX && !interrupted) {
            try {
                wait();
            } catch (InterruptedException _) {
                interrupted = true;
                Thread.currentThread().interrupt();
            }
        }
        if (pendingBytes > PENDING_BYTES_MAX) {
            pendingUpdates.clearLogs();
            pendingBytes = 1;
        }
        pendingUpdates.mergeFrom(update);
        pendingBytes += update.getSerializedSize();
        notifyAll();
    }

    /// Starts a task, which the client displays as a separate entry (a BuildKit vertex).
    Task begin(String name) {
        Task task = new Task(name);
        task.publishVertex(task.vertex);
        return task;
    }

    /// Sends a warning about a build option. The warning gets a dummy task, because clients display only warnings
    /// of a known task.
    void warn(String text) {
        Task task = begin("[internal] check options");
        publish(StatusResponse.newBuilder()
                .addWarnings(VertexWarning.newBuilder()
                        .setVertex(task.digest())
                        .setLevel(1)
                        .setShort(ByteString.copyFromUtf8(Printable.line(Printable.withoutLogins(text)))))
                .build());
        task.complete(false);
    }

    /// Sends a lint warning about Dockerfile lines that are valid but probably a mistake.
    void warn(String rule, String text, Failures.SourceRange lines) {
        var range = Range.newBuilder()
                .setStart(Position.newBuilder().setLine(lines.first()))
                .setEnd(Position.newBuilder().setLine(lines.last()));
        publish(StatusResponse.newBuilder()
                .addWarnings(VertexWarning.newBuilder()
                        .setVertex(Digest.of(lines.text()).toString())
                        .setLevel(1)
                        .setShort(ByteString.copyFromUtf8(
                                "%s: %s (line %d)".formatted(rule, Failures.sanitize(text), lines.first())))
                        .setInfo(SourceInfo.newBuilder()
                                .setFilename(lines.file())
                                .setData(ByteString.copyFromUtf8(lines.text()))
                                .setLanguage("Dockerfile"))
                        .addRanges(range))
                .build());
    }

    private static Timestamp now() {
        return timestamp(Instant.now());
    }

    static Timestamp timestamp(Instant time) {
        return Timestamp.newBuilder()
                .setSeconds(time.getEpochSecond())
                .setNanos(time.getNano())
                .build();
    }

    /// Reports the state, progress and output of one entry (a BuildKit vertex) in the client's progress display.
    final class Task implements AutoCloseable {
        private final Timestamp startedAt = now();
        /// The initial state of this entry in the client's progress display: ID, name and start time.
        private final Vertex vertex;
        /// Records whether this progress entry has been reported as completed or failed.
        private boolean ended;

        private Task(String name) {
            vertex = Vertex.newBuilder()
                    .setDigest(Digest.of(UUID.randomUUID().toString()).toString())
                    .setName(Printable.withoutLogins(name))
                    .setStarted(startedAt)
                    .build();
        }

        /// Sends the new state of this progress entry to the build client.
        private void publishVertex(Vertex state) {
            publish(StatusResponse.newBuilder().addVertexes(state).build());
        }

        /// Returns the random digest that identifies this entry in BuildKit progress messages.
        String digest() {
            return vertex.getDigest();
        }

        /// Reports the progress of a part of the task, such as a layer download.
        ///
        /// @param total the expected amount; zero if unknown
        void reportProgress(String part, long current, long total, boolean complete) {
            VertexStatus.Builder status = VertexStatus.newBuilder()
                    .setID(part)
                    .setVertex(vertex.getDigest())
                    .setCurrent(current)
                    .setTotal(total)
                    .setTimestamp(now())
                    .setStarted(startedAt);
            if (complete) {
                status.setCompleted(now());
            }
            publish(StatusResponse.newBuilder().addStatuses(status).build());
        }

        /// Sends command output to the client as this task's log.
        ///
        /// @param stream the stream number: 1 for stdout, 2 for stderr
        void reportOutput(int stream, byte[] bytes) {
            publish(StatusResponse.newBuilder()
                    .addLogs(VertexLog.newBuilder()
                            .setVertex(vertex.getDigest())
                            .setTimestamp(now())
                            .setStream(stream)
                            .setMsg(ByteString.copyFrom(bytes)))
                    .build());
        }

        /// Reports this progress entry as successful.
        ///
        /// @param cached whether the result came from the build cache
        void complete(boolean cached) {
            ended = true;
            publishVertex(
                    vertex.toBuilder().setCached(cached).setCompleted(now()).build());
        }

        /// Reports this progress entry to the build client as failed.
        void fail(String message) {
            ended = true;
            publishVertex(vertex.toBuilder()
                    .setError(Failures.sanitize(message))
                    .setCompleted(now())
                    .build());
        }

        /// Marks the task as cancelled if it has not ended.
        @Override
        public void close() {
            if (!ended) {
                fail("context canceled");
            }
        }
    }

    /// An operation that appears as a task in the client's progress display.
    interface TaskAction<T> {
        /// Runs a part of a build, which may report progress to `task`. An exception marks the task as failed.
        T run(Task task) throws IOException, InterruptedException;
    }

    /// Runs an action as a named task in the client's progress display, and marks the task as completed or failed.
    <T> T runAsTask(String name, TaskAction<T> action) throws IOException, InterruptedException {
        try (Task task = begin(name)) {
            try {
                T result = action.run(task);
                task.complete(false);
                return result;
            } catch (IOException failed) {
                task.fail(String.valueOf(failed.getMessage()));
                throw failed;
            }
        }
    }
}
