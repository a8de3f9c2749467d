package io.panal.volumes.transfer;

import io.panal.kernel.system.BlockOutput;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/// Counts the bytes that a replication round writes, and aborts the round before the disk is full.
final class SpaceMeter {
    /// The write buffer size for the file that collects a volume's changes while the containers are paused.
    static final int BUFFER_BYTES = 64 << 10;

    /// The number of written bytes between two checks of the free disk space.
    private static final int CHECK_INTERVAL_BYTES = 1 << 20;

    /// Defines how much disk space must stay free.
    private final DiskSpacePolicy space;
    /// A directory on the disk whose free space is checked.
    private final Path directory;
    /// The file system whose free space is checked.
    private final FileStore disk;
    /// The bytes written since the last check of the free disk space.
    private long uncheckedBytes;

    SpaceMeter(DiskSpacePolicy space, Path directory) throws IOException {
        this.space = space;
        this.directory = directory;
        this.disk = Files.getFileStore(directory);
    }

    /// Counts written bytes, and throws once the free disk space is about to fall below the reserve.
    void add(long bytes) throws IOException {
        uncheckedBytes += bytes;
        if (uncheckedBytes >= CHECK_INTERVAL_BYTES) {
            uncheckedBytes = 0;
            if (disk.getUsableSpace() - CHECK_INTERVAL_BYTES < space.reserveBytes(disk)) {
                space.requireRoom(directory, CHECK_INTERVAL_BYTES);
            }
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
