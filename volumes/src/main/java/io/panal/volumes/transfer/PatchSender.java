package io.panal.volumes.transfer;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.OpenFile;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// Writes a patch for a [PatchReceiver], with the blocks of a file whose checksums differ from the target's
/// checksums.
final class PatchSender {

    /// Reads the source file, and computes block checksums.
    private final BlockReader blocks;

    /// Supplies the target's block checksums of a large file, a window at a time.
    interface TargetChecksums {
        /// Returns the target node's block checksums for the 32 MiB range at a file offset, or an empty array
        /// if the target has only zeros there.
        Checksum[] windowAt(long position) throws IOException;
    }

    PatchSender(BlockReader blocks) {
        this.blocks = blocks;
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
        long size = file.facts().sizeBytes();
        out.writeLong(size);
        out.writeLong(file.inode().modifiedNanos());
        Checksum total = Checksum.ZERO;
        try (OpenFile content = OpenFile.openForReading(file)) {
            long data = BlockReader.nextDataChunk(content, 0);
            Checksum[] targetWindow = new Checksum[0];
            for (long position = 0; position < size; position += BlockReader.CHUNK_BYTES) {
                // The target empties a small file.
                if (position % BlockReader.WINDOW_BYTES == 0 && size > BlockReader.CHUNK_BYTES) {
                    BlockReader.checkInterrupt();
                    targetWindow = targetChecksums.windowAt(position);
                }
                int bytes = (int) Math.min(BlockReader.CHUNK_BYTES, size - position);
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

    /// Sends the blocks of the chunk just read whose checksums differ from `targetWindow`. Returns whether any
    /// block differed.
    private boolean sendChangedBlocks(long position, int bytes, Checksum[] targetWindow, DataOutputStream out)
            throws IOException {
        int first = (int) (position % BlockReader.WINDOW_BYTES / BlockReader.BLOCK_BYTES);
        int count = (int) BlockReader.blockCount(bytes);
        boolean isSent = false;
        for (int start = 0; start < count; ) {
            int change = classifyBlock(start, targetWindow, first);
            int end = start + 1;
            while (end < count && classifyBlock(end, targetWindow, first) == change) {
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
                }
                isSent = true;
            }
            start = end;
        }
        return isSent;
    }

    /// Decides how to send a file block, by comparing the source's and the target's checksums. Returns `DATA` for
    /// changed content, `HOLE` for a block that is now zeros, or `END` for an unchanged block.
    private int classifyBlock(int index, Checksum[] window, int first) {
        Checksum targetChecksum = window.length == 0 ? Checksum.ZERO : window[first + index];
        Checksum checksum = Checksum.at(blocks.checksums, index);
        return checksum.equals(targetChecksum)
                ? PatchReceiver.END
                : checksum.equals(Checksum.ZERO) ? PatchReceiver.HOLE : PatchReceiver.DATA;
    }
}
