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
    private static final int MOST_BYTES = 1 << 20;

    /// More than the pipes of an ended process hold: each of its two has at most 1 MiB (`fs.pipe-max-size`).
    /// A child that keeps writing must not fill the memory.
    private static final int MOST_DRAINED_BYTES = 4 * MOST_BYTES;
    /// A full [MemoryAccount] shrinks the buffer to this size.
    private static final int GUARANTEED_BYTES = 32 << 10;
    /// After the process has ended, there is also room for the content of two pipes of the default size.
    private static final int GUARANTEED_DRAINED_BYTES = 320 << 10;
    /// The objects around a piece, which may have a single byte.
    private static final int PIECE_OVERHEAD_BYTES = 40;

    private static final String CUT_OFF =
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
    private final Queue<Chunk> pieces = new ArrayDeque<>();
    private final Runnable drained;
    private final MemoryOwner owner = MemoryOwner.current();
    private final MemoryAccount.Claim memory = MemoryAccount.OF_DAEMON.open(owner, "the output");
    private int waitingBytes;
    private int resumeBelowBytes;
    private boolean full;
    private int mostBytes = MOST_BYTES;
    private boolean ended;
    private boolean mayBeCutOff;

    /// @param drained called when a full buffer has room again
    OutputBuffer(Runnable drained) {
        this.drained = drained;
    }

    /// @return false if the buffer is full; the caller must then wait for `drained`
    boolean offer(LogStream stream, byte[] bytes, int length) {
        try (var _ = HeldLock.lock(lock)) {
            if (ended) {
                return true;
            }
            pieces.add(new Chunk(stream, Arrays.copyOf(bytes, length)));
            waitingBytes += length + PIECE_OVERHEAD_BYTES;
            resumeBelowBytes = Math.min(waitingBytes, MOST_BYTES) / 2;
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
        if (waitingBytes >= mostBytes) {
            return false;
        }
        if (mostBytes == MOST_DRAINED_BYTES) {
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
            mostBytes = MOST_DRAINED_BYTES;
            full = false;
        }
        drained.run();
    }

    /// Ends the output.
    void end() {
        try (var _ = HeldLock.lock(lock)) {
            if (mayBeCutOff && !ended) {
                pieces.add(new Chunk(LogStream.STDERR, CUT_OFF.getBytes(StandardCharsets.UTF_8)));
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
            pieces.clear();
            waitingBytes = 0;
            memory.close();
            end();
        }
        drained.run();
    }

    /// The next piece; an empty one marks the end.
    private Chunk takeChunk() throws InterruptedException {
        boolean hasRoomAgain = false;
        Chunk piece;
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            while (pieces.isEmpty() && !ended) {
                changed.await();
            }
            piece = pieces.isEmpty() ? new Chunk(LogStream.STDOUT, new byte[0]) : pieces.remove();
            waitingBytes = Math.max(0, waitingBytes - piece.bytes.length - PIECE_OVERHEAD_BYTES);
            memory.resize(waitingBytes);
            if (full && waitingBytes < resumeBelowBytes) {
                full = false;
                hasRoomAgain = true;
            }
        }
        if (hasRoomAgain) {
            drained.run();
        }
        return piece;
    }
}
