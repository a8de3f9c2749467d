package io.panal.containers.lifecycle;

import io.panal.images.archive.FileNames;
import io.panal.images.archive.ListBudget;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.KernelException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The files that a container has written over its image, read from the layers' directories.
///
/// Source: the kernel's `Documentation/filesystems/overlayfs.rst`: a device 0/0 marks a deleted file.
///
/// @param upper the directory with the container's changes
/// @param lower the directories of its image's layers, topmost first
record WritableLayer(Path upper, List<Path> lower) {
    private static final int CHARACTER_DEVICE = 0020000;
    private static final int FILE_TYPE_MASK = 0170000;
    /// Files that Panal creates for the runtime at each start. dockerd keeps them in a layer of their own.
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

    /// The changes by path, including the directories above each changed file, as `docker diff` lists them.
    List<FileChange> changes() throws IOException {
        try (var budget = new ListBudget()) {
            return changes(budget);
        }
    }

    private List<FileChange> changes(ListBudget budget) throws IOException {
        Map<String, FileChange.Kind> found = new TreeMap<>();
        FileTrees.walk(FileNames.bytes(upper.toString()), (path, file) -> {
            String name = "/" + FileNames.text(path);
            if (path.length > 0 && !RUNTIME_PATHS.contains(name)) {
                // The name is copied for the list of parents, the result and the answer.
                budget.spend(name, name, name, name);
                found.put(name, kind(path, file.facts()));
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

    /// The size of all files in the layer.
    long sizeBytes() throws IOException {
        return FileTrees.sizeBytes(upper);
    }

    /// Makes the directories of a new layer survive a power failure; containerd flushes only its record of them.
    void flushDirectories() throws IOException {
        DurableFile.flush(upper.resolveSibling(""));
    }

    /// Hides the image's `/dev` if that is no directory, as dockerd's own layer does: runc expects one there.
    void ensureDevDirectory() throws IOException {
        if (findInImage(FileNames.bytes("dev"))
                .filter(facts -> !facts.isDirectory())
                .isPresent()) {
            Files.createDirectory(upper.resolve("dev"));
        }
    }

    private FileChange.Kind kind(byte[] path, FileHandle.Facts facts) throws IOException {
        if (isWhiteout(facts)) {
            return FileChange.Kind.DELETED;
        }
        return findInImage(path).isPresent() ? FileChange.Kind.MODIFIED : FileChange.Kind.ADDED;
    }

    /// The image's file at a path without links.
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

    private static boolean isWhiteout(FileHandle.Facts facts) {
        return (facts.mode() & FILE_TYPE_MASK) == CHARACTER_DEVICE && facts.major() == 0 && facts.minor() == 0;
    }
}
