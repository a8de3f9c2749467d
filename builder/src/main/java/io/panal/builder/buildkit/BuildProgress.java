package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.panal.buildkit.control.StatusResponse;
import io.panal.buildkit.control.Vertex;
import io.panal.buildkit.control.VertexLog;
import io.panal.buildkit.control.VertexStatus;
import io.panal.buildkit.control.VertexWarning;
import io.panal.buildkit.ops.Position;
import io.panal.buildkit.ops.Range;
import io.panal.buildkit.ops.SourceInfo;
import io.panal.core.text.Printable;
import io.panal.images.reference.Digest;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/// A build's progress for its client. Any number of threads write, one reads.
final class BuildProgress {
    private static final int PENDING_BYTES_MAX = 1 << 20;

    private StatusResponse.Builder pendingUpdates = StatusResponse.newBuilder();
    private long pendingBytes;
    private boolean hasReader;
    private boolean ended;

    /// Returns the news since the last call; waits if there are none.
    ///
    /// @return empty after the end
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

    /// Call this when the build has ended or nobody reads any more.
    synchronized void end() {
        ended = true;
        notifyAll();
    }

    /// Blocks the build's steps if the client reads slowly. While no client reads, keeps only the latest output.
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

    /// Begins a task that the client shows as its own vertex.
    Task begin(String name) {
        Task task = new Task(name);
        task.publishVertex(task.vertex);
        return task;
    }

    /// Warns about an option. Clients show only the warnings of a task that they know.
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

    /// Warns about something in the Dockerfile that is allowed but probably a mistake.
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

    /// A task that the client shows.
    final class Task implements AutoCloseable {
        private final Timestamp startedAt = now();
        private final Vertex vertex;
        private boolean ended;

        private Task(String name) {
            vertex = Vertex.newBuilder()
                    .setDigest(Digest.of(UUID.randomUUID().toString()).toString())
                    .setName(Printable.withoutLogins(name))
                    .setStarted(startedAt)
                    .build();
        }

        private void publishVertex(Vertex state) {
            publish(StatusResponse.newBuilder().addVertexes(state).build());
        }

        String digest() {
            return vertex.getDigest();
        }

        /// Reports the progress of a part of the task.
        ///
        /// @param total zero if unknown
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

        /// @param stream 1 for standard output, 2 for standard error
        void reportOutput(int stream, byte[] bytes) {
            publish(StatusResponse.newBuilder()
                    .addLogs(VertexLog.newBuilder()
                            .setVertex(vertex.getDigest())
                            .setTimestamp(now())
                            .setStream(stream)
                            .setMsg(ByteString.copyFrom(bytes)))
                    .build());
        }

        void complete(boolean cached) {
            ended = true;
            publishVertex(vertex.toBuilder().setCached(cached).setCompleted(now()).build());
        }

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

    /// Work that may fail.
    interface TaskAction<T> {
        T run(Task task) throws IOException, InterruptedException;
    }

    /// Runs work and shows it as a task.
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
