package io.panal.volumes.transfer;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.panal.kernel.system.OpenFile;
import io.panal.kernel.system.XxHash;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// Reads a file in chunks and sums up each block. A block's sum depends on its position; that of zeros is zero, so a
/// hole needs no reading. Zeros fill the last block.
final class BlockReader implements AutoCloseable {
    /// A page of PostgreSQL, and half a page of MySQL.
    static final int BLOCK_BYTES = 8192;
    /// A chunk fits into the processor's cache. A file of at most one chunk is small: it is sent whole.
    static final int CHUNK_BYTES = 32 * BLOCK_BYTES;
    /// The target sends the sums of this much of a file at a time.
    static final int WINDOW_BYTES = 128 * CHUNK_BYTES;

    /// A standby receives a round on one thread, and applies it on another.
    private final Arena arena = Arena.ofShared();

    private final MemorySegment zeros = arena.allocate(BLOCK_BYTES);

    /// The chunk that was read last.
    final MemorySegment chunk = arena.allocate(CHUNK_BYTES, BLOCK_BYTES);
    /// Carries a chunk to or from a stream. All volumes of a round share it, because a round may have hundreds.
    final byte[] streamBuffer = new byte[CHUNK_BYTES];
    /// The sums of its blocks.
    final MemorySegment checksums = arena.allocate(checksumBytes(CHUNK_BYTES), XxHash.BYTES);

    /// The number of blocks that hold so many bytes.
    static long blockCount(long bytes) {
        return Math.ceilDiv(bytes, BLOCK_BYTES);
    }

    static long checksumBytes(long bytes) {
        return blockCount(bytes) * XxHash.BYTES;
    }

    /// Fills [#chunk] and [#checksums].
    ///
    /// @param position the start of a block
    /// @param bytes the number of bytes, at most a chunk
    /// @return the sum of these blocks
    Checksum read(OpenFile file, long position, int bytes) throws IOException {
        checkInterrupt();
        int count = (int) blockCount(bytes);
        int found = file.read(chunk.asSlice(0, bytes), position);
        chunk.asSlice(found, (long) count * BLOCK_BYTES - found).fill((byte) 0);
        Checksum total = Checksum.ZERO;
        for (int index = 0; index < count; index++) {
            MemorySegment block = chunk.asSlice((long) index * BLOCK_BYTES, BLOCK_BYTES);
            MemorySegment checksum = checksums.asSlice((long) index * XxHash.BYTES, XxHash.BYTES);
            if (block.get(JAVA_LONG, 0) == 0 && block.mismatch(zeros) < 0) {
                checksum.fill((byte) 0);
            } else {
                XxHash.hash(block, position / BLOCK_BYTES + index, checksum);
                total = total.plus(Checksum.at(checksums, index));
            }
        }
        return total;
    }

    /// Hears of each chunk while [#checksums] holds its sums.
    interface ChunkListener {
        void accept(long position, int bytes) throws IOException;
    }

    /// The sum of a file's content. Chunks that are holes are left out.
    Checksum readAll(OpenFile file, long sizeBytes, ChunkListener listener) throws IOException {
        Checksum total = Checksum.ZERO;
        for (long position = nextDataChunk(file, 0); position < sizeBytes; ) {
            int bytes = (int) Math.min(CHUNK_BYTES, sizeBytes - position);
            total = total.plus(read(file, position, bytes));
            listener.accept(position, bytes);
            position = position + bytes == sizeBytes ? sizeBytes : nextDataChunk(file, position + bytes);
        }
        return total;
    }

    /// The start of the first chunk from `position` on that has data.
    static long nextDataChunk(OpenFile file, long position) throws IOException {
        return file.nextData(position) / CHUNK_BYTES * CHUNK_BYTES;
    }

    /// System calls do not notice that the copy was cancelled.
    static void checkInterrupt() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the copy was interrupted");
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
