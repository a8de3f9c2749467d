package io.panal.kernel.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Lets two processes verify that a path refers to the same file for both. Equal host names or contents would not
/// prove that.
public final class PathIdentity {
    /// The kernel's random id of the current boot, which distinguishes hosts with equal inode numbers.
    private static final Path BOOT_ID_FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private PathIdentity() {}

    /// Returns a string that identifies a file by the kernel's boot id, the device, the inode and the path. For a
    /// path that does not exist yet, identifies the nearest existing parent directory.
    ///
    /// @param path an absolute path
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
