package io.panal.containers.lifecycle;

import io.panal.containers.logs.LogStream;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.kernel.system.HeldLock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Buffers a process's output between the stream pump's thread, which must not block, and one possibly slow
/// client. A full buffer pauses the pump instead of dropping bytes.
final class OutputBuffer {
    /// The maximum output buffered for one client. Reading from the process pauses while the buffer is full.
    private static final int CAPACITY_BYTES = 1 << 20;

    /// The buffer's capacity after the process has exited. Exceeds the two pipes of at most 1 MiB each
    /// (`fs.pipe-max-size`), but keeps a child that continues writing from exhausting the memory.
    private static final int DRAIN_CAPACITY_BYTES = 4 * CAPACITY_BYTES;
    /// The amount of process output that can always be buffered, even when the daemon's shared memory budget
    /// ([MemoryAccount]) is exhausted.
    private static final int GUARANTEED_BYTES = 32 << 10;
    /// The buffer memory that is always granted for reading a process's remaining output after the exit. Includes
    /// room for full stdout and stderr pipes of the default size.
    private static final int GUARANTEED_DRAINED_BYTES = 320 << 10;
    /// The heap overhead counted for each buffered chunk, which may hold a single byte.
    private static final int CHUNK_OVERHEAD_BYTES = 40;

    /// The warning appended to the client's stderr if output may have been lost for lack of memory.
    private static final String TRUNCATION_NOTICE =
            "\npanal: the end of the output may be missing, because the daemon had no memory for it: read faster, or run fewer commands at once\n";

    /// A buffered block of bytes from stdout or stderr.
    private static final class Chunk {
        /// The origin of the bytes: stdout or stderr.
        final LogStream stream;
        /// The process's raw output. An empty array marks the end.
        final byte[] bytes;

        Chunk(LogStream stream, byte[] bytes) {
            this.stream = stream;
            this.bytes = bytes;
        }
    }

    /// Guards the queued output and all flags and counters.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes the client's thread when output arrives or ends.
    private final Condition changed = lock.newCondition();
    /// The process's output that the client has not received yet, oldest first.
    private final Queue<Chunk> chunks = new ArrayDeque<>();
    /// Resumes reading from the process when the full buffer has room again.
    private final Runnable onSpaceAvailable;
    /// The user or internal job whose memory quota covers this buffer.
    private final MemoryOwner owner = MemoryOwner.current();
    /// Counts the buffered output towards the daemon's memory limit.
    private final MemoryAccount.Claim memory = MemoryAccount.OF_DAEMON.open(owner, "the output");
    /// The size of the buffered output, including an overhead for each chunk.
    private int waitingBytes;
    /// The fill level below which a full buffer resumes reading from the process.
    private int resumeBelowBytes;
    /// Indicates that reading from the process is paused until the client catches up.
    private boolean full;
    /// The current limit on buffered output, which rises after the process has exited.
    private int capacityBytes = CAPACITY_BYTES;
    /// Indicates that no more output will be added.
    private boolean ended;
    /// Indicates that the end of the process's output may be lost, because no memory was granted to buffer the
    /// output after the exit.
    private boolean mayBeCutOff;

    /// Creates an empty output buffer.
    ///
    /// @param onSpaceAvailable the callback that runs when a full buffer has space again
    OutputBuffer(Runnable onSpaceAvailable) {
        this.onSpaceAvailable = onSpaceAvailable;
    }

    /// Appends a copy of the bytes without blocking.
    ///
    /// @return false if the buffer is now full; the caller must then wait for the space callback
    boolean offer(LogStream stream, byte[] bytes, int length) {
        try (var _ = HeldLock.lock(lock)) {
            if (ended) {
                return true;
            }
            chunks.add(new Chunk(stream, Arrays.copyOf(bytes, length)));
            waitingBytes += length + CHUNK_OVERHEAD_BYTES;
            resumeBelowBytes = Math.min(waitingBytes, CAPACITY_BYTES) / 2;
            // The buffer stays full until the space callback runs, because the other stream may be paused.
            full |= !claimRoom();
            memory.resize(waitingBytes);
            changed.signalAll();
            return !full;
        }
    }

    /// Returns whether another chunk of output fits within this buffer's capacity and the daemon's memory limit.
    ///
    /// The output of a running process may use only a small part of the daemon's memory, because that process can
    /// simply wait.
    private boolean claimRoom() {
        if (waitingBytes >= capacityBytes) {
            return false;
        }
        if (capacityBytes == DRAIN_CAPACITY_BYTES) {
            // The shim drops what is not read now, so only a user is refused, and never a backup's dump.
            boolean isGranted = !owner.isUser() || memory.tryResize(waitingBytes, GUARANTEED_DRAINED_BYTES);
            mayBeCutOff |= !isGranted;
            return isGranted;
        }
        MemoryAccount account = MemoryAccount.OF_DAEMON;
        return waitingBytes < GUARANTEED_BYTES || account.usedBytes() < account.capacityBytes() / 4;
    }

    /// Enlarges the buffer so that all output left in the process's pipes fits, even if the client does not read.
    /// Call this after the process has exited.
    void drain() {
        try (var _ = HeldLock.lock(lock)) {
            capacityBytes = DRAIN_CAPACITY_BYTES;
            full = false;
        }
        onSpaceAvailable.run();
    }

    /// Marks the end of the output, and appends a notice if a lack of memory may have truncated the output.
    void end() {
        try (var _ = HeldLock.lock(lock)) {
            if (mayBeCutOff && !ended) {
                chunks.add(new Chunk(LogStream.STDERR, TRUNCATION_NOTICE.getBytes(StandardCharsets.UTF_8)));
            }
            ended = true;
            changed.signalAll();
        }
    }

    /// Returns whether no more output will be added. Buffered output may remain.
    boolean isEnded() {
        try (var _ = HeldLock.lock(lock)) {
            return ended;
        }
    }

    /// Sends all output to a receiver, and blocks until the output ends or the thread is interrupted.
    void forward(OutputReceiver receiver) throws IOException {
        try {
            for (var piece = takeChunk(); piece.bytes.length > 0; piece = takeChunk()) {
                receiver.onOutput(piece.stream, piece.bytes);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            discard();
        }
    }

    /// Drops buffered and future output, so that the process does not block on a disconnected client.
    void discard() {
        try (var _ = HeldLock.lock(lock)) {
            chunks.clear();
            waitingBytes = 0;
            memory.close();
            end();
        }
        onSpaceAvailable.run();
    }

    /// Waits for the next chunk of output and removes the chunk. An empty chunk marks the end.
    private Chunk takeChunk() throws InterruptedException {
        boolean hasRoomAgain = false;
        Chunk piece;
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            while (chunks.isEmpty() && !ended) {
                changed.await();
            }
            piece = chunks.isEmpty() ? new Chunk(LogStream.STDOUT, new byte[0]) : chunks.remove();
            waitingBytes = Math.max(0, waitingBytes - piece.bytes.length - CHUNK_OVERHEAD_BYTES);
            memory.resize(waitingBytes);
            if (full && waitingBytes < resumeBelowBytes) {
                full = false;
                hasRoomAgain = true;
            }
        }
        if (hasRoomAgain) {
            onSpaceAvailable.run();
        }
        return piece;
    }
}
