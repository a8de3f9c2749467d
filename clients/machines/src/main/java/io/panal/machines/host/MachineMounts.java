package io.panal.machines.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Decides which of the host's paths a local machine sees through the root overlay, and which paths must be
/// bind-mounted or hidden.
///
/// An overlay's lower layer does not include other mounted file systems.
final class MachineMounts {
    /// The host's root directory, the lower layer of each machine's overlay.
    private static final Path ROOT = Path.of("/");
    /// The directories of programs and libraries, which are bind-mounted if the host keeps the directories on
    /// separate file systems.
    private static final List<Path> SYSTEM_DIRECTORIES = Stream.of(
                    "/usr", "/opt", "/nix", "/bin", "/sbin", "/lib", "/lib64")
            .map(Path::of)
            .toList();
    /// The host's directories that are empty in a machine: secrets, users' files, and the data of other container
    /// engines.
    private static final List<String> HIDDEN = List.of(
            "root",
            "home",
            "media",
            "mnt",
            "srv",
            "boot",
            "etc/containerd",
            "etc/docker",
            "etc/panal",
            "etc/ssh",
            "etc/ssl/private",
            "etc/kubernetes",
            "var/backups",
            "var/lib/containerd",
            "var/lib/docker",
            "var/lib/kubelet",
            "var/lib/libvirt",
            "var/lib/panal",
            "var/lib/panal-machines",
            "var/lib/panal-play",
            "var/log",
            "var/spool",
            "var/tmp");
    /// The paths at which every machine gets a new file system instead of the host's content.
    private static final List<Path> PRIVATE_MOUNT_POINTS =
            Stream.of("/run", "/tmp", "/dev", "/proc", "/sys").map(Path::of).toList();

    /// The host's mount points, deepest first.
    private final List<Path> mountPoints;

    private MachineMounts(List<Path> mountPoints) {
        this.mountPoints = mountPoints;
    }

    /// Reads the host's mount points from `/proc/self/mountinfo`.
    static MachineMounts current() throws IOException {
        return parse(Files.readAllLines(Path.of("/proc/self/mountinfo")));
    }

    static MachineMounts parse(List<String> mountInfo) {
        return new MachineMounts(mountInfo.stream()
                .map(line -> line.split(" ", 6)[4])
                .map(MachineMounts::unescape)
                .map(Path::of)
                .distinct()
                .sorted(Comparator.comparingInt(Path::getNameCount).reversed())
                .toList());
    }

    /// Returns the host directories to hide from a new local machine, relative to the root. These directories
    /// appear empty in the machine. Includes the machines' storage directory, unless already hidden.
    static Set<String> hiddenDirectories(Path storage) throws IOException {
        var hidden = new TreeSet<>(HIDDEN);
        var isHidden = HIDDEN.stream().map(ROOT::resolve).anyMatch(storage::startsWith)
                || PRIVATE_MOUNT_POINTS.stream().anyMatch(storage::startsWith);
        if (!isHidden) {
            hidden.add(ROOT.relativize(outermostPrivate(storage)).toString());
        }
        return hidden;
    }

    /// Returns the host directory to hide from a machine, so that the machine cannot read the keys in machine
    /// storage directories. The result is the outermost private (not world-readable) ancestor of `storage`, which
    /// may hold other storage directories, or else `storage` itself.
    private static Path outermostPrivate(Path storage) throws IOException {
        var path = ROOT;
        for (var name : storage) {
            path = path.resolve(name);
            if (Files.exists(path) && !Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ)) {
                break;
            }
        }
        return path;
    }

    /// Returns the host paths that a local machine needs as read-only bind mounts at the same location. These are
    /// the desired paths that the machine's overlayfs root does not show, and the system directories that are
    /// separate mounts. Paths inside other returned paths are omitted.
    List<Path> pathsToBindMount(List<Path> desired, Path storage) throws IOException {
        var bind = new TreeSet<Path>();
        for (var path : desired) {
            if (Files.exists(path)) {
                var real = path.toRealPath();
                if (!isVisibleThroughOverlay(real, storage)) {
                    bind.add(real);
                }
            }
        }
        mountPoints.stream()
                .filter(point -> SYSTEM_DIRECTORIES.stream().anyMatch(point::startsWith))
                .forEach(bind::add);
        return bind.stream()
                .filter(path -> bind.stream().noneMatch(other -> !other.equals(path) && path.startsWith(other)))
                .toList();
    }

    /// Returns whether a machine sees a host path without a bind mount. The path must be on the root file system
    /// and not hidden.
    private boolean isVisibleThroughOverlay(Path path, Path storage) throws IOException {
        var hides =
                Stream.concat(hiddenDirectories(storage).stream().map(ROOT::resolve), PRIVATE_MOUNT_POINTS.stream());
        return mountPointOf(path).equals(ROOT) && hides.noneMatch(path::startsWith);
    }

    private Path mountPointOf(Path path) {
        return mountPoints.stream().filter(path::startsWith).findFirst().orElse(ROOT);
    }

    /// Decodes a path from `mountinfo`, where the kernel writes space, tab, newline and backslash as octal
    /// escapes.
    private static String unescape(String text) {
        return text.replace("\\040", " ")
                .replace("\\011", "\t")
                .replace("\\012", "\n")
                .replace("\\134", "\\");
    }
}
