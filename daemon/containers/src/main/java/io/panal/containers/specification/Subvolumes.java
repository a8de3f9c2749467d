package io.panal.containers.specification;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.kernel.system.Btrfs;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.OpenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Manages directories that are subvolumes on btrfs and plain directories elsewhere. Does not need the `btrfs`
/// program.
public final class Subvolumes {
    private Subvolumes() {}

    /// Returns whether a path is a btrfs subvolume; false if the path does not exist.
    public static boolean isSubvolume(Path path) throws IOException {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (FileHandle file = FileHandle.of(bytes(path))) {
            return Btrfs.isSubvolume(file);
        }
    }

    /// Creates a subvolume on btrfs, or a directory elsewhere, with any missing parents. An existing directory is
    /// left unchanged.
    public static void create(Path path) throws IOException {
        try (OpenFile parent = OpenFile.directory(Files.createDirectories(path.resolveSibling("")))) {
            if (parent.fileSystem() == OpenFile.FileSystem.BTRFS && !Files.exists(path)) {
                Btrfs.createSubvolume(parent, name(path));
            }
        }
        Files.createDirectories(path);
    }

    /// Takes a read-only btrfs snapshot. A nested subvolume becomes an empty directory in the snapshot: see
    /// [#findNested].
    ///
    /// @param snapshot a new name in an existing directory of the same file system
    public static void snapshot(Path subvolume, Path snapshot) throws IOException {
        try (OpenFile source = OpenFile.directory(subvolume);
                OpenFile parent = OpenFile.directory(snapshot.resolveSibling(""))) {
            Btrfs.snapshot(source, parent, name(snapshot));
        }
    }

    /// Returns the relative path of the first subvolume inside a directory tree, if any.
    public static Optional<String> findNested(Path tree) throws IOException {
        List<String> found = new ArrayList<>();
        FileTrees.walk(bytes(tree), (path, file) -> {
            if (path.length > 0 && Btrfs.isSubvolume(file)) {
                found.add(new String(path, UTF_8));
            }
            return found.isEmpty();
        });
        return found.stream().findFirst();
    }

    /// Deletes a directory tree, if present, including subvolumes and read-only snapshots.
    public static void delete(Path tree) throws IOException {
        FileTrees.deleteWithSubvolumes(tree);
    }

    /// Returns the last component of a path in UTF-8, for a btrfs ioctl.
    private static byte[] name(Path path) {
        return String.valueOf(path.getFileName()).getBytes(UTF_8);
    }

    /// Encodes a path in UTF-8, for a system call.
    private static byte[] bytes(Path path) {
        return path.toString().getBytes(UTF_8);
    }
}
