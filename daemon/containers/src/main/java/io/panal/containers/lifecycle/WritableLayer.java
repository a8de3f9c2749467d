package io.panal.containers.lifecycle;

import io.panal.images.archive.FileNames;
import io.panal.images.archive.ListBudget;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.ExtendedAttributes;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.KernelException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Inspects a container's writable layer directly in the overlayfs directories.
///
/// Source: the kernel's `Documentation/filesystems/overlayfs.rst`: a device 0/0 (whiteout) marks a deleted file.
///
/// @param upper the directory with the container's changes
/// @param lower the directories of the image's layers, topmost first
record WritableLayer(Path upper, List<Path> lower) {
    /// The file type `S_IFCHR`, which overlayfs uses for whiteouts.
    private static final int CHARACTER_DEVICE = 0020000;
    /// The file type bits of `st_mode` (`S_IFMT`).
    private static final int FILE_TYPE_MASK = 0170000;
    /// The paths that are created for the runtime at each start, and so do not count as changes. dockerd keeps
    /// these paths in a separate layer.
    private static final Set<String> RUNTIME_PATHS = Set.of(
            "/.dockerenv",
            "/dev",
            "/dev/console",
            "/dev/pts",
            "/dev/shm",
            "/dev/mqueue",
            "/etc/hostname",
            "/etc/hosts",
            "/etc/mtab",
            "/etc/resolv.conf",
            "/proc",
            "/sys",
            "/sys/fs",
            "/sys/fs/cgroup");

    /// Returns the changed files and their parent directories, sorted by path, as for `docker diff`.
    List<FileChange> changes() throws IOException {
        try (var budget = new ListBudget()) {
            return changes(budget);
        }
    }

    /// Lists the files that the container has added, modified or deleted.
    ///
    /// @param budget the limit on the list's memory
    private List<FileChange> changes(ListBudget budget) throws IOException {
        Map<String, FileChange.Kind> found = new TreeMap<>();
        Set<String> replaced = new HashSet<>();
        FileTrees.walk(FileNames.bytes(upper.toString()), (path, file) -> {
            String name = "/" + FileNames.text(path);
            if (path.length > 0 && !RUNTIME_PATHS.contains(name)) {
                // The name is copied for the list of parents, the result and the response.
                budget.spend(name, name, name, name);
                found.put(name, kind(path, file.facts()));
                if (file.facts().isDirectory()
                        && (replaced.contains(name.substring(0, name.lastIndexOf('/'))) || isOpaque(file))) {
                    replaced.add(name);
                    // The walk goes on to the entries that the new directory has, and corrects their kind.
                    for (String hidden : listInImage(path)) {
                        budget.spend(hidden, hidden, hidden, hidden);
                        found.put(hidden, FileChange.Kind.DELETED);
                    }
                }
            }
            return true;
        });
        // `/etc` does not count as changed if it only contains files that Panal has created.
        Set<String> parents = new HashSet<>();
        found.keySet().forEach(name -> parents.add(name.substring(0, name.lastIndexOf('/'))));
        return found.entrySet().stream()
                .filter(one -> !one.getKey().equals("/etc") || parents.contains("/etc"))
                .map(one -> new FileChange(FileNames.toDisplayName(one.getKey()), one.getValue()))
                .toList();
    }

    /// Returns the total size of the files in the writable layer.
    long sizeBytes() throws IOException {
        return FileTrees.sizeBytes(upper);
    }

    /// Fsyncs a new layer's directories against a power failure, because containerd flushes only its own record.
    void flushDirectories() throws IOException {
        DurableFile.flush(upper.resolveSibling(""));
    }

    /// Creates a `/dev` directory in the writable layer if the image's `/dev` is a file or symlink. runc expects a
    /// directory; dockerd's own layer does the same.
    void ensureDevDirectory() throws IOException {
        if (findInImage(FileNames.bytes("dev"))
                .filter(facts -> !facts.isDirectory())
                .isPresent()) {
            Files.createDirectory(upper.resolve("dev"));
        }
    }

    /// Classifies a file in the writable layer as deleted, modified or added, relative to the image.
    private FileChange.Kind kind(byte[] path, FileHandle.Facts facts) throws IOException {
        if (isWhiteout(facts)) {
            return FileChange.Kind.DELETED;
        }
        return findInImage(path).isPresent() ? FileChange.Kind.MODIFIED : FileChange.Kind.ADDED;
    }

    /// Returns the metadata of the image's file at a path without symlinks; empty if the file is missing or
    /// deleted by a layer.
    private Optional<FileHandle.Facts> findInImage(byte[] path) throws IOException {
        for (Path layer : lower) {
            try (FileHandle top = FileHandle.resolveInRoot(layer, "/");
                    FileHandle file = top.resolveNoFollow(path)) {
                return Optional.of(file.facts()).filter(facts -> !isWhiteout(facts));
            } catch (KernelException refused) {
                // Anything but a directory on the way hides the layers below.
                if (refused.error() != KernelException.ENOENT) {
                    break;
                }
            }
        }
        return Optional.empty();
    }

    /// Returns the absolute paths of the entries that the image has in a directory.
    private Set<String> listInImage(byte[] directory) throws IOException {
        Set<String> paths = new HashSet<>();
        for (Path layer : lower) {
            try (FileHandle top = FileHandle.resolveInRoot(layer, "/");
                    FileHandle file = top.resolveNoFollow(directory)) {
                if (!file.facts().isDirectory()) {
                    break;
                }
                for (Path entry : Directories.list(file.path())) {
                    String path = FileNames.text(directory) + "/"
                            + FileNames.text(file.path().relativize(entry));
                    if (findInImage(FileNames.bytes(path)).isPresent()) {
                        paths.add("/" + path);
                    }
                }
                if (isOpaque(file)) {
                    break;
                }
            } catch (KernelException refused) {
                if (refused.error() != KernelException.ENOENT) {
                    break;
                }
            }
        }
        return paths;
    }

    /// Returns whether a directory was deleted and created again, so that it hides the layers below.
    private static boolean isOpaque(FileHandle directory) throws KernelException {
        return Arrays.equals(ExtendedAttributes.of(directory).get("trusted.overlay.opaque"), new byte[] {'y'});
    }

    /// Returns whether the file is overlayfs's deletion marker, the character device 0/0.
    private static boolean isWhiteout(FileHandle.Facts facts) {
        return (facts.mode() & FILE_TYPE_MASK) == CHARACTER_DEVICE && facts.major() == 0 && facts.minor() == 0;
    }
}
