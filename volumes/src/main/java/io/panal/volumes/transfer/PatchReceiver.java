package io.panal.volumes.transfer;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.OpenFile;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// Changes files in place, as a [PatchSender] says. What was written is read back for its sums.
///
/// A patch is a file's size and time, and then its parts. Patches may be repeated in their order after a crash.
final class PatchReceiver {
    /// The parts of a patch.
    static final int END = 0;

    static final int DATA = 1;
    static final int HOLE = 2;
    static final int MORE_CHECKSUMS = 3;

    private final BlockReader blocks;
    private final ChecksumStore checksums;
    private final Meter writeMeter;

    interface Meter {
        void add(long bytes) throws IOException;
    }

    PatchReceiver(BlockReader blocks, ChecksumStore checksums, Meter writeMeter) {
        this.blocks = blocks;
        this.checksums = checksums;
        this.writeMeter = writeMeter;
    }

    /// @param source gets the sums of the file's blocks; empty if it knows them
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
            checksums.update(content, checksumFile, (BlockReader.blockCount(size) - 1) * BlockReader.BLOCK_BYTES, BlockReader.BLOCK_BYTES);
        }
    }

    /// @return whether the source asks for more sums, and goes on
    private boolean applyParts(DataInputStream in, OpenFile content, Optional<OpenFile> checksumFile) throws IOException {
        int part = in.readUnsignedByte();
        for (; part != END && part != MORE_CHECKSUMS; part = in.readUnsignedByte()) {
            long position = in.readLong();
            int length = TransferConnection.readLength(in, BlockReader.CHUNK_BYTES);
            if (part == HOLE) {
                content.punchHole(position, length);
            } else {
                in.readFully(blocks.streamBuffer, 0, length);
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

    /// Passes a patch on, and leaves its file as it is.
    ///
    /// @return about how much more of the disk the patched file will take
    long copyToJournal(FileHandle file, DataInputStream in, DataOutputStream out) throws IOException {
        long size = in.readLong();
        out.writeLong(size);
        out.writeLong(in.readLong());
        long dataBytes = 0;
        for (int part = in.readUnsignedByte(); part != END; part = in.readUnsignedByte()) {
            long position = in.readLong();
            int length = TransferConnection.readLength(in, BlockReader.CHUNK_BYTES);
            if (part > HOLE || position < 0 || position > size - length) {
                throw new IOException("the source sent a block outside its file");
            }
            out.writeByte(part);
            out.writeLong(position);
            out.writeInt(length);
            if (part == DATA) {
                in.readFully(blocks.streamBuffer, 0, length);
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
