package io.panal.kernel.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A snapshot of a process's mounts, from `mountinfo` in proc(5). Reading the table accesses none of the mounted
/// file systems.
public record MountTable(List<Mount> mounts) {
    /// The kernel's list of this process's mounts.
    private static final Path FILE = Path.of("/proc/self/mountinfo");

    public MountTable {
        mounts = List.copyOf(mounts);
    }

    /// One entry of the mount table.
    ///
    /// @param mountPoint the path at which the file system is mounted
    /// @param type the type of the file system, such as `ext4` or `fuse.rclone`
    /// @param isShared whether new mounts below this mount propagate to other mounts (`shared:`)
    /// @param receivesPropagation whether this mount is a slave that receives new mounts from elsewhere
    ///     (`master:`)
    /// @param device the device number of the file system, such as `98:0`
    /// @param root the directory of the file system that appears at the mount point
    public record Mount(
            Path mountPoint, String type, boolean isShared, boolean receivesPropagation, String device, Path root) {
        /// Parses a line of `mountinfo`, such as `36 35 98:0 /root /place options [shared:1] [master:2] - type
        /// source options`.
        static Mount parse(String line) {
            String[] fields = line.split(" ", -1);
            List<String> marks = Stream.of(fields)
                    .skip(6)
                    .takeWhile(field -> !field.equals("-"))
                    .toList();
            return new Mount(
                    unescapePath(fields[4]),
                    fields[7 + marks.size()],
                    marks.stream().anyMatch(mark -> mark.startsWith("shared:")),
                    marks.stream().anyMatch(mark -> mark.startsWith("master:")),
                    fields[2],
                    unescapePath(fields[3]));
        }

        private static Path unescapePath(String field) {
            return Path.of(field.replace("\\040", " ")
                    .replace("\\011", "\t")
                    .replace("\\012", "\n")
                    .replace("\\134", "\\"));
        }
    }

    /// Reads this process's current mounts from `/proc/self/mountinfo`.
    public static MountTable read() throws IOException {
        return read(FILE);
    }

    /// Reads the mount table of any process.
    ///
    /// @param file the process's `mountinfo` file
    public static MountTable read(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        return new MountTable(Stream.of(text.split("\n"))
                .filter(line -> !line.isEmpty())
                .map(Mount::parse)
                .toList());
    }

    /// Returns the mount that contains a path. The last mount at a mount point hides earlier mounts.
    ///
    /// @param path an absolute path without symlinks
    public Optional<Mount> findMountOf(Path path) {
        return mounts.stream()
                .filter(mount -> path.startsWith(mount.mountPoint()))
                .reduce((one, other) ->
                        one.mountPoint().getNameCount() > other.mountPoint().getNameCount() ? one : other);
    }
}
