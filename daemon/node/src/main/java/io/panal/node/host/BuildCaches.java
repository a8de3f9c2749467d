package io.panal.node.host;

import io.panal.api.Hashes;
import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildScope;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HeldLock;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/// Manages the directories for `RUN --mount=type=cache`: one directory for each cache ID, kept until pruned.
///
/// A new cache is filled under a temporary name, so that an existing cache is always complete. Thread-safe.
public final class BuildCaches {
    /// The name prefix of cache directories that are being filled or deleted.
    private static final String TEMPORARY_PREFIX = "new-";
    /// The use count that marks a cache as locked by a single build.
    private static final int EXCLUSIVE = -1;

    /// The parent directory of all `RUN --mount=type=cache` directories.
    private final Path root;
    /// Guards the use counts and the renaming of cache directories.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes the waiting builds when a cache directory is released.
    private final Condition freed = lock.newCondition();
    /// The number of builds that use each cache, or [#EXCLUSIVE] for exclusive use.
    private final Map<String, Integer> useCounts = new HashMap<>();

    /// Opens the build caches in a directory.
    ///
    /// @param root the parent directory of all caches, which is created with the first cache
    public BuildCaches(Path root) {
        this.root = root;
    }

    /// Returns the parent directory of all build cache mounts.
    Path root() {
        return root;
    }

    /// A build's lock on a directory for `RUN --mount=type=cache`. Closing the handle releases the directory.
    final class Handle implements AutoCloseable {
        /// The name of the acquired cache directory.
        private final String name;

        private Handle(String name) {
            this.name = name;
        }

        /// Returns the host path of the acquired build cache.
        Path directory() {
            return root.resolve(name);
        }

        @Override
        public void close() {
            try (var _ = HeldLock.lock(lock)) {
                useCounts.merge(name, EXCLUSIVE, (now, _) -> now <= 1 ? 0 : now - 1);
                useCounts.remove(name, 0);
                freed.signalAll();
            }
        }
    }

    /// Acquires a cache directory, which is created if missing. Blocks until the cache is available in the
    /// requested sharing mode.
    Handle acquire(Build.Mount.Cache requested, BuildScope scope) throws IOException, InterruptedException {
        Handle use = new Handle(claim(scope.prefix() + Hashes.hex(requested.id()), requested.sharing()));
        try {
            if (!Files.exists(use.directory())) {
                createCache(requested, use.directory());
            }
            Files.setLastModifiedTime(use.directory(), FileTime.from(Instant.now()));
            return use;
        } catch (IOException | RuntimeException failed) {
            use.close();
            throw failed;
        }
    }

    /// Waits until a cache is available, records the use, and returns the directory's name. A `private` cache that
    /// is in use gets a numbered sibling instead.
    private String claim(String name, Build.Sharing sharing) throws InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            String claimed = name;
            if (sharing == Build.Sharing.PRIVATE) {
                for (int i = 1; useCounts.containsKey(claimed); i++) {
                    claimed = name + "-" + i;
                }
            }
            while (sharing == Build.Sharing.SHARED
                    ? useCounts.getOrDefault(claimed, 0) == EXCLUSIVE
                    : useCounts.containsKey(claimed)) {
                freed.await();
            }
            useCounts.put(
                    claimed, sharing == Build.Sharing.SHARED ? useCounts.getOrDefault(claimed, 0) + 1 : EXCLUSIVE);
            return claimed;
        }
    }

    /// Fills a new cache directory under a temporary name, and renames the directory atomically unless another
    /// build was faster.
    private void createCache(Build.Mount.Cache requested, Path directory) throws IOException {
        Path temporary = Files.createDirectories(root.resolve(TEMPORARY_PREFIX + UUID.randomUUID()));
        try {
            requested.fill().populate(temporary);
            Files.setAttribute(temporary, "unix:uid", (int) requested.access().user());
            Files.setAttribute(temporary, "unix:gid", (int) requested.access().group());
            Files.setAttribute(temporary, "unix:mode", requested.access().mode());
            if (!Files.exists(directory)) {
                // Of several builds that share a new cache, the first one fills it.
                try (var _ = HeldLock.lock(lock)) {
                    if (!Files.exists(directory)) {
                        Files.move(temporary, directory, StandardCopyOption.ATOMIC_MOVE);
                    }
                }
            }
        } finally {
            FileTrees.delete(temporary);
        }
    }

    /// Describes a stored cache directory, for listing and pruning.
    ///
    /// @param usedAt the time of the last use by a build
    public record Cache(String name, Instant usedAt, long sizeBytes) {}

    /// Returns all complete caches, with size and time of last use.
    public List<Cache> list() throws IOException {
        return list(_ -> true, false);
    }

    /// Returns the complete caches whose names match, each with its [FileTrees#allocatedBytes] as the size.
    public List<Cache> list(Predicate<String> matches) throws IOException {
        return list(matches, true);
    }

    private List<Cache> list(Predicate<String> matches, boolean countsBlocks) throws IOException {
        List<Cache> caches = new ArrayList<>();
        for (Path place : listDirectories()) {
            String name = String.valueOf(place.getFileName());
            if (!name.startsWith(TEMPORARY_PREFIX) && matches.test(name)) {
                caches.add(new Cache(
                        name,
                        Instant.ofEpochMilli(place.toFile().lastModified()),
                        countsBlocks ? FileTrees.allocatedBytes(place) : FileTrees.sizeBytes(place)));
            }
        }
        return caches;
    }

    /// Deletes a cache, unless a build is using the cache.
    ///
    /// @param name the name from [#list]
    /// @return false if the cache is in use or does not exist
    public boolean remove(String name) throws IOException {
        Path trash = root.resolve(TEMPORARY_PREFIX + UUID.randomUUID());
        try (var _ = HeldLock.lock(lock)) {
            if (useCounts.containsKey(name) || !Files.exists(root.resolve(name))) {
                return false;
            }
            Files.move(root.resolve(name), trash, StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFile.flush(root);
        var _ = FileTrees.delete(trash);
        return true;
    }

    /// Deletes the incomplete caches that a killed daemon has left. Call this method before the first build.
    void clearLeftovers() throws IOException {
        for (Path place : listDirectories()) {
            if (String.valueOf(place.getFileName()).startsWith(TEMPORARY_PREFIX)) {
                FileTrees.delete(place);
            }
        }
    }

    /// Lists all cache directories, including temporary directories.
    private List<Path> listDirectories() throws IOException {
        List<Path> places = new ArrayList<>();
        if (Files.isDirectory(root)) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(root)) {
                all.forEach(places::add);
            }
        }
        return places;
    }
}
