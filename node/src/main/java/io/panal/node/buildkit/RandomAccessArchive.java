package io.panal.node.buildkit;

import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarWriter;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// An archive on disk whose files can be written in any order and at the same time: each file's position is fixed
/// when it is added.
final class RandomAccessArchive implements Closeable {
    private static final int BLOCK = 512;

    private final FileChannel channel;
    private long end;

    RandomAccessArchive(Path file) throws IOException {
        channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /// @return position of the entry's content
    long add(TarEntry entry) throws IOException {
        var head = new ByteArrayOutputStream();
        new TarWriter(head).head(entry);
        write(ByteBuffer.wrap(head.toByteArray()), end);
        long place = end + head.size();
        end = place + (entry.sizeBytes() + BLOCK - 1) / BLOCK * BLOCK;
        return place;
    }

    void write(ByteBuffer bytes, long place) throws IOException {
        long at = place;
        while (bytes.hasRemaining()) {
            at += channel.write(bytes, at);
        }
    }

    /// Copies from another file inside the kernel.
    void copy(FileChannel from, long start, long sizeBytes, long place) throws IOException {
        channel.position(place);
        long done = 0;
        while (done < sizeBytes) {
            long count = from.transferTo(start + done, sizeBytes - done, channel);
            if (count <= 0) {
                throw new IOException("a file of the previous context is missing");
            }
            done += count;
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            write(ByteBuffer.allocate(2 * BLOCK), end);
        }
    }
}
