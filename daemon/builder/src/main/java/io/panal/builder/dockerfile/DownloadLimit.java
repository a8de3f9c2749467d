package io.panal.builder.dockerfile;

import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Limits the size and duration of one download of a build, because a server could send without end.
final class DownloadLimit {
    /// The longest time that a download may receive no data.
    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    private static final long DOWNLOAD_BYTES_MAX = 20L << 30;
    /// The free disk space below which a download fails.
    private static final long FREE_DISK_BYTES_MIN = 1L << 30;
    /// The default limit on the total duration of one download.
    private static final Duration TIMEOUT = Duration.ofHours(1);

    /// The URL or name of the download, for error messages.
    private final String address;
    private final long maxBytes;
    /// The total time allowed for the download, kept for the error message.
    private final Duration timeout;
    private final Deadline deadline;

    DownloadLimit(String address, long maxBytes, Duration timeout) {
        this.address = address;
        this.maxBytes = maxBytes;
        this.timeout = timeout;
        this.deadline = Deadline.after(timeout);
    }

    /// Returns the default limits for a download that starts now: 20 GiB and one hour.
    static DownloadLimit of(String address) {
        return new DownloadLimit(address, DOWNLOAD_BYTES_MAX, TIMEOUT);
    }

    /// Fails the download if the size limit or the deadline is exceeded.
    ///
    /// @param bytes the number of bytes received so far
    void check(long bytes) throws BuildException {
        if (bytes > maxBytes) {
            throw new BuildException(
                    "%s is too large: a build fetches at most %d MiB".formatted(address, maxBytes >> 20));
        }
        if (deadline.isOver()) {
            throw new BuildException(
                    "%s takes too long: a build waits for at most %d s".formatted(address, timeout.toSeconds()));
        }
    }

    /// Fails the download if the disk has less than 1 GiB free.
    ///
    /// @param file the file or directory being written
    void checkFreeSpace(Path file) throws IOException {
        if (Files.getFileStore(file).getUsableSpace() < FREE_DISK_BYTES_MIN) {
            throw new BuildException("%s does not fit on this host's disk: a build leaves at least %d MiB free"
                    .formatted(address, FREE_DISK_BYTES_MIN >> 20));
        }
    }
}
