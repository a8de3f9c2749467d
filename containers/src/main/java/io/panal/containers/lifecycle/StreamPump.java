package io.panal.containers.lifecycle;

import io.panal.containers.logs.LogLines;
import io.panal.kernel.system.Epoll;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.NamedPipes;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.BurstDetector;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;

/// Reads the output of all containers from their pipes, on one thread.
///
/// Virtual threads cannot do this: one that reads a pipe blocks its platform thread. Only this thread opens,
/// watches and closes descriptors, so none is used after the kernel has given its number to another file.
final class StreamPump implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StreamPump.class.getName());
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int CHUNKS_PER_POLL = 4;

    /// A pipe holds at most 1 MiB (`fs.pipe-max-size`).
    private static final int CHUNKS_PER_PIPE_MAX = (1 << 20) / CHUNK_BYTES;

    /// A read of this size shows a process that writes large amounts. Its pipe then grows, and fills for a moment
    /// before the next read, so that four threads are not woken for each of its pieces.
    private static final int BULK_BYTES = 16 << 10;

    private static final int BULK_PIPE_BYTES = CHUNKS_PER_POLL * CHUNK_BYTES;

    /// A log that gets so much in so short a time would fill the usual pipe while the daemon restarts.
    private static final int BUSY_BYTES = 8 << 10;

    private static final Duration BUSY_PERIOD = Duration.ofSeconds(5);
    /// Root in a container shares 64 MiB of pipes with this process, and gets tiny ones beyond that
    /// (`fs.pipe-user-pages-soft` in pipe(7)). So not every log can have the largest pipe.
    private static final int LARGEST_PIPES_MAX = 24;

    /// Receives bytes on the pump's thread, so it must not wait.
    interface Sink {
        /// @param bytes a buffer that is only valid during the call
        /// @return false to pause until [Source#resume]
        boolean onBytes(byte[] bytes, int length) throws IOException;

        /// Called when all writers have closed the pipe and all bytes were received.
        void onEnd();

        /// Whether the next daemon goes on reading this pipe.
        default boolean outlivesDaemon() {
            return false;
        }
    }

    /// A pipe that the pump reads.
    final class Source {
        private final int descriptor;
        private final Path path;
        private final Sink sink;
        private final CountDownLatch ended = new CountDownLatch(1);
        private boolean paused;
        private boolean isEnlarged;
        private boolean isLargest;
        private long recentBytes;
        private Deadline periodEnd = Deadline.after(BUSY_PERIOD);

        private Source(int descriptor, Path path, Sink sink) {
            this.descriptor = descriptor;
            this.path = path;
            this.sink = sink;
        }

        /// Continues after the sink has paused.
        void resume() {
            enqueue(() -> {
                if (paused && sources.get(descriptor) == this) {
                    paused = false;
                    epoll.add(descriptor, Epoll.READABLE);
                }
            });
        }

        /// Ends the source if the pipe has no writer. The kernel reports no end for a pipe that no writer has
        /// ever opened.
        void poll() {
            enqueue(() -> {
                if (sources.get(descriptor) == this) {
                    onReady(descriptor);
                }
            });
        }

        /// Reads the rest of the pipe and ends the source, even if the pipe still has writers.
        void finish() {
            enqueue(() -> {
                if (sources.get(descriptor) == this) {
                    for (int i = 0; i < CHUNKS_PER_PIPE_MAX && transferChunk(this); i++) {}
                    end(this);
                }
            });
        }

        /// Reaches zero when the source has ended.
        CountDownLatch endLatch() {
            return ended;
        }
    }

    private interface Command {
        void perform() throws IOException;
    }

    private final Epoll epoll = new Epoll();
    private final Map<Integer, Source> sources = new HashMap<>();
    private final Map<Integer, Runnable> writableCallbacks = new HashMap<>();
    private final Queue<Command> commands = new ConcurrentLinkedQueue<>();
    private final Arena arena = Arena.ofShared();
    private final MemorySegment nativeBuffer = arena.allocate(CHUNK_BYTES);
    private final byte[] bytes = new byte[CHUNK_BYTES];
    private final LogLines lines = new LogLines();
    private final Thread thread;
    private volatile boolean closing;
    /// Whether the last round has emptied an enlarged pipe, and whether it has left one that is still full.
    private boolean isFilling;

    private boolean isBehind;
    private int largestPipes;

    StreamPump() throws KernelException {
        thread = LastingThreads.platform("container-output").start(this::run);
    }

    /// A buffer for sinks. Only the pump's thread may use it.
    LogLines lines() {
        return lines;
    }

    /// Starts reading an existing pipe, including what it already contains.
    Source read(Path path, Sink sink) throws KernelException {
        int descriptor = NamedPipes.openForReading(path);
        var source = new Source(descriptor, path, sink);
        enqueue(() -> {
            sources.put(descriptor, source);
            epoll.add(descriptor, Epoll.READABLE);
        });
        return source;
    }

    /// Calls `callback` once, on the pump's thread, when the descriptor has room.
    void whenWritable(int descriptor, Runnable callback) {
        enqueue(() -> {
            boolean known = writableCallbacks.put(descriptor, callback) != null;
            if (known) {
                epoll.rearm(descriptor, Epoll.WRITABLE);
            } else {
                epoll.addOnce(descriptor, Epoll.WRITABLE);
            }
        });
    }

    /// Closes a descriptor that was passed to [#whenWritable], after all earlier commands.
    void closeWritable(int descriptor) {
        enqueue(() -> {
            if (writableCallbacks.remove(descriptor) != null) {
                epoll.remove(descriptor);
            }
            NamedPipes.close(descriptor);
        });
    }

    private void enqueue(Command command) {
        if (closing) {
            return;
        }
        commands.add(command);
        wake();
    }

    private void wake() {
        try {
            epoll.wake();
        } catch (KernelException failed) {
            throw new IllegalStateException("cannot wake the thread for containers' output", failed);
        }
    }

    private void run() {
        var ready = new int[128];
        while (!closing) {
            try {
                if (isFilling && !isBehind) {
                    LockSupport.parkNanos(BurstDetector.BATCH_DELAY.toNanos());
                }
                isFilling = false;
                isBehind = false;
                int count = epoll.await(ready);
                for (var command = commands.poll(); command != null; command = commands.poll()) {
                    command.perform();
                }
                for (int i = 0; i < count; i++) {
                    onReady(ready[i]);
                }
            } catch (IOException failed) {
                LOG.log(Level.ERROR, "cannot read containers' output", failed);
            }
        }
        sources.keySet().forEach(NamedPipes::close);
        writableCallbacks.keySet().forEach(NamedPipes::close);
    }

    private void onReady(int descriptor) throws IOException {
        var source = sources.get(descriptor);
        if (source == null) {
            var then = writableCallbacks.get(descriptor);
            if (then != null) {
                then.run();
            }
            return;
        }
        for (int i = 0; i < CHUNKS_PER_POLL && !source.paused; i++) {
            if (!transferChunk(source)) {
                return;
            }
        }
        isBehind |= !source.paused;
    }

    /// @return whether there may be more
    private boolean transferChunk(Source source) throws IOException {
        int count;
        try {
            count = NamedPipes.read(source.descriptor, nativeBuffer);
        } catch (KernelException failed) {
            LOG.log(Level.WARNING, "cannot read from " + source.path, failed);
            count = 0;
        }
        if (count == NamedPipes.WOULD_BLOCK) {
            return false;
        }
        if (count == 0) {
            end(source);
            return false;
        }
        enlargeIfBusy(source, count);
        if (count >= BULK_BYTES) {
            source.isEnlarged = source.isEnlarged || NamedPipes.enlarge(source.descriptor, BULK_PIPE_BYTES);
            isFilling |= source.isEnlarged;
        }
        MemorySegment.copy(nativeBuffer, ValueLayout.JAVA_BYTE, 0, bytes, 0, count);
        if (!source.sink.onBytes(bytes, count)) {
            source.paused = true;
            // The descriptor must be removed, because the kernel would otherwise report the end of input again and
            // again.
            epoll.remove(source.descriptor);
        }
        return true;
    }

    private void enlargeIfBusy(Source source, int count) {
        if (source.isLargest || largestPipes >= LARGEST_PIPES_MAX || !source.sink.outlivesDaemon()) {
            return;
        }
        if (source.periodEnd.isOver()) {
            source.periodEnd = Deadline.after(BUSY_PERIOD);
            source.recentBytes = 0;
        }
        source.recentBytes += count;
        if (source.recentBytes >= BUSY_BYTES && NamedPipes.enlarge(source.descriptor, CHUNKS_PER_PIPE_MAX * CHUNK_BYTES)) {
            source.isLargest = true;
            source.isEnlarged = true;
            largestPipes++;
        }
    }

    private void end(Source source) throws KernelException {
        if (sources.remove(source.descriptor, source)) {
            epoll.remove(source.descriptor);
            NamedPipes.close(source.descriptor);
            largestPipes -= source.isLargest ? 1 : 0;
            source.sink.onEnd();
            source.ended.countDown();
        }
    }

    /// Stops reading. The pipes and their writers remain, and the next daemon continues where this one has
    /// stopped.
    @Override
    public void close() {
        closing = true;
        wake();
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return;
        }
        epoll.close();
        arena.close();
    }
}
