package io.panal.builder.dockerfile;

import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Limits the size and duration of one download of a build, because a server could send without end.
final class DownloadLimit {
    /// The longest time without new bytes.
    static final Duration SILENCE_LIMIT = Duration.ofMinutes(1);

    private static final long MOST_BYTES = 20L << 30;
    private static final long LEAST_FREE_BYTES = 1L << 30;
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private final String address;
    private final long mostBytes;
    private final Duration longest;
    private final Deadline deadline;

    DownloadLimit(String address, long mostBytes, Duration longest) {
        this.address = address;
        this.mostBytes = mostBytes;
        this.longest = longest;
        this.deadline = Deadline.after(longest);
    }

    /// The default limits; the time starts now.
    static DownloadLimit of(String address) {
        return new DownloadLimit(address, MOST_BYTES, TIMEOUT);
    }

    /// @param bytes number of bytes so far
    void check(long bytes) throws BuildException {
        if (bytes > mostBytes) {
            throw new BuildException(
                    "%s is too large: a build fetches at most %d MiB".formatted(address, mostBytes >> 20));
        }
        if (deadline.isOver()) {
            throw new BuildException(
                    "%s takes too long: a build waits for at most %d s".formatted(address, longest.toSeconds()));
        }
    }

    /// @param file the file or directory to write to
    void checkFreeSpace(Path file) throws IOException {
        if (Files.getFileStore(file).getUsableSpace() < LEAST_FREE_BYTES) {
            throw new BuildException("%s does not fit on this host's disk: a build leaves at least %d MiB free"
                    .formatted(address, LEAST_FREE_BYTES >> 20));
        }
    }
}
