package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Reads this process's limit of open files and sockets.
public final class OpenFileLimit {
    /// The kernel's table of this process's resource limits.
    private static final Path LIMITS = Path.of("/proc/self/limits");
    /// The label of the row for `RLIMIT_NOFILE` in `/proc/self/limits`.
    private static final String OPEN_FILES_ROW = "Max open files";

    private OpenFileLimit() {}

    /// Returns the current limit of open descriptors (`RLIMIT_NOFILE`), or `Long.MAX_VALUE` if unlimited. The JVM
    /// raises the limit to the maximum at startup.
    public static long read() throws IOException {
        if (!Files.exists(LIMITS)) {
            // Only Linux has this file, and the dashboard also runs on laptops.
            return Long.MAX_VALUE;
        }
        try (Stream<String> rows = Files.lines(LIMITS)) {
            return rows.filter(row -> row.startsWith(OPEN_FILES_ROW))
                    .map(row -> row.substring(OPEN_FILES_ROW.length()).strip().split(" ", 2)[0])
                    .filter(limit -> limit.matches("[0-9]{1,18}"))
                    .mapToLong(Long::parseLong)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
        }
    }
}
