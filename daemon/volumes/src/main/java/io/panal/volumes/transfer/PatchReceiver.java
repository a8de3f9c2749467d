package io.panal.volumes.transfer;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.OpenFile;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// Applies the block patches from a [PatchSender] to files in place, and reads the written blocks back for their
/// checksums.
///
/// A patch consists of a file's size and modification time, followed by parts with data or holes. After a crash,
/// patches may be applied again in the same order.
final class PatchReceiver {
    /// The type code that ends a patch.
    static final int END = 0;

    /// The type code of a patch part with an offset, a length and the new bytes.
    static final int DATA = 1;
    /// The type code of a patch part with the offset and the length of a range of zeros.
    static final int HOLE = 2;
    /// The type code with which the source requests the next window of block checksums.
    static final int MORE_CHECKSUMS = 3;
    /// The type code of a patch part with the offset, the length and the checksum of one of the [KeptBlocks].
    static final int KEPT = 4;

    /// Provides the buffers through which received blocks are written.
    private final BlockReader blocks;
    /// The stored block checksums of the local files, updated with each patch.
    private final ChecksumStore checksums;
    /// Counts the written bytes, for progress reports or disk space checks.
    private final Meter writeMeter;
    /// The blocks from rounds that broke off; empty outside a round.
    private final Optional<KeptBlocks> kept;

    /// Counts the bytes that patches write, for progress reports or checks of the disk space.
    interface Meter {
        /// Records bytes that were just written. An exception aborts the patch.
        void add(long bytes) throws IOException;
    }

    PatchReceiver(BlockReader blocks, ChecksumStore checksums, Meter writeMeter, Optional<KeptBlocks> kept) {
        this.kept = kept;
        this.blocks = blocks;
        this.checksums = checksums;
        this.writeMeter = writeMeter;
    }

    /// Reads a patch, and applies the patch to a file. A small file is rewritten entirely.
    ///
    /// @param source the stream that receives the file's block checksums; empty if the source already has the
    ///     checksums
    void patch(FileHandle file, DataInputStream in, Optional<DataOutputStream> source) throws IOException {
        long size = in.readLong();
        long modifiedNanos = in.readLong();
        try (OpenFile content = OpenFile.openForWriting(file)) {
            if (size <= BlockReader.CHUNK_BYTES) {
                checksums.forget(file);
                if (file.facts().sizeBytes() > 0) {
                    content.resize(0);
                }
                content.resize(size);
                applyParts(in, content, Optional.empty());
                file.setModified(modifiedNanos);
                return;
            }
            checksums.checksumOf(file);
            checksums.forget(file);
            try (OpenFile checksumFile = checksums.openChecksumFile(file)) {
                resize(file, content, checksumFile, size);
                long window = 0;
                do {
                    if (source.isPresent() && window < size) {
                        checksums.sendWindow(checksumFile, window, size, source.get());
                    }
                    window += BlockReader.WINDOW_BYTES;
                } while (applyParts(in, content, Optional.of(checksumFile)));
                // The disk works while the source reads the next file.
                content.beginWriteBack();
                file.setModified(modifiedNanos);
                try (FileHandle patched = file.duplicate()) {
                    checksums.remember(patched, checksums.total(checksumFile, size));
                }
            }
        }
    }

    /// Sets a file's length before a patch, and adjusts the stored block checksums to match.
    private void resize(FileHandle file, OpenFile content, OpenFile checksumFile, long size) throws IOException {
        long before = file.facts().sizeBytes();
        if (before != size) {
            content.resize(size);
        }
        if (before <= BlockReader.CHUNK_BYTES) {
            checksumFile.resize(0);
            checksums.update(content, checksumFile, 0, BlockReader.CHUNK_BYTES);
        } else if (size < before) {
            checksumFile.resize(BlockReader.checksumBytes(size));
            checksums.update(
                    content,
                    checksumFile,
                    (BlockReader.blockCount(size) - 1) * BlockReader.BLOCK_BYTES,
                    BlockReader.BLOCK_BYTES);
        }
    }

    /// Writes the changed byte ranges from the sending node into a file, as data or as sparse holes. Stops at the
    /// patch's end, or when the sender requests block checksums.
    ///
    /// @return true if the sender requests more checksums, and the patch continues
    private boolean applyParts(DataInputStream in, OpenFile content, Optional<OpenFile> checksumFile)
            throws IOException {
        int part = in.readUnsignedByte();
        for (; part != END && part != MORE_CHECKSUMS; part = in.readUnsignedByte()) {
            long position = in.readLong();
            int length = TransferConnection.readLength(in, BlockReader.CHUNK_BYTES);
            if (part == HOLE) {
                content.punchHole(position, length);
            } else {
                readData(part, position, length, in);
                MemorySegment.copy(blocks.streamBuffer, 0, blocks.chunk, JAVA_BYTE, 0, length);
                content.write(blocks.chunk.asSlice(0, length), position);
                writeMeter.add(length);
            }
            if (checksumFile.isPresent()) {
                checksums.update(content, checksumFile.get(), position, length);
            }
        }
        return part == MORE_CHECKSUMS;
    }

    /// Puts the data of a patch part into [BlockReader#streamBuffer].
    private void readData(int part, long position, int length, DataInputStream in) throws IOException {
        if (part == KEPT && kept.isPresent()) {
            kept.get().take(Checksum.read(in), position, length);
        } else {
            in.readFully(blocks.streamBuffer, 0, length);
        }
    }

    /// Validates a file's incoming block changes, and writes the changes to the journal stream instead of the
    /// file.
    ///
    /// @return the estimated additional disk space that applying the changes needs, in bytes
    long copyToJournal(FileHandle file, DataInputStream in, DataOutputStream out) throws IOException {
        long size = in.readLong();
        out.writeLong(size);
        out.writeLong(in.readLong());
        long dataBytes = 0;
        for (int part = in.readUnsignedByte(); part != END; part = in.readUnsignedByte()) {
            long position = in.readLong();
            int length = TransferConnection.readLength(in, BlockReader.CHUNK_BYTES);
            if ((part > HOLE && part != KEPT) || position < 0 || position > size - length) {
                throw new IOException("the source sent a block outside its file");
            }
            out.writeByte(part == HOLE ? HOLE : DATA);
            out.writeLong(position);
            out.writeInt(length);
            if (part != HOLE) {
                readData(part, position, length, in);
                out.write(blocks.streamBuffer, 0, length);
                dataBytes += length;
            }
        }
        out.writeByte(END);
        try (OpenFile content = OpenFile.openForReading(file)) {
            return switch (content.fileSystem()) {
                case EXT4, XFS -> Math.clamp(size - file.inode().allocatedBytes(), 0, dataBytes);
                case BTRFS, OTHER -> dataBytes;
            };
        }
    }
}
