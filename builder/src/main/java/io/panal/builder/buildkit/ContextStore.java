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

/// Keeps the last build contexts, so that the next build of the same directory transfers only its changes.
///
/// They are deleted when the next daemon starts and when the disk is nearly full.
final class ContextStore {
    private static final System.Logger LOG = System.getLogger(ContextStore.class.getName());
    private static final int CONTEXTS_MAX = 8;
    /// Contexts are kept only if at least this much of the disk is free.
    private static final int FREE_PERCENT_MIN = 15;

    private final Path directory;
    private final LinkedHashMap<String, Context> latestByKey = new LinkedHashMap<>();

    /// Deletes the contexts of an earlier daemon.
    ///
    /// @param directory the directory for these files alone
    ContextStore(Path directory) {
        this.directory = directory;
        try {
            FileTrees.delete(directory);
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "could not delete old build contexts reason=" + failed);
        }
    }

    /// The files of a context; deleted after every user has closed it and a newer one has replaced it.
    final class Context implements Closeable {
        private final Path archive;
        private final Path fileList;
        private int referenceCount = 1;
        private boolean isLatest;

        private Context(String name) {
            archive = directory.resolve(name + ".tar");
            fileList = directory.resolve(name + ".list");
        }

        Path archive() {
            return archive;
        }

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

        private void deleteUnused() throws IOException {
            if (referenceCount == 0 && !isLatest) {
                Files.deleteIfExists(archive);
                Files.deleteIfExists(fileList);
            }
        }

        private void evict() throws IOException {
            isLatest = false;
            deleteUnused();
        }
    }

    /// Creates an empty context.
    Context begin() throws IOException {
        Files.createDirectories(directory);
        return new Context(UUID.randomUUID().toString());
    }

    /// Returns the former context of a directory; the caller closes it.
    synchronized Optional<Context> acquirePrevious(String key) {
        Optional<Context> last = Optional.ofNullable(latestByKey.get(key));
        last.ifPresent(context -> context.referenceCount++);
        return last;
    }

    /// Keeps a complete context in place of the former one.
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

    /// @return size of the deleted files in bytes
    synchronized long clear() throws IOException {
        long bytes = sizeBytes();
        List<Context> all = new ArrayList<>(latestByKey.values());
        latestByKey.clear();
        for (Context context : all) {
            context.evict();
        }
        return bytes;
    }

    /// Free space of the disk that holds the contexts and the images.
    long freeBytes() throws IOException {
        return Files.getFileStore(Files.createDirectories(directory)).getUsableSpace();
    }

    synchronized long sizeBytes() throws IOException {
        long bytes = 0;
        for (Context context : latestByKey.values()) {
            bytes += Files.size(context.archive());
        }
        return bytes;
    }
}
