package io.panal.volumes.transfer;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.OpenFile;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;

/// Writes a patch for a [PatchReceiver], with the blocks of a file whose checksums differ from the target's
/// checksums.
final class PatchSender {

    /// Reads the source file, and computes block checksums.
    private final BlockReader blocks;
    /// The blocks that the target has kept from rounds that broke off.
    private final KeptBlocks.Offer kept;
    /// The kind of part for each block of the current chunk.
    private final int[] changes = new int[BlockReader.CHUNK_BYTES / BlockReader.BLOCK_BYTES];

    /// Supplies the target's block checksums of a large file, a window at a time.
    interface TargetChecksums {
        /// Returns the target node's block checksums for the 32 MiB range at a file offset, or an empty array
        /// if the target has only zeros there.
        Checksum[] windowAt(long position) throws IOException;
    }

    /// Creates a sender for a target that has kept no blocks.
    PatchSender(BlockReader blocks) {
        this(blocks, KeptBlocks.Offer.none());
    }

    PatchSender(BlockReader blocks, KeptBlocks.Offer kept) {
        this.blocks = blocks;
        this.kept = kept;
    }

    /// Writes a patch with the blocks of a file that differ on the target.
    ///
    /// @param onChunkSent the callback for each chunk that differs
    /// @return the checksum of the content that the target has after the patch
    Checksum send(
            FileHandle file,
            TargetChecksums targetChecksums,
            BlockReader.ChunkListener onChunkSent,
            DataOutputStream out)
            throws IOException {
        return send(file, new BitSet(), targetChecksums, onChunkSent, out);
    }

    /// Writes a patch, without reading the blocks that are known to be equal on the target.
    ///
    /// @param unchanged the numbers of these blocks, which lie wholly within the file
    Checksum send(
            FileHandle file,
            BitSet unchanged,
            TargetChecksums targetChecksums,
            BlockReader.ChunkListener onChunkSent,
            DataOutputStream out)
            throws IOException {
        long size = file.facts().sizeBytes();
        out.writeLong(size);
        out.writeLong(file.inode().modifiedNanos());
        Checksum total = Checksum.ZERO;
        try (OpenFile content = OpenFile.openForReading(file)) {
            long data = BlockReader.nextDataChunk(content, 0);
            long skipped = nextUnchanged(unchanged, 0);
            Checksum[] targetWindow = new Checksum[0];
            for (long position = 0, end; position < size; position = end) {
                // The target empties a small file.
                if (position % BlockReader.WINDOW_BYTES == 0 && size > BlockReader.CHUNK_BYTES) {
                    BlockReader.checkInterrupt();
                    targetWindow = targetChecksums.windowAt(position);
                }
                if (position == skipped) {
                    end = position + BlockReader.BLOCK_BYTES;
                    total = targetWindow.length == 0 ? total : total.plus(targetWindow[indexInWindow(position)]);
                    skipped = nextUnchanged(unchanged, end);
                    continue;
                }
                long chunkEnd = position - position % BlockReader.CHUNK_BYTES + BlockReader.CHUNK_BYTES;
                end = Math.min(chunkEnd, Math.min(size, skipped));
                int bytes = (int) (end - position);
                data = data < position ? BlockReader.nextDataChunk(content, position) : data;
                if (data > position && targetWindow.length == 0) {
                    continue;
                }
                if (data > position) {
                    blocks.checksums.fill((byte) 0);
                } else {
                    total = total.plus(blocks.read(content, position, bytes));
                }
                if (sendChangedBlocks(position, bytes, targetWindow, out)) {
                    onChunkSent.accept(position, bytes);
                }
            }
        }
        out.writeByte(PatchReceiver.END);
        return total;
    }

    /// Returns the offset of the first unchanged block from `position` on; `Long.MAX_VALUE` if there is none.
    private static long nextUnchanged(BitSet unchanged, long position) {
        int block = unchanged.nextSetBit((int) (position / BlockReader.BLOCK_BYTES));
        return block < 0 ? Long.MAX_VALUE : (long) block * BlockReader.BLOCK_BYTES;
    }

    private static int indexInWindow(long position) {
        return (int) (position % BlockReader.WINDOW_BYTES / BlockReader.BLOCK_BYTES);
    }

    /// Sends the blocks of the chunk just read whose checksums differ from `targetWindow`. Returns whether any
    /// block differed.
    private boolean sendChangedBlocks(long position, int bytes, Checksum[] targetWindow, DataOutputStream out)
            throws IOException {
        int count = (int) BlockReader.blockCount(bytes);
        for (int index = 0; index < count; index++) {
            changes[index] = classifyBlock(index, targetWindow, indexInWindow(position));
        }
        boolean isSent = false;
        for (int start = 0; start < count; ) {
            int change = changes[start];
            int end = start + 1;
            while (end < count && changes[end] == change && change != PatchReceiver.KEPT) {
                end++;
            }
            if (change != PatchReceiver.END) {
                int offset = start * BlockReader.BLOCK_BYTES;
                int length = Math.min(end * BlockReader.BLOCK_BYTES, bytes) - offset;
                out.writeByte(change);
                out.writeLong(position + offset);
                out.writeInt(length);
                if (change == PatchReceiver.DATA) {
                    MemorySegment.copy(blocks.chunk, JAVA_BYTE, offset, blocks.streamBuffer, 0, length);
                    out.write(blocks.streamBuffer, 0, length);
                } else if (change == PatchReceiver.KEPT) {
                    Checksum.at(blocks.checksums, start).write(out);
                }
                isSent = true;
            }
            start = end;
        }
        return isSent;
    }

    /// Decides how to send a file block, by comparing the source's and the target's checksums. Returns `DATA` for
    /// changed content, `KEPT` if the target has that content already, `HOLE` for a block that is now zeros, or
    /// `END` for an unchanged block.
    private int classifyBlock(int index, Checksum[] window, int first) {
        Checksum targetChecksum = window.length == 0 ? Checksum.ZERO : window[first + index];
        Checksum checksum = Checksum.at(blocks.checksums, index);
        if (checksum.equals(targetChecksum)) {
            return PatchReceiver.END;
        }
        if (checksum.equals(Checksum.ZERO)) {
            return PatchReceiver.HOLE;
        }
        return kept.take(checksum) ? PatchReceiver.KEPT : PatchReceiver.DATA;
    }
}
