package io.panal.containers.store;

import io.panal.containers.plan.ContainersException;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/// The images that the daemon has pulled by itself and may remove again, with the time of their last use.
///
/// Each has an empty file, whose time is that of its last use. An image without a file is its user's, so a lost
/// file loses no image. Safe for concurrent use.
public final class CachedImages {
    private final Path directory;

    /// The times of last use, by the digest of the manifest or index.
    private final Map<String, Instant> lastUses = new HashMap<>();

    CachedImages(Path directory) throws IOException {
        this.directory = directory;
        for (Path file : Directories.listIfPresent(directory)) {
            lastUses.put(
                    String.valueOf(file.getFileName()).replace('-', ':'),
                    Files.getLastModifiedTime(file).toInstant());
        }
    }

    private Path file(String digest) {
        return directory.resolve(digest.replace(':', '-'));
    }

    synchronized void add(String digest) throws ContainersException {
        try {
            Files.createDirectories(directory);
            Files.write(file(digest), new byte[0]);
        } catch (IOException failed) {
            throw ContainersException.failure("cannot write %s: %s".formatted(file(digest), failed.getMessage()));
        }
        lastUses.put(digest, Instant.now());
    }

    /// Notes a use of an image, if it is one of these.
    public synchronized void recordUse(String digest) {
        lastUses.replace(digest, Instant.now());
    }

    /// From now on the image is its user's, also after a power failure.
    public synchronized void untrack(String digest) throws ContainersException {
        if (lastUses.containsKey(digest)) {
            try {
                new DurableFile(file(digest)).remove();
            } catch (IOException failed) {
                throw ContainersException.failure("cannot delete %s: %s".formatted(file(digest), failed.getMessage()));
            }
            lastUses.remove(digest);
        }
    }

    synchronized boolean isUnusedSince(String digest, Instant lastUse) {
        return lastUse.equals(lastUses.get(digest));
    }

    /// The last use of each image, by its digest. Also stores these times for the next daemon.
    public synchronized Map<String, Instant> lastUses() throws IOException {
        for (var use : lastUses.entrySet()) {
            Path file = file(use.getKey());
            if (Files.exists(file)
                    && Files.getLastModifiedTime(file).toInstant().isBefore(use.getValue())) {
                Files.setLastModifiedTime(file, FileTime.from(use.getValue()));
            }
        }
        return Map.copyOf(lastUses);
    }
}
