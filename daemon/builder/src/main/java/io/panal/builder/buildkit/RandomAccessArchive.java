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

/// Writes a tar archive whose file contents may arrive interleaved and in any order. Adding an entry reserves the
/// space for the content.
final class RandomAccessArchive implements Closeable {
    private static final int TAR_BLOCK_BYTES = 512;

    /// The tar file being written.
    private final FileChannel channel;
    /// The byte offset at which the next tar entry will start.
    private long end;
    /// The byte range that is still to be copied from another archive. The copy is deferred so that adjacent
    /// ranges can be merged. The destination is the space just before `end`.
    private Optional<Range> pending = Optional.empty();

    /// A byte range of a previous context's archive or segment, from `start` (inclusive) to `end` (exclusive).
    record Range(FileChannel archive, long start, long end) {
        /// Copies this range to the position of another file, inside the kernel.
        void copyTo(FileChannel target) throws IOException {
            for (long at = start; at < end; ) {
                long count = archive.transferTo(at, end - at, target);
                if (count <= 0) {
                    throw new IOException("a file of the previous context is missing");
                }
                at += count;
            }
        }
    }

    RandomAccessArchive(Path file) throws IOException {
        channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /// Appends an entry's header, reserves space for the content, and returns the byte offset of that space.
    long add(TarEntry entry) throws IOException {
        copyPending();
        var head = new ByteArrayOutputStream();
        new TarWriter(head).writeHeader(entry);
        write(ByteBuffer.wrap(head.toByteArray()), end);
        long place = end + head.size();
        end = place + (entry.sizeBytes() + TAR_BLOCK_BYTES - 1) / TAR_BLOCK_BYTES * TAR_BLOCK_BYTES;
        return place;
    }

    /// Writes all bytes at an absolute offset of the archive, such as the space reserved by [#add].
    void write(ByteBuffer bytes, long offset) throws IOException {
        long at = offset;
        while (bytes.hasRemaining()) {
            at += channel.write(bytes, at);
        }
    }

    /// Returns the byte offset at which the next entry will start.
    long end() {
        return end;
    }

    /// Appends entries of another archive, which must stay open until this archive is closed. Adjacent ranges are
    /// merged into a single in-kernel copy.
    void addAll(Range range) throws IOException {
        if (pending.filter(previous -> previous.end() != range.start()).isPresent()) {
            copyPending();
        }
        pending = Optional.of(new Range(range.archive(), pending.orElse(range).start(), range.end()));
        end += range.end() - range.start();
    }

    /// Performs the copy from another archive that [#addAll] has deferred, if any.
    private void copyPending() throws IOException {
        if (pending.isEmpty()) {
            return;
        }
        Range range = pending.get();
        pending = Optional.empty();
        channel.position(end - (range.end() - range.start()));
        range.copyTo(channel);
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            copyPending();
            write(ByteBuffer.allocate(2 * TAR_BLOCK_BYTES), end);
        }
    }
}
