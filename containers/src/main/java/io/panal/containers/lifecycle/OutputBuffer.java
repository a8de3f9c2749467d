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

/// A buffer between the pump's thread, which must not wait, and one client, which may be slow. It loses no byte:
/// when it is full, the pump stops reading.
final class OutputBuffer {
    private static final int CAPACITY_BYTES = 1 << 20;

    /// More than the pipes of an ended process hold: each of its two has at most 1 MiB (`fs.pipe-max-size`).
    /// A child that keeps writing must not fill the memory.
    private static final int DRAIN_CAPACITY_BYTES = 4 * CAPACITY_BYTES;
    /// A full [MemoryAccount] shrinks the buffer to this size.
    private static final int GUARANTEED_BYTES = 32 << 10;
    /// After the process has ended, there is also room for the content of two pipes of the default size.
    private static final int GUARANTEED_DRAINED_BYTES = 320 << 10;
    /// The objects around a piece, which may have a single byte.
    private static final int CHUNK_OVERHEAD_BYTES = 40;

    private static final String TRUNCATION_NOTICE =
            "\npanal: the end of the output may be missing, because the daemon had no memory for it: read faster, or run fewer commands at once\n";

    private static final class Chunk {
        final LogStream stream;
        final byte[] bytes;

        Chunk(LogStream stream, byte[] bytes) {
            this.stream = stream;
            this.bytes = bytes;
        }
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Queue<Chunk> chunks = new ArrayDeque<>();
    private final Runnable onSpaceAvailable;
    private final MemoryOwner owner = MemoryOwner.current();
    private final MemoryAccount.Claim memory = MemoryAccount.OF_DAEMON.open(owner, "the output");
    private int waitingBytes;
    private int resumeBelowBytes;
    private boolean full;
    private int capacityBytes = CAPACITY_BYTES;
    private boolean ended;
    private boolean mayBeCutOff;

    /// @param onSpaceAvailable called when a full buffer has room again
    OutputBuffer(Runnable onSpaceAvailable) {
        this.onSpaceAvailable = onSpaceAvailable;
    }

    /// @return false if the buffer is full; the caller must then wait for `drained`
    boolean offer(LogStream stream, byte[] bytes, int length) {
        try (var _ = HeldLock.lock(lock)) {
            if (ended) {
                return true;
            }
            chunks.add(new Chunk(stream, Arrays.copyOf(bytes, length)));
            waitingBytes += length + CHUNK_OVERHEAD_BYTES;
            resumeBelowBytes = Math.min(waitingBytes, CAPACITY_BYTES) / 2;
            // It stays full until `drained` is called: the other stream may be paused.
            full |= !claimRoom();
            memory.resize(waitingBytes);
            changed.signalAll();
            return !full;
        }
    }

    /// Returns whether the buffer may take another piece.
    ///
    /// A running process only has to wait, so its output leaves most of the account to other work.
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

    /// Call this when the process has ended. The buffer then accepts the rest from the pipes, even if the client
    /// does not read.
    void drain() {
        try (var _ = HeldLock.lock(lock)) {
            capacityBytes = DRAIN_CAPACITY_BYTES;
            full = false;
        }
        onSpaceAvailable.run();
    }

    /// Ends the output.
    void end() {
        try (var _ = HeldLock.lock(lock)) {
            if (mayBeCutOff && !ended) {
                chunks.add(new Chunk(LogStream.STDERR, TRUNCATION_NOTICE.getBytes(StandardCharsets.UTF_8)));
            }
            ended = true;
            changed.signalAll();
        }
    }

    boolean isEnded() {
        try (var _ = HeldLock.lock(lock)) {
            return ended;
        }
    }

    /// Sends all output to a receiver, until its end or until the thread is interrupted.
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

    /// Drops waiting and future output, so that the process does not wait for a client that has left.
    void discard() {
        try (var _ = HeldLock.lock(lock)) {
            chunks.clear();
            waitingBytes = 0;
            memory.close();
            end();
        }
        onSpaceAvailable.run();
    }

    /// The next piece; an empty one marks the end.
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
