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

/// Tracks the images that the daemon has pulled automatically and may garbage-collect, with the time of each
/// image's last use.
///
/// Each such image has an empty marker file, whose modification time is the last use. An image without a marker
/// belongs to the user, so losing a marker never loses an image. Thread-safe.
public final class CachedImages {
    /// The directory with a marker file for each image that may be garbage-collected.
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

    /// Returns an image's marker file, whose modification time is the image's last use.
    private Path file(String digest) {
        return directory.resolve(digest.replace(':', '-'));
    }

    /// Marks an image as eligible for garbage collection, with the current time as its last use.
    synchronized void add(String digest) throws ContainersException {
        try {
            Files.createDirectories(directory);
            Files.write(file(digest), new byte[0]);
        } catch (IOException failed) {
            throw ContainersException.failure("cannot write %s: %s".formatted(file(digest), failed.getMessage()));
        }
        lastUses.put(digest, Instant.now());
    }

    /// Returns whether the daemon has pulled this image by itself, and no user has claimed it since.
    public synchronized boolean isTracked(String digest) {
        return lastUses.containsKey(digest);
    }

    /// Sets an image's last use to the current time; does nothing for an untracked image.
    public synchronized void recordUse(String digest) {
        lastUses.replace(digest, Instant.now());
    }

    /// Stops tracking an image, so that the image belongs to the user and is not garbage-collected. The change
    /// survives a power failure.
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

    /// Returns whether an image is still eligible for garbage collection, and has not been used after `lastUse`.
    synchronized boolean isUnusedSince(String digest, Instant lastUse) {
        return lastUse.equals(lastUses.get(digest));
    }

    /// Returns the last use of each tracked image by digest, and also persists these times for the next daemon.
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
