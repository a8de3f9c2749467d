package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainersException;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import io.panal.images.archive.TarWriter;
import io.panal.kernel.system.FileCapabilities;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.PrivateRoot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Packs files into tar archives and unpacks archives. The kernel follows symlinks, so call this class only on a
/// thread whose root is the container's root.
public final class FileArchive {
    /// The file type of a named pipe in `st_mode`.
    private static final int S_IFIFO = 0010000;

    /// Indicates that the tar classes were preloaded for use under a container's root, where the class path is
    /// unreachable.
    private static boolean areClassesLoaded;

    private FileArchive() {}

    /// Preloads the classes for archives, because the class path is unreachable under a container's root.
    ///
    /// Touches no file, so neither the kernel nor a full disk can cause a failure.
    public static synchronized void loadClasses() {
        if (!areClassesLoaded) {
            PrivateRoot.loadClasses(List.of(
                    FileArchive.class,
                    ContainersException.class,
                    FileCapabilities.class,
                    FileHandle.class,
                    FileNames.class,
                    FileTrees.class,
                    TarEntry.class,
                    TarReader.class,
                    TarWriter.class));
            areClassesLoaded = true;
        }
    }

    /// Returns the tar header for a file: type, mode, owner, time, size and capabilities.
    ///
    /// @param name the entry's name in the archive
    public static TarEntry entry(Path path, String name) throws IOException {
        try (FileHandle file = FileHandle.of(bytes(path))) {
            return entry(file, FileNames.text(path), name);
        }
    }

    /// Builds the tar header for an open file.
    ///
    /// @param name the entry's name in the archive
    private static TarEntry entry(FileHandle file, String path, String name) throws IOException {
        FileHandle.Facts facts = file.facts();
        TarEntry.Kind kind = kind(facts.mode());
        return new TarEntry(
                name,
                kind,
                facts.mode() & 07777,
                new TarEntry.Owner(facts.user(), facts.group()),
                facts.modified(),
                facts.isRegular() ? facts.sizeBytes() : 0,
                kind == TarEntry.Kind.SYMBOLIC_LINK ? FileNames.text(file.readLink()) : "",
                new TarEntry.Device(facts.major(), facts.minor()),
                facts.isRegular() ? FileNames.text(FileCapabilities.read(FileNames.bytes(path))) : "");
    }

    /// Returns a path's raw bytes, for system calls.
    private static byte[] bytes(Path file) {
        return FileNames.bytes(FileNames.text(file));
    }

    /// Converts the file type bits of `st_mode` to a tar entry type.
    private static TarEntry.Kind kind(int mode) {
        return switch (mode & 0170000) {
            case 0040000 -> TarEntry.Kind.DIRECTORY;
            case 0120000 -> TarEntry.Kind.SYMBOLIC_LINK;
            case 0020000 -> TarEntry.Kind.CHARACTER_DEVICE;
            case 0060000 -> TarEntry.Kind.BLOCK_DEVICE;
            case S_IFIFO -> TarEntry.Kind.PIPE;
            default -> TarEntry.Kind.FILE;
        };
    }

    /// Writes a file or a directory tree to a tar archive. Skips sockets, as Docker does.
    ///
    /// @param name the top entry's name; if empty, only the directory's content is written
    public static void write(TarWriter tar, Path tree, String name) throws IOException {
        write(tar, tree, name, false);
    }

    /// Writes a directory tree to a tar archive like [#write], but preserves hard links instead of repeating the
    /// content. A busybox image has hundreds of links to one file.
    public static void writeWithHardLinks(TarWriter tar, Path tree, String name) throws IOException {
        write(tar, tree, name, true);
    }

    /// Writes a directory tree to a tar archive, under the entry name `name`. Skips sockets, and the contents of a
    /// root's mounted `/proc`, `/sys` and `/dev`.
    private static void write(TarWriter tar, Path tree, String name, boolean preservesHardLinks) throws IOException {
        String top = FileNames.text(tree);
        Map<List<Long>, String> firstNames = new HashMap<>();
        long device;
        try (FileHandle root = FileHandle.of(bytes(tree))) {
            device = root.inode().device();
        }
        FileTrees.walk(bytes(tree), (path, file) -> {
            String below = path.length == 0 ? "" : "/" + FileNames.text(path);
            String entryName = name.isEmpty() || name.equals("/") ? name + FileNames.text(path) : name + below;
            if (entryName.isEmpty()) {
                return true;
            }
            TarEntry entry = entry(file, top + below, entryName);
            FileHandle.Inode inode = file.inode();
            if (preservesHardLinks && file.facts().isRegular() && inode.links() > 1) {
                String first = firstNames.putIfAbsent(List.of(inode.device(), inode.number()), entryName);
                entry = first == null ? entry : entry.hardLinkTo(first);
            }
            if (entry.kind() != TarEntry.Kind.FILE) {
                tar.add(entry);
            } else if (file.facts().isRegular()) {
                try (InputStream content = file.content()) {
                    tar.add(entry, content);
                }
            }
            // Docker's copy of a running container's root has nothing of the kernel's file systems either.
            boolean isOfKernel = tree.normalize().getParent() == null
                    && List.of("/proc", "/sys", "/dev").contains(below);
            return !isOfKernel || inode.device() == device;
        });
    }

    /// Unpacks an archive into a directory.
    ///
    /// @param replaces whether a directory may replace a file, and a file a directory
    /// @param owner the owner of all unpacked files; if empty, the owners in the archive
    /// @throws ContainersException INVALID if an entry must not replace a file or cannot be unpacked
    public static void unpack(TarReader tar, Path directory, boolean replaces, Optional<TarEntry.Owner> owner)
            throws IOException {
        for (Optional<TarEntry> next = tar.next(); next.isPresent(); next = tar.next()) {
            TarEntry entry = owner.map(next.get()::withOwner).orElse(next.get());
            if (!resolveInside(directory, entry.name()).equals(directory)) {
                unpack(entry, tar.content(), directory, replaces, true);
            }
        }
    }

    /// Resolves an entry's name against the directory, so that `..` cannot escape.
    private static Path resolveInside(Path directory, String name) throws IOException {
        Path root = Path.of("/");
        return directory.resolve(root.relativize(FileNames.path("/" + name).normalize()));
    }

    /// Unpacks one tar entry into a directory, overwriting an existing file. Rejects a FIFO, which could block a
    /// reader.
    ///
    /// @param replaces whether a directory may replace a file, and a file a directory
    /// @throws ContainersException INVALID for a forbidden replacement, a device or a FIFO
    public static void unpack(TarEntry entry, InputStream content, Path directory, boolean replaces)
            throws IOException {
        unpack(entry, content, directory, replaces, false);
    }

    /// Unpacks one tar entry into a directory, and applies the metadata. Rejects device files.
    ///
    /// @param replaces whether a directory may replace a file, and a file a directory
    private static void unpack(
            TarEntry entry, InputStream content, Path directory, boolean replaces, boolean allowsPipes)
            throws IOException {
        Path target = resolveInside(directory, entry.name());
        boolean comesDirectory = entry.kind() == TarEntry.Kind.DIRECTORY;
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            boolean isDirectory = Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS);
            if (comesDirectory != isDirectory && !replaces) {
                throw ContainersException.invalid(
                        comesDirectory
                                ? "cannot overwrite non-directory \"%s\" with directory \"%s\""
                                        .formatted(target, directory)
                                : "cannot overwrite directory \"%s\" with non-directory \"%s\""
                                        .formatted(target, directory));
            }
            if (!isDirectory && entry.kind() == TarEntry.Kind.FILE) {
                replaceFile(entry, content, target);
                return;
            }
            if (!isDirectory || !comesDirectory) {
                FileTrees.delete(bytes(target));
            }
        }
        Path parent = target.getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        switch (entry.kind()) {
            case DIRECTORY -> Files.createDirectories(target);
            case SYMBOLIC_LINK -> Files.createSymbolicLink(target, FileNames.path(entry.link()));
            case HARD_LINK -> Files.createLink(target, resolveInside(directory, entry.link()));
            case FILE -> {
                try (OutputStream out = Files.newOutputStream(
                        target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                    content.transferTo(out);
                }
            }
            case PIPE -> {
                if (!allowsPipes || parent == null) {
                    throw ContainersException.invalid(
                            "pipes cannot be copied: " + FileNames.toDisplayName(entry.name()));
                }
                try (FileHandle holder = FileHandle.of(bytes(parent.toRealPath()))) {
                    holder.createNode(bytes(target), S_IFIFO, 0, 0);
                }
            }
            case CHARACTER_DEVICE, BLOCK_DEVICE ->
                throw ContainersException.invalid(
                        "devices cannot be copied into a container: " + FileNames.toDisplayName(entry.name()));
        }
        applyMetadata(entry, target);
    }

    /// Writes a file beside the one that it replaces, so that a full disk or a broken upload keeps that one.
    private static void replaceFile(TarEntry entry, InputStream content, Path target) throws IOException {
        String name = ".panal-cp-".concat(Long.toHexString(System.nanoTime()));
        Path partial = target.resolveSibling(name);
        try {
            unpack(
                    TarEntry.file(name, entry.mode(), entry.owner(), entry.modified(), 0),
                    content,
                    target.resolveSibling("."),
                    false,
                    false);
            applyMetadata(entry, partial);
            Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /// Applies a tar entry's owner, mode, capabilities and modification time to a file.
    static void applyMetadata(TarEntry entry, Path target) throws IOException {
        if (entry.kind() == TarEntry.Kind.HARD_LINK) {
            return;
        }
        Files.setAttribute(target, "unix:uid", (int) entry.owner().user(), LinkOption.NOFOLLOW_LINKS);
        Files.setAttribute(target, "unix:gid", (int) entry.owner().group(), LinkOption.NOFOLLOW_LINKS);
        if (entry.kind() != TarEntry.Kind.SYMBOLIC_LINK) {
            Files.setAttribute(target, "unix:mode", entry.mode());
            if (!entry.capabilities().isEmpty()) {
                FileCapabilities.write(bytes(target), FileNames.bytes(entry.capabilities()));
            }
        }
        FileHandle.setTimes(bytes(target), entry.modified());
    }
}
