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
    private static final int CAPACITY_BYTES = 1 << 20;

    /// The buffer's capacity after the process has exited. Exceeds the two pipes of at most 1 MiB each
    /// (`fs.pipe-max-size`), but keeps a child that continues writing from exhausting the memory.
    private static final int DRAIN_CAPACITY_BYTES = 4 * CAPACITY_BYTES;
    /// The capacity that the buffer keeps even when the [MemoryAccount] is full.
    private static final int GUARANTEED_BYTES = 32 << 10;
    /// The guaranteed capacity after the process has exited, which also fits two pipes of the default size.
    private static final int GUARANTEED_DRAINED_BYTES = 320 << 10;
    /// The heap overhead counted for each buffered chunk, which may hold a single byte.
    private static final int CHUNK_OVERHEAD_BYTES = 40;

    private static final String TRUNCATION_NOTICE =
            "\npanal: the end of the output may be missing, because the daemon had no memory for it: read faster, or run fewer commands at once\n";

    /// A buffered block of bytes from stdout or stderr.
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

    /// Returns whether the capacity and the daemon's memory account allow another chunk.
    ///
    /// A running process can simply wait, so such output leaves most of the account to other work.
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

    /// Raises the capacity, so that the buffer accepts the rest of the pipes even if the client does not read.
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
