package io.panal.volumes.transfer;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.OpenFile;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// Writes the blocks of a file whose sums differ from the target's, for a [PatchReceiving].
final class PatchSending {

    private final Blocks blocks;

    /// The target's sums of a large file.
    interface Windows {
        /// @return none if it has only zeros in the window
        Sum[] at(long position) throws IOException;
    }

    PatchSending(Blocks blocks) {
        this.blocks = blocks;
    }

    /// @param sent hears of each chunk that differs
    /// @return the sum of the content that the target then has
    Sum send(FileHandle file, Windows windows, Blocks.Chunks sent, DataOutputStream out) throws IOException {
        long size = file.facts().sizeBytes();
        out.writeLong(size);
        out.writeLong(file.inode().modifiedNanos());
        Sum total = Sum.ZERO;
        try (OpenFile content = OpenFile.reading(file)) {
            long data = Blocks.nextChunk(content, 0);
            Sum[] theirs = new Sum[0];
            for (long position = 0; position < size; position += Blocks.CHUNK_BYTES) {
                // The target empties a small file.
                if (position % Blocks.WINDOW_BYTES == 0 && size > Blocks.CHUNK_BYTES) {
                    Blocks.checkInterrupt();
                    theirs = windows.at(position);
                }
                int bytes = (int) Math.min(Blocks.CHUNK_BYTES, size - position);
                data = data < position ? Blocks.nextChunk(content, position) : data;
                if (data > position && theirs.length == 0) {
                    continue;
                }
                if (data > position) {
                    blocks.sums.fill((byte) 0);
                } else {
                    total = total.plus(blocks.read(content, position, bytes));
                }
                if (sendDifferent(position, bytes, theirs, out)) {
                    sent.accept(position, bytes);
                }
            }
        }
        out.writeByte(PatchReceiving.END);
        return total;
    }

    private boolean sendDifferent(long position, int bytes, Sum[] theirs, DataOutputStream out) throws IOException {
        int first = (int) (position % Blocks.WINDOW_BYTES / Blocks.BLOCK_BYTES);
        int count = (int) Blocks.count(bytes);
        boolean isSent = false;
        for (int start = 0; start < count; ) {
            int change = change(start, theirs, first);
            int end = start + 1;
            while (end < count && change(end, theirs, first) == change) {
                end++;
            }
            if (change != PatchReceiving.END) {
                int offset = start * Blocks.BLOCK_BYTES;
                int length = Math.min(end * Blocks.BLOCK_BYTES, bytes) - offset;
                out.writeByte(change);
                out.writeLong(position + offset);
                out.writeInt(length);
                if (change == PatchReceiving.DATA) {
                    MemorySegment.copy(blocks.chunk, JAVA_BYTE, offset, blocks.piece, 0, length);
                    out.write(blocks.piece, 0, length);
                }
                isSent = true;
            }
            start = end;
        }
        return isSent;
    }

    /// What a block of the chunk needs: `DATA`, `HOLE`, or `END` for nothing.
    private int change(int index, Sum[] window, int first) {
        Sum theirs = window.length == 0 ? Sum.ZERO : window[first + index];
        Sum sum = Sum.at(blocks.sums, index);
        return sum.equals(theirs)
                ? PatchReceiving.END
                : sum.equals(Sum.ZERO) ? PatchReceiving.HOLE : PatchReceiving.DATA;
    }
}
