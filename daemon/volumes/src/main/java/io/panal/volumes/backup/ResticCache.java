package io.panal.volumes.backup;

import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.FileTrees;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/// The cache of a single restic command, which [#close] deletes. Without a cache, restic fetches each directory of
/// a snapshot with a request of its own, and a restore does so three times.
///
/// The cache starts empty, so that a restore or check succeeds only with what the repository has now. Its files
/// are encrypted as in the repository.
///
/// @param path a directory that only root can read
record ResticCache(Path path) implements Closeable {
    /// The size that a cache may always have: that of two of restic's pack files.
    private static final long BYTES_MIN = 32 << 20;
    /// The size above which a cache is trimmed, however much space is free.
    private static final long BYTES_MAX = 2L << 30;
    /// Matches the name of a file that restic has finished writing.
    private static final Pattern COMPLETE_FILE = Pattern.compile("[0-9a-f]{64}");

    /// A complete file in the cache.
    private record CachedFile(Path path, long sizeBytes, FileTime writtenAt) {}

    /// Creates an empty cache below `root`.
    static ResticCache createIn(Path root) throws IOException {
        return new ResticCache(Files.createTempDirectory(Files.createDirectories(root), ""));
    }

    /// Deletes the oldest files until the cache takes at most a tenth of the space that would be free without the
    /// cache. A running restic fetches a deleted file again when it needs the file.
    void trim() throws IOException {
        trimFor(Files.getFileStore(path).getUsableSpace());
    }

    /// Trims the cache as [#trim] does, for a disk with `freeBytes` free.
    void trimFor(long freeBytes) throws IOException {
        List<CachedFile> files = new ArrayList<>();
        collectFiles(path, files);
        long sizeBytes = files.stream().mapToLong(CachedFile::sizeBytes).sum();
        long limitBytes = Math.clamp((freeBytes + sizeBytes) / 10, BYTES_MIN, BYTES_MAX);
        files.sort(Comparator.comparing(CachedFile::writtenAt));
        while (sizeBytes > limitBytes) {
            CachedFile oldest = files.removeFirst();
            Files.deleteIfExists(oldest.path());
            sizeBytes -= oldest.sizeBytes();
        }
    }

    /// Adds the complete files below a directory to `files`, without those that restic deletes meanwhile.
    private static void collectFiles(Path directory, List<CachedFile> files) throws IOException {
        for (Path entry : Directories.list(directory)) {
            BasicFileAttributes attributes;
            try {
                attributes = Files.readAttributes(entry, BasicFileAttributes.class);
            } catch (NoSuchFileException _) {
                continue;
            }
            if (attributes.isDirectory()) {
                collectFiles(entry, files);
            } else if (COMPLETE_FILE
                    .matcher(String.valueOf(entry.getFileName()))
                    .matches()) {
                files.add(new CachedFile(entry, attributes.size(), attributes.lastModifiedTime()));
            }
        }
    }

    @Override
    public void close() throws IOException {
        FileTrees.delete(path);
    }
}
