package io.panal.proxy.haproxy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/// Rotates and reads the access log, the file to which HAProxy appends a line for each request, even while no
/// daemon runs.
record AccessLog(Path file) {
    /// The file size above which the log is rotated.
    private static final long BYTES_MAX = 20 << 20;

    /// Limits how much [#tail] reads from the end of each log file: about a thousand typical lines.
    private static final int TAIL_BYTES = 256 << 10;

    /// Matches the timestamp that begins a request's line, to filter out the notices that HAProxy writes to the
    /// same file.
    private static final Pattern REQUEST_LINE = Pattern.compile("^[0-9-]{10}T[0-9:]{8}Z ");

    /// Matches the last field of a log line, the wait time. Only [TrafficCounter] needs the field, so users do not
    /// see it.
    private static final Pattern WAIT_TIME_FIELD = Pattern.compile("(?<= [A-Za-z-]{2}) -?[0-9]+$");

    /// Creates the log's directory with access for the owner only, and returns the path of the log file.
    Path createDirectory() throws IOException {
        Path directory = Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        return file;
    }

    private Path rotatedFile() {
        return file.resolveSibling(file.getFileName() + ".1");
    }

    /// Moves the log's content to the file with the suffix `.1` if the log exceeds [#BYTES_MAX].
    ///
    /// The writing process keeps the file open, so the file is copied and then truncated. Lines that are written
    /// between both steps are lost.
    ///
    /// @return whether the file was truncated
    boolean rotate() throws IOException {
        if (Files.exists(file) && Files.size(file) > BYTES_MAX) {
            try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                try {
                    Files.copy(file, rotatedFile(), StandardCopyOption.REPLACE_EXISTING);
                } finally {
                    channel.truncate(0);
                }
            }
            return true;
        }
        return false;
    }

    /// Returns at most the last `count` request lines of the rotated and the current log file, oldest first.
    List<String> tail(int count) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path part : List.of(rotatedFile(), file)) {
            if (count > 0 && Files.exists(part)) {
                try (InputStream in = Files.newInputStream(part)) {
                    long skipped = in.skip(Math.max(0, Files.size(part) - TAIL_BYTES));
                    new String(in.readNBytes(TAIL_BYTES), StandardCharsets.UTF_8)
                            .lines()
                            .skip(skipped > 0 ? 1 : 0)
                            .filter(REQUEST_LINE.asPredicate())
                            .map(line -> WAIT_TIME_FIELD.matcher(line).replaceFirst(""))
                            .forEach(lines::add);
                }
            }
        }
        return List.copyOf(lines.subList(Math.max(0, lines.size() - count), lines.size()));
    }
}
