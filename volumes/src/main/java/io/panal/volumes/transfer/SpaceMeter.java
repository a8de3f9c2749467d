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
    static final int BUFFER_BYTES = 64 << 10;

    private static final int CHECK_INTERVAL_BYTES = 1 << 20;

    private final DiskSpacePolicy space;
    private final Path directory;
    private final FileStore disk;
    private long uncheckedBytes;

    SpaceMeter(DiskSpacePolicy space, Path directory) throws IOException {
        this.space = space;
        this.directory = directory;
        this.disk = Files.getFileStore(directory);
    }

    void add(long bytes) throws IOException {
        uncheckedBytes += bytes;
        if (uncheckedBytes >= CHECK_INTERVAL_BYTES) {
            uncheckedBytes = 0;
            if (disk.getUsableSpace() - CHECK_INTERVAL_BYTES < space.reserveBytes(disk)) {
                space.requireRoom(directory, CHECK_INTERVAL_BYTES);
            }
        }
    }

    /// Creates a file, and returns a buffered stream whose writes fail before the disk's reserve is used.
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
