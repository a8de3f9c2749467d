package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import io.panal.buildkit.packets.Stat;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.Optional;

/// Compares a directory's files with the previous build context of that directory, so that unchanged files are
/// copied from the previous archive.
///
/// Both file lists are sorted by path, so neither is held in memory.
final class ContextChanges implements Closeable {
    /// The cursor over the previous build context's files; empty if no context was cached.
    private final Optional<PreviousContext> previous;
    /// Records each file's metadata and archive offsets for the next build; empty if the context is not cached.
    private final Optional<DataOutputStream> newFileList;

    /// A cursor over the sorted file list of the previous build context, with each file's byte range in the
    /// archive.
    private static final class PreviousContext implements Closeable {
        /// Reads the metadata and archive offsets of the previous build context's files, in path order.
        private final DataInputStream list;
        /// The tar archive of the previous build context, from which unchanged files are copied.
        private final FileChannel archive;
        /// The first file of the previous context that has not been compared yet. The path is empty after the
        /// last file.
        private Stat next = Stat.getDefaultInstance();
        /// The offset of the current file's tar entry in the archive of the previous build context.
        private long start;
        /// The archive offset at which the tar entry of the file under the cursor ends.
        private long end;

        PreviousContext(ContextStore.Context context) throws IOException {
            archive = FileChannel.open(context.archive());
            list = new DataInputStream(new BufferedInputStream(Files.newInputStream(context.fileList())));
            advance();
        }

        /// Reads the next file's metadata and archive offsets from the file list.
        private void advance() throws IOException {
            Stat read = Stat.parseDelimitedFrom(list);
            next = read == null ? Stat.getDefaultInstance() : read;
            if (read != null) {
                start = list.readLong();
                end = list.readLong();
            }
        }

        /// Advances the cursor to the file's path, and returns whether the previous context has the file with
        /// identical metadata.
        boolean advanceAndMatch(Stat file) throws IOException {
            while (!next.getPath().isEmpty() && isBefore(next.getPath(), file.getPath())) {
                advance();
            }
            return !file.getPath().isEmpty() && next.equals(file);
        }

        @Override
        public void close() throws IOException {
            try (archive) {
                list.close();
            }
        }
    }

    private ContextChanges(Optional<PreviousContext> previous, Optional<DataOutputStream> list) {
        this.previous = previous;
        this.newFileList = list;
    }

    /// Returns a no-op change detector for a build context directory that is not cached. The detector treats all
    /// files as new, and records nothing.
    static ContextChanges none() {
        return new ContextChanges(Optional.empty(), Optional.empty());
    }

    /// Starts detecting which files have changed since the previous build context. The comparison also writes the
    /// file list of the new context.
    ///
    /// @param before the previous context, if any
    static ContextChanges between(Optional<ContextStore.Context> before, ContextStore.Context now) throws IOException {
        Optional<PreviousContext> previous =
                before.isPresent() ? Optional.of(new PreviousContext(before.get())) : Optional.empty();
        return new ContextChanges(
                previous,
                Optional.of(new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(now.fileList())))));
    }

    /// Returns whether the first path sorts before the second in directory order, where a slash precedes every
    /// other character.
    static boolean isBefore(ByteString one, ByteString other) {
        int most = Math.min(one.size(), other.size());
        for (int i = 0; i < most; i++) {
            if (one.byteAt(i) != other.byteAt(i)) {
                return sortRank(one.byteAt(i)) < sortRank(other.byteAt(i));
            }
        }
        return one.size() < other.size();
    }

    /// Returns the sort key of a path byte, so that a slash sorts before all other characters.
    private static int sortRank(byte letter) {
        return letter == '/' ? 0 : letter & 0xff;
    }

    /// Returns the byte range of the file's entry in the previous archive; empty if the file is new or has
    /// changed.
    Optional<RandomAccessArchive.Range> findUnchanged(Stat file) throws IOException {
        return previous.isPresent() && previous.get().advanceAndMatch(file)
                ? Optional.of(
                        new RandomAccessArchive.Range(previous.get().archive, previous.get().start, previous.get().end))
                : Optional.empty();
    }

    /// Records the byte range of a file's entry in the new archive, for reuse by the next build.
    void record(Stat file, long start, long end) throws IOException {
        if (newFileList.isPresent()) {
            file.writeDelimitedTo(newFileList.get());
            newFileList.get().writeLong(start);
            newFileList.get().writeLong(end);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (newFileList.isPresent()) {
                newFileList.get().close();
            }
        } finally {
            if (previous.isPresent()) {
                previous.get().close();
            }
        }
    }
}
