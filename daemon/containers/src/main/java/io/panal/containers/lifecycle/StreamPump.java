package io.panal.containers.lifecycle;

import io.panal.containers.logs.LogLines;
import io.panal.kernel.system.Epoll;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.NamedPipes;
import io.panal.kernel.time.BurstDetector;
import io.panal.kernel.time.Deadline;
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

/// Reads the output pipes of all containers on one thread, with epoll.
///
/// Virtual threads do not help here, because reading a pipe blocks the carrier thread. Only the pump's thread
/// polls and closes file descriptors, so no descriptor is used after the kernel has reused the number.
final class StreamPump implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StreamPump.class.getName());
    /// Limits the bytes in one read from a container's output pipe.
    private static final int CHUNK_BYTES = 64 << 10;
    /// Limits the consecutive reads from one pipe, before other pipes are served.
    private static final int CHUNKS_PER_POLL = 4;

    /// The number of chunks in the largest pipe, which holds 1 MiB (`fs.pipe-max-size`).
    private static final int CHUNKS_PER_PIPE_MAX = (1 << 20) / CHUNK_BYTES;

    /// The threshold for detecting high-volume container output, in bytes per read. A high-volume pipe is enlarged
    /// and read in batches, because each chunk would otherwise wake four threads.
    private static final int BULK_BYTES = 16 << 10;

    /// The size to which the kernel's buffer is enlarged for a pipe with bulk output.
    private static final int BULK_PIPE_BYTES = CHUNKS_PER_POLL * CHUNK_BYTES;

    /// The threshold, in bytes of output per `BUSY_PERIOD`, for enlarging a container's log pipe to 1 MiB. At this
    /// output rate, a pipe of the default size would fill up during a daemon restart.
    private static final int BUSY_BYTES = 8 << 10;

    /// The window for measuring a container's output rate, which decides whether the pipe is enlarged.
    private static final Duration BUSY_PERIOD = Duration.ofSeconds(5);
    /// Limits the pipes that are enlarged to 1 MiB.
    ///
    /// The daemon and the containers' root processes share a quota of 64 MiB for pipes. Beyond the quota,
    /// containers get tiny pipes (`fs.pipe-user-pages-soft` in pipe(7)).
    private static final int LARGEST_PIPES_MAX = 24;

    /// Receives the bytes read from a pipe. Runs on the pump's thread, and must not block.
    interface Sink {
        /// Handles a chunk that was read from the pipe.
        ///
        /// @param bytes a buffer that is valid only during the call
        /// @return false to pause reading until [Source#resume]
        boolean onBytes(byte[] bytes, int length) throws IOException;

        /// Handles EOF: all writers have closed the pipe, and all bytes were delivered.
        void onEnd();

        /// Returns whether the next daemon continues reading this pipe after a restart.
        default boolean outlivesDaemon() {
            return false;
        }
    }

    /// The handle of a named pipe that the pump reads and delivers to a [Sink].
    final class Source {
        /// The file descriptor of the output pipe's read end.
        private final int descriptor;
        /// The named pipe's path, for error messages.
        private final Path path;
        /// Receives the bytes read from this pipe.
        private final Sink sink;
        /// Opens when the pipe has been read to the end and closed.
        private final CountDownLatch ended = new CountDownLatch(1);
        /// Indicates that reading is suspended, because the consumer's buffer is full.
        private boolean paused;
        /// Indicates that the kernel's pipe buffer was grown beyond the default size.
        private boolean isEnlarged;
        /// Indicates that the kernel's pipe buffer was grown to the maximum of 1 MiB.
        private boolean isLargest;
        /// The bytes read from this pipe in the current five-second window.
        private long recentBytes;
        /// The end of the current window for measuring this pipe's output rate.
        private Deadline periodEnd = Deadline.after(BUSY_PERIOD);

        private Source(int descriptor, Path path, Sink sink) {
            this.descriptor = descriptor;
            this.path = path;
            this.sink = sink;
        }

        /// Resumes reading the pipe after the sink has requested a pause.
        void resume() {
            enqueue(() -> {
                if (paused && sources.get(descriptor) == this) {
                    paused = false;
                    epoll.add(descriptor, Epoll.READABLE);
                }
            });
        }

        /// Checks the pipe for data or EOF without waiting for epoll. This check is needed because epoll
        /// reports no EOF for a pipe that no writer has ever opened.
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

        /// Returns the latch that opens when the pump has finished reading this pipe.
        CountDownLatch endLatch() {
            return ended;
        }
    }

    /// An operation on file descriptors that is queued for the pump's thread.
    private interface Command {
        /// Registers, reads or closes a pipe's file descriptor, on the thread that polls all pipes.
        void perform() throws IOException;
    }

    /// Waits until any container's pipe is readable or writable.
    private final Epoll epoll = new Epoll();
    /// The output pipes that are being read, by file descriptor.
    private final Map<Integer, Source> sources = new HashMap<>();
    /// The callbacks to run when a full stdin pipe has room, by file descriptor.
    private final Map<Integer, Runnable> writableCallbacks = new HashMap<>();
    /// The operations on pipes that other threads have queued for the polling thread.
    private final Queue<Command> commands = new ConcurrentLinkedQueue<>();
    /// Owns the native read buffer until this pump is closed.
    private final Arena arena = Arena.ofShared();
    /// The off-heap buffer into which all pipes are read.
    private final MemorySegment nativeBuffer = arena.allocate(CHUNK_BYTES);
    /// The reused heap copy of the last chunk read, which is passed to the sinks.
    private final byte[] bytes = new byte[CHUNK_BYTES];
    /// The buffer for encoding JSON log lines, shared by all containers.
    private final LogLines lines = new LogLines();
    /// The single thread that polls and reads all containers' pipes.
    private final Thread thread;
    /// Signals the polling thread to exit.
    private volatile boolean closing;
    /// Indicates that the reader thread should pause briefly, so that a busy pipe can refill. Set after reading
    /// bulk data from a pipe with an enlarged buffer.
    private boolean isFilling;

    /// Indicates that the last pass left data in a pipe, so the next pass must not wait.
    private boolean isBehind;
    /// The number of open pipes that were enlarged to 1 MiB.
    private int largestPipes;

    StreamPump() throws KernelException {
        thread = LastingThreads.platform("container-output").start(this::run);
    }

    /// Returns the buffer that sinks share for encoding log lines. Only the pump's thread may use the buffer.
    LogLines lines() {
        return lines;
    }

    /// Starts delivering an existing named pipe's content to a sink, including bytes that are already buffered.
    Source read(Path path, Sink sink) throws KernelException {
        int descriptor = NamedPipes.openForReading(path);
        var source = new Source(descriptor, path, sink);
        enqueue(() -> {
            sources.put(descriptor, source);
            epoll.add(descriptor, Epoll.READABLE);
        });
        return source;
    }

    /// Runs a callback once on the pump's thread, when the file descriptor becomes writable.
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

    /// Hands an operation on a pipe to the polling thread. Does nothing after [#close].
    private void enqueue(Command command) {
        if (closing) {
            return;
        }
        commands.add(command);
        wake();
    }

    /// Makes the polling thread return from `epoll_wait`.
    private void wake() {
        try {
            epoll.wake();
        } catch (KernelException failed) {
            throw new IllegalStateException("cannot wake the thread for containers' output", failed);
        }
    }

    /// Executes queued commands and serves ready pipes until closed, and then closes all file descriptors.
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

    /// Handles an epoll event: reads up to four chunks from an output pipe, or notifies the writer of a stdin
    /// pipe.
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

    /// Reads one chunk from a pipe into the sink, and ends the source on EOF.
    ///
    /// @return whether more data may be available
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

    /// Counts the bytes just read, and grows a busy container's log pipe to 1 MiB, to hold the output during a
    /// daemon restart.
    private void enlargeIfBusy(Source source, int count) {
        if (source.isLargest || largestPipes >= LARGEST_PIPES_MAX || !source.sink.outlivesDaemon()) {
            return;
        }
        if (source.periodEnd.isOver()) {
            source.periodEnd = Deadline.after(BUSY_PERIOD);
            source.recentBytes = 0;
        }
        source.recentBytes += count;
        if (source.recentBytes >= BUSY_BYTES
                && NamedPipes.enlarge(source.descriptor, CHUNKS_PER_PIPE_MAX * CHUNK_BYTES)) {
            source.isLargest = true;
            source.isEnlarged = true;
            largestPipes++;
        }
    }

    /// Closes an output pipe, and reports EOF to the sink. Idempotent.
    private void end(Source source) throws KernelException {
        if (sources.remove(source.descriptor, source)) {
            epoll.remove(source.descriptor);
            NamedPipes.close(source.descriptor);
            largestPipes -= source.isLargest ? 1 : 0;
            source.sink.onEnd();
            source.ended.countDown();
        }
    }

    /// Stops reading. The pipes and the writers remain, and the next daemon continues at the same position.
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
