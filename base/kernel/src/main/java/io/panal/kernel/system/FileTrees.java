package io.panal.kernel.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;

/// Walks, measures and deletes directory trees safely, even while an untrusted process changes the tree.
///
/// Each step resolves one name relative to the directory's [FileHandle], and follows no symlink. Memory use is
/// bounded, whatever the number of files. Files that disappear meanwhile are skipped. The path of the tree must be
/// safe as for [FileHandle#of].
public final class FileTrees {
    /// Limits the recursion into subdirectories, because each level takes two descriptors and stack space.
    private static final int DEPTH_MAX = 128;
    /// The disk space that an empty file counts as, because the file takes an inode.
    private static final int ENTRY_BYTES_MIN = 4096;

    /// Limits the memory for the names that a walk buffers for sorting.
    private static final int SORTED_BYTES_MAX = 4 << 20;
    /// Limits the memory for buffered names in walks whose order does not matter. The limit is low because many
    /// such walks run at once.
    private static final int UNORDERED_BYTES_MAX = 64 << 10;

    /// The classes that must be loaded in advance, because Java cannot load classes inside a [PrivateRoot].
    /// Listing a class here loads the class.
    static final List<Class<?>> PRELOADED_CLASSES = List.of(Visitor.class, Walk.class, Deletion.class, TooDeep.class);

    /// Receives each file of a directory tree in pre-order: a directory before the directory's entries.
    public interface Visitor {
        /// Handles one file or directory of the tree.
        ///
        /// @param path the path relative to the tree; empty for the tree's root
        /// @param file a handle that is valid only during this call
        /// @return whether to descend into a directory
        boolean visit(byte[] path, FileHandle file) throws IOException;
    }

    /// Signals that a walk has reached the limit of 128 nested directories.
    private static final class TooDeep extends IOException {
        private static final long serialVersionUID = 1L;

        TooDeep() {
            super("directories are nested more than %d deep: move or delete the deepest".formatted(DEPTH_MAX));
        }
    }

    private FileTrees() {}

    /// Visits all files of a tree, with each directory sorted by the bytes of the names, so that equal trees give
    /// equal archives.
    ///
    /// Names beyond a buffer of 4 MiB are visited in the file system's order.
    ///
    /// @throws IOException if reading fails, the tree does not exist, or the tree has more than 128 levels
    public static void walk(byte[] tree, Visitor visitor) throws IOException {
        try (FileHandle top = FileHandle.of(tree)) {
            new Walk(visitor, Optional.empty(), SORTED_BYTES_MAX).visit(top, new byte[0], 0);
        }
    }

    /// Visits all files of a tree with little memory, and therefore sorts only small directories.
    ///
    /// @param files an optional callback that receives the path and inode of every non-directory, in place of the
    ///     visitor
    public static void walkUnordered(byte[] tree, Visitor visitor, Optional<BiConsumer<byte[], FileHandle.Inode>> files)
            throws IOException {
        try (FileHandle top = FileHandle.of(tree)) {
            new Walk(visitor, files, UNORDERED_BYTES_MAX).visit(top, new byte[0], 0);
        }
    }

    /// Performs one recursive traversal of a tree, and sorts names within a memory budget.
    private static final class Walk {
        /// The estimated heap use of one buffered file name, in addition to the name's bytes.
        private static final int NAME_OVERHEAD_BYTES = 32;

        /// The callback that receives the files, and decides which directories are entered.
        private final Visitor visitor;
        /// An optional callback that receives the path and inode of each non-directory, in place of the
        /// visitor.
        private final Optional<BiConsumer<byte[], FileHandle.Inode>> nonDirectoryConsumer;
        /// The remaining memory budget for buffered names.
        private long freeBytes;

        Walk(Visitor visitor, Optional<BiConsumer<byte[], FileHandle.Inode>> files, long freeBytes) {
            this.freeBytes = freeBytes;
            this.nonDirectoryConsumer = files;
            this.visitor = visitor;
        }

        /// Passes a file to the visitor, and recurses into a directory unless the visitor declines.
        void visit(FileHandle file, byte[] path, int depth) throws IOException {
            if (!visitor.visit(path, file) || !file.facts().isDirectory()) {
                return;
            }
            if (depth > DEPTH_MAX) {
                throw new TooDeep();
            }
            List<byte[]> waiting = new ArrayList<>();
            file.list(name -> {
                if (freeBytes > 0) {
                    freeBytes -= name.length + NAME_OVERHEAD_BYTES;
                    waiting.add(name);
                } else {
                    visitEntry(file, path, name, depth);
                }
            });
            waiting.sort(Arrays::compareUnsigned);
            for (byte[] name : waiting) {
                visitEntry(file, path, name, depth);
            }
            for (byte[] name : waiting) {
                freeBytes += name.length + NAME_OVERHEAD_BYTES;
            }
        }

        /// Visits the entry `name` of a directory, or skips the entry if the file has been deleted meanwhile.
        private void visitEntry(FileHandle directory, byte[] path, byte[] name, int depth) throws IOException {
            FileHandle inner;
            try {
                Optional<FileHandle.Inode> inode =
                        nonDirectoryConsumer.isPresent() ? directory.inodeOfFile(name) : Optional.empty();
                if (inode.isPresent()) {
                    nonDirectoryConsumer.orElseThrow().accept(joinPath(path, name), inode.get());
                    return;
                }
                inner = directory.resolveNoFollow(name);
            } catch (KernelException refused) {
                refused.rethrowUnless(KernelException.ENOENT);
                return;
            }
            try (inner) {
                visit(inner, joinPath(path, name), depth + 1);
            }
        }
    }

    private static byte[] joinPath(byte[] path, byte[] name) {
        if (path.length == 0) {
            return name;
        }
        byte[] joined = Arrays.copyOf(path, path.length + 1 + name.length);
        joined[path.length] = '/';
        System.arraycopy(name, 0, joined, path.length + 1, name.length);
        return joined;
    }

    /// Returns the total size of the regular files in a tree's first 128 levels; zero if the tree does not exist.
    public static long sizeBytes(Path tree) throws IOException {
        long[] totalBytes = {0};
        try {
            walkUnordered(
                    FileHandle.bytes(tree),
                    (path, file) -> {
                        totalBytes[0] = addFileSize(totalBytes[0], file);
                        return depth(path) <= DEPTH_MAX;
                    },
                    Optional.empty());
        } catch (KernelException refused) {
            refused.rethrowUnless(KernelException.ENOENT);
        }
        return totalBytes[0];
    }

    /// Returns the disk space that a tree counts as in a quota: the allocated blocks, and at least one block for
    /// each entry. A missing tree counts as zero, and a tree that is too deep to measure as `Long.MAX_VALUE`.
    public static long allocatedBytes(Path tree) throws IOException {
        long[] totalBytes = {0};
        try {
            walkUnordered(
                    FileHandle.bytes(tree),
                    (_, file) -> {
                        totalBytes[0] += Math.max(file.inode().allocatedBytes(), ENTRY_BYTES_MIN);
                        return true;
                    },
                    Optional.empty());
        } catch (TooDeep _) {
            return Long.MAX_VALUE;
        } catch (KernelException refused) {
            refused.rethrowUnless(KernelException.ENOENT);
        }
        return totalBytes[0];
    }

    /// Returns the latest modification time of the regular files in a tree; the epoch if there are none.
    public static Instant modifiedAt(Path tree) throws IOException {
        Instant[] latest = {Instant.EPOCH};
        walkUnordered(
                FileHandle.bytes(tree),
                (path, file) -> {
                    if (file.facts().isRegular() && file.facts().modified().isAfter(latest[0])) {
                        latest[0] = file.facts().modified();
                    }
                    return depth(path) <= DEPTH_MAX;
                },
                Optional.empty());
        return latest[0];
    }

    /// Counts the components of a relative path.
    private static int depth(byte[] path) {
        int depth = 1;
        for (byte pathByte : path) {
            depth += pathByte == '/' ? 1 : 0;
        }
        return depth;
    }

    /// Adds a regular file's size to a total, and saturates at `Long.MAX_VALUE`, because a few sparse files could
    /// overflow the total.
    private static long addFileSize(long totalBytes, FileHandle file) {
        return file.facts().isRegular()
                ? totalBytes + Math.min(file.facts().sizeBytes(), Long.MAX_VALUE - totalBytes)
                : totalBytes;
    }

    /// Deletes a file, or a directory tree of any depth. A missing path is no error.
    ///
    /// @return the total size of the deleted regular files in bytes
    /// @throws IOException if deleting fails, or something is mounted inside the tree; the mount's files are not
    ///     deleted
    public static long delete(Path tree) throws IOException {
        return delete(FileHandle.bytes(tree.toAbsolutePath()));
    }

    /// Deletes a file or directory tree like [#delete(Path)], for an absolute path that need not be UTF-8.
    public static long delete(byte[] tree) throws IOException {
        return delete(tree, new Deletion(false));
    }

    /// Deletes a directory tree like [#delete(Path)], and deletes each btrfs subvolume in one step, even a
    /// read-only subvolume. Not usable in a [PrivateRoot].
    public static void deleteWithSubvolumes(Path tree) throws IOException {
        Path path = tree.toAbsolutePath();
        byte[] name = FileHandle.bytes(String.valueOf(path.getFileName()));
        try (FileHandle parent = FileHandle.resolveInRoot(path.resolveSibling(""), ".");
                FileHandle top = parent.resolveNoFollow(name)) {
            Btrfs.deleteIfSubvolume(parent, name, top);
        } catch (KernelException refused) {
            refused.rethrowUnless(KernelException.ENOENT);
        }
        delete(FileHandle.bytes(path), new Deletion(true));
    }

    /// Deletes a file or directory tree, and returns the total size of the deleted regular files in bytes.
    private static long delete(byte[] tree, Deletion deletion) throws IOException {
        try (FileHandle top = FileHandle.of(tree)) {
            deletion.deletedBytes = addFileSize(0, top);
            for (boolean again = top.facts().isDirectory(); again; again = deletion.needsAnotherPass) {
                deletion.needsAnotherPass = false;
                deletion.deleteEntries(top, top, 0);
            }
            top.delete(tree, top.facts().isDirectory());
        } catch (KernelException refused) {
            if (refused.error() != KernelException.ENOENT) {
                throw new IOException(
                        "cannot delete %s: %s".formatted(new String(tree, UTF_8), refused.getMessage()), refused);
            }
        }
        return deletion.deletedBytes;
    }

    /// Deletes the content of a directory tree with bounded recursion. Directories beyond the depth limit are
    /// moved to the tree's root, for the next pass.
    private static final class Deletion {
        /// Enables deleting each btrfs subvolume in one step, instead of file by file.
        private final boolean deletesSubvolumes;
        private long deletedBytes;
        /// Indicates that a too deeply nested directory was moved to the tree's root, and must still be
        /// deleted.
        private boolean needsAnotherPass;

        Deletion(boolean deletesSubvolumes) {
            this.deletesSubvolumes = deletesSubvolumes;
        }

        /// Empties `directory` recursively. Moves subdirectories beyond the depth limit to the tree's root,
        /// `top`.
        void deleteEntries(FileHandle top, FileHandle directory, int depth) throws IOException {
            directory.list(name -> {
                try (FileHandle file = directory.resolveInSameMount(name)) {
                    if (deletesSubvolumes && Btrfs.deleteIfSubvolume(directory, name, file)) {
                        return;
                    }
                    boolean isDirectory = file.facts().isDirectory();
                    if (isDirectory && depth == DEPTH_MAX) {
                        long fresh = ThreadLocalRandom.current().nextLong();
                        directory.move(name, top, FileHandle.bytes("deep" + fresh));
                        needsAnotherPass = true;
                        return;
                    }
                    if (isDirectory) {
                        deleteEntries(top, file, depth + 1);
                    }
                    directory.delete(name, isDirectory);
                    deletedBytes = addFileSize(deletedBytes, file);
                } catch (KernelException refused) {
                    refused.rethrowUnless(KernelException.ENOENT);
                }
            });
        }
    }
}
