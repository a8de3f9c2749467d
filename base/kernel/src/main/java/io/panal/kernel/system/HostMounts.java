package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Mounts and unmounts file systems in this process's mount namespace.
public final class HostMounts {
    private static final Path MOUNTINFO = Path.of("/proc/self/mountinfo");
    /// The index of the mount point among the fields of a `mountinfo` line.
    private static final int MOUNT_POINT_FIELD = 4;
    /// The interval at which the mount table is checked while an unmount call blocks.
    private static final Duration DETACH_POLL_INTERVAL = Duration.ofMillis(200);

    /// The mount(2) flag `MS_RDONLY`.
    private static final long READ_ONLY = 1;
    /// The mount(2) flag `MS_REMOUNT`, which changes the flags of an existing mount.
    private static final long REMOUNT = 32;
    /// The mount(2) flag `MS_BIND`, which creates a bind mount.
    private static final long BIND = 4096;
    /// The mount(2) flag `MS_REC`, which includes submounts.
    private static final long RECURSIVE = 16384;

    /// The options of mount(8) that the kernel takes as flag bits. Options that only disable such a flag are in
    /// [#DEFAULTS].
    ///
    /// Source: `linux/mount.h`.
    private static final Map<String, Long> FLAGS_BY_OPTION = Map.ofEntries(
            Map.entry("ro", READ_ONLY),
            Map.entry("nosuid", 2L),
            Map.entry("nodev", 4L),
            Map.entry("noexec", 8L),
            Map.entry("sync", 16L),
            Map.entry("mand", 64L),
            Map.entry("dirsync", 128L),
            Map.entry("nosymfollow", 256L),
            Map.entry("noatime", 1024L),
            Map.entry("nodiratime", 2048L),
            Map.entry("bind", BIND),
            Map.entry("rbind", BIND | RECURSIVE),
            Map.entry("relatime", 1L << 21),
            Map.entry("strictatime", 1L << 24));

    /// The flag bits of the mount(8) options that set the propagation, which the kernel can change only on an
    /// existing mount.
    private static final Map<String, Long> PROPAGATIONS = Map.of(
            "unbindable",
            1L << 17,
            "runbindable",
            (1L << 17) | RECURSIVE,
            "private",
            1L << 18,
            "rprivate",
            (1L << 18) | RECURSIVE,
            "slave",
            1L << 19,
            "rslave",
            (1L << 19) | RECURSIVE,
            "shared",
            1L << 20,
            "rshared",
            (1L << 20) | RECURSIVE);

    /// The options of mount(8) that only restate a default, and are ignored.
    private static final List<String> DEFAULTS = List.of(
            "defaults",
            "rw",
            "suid",
            "dev",
            "exec",
            "async",
            "nomand",
            "atime",
            "diratime",
            "norelatime",
            "nostrictatime");

    private HostMounts() {}

    /// Mounts a file system with mount(2), without the helper programs of mount(8), so that the options appear in
    /// no process list.
    ///
    /// @param options the options in the syntax of mount(8); options that are not generic flags are passed to the
    ///     file system
    public static void mount(String type, String source, Path target, List<String> options) throws IOException {
        long bits = 0;
        long propagation = 0;
        List<String> ofFileSystem = new ArrayList<>();
        for (String option : options) {
            if (FLAGS_BY_OPTION.containsKey(option)) {
                bits |= FLAGS_BY_OPTION.getOrDefault(option, 0L);
            } else if (PROPAGATIONS.containsKey(option)) {
                propagation = PROPAGATIONS.getOrDefault(option, 0L);
            } else if (!DEFAULTS.contains(option) && !option.isEmpty()) {
                ofFileSystem.add(option);
            }
        }
        SystemCalls.mount(source, target, type, bits, String.join(",", ofFileSystem));
        if ((bits & BIND) != 0 && (bits & ~(BIND | RECURSIVE)) != 0) {
            // A bind mount ignores other flags until it is remounted.
            SystemCalls.mount("none", target, "none", (bits | REMOUNT) & ~RECURSIVE, "");
        }
        if (propagation != 0) {
            SystemCalls.mount("none", target, "none", propagation, "");
        }
    }

    /// Mounts the union of several directories as a read-only overlay.
    ///
    /// @param directories the layers, topmost first; may be empty
    public static void mountLayers(List<Path> directories, Path target) throws IOException {
        if (directories.size() < 2) {
            // The kernel's overlay needs at least two directories.
            String source =
                    directories.isEmpty() ? "tmpfs" : directories.getFirst().toString();
            String type = directories.isEmpty() ? "tmpfs" : "none";
            mount(type, source, target, List.of(directories.isEmpty() ? "ro" : "bind", "ro"));
            return;
        }
        List<FileHandle> open = new ArrayList<>();
        try {
            for (Path directory : directories) {
                open.add(FileHandle.resolveInRoot(directory, "."));
            }
            // The kernel accepts options of at most one page (4 KiB), and the paths of many layers are
            // longer.
            String lower = open.stream().map(layer -> layer.path().toString()).collect(Collectors.joining(":"));
            SystemCalls.mount("overlay", target, "overlay", READ_ONLY, "lowerdir=" + lower);
        } finally {
            for (FileHandle layer : open) {
                layer.close();
            }
        }
    }

    /// Bind-mounts a file or directory from inside `directory` onto a target, which is created. Rejects a symlink
    /// that leads out of `directory`.
    ///
    /// @param subpath the source's path relative to `directory`
    public static void bindBelow(Path directory, String subpath, Path target) throws IOException {
        try (FileHandle found = FileHandle.resolveBeneath(directory, subpath)) {
            if (found.facts().isDirectory()) {
                Files.createDirectories(target);
            } else if (!Files.exists(target)) {
                Files.createDirectories(target.getParent());
                Files.createFile(target);
            }
            SystemCalls.mount(found.path().toString(), target, "none", BIND | RECURSIVE, "");
        } catch (KernelException refused) {
            refused.rethrowUnless(KernelException.EXDEV);
            throw new IOException("path concatenation escapes the base directory: a symbolic link leads out", refused);
        }
    }

    /// Returns whether `target` itself is a mount point, according to `/proc/self/mountinfo`.
    public static boolean isMounted(Path target) throws IOException {
        return countMounts(target) > 0;
    }

    /// Counts the mounts that are stacked on exactly the path `target`.
    private static long countMounts(Path target) throws IOException {
        // The kernel's table has blanks and backslashes as octal numbers.
        String place = target.toString()
                .replace("\\", "\\134")
                .replace(" ", "\\040")
                .replace("\t", "\\011")
                .replace("\n", "\\012");
        try (Stream<String> lines = Files.lines(MOUNTINFO)) {
            return lines.filter(line -> line.split(" ", MOUNT_POINT_FIELD + 2)[MOUNT_POINT_FIELD].equals(place))
                    .count();
        }
    }

    /// Unmounts everything at `target`, and returns as soon as the mounts have left the mount table.
    ///
    /// Does not wait for the system call to end: even a lazy umount(2) shuts the file system down, which can wait
    /// indefinitely for a server.
    public static void detach(Path target) throws IOException {
        for (long count = countMounts(target); count > 0; count = countMounts(target)) {
            var call = BlockingCall.start("unmount", () -> SystemCalls.unmount(target));
            boolean isDetached = false;
            while (!isDetached) {
                isDetached = call.awaitUninterruptibly(DETACH_POLL_INTERVAL) || countMounts(target) < count;
            }
            call.rethrowFailure();
        }
    }

    /// Unmounts everything that is mounted at `target`, and waits until each system call has returned.
    public static void unmount(Path target) throws IOException {
        while (isMounted(target)) {
            // The kernel may wait for the file system's server, which would hold a carrier of virtual threads.
            boolean _ = SingleUseThread.run(() -> {
                SystemCalls.unmount(target);
                return true;
            });
        }
    }
}
