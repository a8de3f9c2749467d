package io.panal.containers.lifecycle;

import io.panal.kernel.system.BlockOutput;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.NamedPipes;
import io.panal.kernel.time.BurstDetector;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/// Writes to a process's stdin through a named pipe. A write blocks while the pipe is full, and fails after the
/// process has exited.
final class InputPipe extends BlockOutput {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int BULK_PIPE_BYTES = 1 << 20;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

    /// The callback that closes the process's end of the pipe, after the process has read all input.
    interface StdinCloser {
        /// Closes the process's stdin, so that the process reads EOF.
        void close() throws IOException;
    }

    private final StreamPump pump;
    private final StdinCloser stdinCloser;
    private final int descriptor;
    private final ReentrantLock lock = new ReentrantLock();
    private final Semaphore writable = new Semaphore(0);
    private volatile boolean ended;
    private boolean closed;
    private boolean isEnlarged;

    InputPipe(StreamPump pump, Path fifo, StdinCloser stdinCloser) throws IOException {
        this.pump = pump;
        this.stdinCloser = stdinCloser;
        this.descriptor = NamedPipes.openForWriting(fifo);
    }

    @Override
    public void write(byte[] bytes, int start, int length) throws IOException {
        lock.lock();
        try (var arena = Arena.ofConfined()) {
            var piece = arena.allocate(Math.max(1, Math.min(CHUNK_BYTES, length)));
            int written = 0;
            while (written < length) {
                int requested = Math.min(CHUNK_BYTES, length - written);
                MemorySegment.copy(bytes, start + written, piece, ValueLayout.JAVA_BYTE, 0, requested);
                written += writeSome(piece.asSlice(0, requested));
            }
        } finally {
            lock.unlock();
        }
    }

    private int writeSome(MemorySegment piece) throws IOException {
        for (int attempt = 1; ; attempt++) {
            if (ended || closed) {
                throw new IOException("the process's input is closed");
            }
            int count = NamedPipes.write(descriptor, piece);
            if (count != NamedPipes.WOULD_BLOCK) {
                return count;
            }
            isEnlarged = isEnlarged || NamedPipes.enlarge(descriptor, BULK_PIPE_BYTES);
            if (isEnlarged && attempt == 1) {
                // The kernel reports room as soon as the process has read one piece; a moment later there is more.
                LockSupport.parkNanos(BurstDetector.BATCH_DELAY.toNanos());
            } else {
                pump.whenWritable(descriptor, writable::release);
                await(writable);
            }
        }
    }

    private static void await(Semaphore writable) throws IOException {
        try {
            writable.acquire();
            writable.drainPermits();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
    }

    /// Closes the pipe after the process has exited, and makes blocked writers fail.
    void onProcessExited() {
        ended = true;
        writable.release();
        try (var _ = HeldLock.lock(lock)) {
            release();
        }
    }

    /// Sends EOF to the process, after waiting up to 30 s for the process to read the pending input.
    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            if (closed || ended) {
                return;
            }
            Deadline deadline = Deadline.after(DRAIN_TIMEOUT);
            while (!ended && NamedPipes.unread(descriptor) > 0 && !deadline.isOver()) {
                boolean _ = writable.tryAcquire(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            }
            release();
            if (!ended) {
                stdinCloser.close();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        } finally {
            lock.unlock();
        }
    }

    private void release() {
        if (!closed) {
            closed = true;
            pump.closeWritable(descriptor);
        }
    }
}
