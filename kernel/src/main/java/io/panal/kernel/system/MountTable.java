package io.panal.kernel.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// This process's mounts at one moment, from `mountinfo` in proc(5). Reading it asks no file system.
public record MountTable(List<Mount> mounts) {
    private static final Path FILE = Path.of("/proc/self/mountinfo");

    public MountTable {
        mounts = List.copyOf(mounts);
    }

    /// @param type the type of the file system, such as `ext4` or `fuse.rclone`
    /// @param isShared whether new mounts there also appear elsewhere
    /// @param receivesPropagation whether new mounts elsewhere also appear there
    /// @param device the number of the file system, such as `98:0`
    /// @param root the directory of that file system which the mount shows
    public record Mount(Path mountPoint, String type, boolean isShared, boolean receivesPropagation, String device, Path root) {
        /// Reads a line such as `36 35 98:0 /root /place options [shared:1] [master:2] - type source options`.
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

    public static MountTable read() throws IOException {
        return read(FILE);
    }

    /// @param file the `mountinfo` of any process
    public static MountTable read(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        return new MountTable(Stream.of(text.split("\n"))
                .filter(line -> !line.isEmpty())
                .map(Mount::parse)
                .toList());
    }

    /// The mount on which a path lies. The last mount at a place hides the earlier ones.
    ///
    /// @param path absolute, and without links
    public Optional<Mount> findMountOf(Path path) {
        return mounts.stream()
                .filter(mount -> path.startsWith(mount.mountPoint()))
                .reduce((one, other) ->
                        one.mountPoint().getNameCount() > other.mountPoint().getNameCount() ? one : other);
    }
}
