package io.panal.builder.buildkit;

import io.panal.kernel.system.FileTrees;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/// Caches recent build contexts, so that the next build of the same directory transfers only changes.
///
/// The contexts are deleted when the daemon restarts and when the disk is nearly full.
final class ContextStore {
    private static final System.Logger LOG = System.getLogger(ContextStore.class.getName());
    /// The maximum number of cached build contexts of all BuildKit clients.
    private static final int CONTEXTS_MAX = 8;
    /// The maximum number of cached build contexts of one user's stacks.
    private static final int CONTEXTS_PER_USER_MAX = 32;
    /// The percentage of the disk that must be free for contexts to be cached.
    private static final int FREE_PERCENT_MIN = 15;
    /// The free space with which contexts are cached on a disk of any size.
    private static final long AMPLE_FREE_BYTES = 20L << 30;

    /// The directory for the archives and file lists of build contexts.
    private final Path directory;
    /// The percentage of the disk below which all contexts are evicted.
    private final int freePercentMin;
    /// The latest version of each build context, oldest first.
    private final LinkedHashMap<ContextKey, Context> latestByKey = new LinkedHashMap<>();

    /// Creates an empty store, deleting the contexts that a previous daemon left.
    ///
    /// @param directory a directory that contains only contexts
    ContextStore(Path directory) {
        this(directory, FREE_PERCENT_MIN);
    }

    /// Creates an empty store that caches contexts while this percentage of the disk is free.
    ContextStore(Path directory, int freePercentMin) {
        this.freePercentMin = freePercentMin;
        this.directory = directory;
        try {
            FileTrees.delete(directory);
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "could not delete old build contexts reason=" + failed);
        }
    }

    /// The reference-counted files of a build context: an archive and a file list for BuildKit, or a directory for
    /// a stack. The files are deleted once the context is closed by all users and is not cached.
    final class Context implements Closeable {
        /// The random name of this version of the context.
        private final String id;
        /// The tar file with the build context's files.
        private final Path archive;
        /// The index file with the metadata and archive offsets of each file in the build context.
        private final Path fileList;
        /// The number of builds that have this context open.
        private int referenceCount = 1;
        /// Marks this context as cached for the next build of the same directory, which prevents deletion.
        private boolean isLatest;

        private Context(String name) {
            id = name;
            archive = directory.resolve(name + ".tar");
            fileList = directory.resolve(name + ".list");
        }

        String id() {
            return id;
        }

        /// Returns the directory for the index and the segments of a stack's context.
        Path segments() {
            return directory.resolve(id);
        }

        private long sizeBytes() throws IOException {
            return Files.exists(archive) ? Files.size(archive) : FileTrees.sizeBytes(segments());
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
                FileTrees.delete(segments());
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
    synchronized Optional<Context> acquirePrevious(ContextKey key) {
        Optional<Context> last = Optional.ofNullable(latestByKey.get(key));
        last.ifPresent(context -> context.referenceCount++);
        return last;
    }

    /// Caches a complete context, replacing the previous context with this key. Evicts the oldest contexts above
    /// the limit, or all if the disk is nearly full.
    ///
    /// @param bytesMax the disk space that all contexts of the key's user may take
    synchronized void cache(ContextKey key, Context context, long bytesMax) throws IOException {
        Context before = latestByKey.remove(key);
        context.isLatest = true;
        latestByKey.put(key, context);
        if (before != null) {
            before.evict();
        }
        FileStore disk = Files.getFileStore(directory);
        boolean isFull =
                disk.getUsableSpace() < Math.min(disk.getTotalSpace() / 100 * freePercentMin, AMPLE_FREE_BYTES);
        int countLeft = key.stack().isEmpty() ? CONTEXTS_MAX : CONTEXTS_PER_USER_MAX;
        long bytesLeft = bytesMax;
        Set<ContextKey> surplus = new HashSet<>();
        for (Map.Entry<ContextKey, Context> cached : latestByKey.reversed().entrySet()) {
            if (cached.getKey().user().equals(key.user())) {
                countLeft--;
                bytesLeft -= cached.getValue().sizeBytes();
                if (countLeft < 0 || bytesLeft < 0) {
                    surplus.add(cached.getKey());
                }
            }
        }
        evictIf(cached -> isFull || surplus.contains(cached));
    }

    /// Returns the keys of the cached contexts.
    synchronized List<ContextKey> keys() {
        return List.copyOf(latestByKey.keySet());
    }

    /// Evicts the cached contexts whose keys match.
    synchronized void evictIf(Predicate<ContextKey> isSurplus) throws IOException {
        for (ContextKey key : keys()) {
            if (isSurplus.test(key)) {
                Objects.requireNonNull(latestByKey.remove(key)).evict();
            }
        }
    }

    /// Evicts all cached contexts, and returns their total size in bytes.
    synchronized long clear() throws IOException {
        long bytes = sizeBytes();
        evictIf(_ -> true);
        return bytes;
    }

    /// Returns the free space of the disk that holds the cached build contexts and the images.
    long freeBytes() throws IOException {
        return Files.getFileStore(Files.createDirectories(directory)).getUsableSpace();
    }

    /// Returns the total size of the cached build contexts.
    synchronized long sizeBytes() throws IOException {
        long bytes = 0;
        for (Context context : latestByKey.values()) {
            bytes += context.sizeBytes();
        }
        return bytes;
    }
}
