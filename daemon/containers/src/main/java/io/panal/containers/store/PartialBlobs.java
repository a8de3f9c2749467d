package io.panal.containers.store;

import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/// Keeps the files of incompletely downloaded blobs, named after the digest, so that a pull can resume.
/// Thread-safe.
final class PartialBlobs {
    /// The file name prefix of blobs whose digest is not known yet, and which therefore cannot be resumed.
    private static final String UNKNOWN_DIGEST_PREFIX = "layer-";

    /// The age above which an unfinished download is deleted at the daemon's start.
    private static final Duration RETENTION = Duration.ofDays(1);

    /// The directory of the incompletely downloaded blobs.
    private final Path directory;
    /// The files currently being written, which must not be pruned.
    private final Set<Path> inUse = new HashSet<>();

    /// Opens the directory, and deletes the files that cannot be resumed or have not changed for a day.
    PartialBlobs(Path directory) throws IOException {
        this.directory = directory;
        Instant oldest = Instant.now().minus(RETENTION);
        for (Path file : files()) {
            if (!isResumable(file)
                    || Files.getLastModifiedTime(file).toInstant().isBefore(oldest)) {
                Files.delete(file);
            }
        }
    }

    /// Returns whether a partial download is named after a digest, so that a later pull can continue the file.
    private static boolean isResumable(Path file) {
        return !String.valueOf(file.getFileName()).startsWith(UNKNOWN_DIGEST_PREFIX);
    }

    /// Lists the files of all incomplete downloads.
    private List<Path> files() throws IOException {
        return Directories.listIfPresent(directory);
    }

    /// Reserves a blob's file until [#release]. The file may already contain the blob's beginning.
    synchronized Path acquire(String digest) {
        Path file = directory.resolve(digest.replace(':', '-'));
        inUse.add(file);
        return file;
    }

    /// Reserves a file for a blob with an unknown digest. [#release] deletes the file.
    Path acquireTemporary() {
        return acquire(UNKNOWN_DIGEST_PREFIX + UUID.randomUUID());
    }

    /// Ends the reservation of a partial blob's file, and deletes the file unless the download can be resumed.
    synchronized void release(Path file) throws IOException {
        inUse.remove(file);
        if (!isResumable(file)) {
            Files.deleteIfExists(file);
        }
    }

    /// Deletes all partial blobs that are not being written.
    ///
    /// @return the number of bytes freed
    synchronized long prune() throws IOException {
        long bytes = 0;
        for (Path file : files()) {
            if (!inUse.contains(file)) {
                bytes += Files.size(file);
                Files.delete(file);
            }
        }
        return bytes;
    }

    /// Returns the total size of all incomplete downloads on disk.
    long sizeBytes() throws IOException {
        return FileTrees.sizeBytes(directory);
    }
}
