package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.images.archive.ListBudget;
import io.panal.kernel.system.Btrfs;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.OpenFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/// Accesses the files of a volume or of a copy without following any symlink. Each character of a path is a byte.
///
/// @param top the root directory
/// @param skipped the directories whose content no walk visits
record VolumeTree(Path top, Set<String> skipped) {
    /// The estimated heap memory for tracking a file with several hard links.
    static final int INODE_ENTRY_BYTES = 112;

    /// The maximum directory nesting of a volume that can be copied.
    private static final int DEPTH_MAX = 128;

    VolumeTree(Path top) {
        this(top, Set.of());
    }

    /// Receives each file and directory during a walk through a volume.
    interface Visitor {
        /// Handles a file or directory of the walk.
        ///
        /// @param path the path relative to the volume; empty for the root
        void visit(byte[] path, FileHandle file) throws IOException;
    }

    /// Supplies the checksums of file contents for the checksum of a tree.
    interface ContentHasher {
        /// Returns the checksum of a regular file's content, computed or cached.
        Checksum checksumOf(FileHandle file) throws IOException;
    }

    /// Visits each file and directory, except the content of skipped directories.
    ///
    /// @return the bytes that the files take on disk
    /// @throws CopyRefusedException if the tree has a nested mount or subvolume, or a path that is too long or
    ///     deep to copy
    long walk(Visitor visitor) throws IOException {
        return walk(visitor, Optional.empty());
    }

    /// Visits all files of the volume, and returns the disk usage in bytes.
    ///
    /// @param files an optional, cheaper callback for entries other than directories, as in
    ///     [FileTrees#walkUnordered]; these entries are neither validated nor counted
    long walk(Visitor visitor, Optional<BiConsumer<byte[], FileHandle.Inode>> files) throws IOException {
        long[] device = {0};
        long[] bytes = {0};
        FileTrees.walkUnordered(
                top.toString().getBytes(UTF_8),
                (path, file) -> {
                    BlockReader.checkInterrupt();
                    device[0] = path.length == 0 ? file.inode().device() : device[0];
                    if (file.facts().isDirectory() && file.inode().device() != device[0]) {
                        throw new CopyRefusedException(
                                "%s in the volume is a nested subvolume or a mount: replace it with a plain directory"
                                        .formatted(TransferConnection.printable(path)));
                    }
                    if (path.length > FileEntry.PATH_BYTES_MAX
                            || (path.length > DEPTH_MAX && depth(path) >= DEPTH_MAX)) {
                        throw new CopyRefusedException(
                                "the volume has a path of more than %d levels or %d bytes, %.80s...: move or delete it"
                                        .formatted(
                                                DEPTH_MAX,
                                                FileEntry.PATH_BYTES_MAX,
                                                TransferConnection.printable(path)));
                    }
                    int names = file.facts().isDirectory()
                            ? 1
                            : Math.max(1, file.inode().links());
                    bytes[0] += file.inode().allocatedBytes() / names;
                    visitor.visit(path, file);
                    return skipped.isEmpty()
                            || !file.facts().isDirectory()
                            || !skipped.contains(new String(path, ISO_8859_1));
                },
                files);
        return bytes[0];
    }

    /// Returns the number of slashes in a relative path.
    private static long depth(byte[] path) {
        return new String(path, ISO_8859_1)
                .chars()
                .filter(character -> character == '/')
                .count();
    }

    /// Returns the checksum of the whole tree: all paths with metadata and content, and which paths are hard links
    /// to the same file.
    Checksum checksum(ContentHasher contents) throws IOException {
        try (var budget = new ListBudget()) {
            return checksum(contents, budget);
        }
    }

    /// Returns the checksum of all paths, metadata, contents and hard links in the tree.
    ///
    /// @param budget the memory limit for tracking hard links
    private Checksum checksum(ContentHasher contents, ListBudget budget) throws IOException {
        record HardLinks(int count, Checksum checksum) {}
        Map<Long, HardLinks> linked = new HashMap<>();
        Checksum[] total = {Checksum.ZERO};
        walk((path, file) -> {
            Checksum checksum = entryChecksum(path, file, contents);
            total[0] = total[0].plus(checksum);
            if (!file.facts().isDirectory() && file.inode().links() > 1) {
                budget.spendBytes(linked.containsKey(file.inode().number()) ? 0 : INODE_ENTRY_BYTES);
                linked.merge(
                        file.inode().number(),
                        new HardLinks(1, FileEntry.Metadata.of(path, file).checksum()),
                        (one, other) ->
                                new HardLinks(one.count() + 1, one.checksum().plus(other.checksum())));
            }
        });
        // A file's other names may be outside the volume.
        return linked.values().stream()
                .filter(names -> names.count() > 1)
                .map(names -> names.checksum().hashWith(Checksum.ZERO))
                .reduce(total[0], Checksum::plus);
    }

    /// Returns the checksum of a single path with the file's metadata and content.
    static Checksum entryChecksum(byte[] path, FileHandle file, ContentHasher contents) throws IOException {
        Checksum metadata = FileEntry.Metadata.of(path, file).checksum();
        return file.facts().isRegular() ? metadata.hashWith(contents.checksumOf(file)) : metadata;
    }

    /// Opens a handle for a path without following symlinks.
    ///
    /// @return empty if the path is missing, or a parent in the path is a symlink or no directory
    Optional<FileHandle> find(String path) throws IOException {
        try (FileHandle start = FileHandle.of(top.toString().getBytes(UTF_8))) {
            return Optional.of(start.resolveNoFollow((path.isEmpty() ? "." : path).getBytes(ISO_8859_1)));
        } catch (KernelException refused) {
            if (refused.error() != KernelException.ENOTDIR && refused.error() != KernelException.ELOOP) {
                refused.rethrowUnless(KernelException.ENOENT);
            }
            return Optional.empty();
        }
    }

    /// Opens a volume-relative path without following symlinks, and throws if the path is missing.
    FileHandle require(String path) throws IOException {
        return find(path).orElseThrow(() -> new IOException("the copy has no " + FileEntry.formatPath(path)));
    }

    /// Creates an empty file or directory at a volume-relative path, without following symlinks.
    void create(String path, boolean isDirectory) throws IOException {
        try (FileHandle parent = require(parent(path));
                OpenFile open = OpenFile.openForReading(parent)) {
            open.create(name(path).getBytes(ISO_8859_1), isDirectory);
        }
    }

    /// Creates an empty file, directory, symlink or special file, with access for the owner only.
    ///
    /// @param attributes the source of the file type, the symlink target and the device numbers
    void create(String path, Attributes attributes) throws IOException {
        byte[] name = name(path).getBytes(ISO_8859_1);
        try (FileHandle parent = require(parent(path))) {
            switch (attributes.kind()) {
                case FileEntry.DIRECTORY -> create(path, true);
                case FileEntry.SYMLINK ->
                    parent.createSymbolicLink(name, attributes.link().getBytes(ISO_8859_1));
                default ->
                    parent.createNode(
                            name,
                            attributes.kind() | 0600,
                            attributes.device().major(),
                            attributes.device().minor());
            }
        }
    }

    /// Creates a hard link to `file` at a volume-relative path.
    void link(String path, FileHandle file) throws IOException {
        try (FileHandle parent = require(parent(path))) {
            parent.createHardLink(name(path).getBytes(ISO_8859_1), file);
        }
    }

    /// Deletes a volume-relative path recursively, without following symlinks.
    void delete(String path) throws IOException {
        try (FileHandle parent = require(parent(path))) {
            FileTrees.delete((parent.path() + "/" + name(path)).getBytes(ISO_8859_1));
        }
    }

    /// Returns the parent of a relative path, or an empty string for a top-level entry.
    static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    /// Returns the last segment of a path.
    private static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /// Returns the type of the volume's file system, such as ext4 or btrfs.
    OpenFile.FileSystem fileSystem() throws IOException {
        try (OpenFile open = OpenFile.directory(top)) {
            return open.fileSystem();
        }
    }

    /// Returns whether a file or directory on btrfs has the `C` attribute, which disables copy-on-write.
    static boolean isNoCow(FileHandle file) throws IOException {
        if (!file.facts().isRegular() && !file.facts().isDirectory()) {
            return false;
        }
        try (OpenFile open = OpenFile.openForReading(file)) {
            return Btrfs.isInPlace(open);
        }
    }
}
