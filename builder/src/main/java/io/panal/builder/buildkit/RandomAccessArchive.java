package io.panal.builder.buildkit;

import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarWriter;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/// An archive on disk whose files can be written in any order and at the same time: each file's position is fixed
/// when it is added.
final class RandomAccessArchive implements Closeable {
    private static final int TAR_BLOCK_BYTES = 512;

    private final FileChannel channel;
    private long end;
    /// The last bytes before `end`, which are not copied yet.
    private Optional<Range> pending = Optional.empty();

    /// Whole entries of another archive, from `start` to before `end`.
    record Range(FileChannel archive, long start, long end) {}

    RandomAccessArchive(Path file) throws IOException {
        channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /// @return position of the entry's content
    long add(TarEntry entry) throws IOException {
        copyPending();
        var head = new ByteArrayOutputStream();
        new TarWriter(head).writeHeader(entry);
        write(ByteBuffer.wrap(head.toByteArray()), end);
        long place = end + head.size();
        end = place + (entry.sizeBytes() + TAR_BLOCK_BYTES - 1) / TAR_BLOCK_BYTES * TAR_BLOCK_BYTES;
        return place;
    }

    void write(ByteBuffer bytes, long offset) throws IOException {
        long at = offset;
        while (bytes.hasRemaining()) {
            at += channel.write(bytes, at);
        }
    }

    /// The position of the next entry.
    long end() {
        return end;
    }

    /// Adds entries of another archive, which must stay open until this one is closed. The kernel copies neighbours
    /// together.
    void addAll(Range range) throws IOException {
        if (pending.filter(previous -> previous.end() != range.start()).isPresent()) {
            copyPending();
        }
        pending = Optional.of(new Range(range.archive(), pending.orElse(range).start(), range.end()));
        end += range.end() - range.start();
    }

    private void copyPending() throws IOException {
        if (pending.isEmpty()) {
            return;
        }
        Range range = pending.get();
        pending = Optional.empty();
        channel.position(end - (range.end() - range.start()));
        for (long at = range.start(); at < range.end(); ) {
            long count = range.archive().transferTo(at, range.end() - at, channel);
            if (count <= 0) {
                throw new IOException("a file of the previous context is missing");
            }
            at += count;
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            copyPending();
            write(ByteBuffer.allocate(2 * TAR_BLOCK_BYTES), end);
        }
    }
}
