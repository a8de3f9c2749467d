package io.panal.volumes.transfer;

import io.panal.api.text.Sizes;
import io.panal.kernel.system.BlockOutput;
import io.panal.kernel.system.DiskSpace;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Keeps one copy or replication round from filling a disk: refuses what is known not to fit, and counts the
/// written bytes for what was not known.
final class SpaceMeter {
    /// The write buffer size for the file that collects a volume's changes while the containers are paused.
    static final int BUFFER_BYTES = 64 << 10;

    /// The number of written bytes between two checks of the free disk space.
    private static final int CHECK_INTERVAL_BYTES = 1 << 20;
    /// The number of created files between two checks of the free inodes.
    private static final int CHECK_INTERVAL_FILES = 16;

    /// Defines how much disk space must stay free.
    private final DiskSpacePolicy space;
    /// A directory on the disk whose free space is checked.
    private final Path directory;
    /// The bytes that must stay free, as fixed when the copy began.
    private final long reserveBytes;
    /// The bytes written so far.
    private long writtenBytes;
    /// The files created so far.
    private long createdFiles;

    SpaceMeter(DiskSpacePolicy space, Path directory) throws IOException {
        this.space = space;
        this.directory = directory;
        this.reserveBytes = space.reserveBytes(Files.getFileStore(directory));
    }

    /// Returns whether more bytes and files fit on the disk, without using the reserve.
    boolean hasRoom(long bytes, long files) throws IOException {
        DiskSpace disk = DiskSpace.of(directory);
        return bytes <= Math.max(0, disk.freeBytes() - reserveBytes) && files <= DiskSpacePolicy.spareInodes(disk);
    }

    /// Throws [CopyRefusedException] unless more bytes and files fit on the disk.
    void requireRoom(long bytes, long files) throws IOException {
        DiskSpace disk = DiskSpace.of(directory);
        if (bytes > Math.max(0, disk.freeBytes() - reserveBytes)) {
            throw space.refuse("has %s free, of which %s must stay free, and the copy needs %s"
                    .formatted(Sizes.decimal(disk.freeBytes()), Sizes.decimal(reserveBytes), Sizes.decimal(bytes)));
        }
        if (files > DiskSpacePolicy.spareInodes(disk)) {
            throw space.refuse("has inodes for %d more files, and the copy needs %d"
                    .formatted(DiskSpacePolicy.spareInodes(disk), files));
        }
    }

    /// Counts written bytes, and throws once the free disk space is about to fall below the reserve.
    void add(long bytes) throws IOException {
        boolean isDue = (writtenBytes + bytes) / CHECK_INTERVAL_BYTES > writtenBytes / CHECK_INTERVAL_BYTES;
        writtenBytes += bytes;
        if (isDue && !hasRoom(CHECK_INTERVAL_BYTES, 0)) {
            throw space.refuse("must keep %s free, and the copy needs more than the %s that it has written"
                    .formatted(Sizes.decimal(reserveBytes), Sizes.decimal(writtenBytes)));
        }
    }

    /// Counts a created file, and throws once the free inodes are about to fall below the reserve.
    void addFile() throws IOException {
        if (++createdFiles % CHECK_INTERVAL_FILES == 0 && !hasRoom(0, CHECK_INTERVAL_FILES)) {
            throw space.refuse("is out of inodes after %d files of the copy".formatted(createdFiles));
        }
    }

    /// Creates a file, and returns a buffered stream that cannot fill the disk: a write fails rather than use the
    /// reserved free space.
    DataOutputStream create(Path path, int bufferBytes) throws IOException {
        OutputStream file = Files.newOutputStream(path);
        var counted = new BlockOutput() {
            @Override
            public void write(byte[] bytes, int start, int length) throws IOException {
                add(length);
                file.write(bytes, start, length);
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
        return new DataOutputStream(new BufferedOutputStream(counted, bufferBytes));
    }
}
