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

/// The files of blobs that have not arrived completely. A pull continues its file, which is named after the digest.
/// Safe for concurrent use.
final class PartialBlobs {
    /// Prefix of files whose digest is not known, so that nobody can continue them.
    private static final String UNKNOWN_DIGEST_PREFIX = "layer-";

    private static final Duration RETENTION = Duration.ofDays(1);

    private final Path directory;
    private final Set<Path> inUse = new HashSet<>();

    /// Deletes the files that nobody can continue, or has continued within a day.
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

    private static boolean isResumable(Path file) {
        return !String.valueOf(file.getFileName()).startsWith(UNKNOWN_DIGEST_PREFIX);
    }

    private List<Path> files() throws IOException {
        return Directories.listIfPresent(directory);
    }

    /// The file for a blob, until it is released. It may contain the blob's beginning.
    synchronized Path acquire(String digest) {
        Path file = directory.resolve(digest.replace(':', '-'));
        inUse.add(file);
        return file;
    }

    /// The file for a blob with an unknown digest. It is deleted when it is released.
    Path acquireTemporary() {
        return acquire(UNKNOWN_DIGEST_PREFIX + UUID.randomUUID());
    }

    synchronized void release(Path file) throws IOException {
        inUse.remove(file);
        if (!isResumable(file)) {
            Files.deleteIfExists(file);
        }
    }

    /// Deletes all files that are not in use.
    ///
    /// @return their size in bytes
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

    long sizeBytes() throws IOException {
        return FileTrees.sizeBytes(directory);
    }
}
