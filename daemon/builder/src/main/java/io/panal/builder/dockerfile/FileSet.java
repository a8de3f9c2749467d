package io.panal.builder.dockerfile;

import io.panal.api.text.Glob;
import io.panal.images.archive.ContextListing;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.ListBudget;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import io.panal.kernel.system.BlockInput;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Indexes the files of a tar archive or a stored context by path. Nothing is extracted, so no path in the set can
/// reach a file of the host.
final class FileSet implements AutoCloseable {
    private static final int SYMLINK_HOPS_MAX = 40;

    /// The open files from which contents are read: a stored context's segments by number, or a single file.
    private final Map<Integer, FileChannel> channels = new HashMap<>();
    /// Limits the memory used for the index of an untrusted archive.
    private final ListBudget budget = new ListBudget();
    /// The archive's entries, by normalized relative path.
    private final TreeMap<String, IndexedEntry> files = new TreeMap<>();

    /// A tar entry and the location of the entry's content.
    ///
    /// @param entry the header; to save memory, the name is shared with the index key and the owner with the
    ///     previous file
    /// @param channel the open file that has the content
    /// @param offset the byte offset of the content in that file
    /// @param checksum the content's hash, if known without reading the content
    record IndexedEntry(TarEntry entry, FileChannel channel, long offset, Optional<ContextListing.Checksum> checksum) {}

    private FileSet() {}

    /// Opens an uncompressed tar archive, or the directory of a stored context, and indexes the entries by path.
    static FileSet open(Path source) throws IOException {
        FileSet set = new FileSet();
        try {
            if (Files.isDirectory(source)) {
                set.indexStoredContext(source);
            } else {
                set.indexArchive(source);
            }
        } catch (IOException | RuntimeException failed) {
            set.close();
            throw failed;
        }
        return set;
    }

    /// Opens a file with contents in advance, because a `COPY` reads them under the root directory of an image.
    private FileChannel openChannel(int number, Path file) throws IOException {
        FileChannel channel = FileChannel.open(file);
        channels.put(number, channel);
        return channel;
    }

    private void indexStoredContext(Path context) throws IOException {
        for (ContextFile file : ContextFile.readIndex(context, budget)) {
            ContextFile.Content content = file.content();
            FileChannel channel = channels.get(content.segment());
            if (channel == null) {
                channel = openChannel(content.segment(), ContextFile.resolveSegment(context, content.segment()));
            }
            files.put(
                    file.entry().name(),
                    new IndexedEntry(file.entry(), channel, content.offset(), Optional.of(content.checksum())));
        }
    }

    private void indexArchive(Path archive) throws IOException {
        FileChannel channel = openChannel(0, archive);
        try (InputStream in = new BufferedInputStream(Channels.newInputStream(FileChannel.open(archive)), 1 << 16)) {
            TarReader tar = new TarReader(in);

            TarEntry.Owner owner = TarEntry.Owner.ROOT;
            for (Optional<TarEntry> next = tar.next(); next.isPresent(); next = tar.next()) {
                owner = owner.equals(next.get().owner()) ? owner : next.get().owner();
                TarEntry entry =
                        next.get().withName(FileNames.clean(next.get().name())).withOwner(owner);
                budget.spend(entry.name(), entry.link(), entry.capabilities());
                files.put(entry.name(), new IndexedEntry(entry, channel, tar.position(), Optional.empty()));
            }
        }
    }

    /// Returns a set that contains one plain file instead of an archive's entries.
    ///
    /// @param entry the name and attributes of the file
    static FileSet single(Path file, TarEntry entry) throws IOException {
        FileSet set = new FileSet();
        set.files.put(
                FileNames.clean(entry.name()), new IndexedEntry(entry, set.openChannel(0, file), 0, Optional.empty()));
        return set;
    }

    /// Removes ignored files from the set.
    void exclude(Globs.Exclusions ignored) {
        files.entrySet()
                .removeIf(file -> ignored.excludes(file.getKey())
                        && (file.getValue().entry().kind() != TarEntry.Kind.DIRECTORY || !ignored.hasNegation()));
    }

    /// Finds a file by path, following symlinks inside the archive.
    Optional<IndexedEntry> find(String path) {
        return resolve(FileNames.clean(path), 0).map(files::get);
    }

    /// Resolves the symlinks in a path; returns empty if there is no such file.
    Optional<String> resolve(String path) {
        return resolve(FileNames.clean(path), 0);
    }

    /// Resolves the symlinks in a path within the archive; empty for a missing file or a symlink loop.
    ///
    /// @param links the number of symlinks followed so far
    private Optional<String> resolve(String path, int links) {
        if (links > SYMLINK_HOPS_MAX) {
            return Optional.empty();
        }
        String found = "";
        for (String part : path.split("/", -1)) {
            BuildGuard.requireNotInterrupted();
            String here = found.isEmpty() ? part : found + "/" + part;
            IndexedEntry placed = here.isEmpty() ? null : files.get(here);
            if (placed != null && placed.entry().kind() == TarEntry.Kind.SYMBOLIC_LINK) {
                String link = placed.entry().link();
                String to = link.startsWith("/") ? link : found + "/" + link;
                return resolve(FileNames.clean(to + path.substring(here.length())), links + 1);
            }
            found = here;
        }
        boolean there =
                found.isEmpty() || files.containsKey(found) || !listBelow(found).isEmpty();
        return there ? Optional.of(found) : Optional.empty();
    }

    /// Returns whether a resolved path is a directory. A path without a tar entry counts as an implied directory.
    boolean isDirectory(String path) {
        IndexedEntry placed = files.get(path);
        return placed == null || placed.entry().kind() == TarEntry.Kind.DIRECTORY;
    }

    /// Returns all files below a directory, recursively, keyed by relative path.
    Map<String, IndexedEntry> listBelow(String directory) {
        String prefix = directory.isEmpty() ? "" : directory + "/";
        Map<String, IndexedEntry> below = new TreeMap<>();
        for (Map.Entry<String, IndexedEntry> file : files.tailMap(prefix, true).entrySet()) {
            if (!file.getKey().startsWith(prefix)) {
                break;
            }
            if (file.getKey().length() > prefix.length()) {
                below.put(file.getKey().substring(prefix.length()), file.getValue());
            }
        }
        return below;
    }

    /// Returns the paths that match a glob pattern. A path without wildcards is returned if the file exists.
    List<String> findMatches(String pattern) throws BuildException {
        String cleaned = FileNames.clean(pattern);
        if (!Globs.isPattern(cleaned)) {
            return resolve(cleaned).isPresent() ? List.of(cleaned) : List.of();
        }
        Glob requested = Globs.compilePath(cleaned);
        return files.keySet().stream()
                .filter(path -> !path.isEmpty() && requested.matches(path))
                .toList();
    }

    /// Opens the content of a file, or of the target for a hard link.
    InputStream content(IndexedEntry placed) throws IOException {
        IndexedEntry real = placed.entry().kind() == TarEntry.Kind.HARD_LINK
                ? Optional.ofNullable(files.get(FileNames.clean(placed.entry().link())))
                        .orElseThrow(() -> new BuildException("the context contains a hard link to a missing file: "
                                + FileNames.toDisplayName(placed.entry().link())))
                : placed;
        return new Slice(real.channel(), real.offset(), real.entry().sizeBytes());
    }

    /// Returns a file's header for use in another archive, converting a hard link to a regular file.
    TarEntry standaloneEntry(IndexedEntry placed) {
        TarEntry entry = placed.entry();
        if (entry.kind() != TarEntry.Kind.HARD_LINK) {
            return entry;
        }
        String capabilities = files.getOrDefault(FileNames.clean(entry.link()), placed)
                .entry()
                .capabilities();
        return TarEntry.file(entry.name(), entry.mode(), entry.owner(), entry.modified(), size(placed))
                .withCapabilities(capabilities);
    }

    /// Returns the size in bytes of a file, or of the target for a hard link.
    long size(IndexedEntry placed) {
        IndexedEntry target = files.get(FileNames.clean(placed.entry().link()));
        return placed.entry().kind() == TarEntry.Kind.HARD_LINK && target != null
                ? target.entry().sizeBytes()
                : placed.entry().sizeBytes();
    }

    /// Adds a file's content to a hash, or the content's checksum if that is known.
    void updateHash(MessageDigest hash, IndexedEntry placed) throws IOException {
        if (placed.checksum().isPresent()) {
            hash.update(placed.checksum().get().toBytes());
            return;
        }
        try (InputStream content = content(placed)) {
            byte[] piece = new byte[Math.clamp(size(placed), 1, 1 << 16)];
            for (int count = content.read(piece); count >= 0; count = content.read(piece)) {
                hash.update(piece, 0, count);
            }
        }
    }

    @Override
    public void close() throws IOException {
        budget.close();
        for (FileChannel channel : channels.values()) {
            channel.close();
        }
    }

    /// Reads a byte range of a file without changing the channel's position, so that several ranges can be read
    /// concurrently.
    static final class Slice extends BlockInput {
        /// The shared open file that contains the byte range.
        private final FileChannel channel;
        /// The file offset of the next byte to read.
        private long position;
        /// The exclusive file offset at which the byte range ends.
        private final long end;

        Slice(FileChannel channel, long position, long size) {
            this.channel = channel;
            this.position = position;
            this.end = position + size;
        }

        @Override
        public int read(byte[] bytes, int start, int length) throws IOException {
            if (position >= end) {
                return -1;
            }
            int count = channel.read(ByteBuffer.wrap(bytes, start, (int) Math.min(length, end - position)), position);
            position += Math.max(0, count);
            return count;
        }
    }
}
