package io.panal.kernel.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Tells whether two processes mean the same file by a path. Equal host names or contents would not prove it.
public final class PathIdentity {
    private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");

    private PathIdentity() {}

    /// The running kernel, and the device and inode of the path. For a path that does not exist yet, they are those
    /// of the nearest directory above it.
    ///
    /// @param path absolute
    public static String of(Path path) throws IOException {
        Path there = path;
        while (there.getParent() != null && !Files.exists(there)) {
            there = there.getParent();
        }
        return "%s %s %s %s"
                .formatted(
                        Files.readString(BOOT).strip(),
                        Files.getAttribute(there, "unix:dev"),
                        Files.getAttribute(there, "unix:ino"),
                        there);
    }
}
