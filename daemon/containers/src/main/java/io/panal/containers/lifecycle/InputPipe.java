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
    /// Limits the bytes in one write to the stdin pipe.
    private static final int CHUNK_BYTES = 64 << 10;
    /// The size to which the kernel's pipe buffer is enlarged once the pipe has filled up.
    private static final int BULK_PIPE_BYTES = 1 << 20;
    /// The interval at which closing checks whether the process has read all input.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
    /// The longest wait for the process to read pending input before EOF is sent.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

    /// The callback that closes the process's end of the pipe, after the process has read all input.
    interface StdinCloser {
        /// Closes the process's stdin, so that the process reads EOF.
        void close() throws IOException;
    }

    /// Reports when the full stdin pipe has room again.
    private final StreamPump pump;
    /// Makes the process read EOF once this stream is closed.
    private final StdinCloser stdinCloser;
    /// The file descriptor of the stdin pipe's write end.
    private final int descriptor;
    /// Serializes writing to and closing the pipe.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes a blocked writer when the pipe has room or the process has exited.
    private final Semaphore writable = new Semaphore(0);
    /// Indicates that the process has exited, so that writes fail.
    private volatile boolean ended;
    private boolean closed;
    /// Indicates that the kernel's pipe buffer was already grown to 1 MiB.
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

    /// Blocks until the pipe accepts some of the bytes, and returns the count written.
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

    /// Blocks until the pipe has room or the process has exited.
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

    /// Closes the pipe's file descriptor. Idempotent.
    private void release() {
        if (!closed) {
            closed = true;
            pump.closeWritable(descriptor);
        }
    }
}
