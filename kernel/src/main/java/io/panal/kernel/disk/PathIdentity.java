package io.panal.kernel.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Tells whether two processes mean the same file by a path. Equal host names or contents would not prove it.
public final class PathIdentity {
    private static final Path BOOT_ID_FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private PathIdentity() {}

    /// The running kernel, and the device and inode of the path. For a path that does not exist yet, they are those
    /// of the nearest directory above it.
    ///
    /// @param path absolute
    public static String of(Path path) throws IOException {
        Path existingPath = path;
        while (existingPath.getParent() != null && !Files.exists(existingPath)) {
            existingPath = existingPath.getParent();
        }
        return "%s %s %s %s"
                .formatted(
                        Files.readString(BOOT_ID_FILE).strip(),
                        Files.getAttribute(existingPath, "unix:dev"),
                        Files.getAttribute(existingPath, "unix:ino"),
                        existingPath);
    }
}
