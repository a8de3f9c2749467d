package io.panal.builder.buildkit;

import io.panal.kernel.system.FileTrees;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Caches recent build contexts, so that the next build of the same directory transfers only changes.
///
/// The contexts are deleted when the daemon restarts and when the disk is nearly full.
final class ContextStore {
    private static final System.Logger LOG = System.getLogger(ContextStore.class.getName());
    /// The maximum number of cached build contexts.
    private static final int CONTEXTS_MAX = 8;
    /// The percentage of the disk that must be free for contexts to be cached.
    private static final int FREE_PERCENT_MIN = 15;

    /// The directory for the archives and file lists of build contexts.
    private final Path directory;
    /// The latest build context of each client directory, oldest first. The key is the session's shared key plus
    /// the directory name.
    private final LinkedHashMap<String, Context> latestByKey = new LinkedHashMap<>();

    /// Creates an empty store, deleting the contexts that a previous daemon left.
    ///
    /// @param directory a directory that contains only contexts
    ContextStore(Path directory) {
        this.directory = directory;
        try {
            FileTrees.delete(directory);
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "could not delete old build contexts reason=" + failed);
        }
    }

    /// The reference-counted archive and file list of a build context. Both files are deleted once the context is
    /// closed by all users and is not cached.
    final class Context implements Closeable {
        /// The tar file with the build context's files.
        private final Path archive;
        /// The index file with the metadata and archive offsets of each file in the build context.
        private final Path fileList;
        /// The number of builds that have this context open.
        private int referenceCount = 1;
        /// Marks this context as cached for the next build of the same directory, which prevents deletion.
        private boolean isLatest;

        private Context(String name) {
            archive = directory.resolve(name + ".tar");
            fileList = directory.resolve(name + ".list");
        }

        /// Returns the tar file with the build context's files.
        Path archive() {
            return archive;
        }

        /// Returns the index file with the metadata and archive offsets of each file in the build context.
        Path fileList() {
            return fileList;
        }

        @Override
        public void close() throws IOException {
            synchronized (ContextStore.this) {
                referenceCount--;
                deleteUnused();
            }
        }

        /// Deletes this build context's files if the context is neither open nor cached.
        private void deleteUnused() throws IOException {
            if (referenceCount == 0 && !isLatest) {
                Files.deleteIfExists(archive);
                Files.deleteIfExists(fileList);
            }
        }

        /// Marks this build context as no longer cached. The files are deleted once no build uses the context.
        private void evict() throws IOException {
            isLatest = false;
            deleteUnused();
        }
    }

    /// Creates an empty build context, which the caller must close.
    Context begin() throws IOException {
        Files.createDirectories(directory);
        return new Context(UUID.randomUUID().toString());
    }

    /// Returns the cached context of the directory with this key, if any. The caller must close the context.
    synchronized Optional<Context> acquirePrevious(String key) {
        Optional<Context> last = Optional.ofNullable(latestByKey.get(key));
        last.ifPresent(context -> context.referenceCount++);
        return last;
    }

    /// Caches a complete context, replacing the previous context with this key. Evicts the oldest contexts above
    /// the limit, or all if the disk is nearly full.
    synchronized void cache(String key, Context context) throws IOException {
        Context before = latestByKey.remove(key);
        context.isLatest = true;
        latestByKey.put(key, context);
        if (before != null) {
            before.evict();
        }
        FileStore disk = Files.getFileStore(directory);
        boolean isFull = disk.getUsableSpace() < disk.getTotalSpace() / 100 * FREE_PERCENT_MIN;
        while (latestByKey.size() > (isFull ? 0 : CONTEXTS_MAX)) {
            latestByKey.pollFirstEntry().getValue().evict();
        }
    }

    /// Evicts all cached contexts, and returns the total size of the evicted archives in bytes.
    synchronized long clear() throws IOException {
        long bytes = sizeBytes();
        List<Context> all = new ArrayList<>(latestByKey.values());
        latestByKey.clear();
        for (Context context : all) {
            context.evict();
        }
        return bytes;
    }

    /// Returns the free space of the disk that holds the cached build contexts and the images.
    long freeBytes() throws IOException {
        return Files.getFileStore(Files.createDirectories(directory)).getUsableSpace();
    }

    /// Returns the total size of the cached build context archives.
    synchronized long sizeBytes() throws IOException {
        long bytes = 0;
        for (Context context : latestByKey.values()) {
            bytes += Files.size(context.archive());
        }
        return bytes;
    }
}
