package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// The limit of open files and sockets of this process.
public final class OpenFileLimit {
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final String OPEN_FILES_ROW = "Max open files";

    private OpenFileLimit() {}

    /// The current limit (`RLIMIT_NOFILE`). The JVM has raised it to the maximum at its start.
    public static long read() throws IOException {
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
