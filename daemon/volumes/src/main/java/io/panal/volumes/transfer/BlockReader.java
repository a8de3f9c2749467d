package io.panal.volumes.transfer;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.panal.kernel.system.OpenFile;
import io.panal.kernel.system.XxHash;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// Reads a file in chunks, and computes a checksum for each block.
///
/// A block's checksum depends on the position. The checksum of a block of zeros is zero, so the holes of a sparse
/// file need no reading. The last block is padded with zeros.
final class BlockReader implements AutoCloseable {
    /// The unit in which files are compared and patched: a page of PostgreSQL, and half a page of MySQL.
    static final int BLOCK_BYTES = 8192;
    /// The unit in which files are read, chosen to fit into the CPU cache. A file of at most one chunk counts as
    /// small, and is sent whole.
    static final int CHUNK_BYTES = 32 * BLOCK_BYTES;
    /// The number of file bytes covered by each batch of block checksums that the target node sends.
    static final int WINDOW_BYTES = 128 * CHUNK_BYTES;

    /// The native memory of the buffers. The arena is shared, because replicated changes are received and applied
    /// on different threads.
    private final Arena arena = Arena.ofShared();

    /// A block of zero bytes, for detecting blocks that need no hashing.
    private final MemorySegment zeros = arena.allocate(BLOCK_BYTES);

    /// The buffer with the file data that was read last.
    final MemorySegment chunk = arena.allocate(CHUNK_BYTES, BLOCK_BYTES);
    /// The heap buffer for sending or receiving a chunk of a file. Volumes that are replicated together share the
    /// buffer, because there may be hundreds of such volumes.
    final byte[] streamBuffer = new byte[CHUNK_BYTES];
    /// The checksum of each block in [#chunk].
    final MemorySegment checksums = arena.allocate(checksumBytes(CHUNK_BYTES), XxHash.BYTES);

    /// Returns the number of blocks that hold `bytes` bytes, rounded up.
    static long blockCount(long bytes) {
        return Math.ceilDiv(bytes, BLOCK_BYTES);
    }

    /// Returns the size of the block checksums for `bytes` bytes of a file.
    static long checksumBytes(long bytes) {
        return blockCount(bytes) * XxHash.BYTES;
    }

    /// Reads a range of a file into [#chunk], and computes the checksum of each block into [#checksums].
    ///
    /// @param position the file offset, at the start of a block
    /// @param bytes the number of bytes, at most a chunk
    /// @return the combined checksum of these blocks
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

    /// Receives a callback for each chunk of a file, while [#checksums] holds the chunk's block checksums.
    interface ChunkListener {
        /// Handles the chunk that was just read, given by file offset and length.
        void accept(long position, int bytes) throws IOException;
    }

    /// Reads a whole file, and returns the checksum of the content. Skips chunks that are holes, and notifies the
    /// listener of each other chunk.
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

    /// Returns the offset of the first chunk from `position` on that contains data and is not entirely a hole.
    static long nextDataChunk(OpenFile file, long position) throws IOException {
        return file.nextData(position) / CHUNK_BYTES * CHUNK_BYTES;
    }

    /// Throws if the current thread was interrupted, because native system calls do not notice that the copy was
    /// cancelled.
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
