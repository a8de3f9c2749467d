package io.panal.builder.buildkit;

import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/// Lists and prunes the build cache: step results, cache mounts, and previous build contexts.
public final class StepCache {
    /// The description of a cached build step in disk usage and prune reports.
    private static final String STEP_DESCRIPTION = "a step of a build";

    private final ImageStore store;
    /// Lists and removes cache mounts, and publishes prune events.
    private final Builds builds;
    /// The cached build contexts, which count as a part of the build cache.
    private final ContextStore contexts;

    StepCache(ImageStore store, Builds builds, ContextStore contexts) {
        this.store = store;
        this.builds = builds;
        this.contexts = contexts;
    }

    /// Describes an entry of the build cache, for disk usage and prune reports.
    ///
    /// @param sizeBytes the size of the step's own files
    /// @param isUsed whether a user's image needs the step too
    public record CacheRecord(String id, String description, Instant createdAt, long sizeBytes, boolean isUsed) {}

    /// Lists the build cache: step results, cache mounts, and one entry for all cached build contexts.
    List<CacheRecord> list() throws IOException {
        List<CacheRecord> all = new ArrayList<>();
        Set<String> counted = new HashSet<>();
        for (StoredImage step : store.list().stream().filter(StepCache::isStep).toList()) {
            all.add(describeStep(step, counted));
        }
        all.addAll(builds.cacheMounts());
        if (contexts.sizeBytes() > 0) {
            all.add(contextsRecord(contexts.sizeBytes()));
        }
        return all;
    }

    /// Returns the single build cache entry that represents all cached build contexts.
    private static CacheRecord contextsRecord(long bytes) {
        return new CacheRecord("contexts", "files that clients sent", Instant.now(), bytes, false);
    }

    /// Returns the cache record of a step, sized by the step's top layer.
    ///
    /// @param counted the layers already counted, updated here: a step that creates no files shares the previous
    ///     step's top layer
    private static CacheRecord describeStep(StoredImage image, Set<String> counted) {
        boolean isNew = !image.layers().isEmpty()
                && counted.add(image.layers().getLast().chain());
        long size = isNew ? image.layers().getLast().sizeBytes() : 0;
        return new CacheRecord(image.configuration().id(), STEP_DESCRIPTION, image.createdAt(), size, isUsed(image));
    }

    /// The retention limits of a build cache prune. A size of zero sets no limit; without any limit, everything is
    /// removed.
    ///
    /// @param until the cutoff time: only older entries are removed
    /// @param reservedBytes the cache size that may always be kept
    /// @param mostBytes the maximum cache size to keep
    /// @param freeBytes the desired free disk space
    public record Limits(Optional<Instant> until, long reservedBytes, long mostBytes, long freeBytes) {
        boolean hasSizeLimit() {
            return reservedBytes > 0 || mostBytes > 0 || freeBytes > 0;
        }

        /// Returns the cache size to prune down to, given the current cache size and free disk space in bytes.
        long keptBytes(long total, long free) {
            long forDisk = total - Math.max(0, freeBytes - free);
            long requested = freeBytes == 0 ? mostBytes : Math.min(forDisk, mostBytes == 0 ? total : mostBytes);
            return Math.max(requested, reservedBytes);
        }
    }

    /// A build cache entry that a prune may remove.
    ///
    /// @param sizes the sizes in bytes of the entry's layers or files, keyed so that shared data has the same key
    ///     in all entries
    private record PruneCandidate(CacheRecord cacheRecord, Map<String, Long> sizes, Removal removal) {}

    /// The action that deletes one build cache entry.
    private interface Removal {
        /// Deletes the cache entry, and returns false if nothing was deleted.
        boolean run() throws IOException;
    }

    /// Removes cache entries, oldest first, until the limits are satisfied. The next build reruns the removed
    /// steps. Users' images are kept.
    ///
    /// @return the removed entries, each with the number of freed bytes
    public synchronized List<CacheRecord> prune(Limits limits) throws IOException {
        List<PruneCandidate> entries = listPruneCandidates();
        Map<String, Long> sizes = new HashMap<>();
        Map<String, Integer> holders = new HashMap<>();
        for (PruneCandidate entry : entries) {
            sizes.putAll(entry.sizes());
            entry.sizes().keySet().forEach(part -> holders.merge(part, 1, Integer::sum));
        }
        long total = sizes.values().stream().mapToLong(Long::longValue).sum();
        long allowed = limits.keptBytes(total, contexts.freeBytes());
        List<CacheRecord> removed = new ArrayList<>();
        long left = total;
        for (PruneCandidate entry : entries) {
            CacheRecord cacheRecord = entry.cacheRecord();
            boolean stays =
                    limits.until().filter(cacheRecord.createdAt()::isAfter).isPresent()
                            || (limits.hasSizeLimit()
                                    && (left <= allowed || entry.sizes().isEmpty()));
            if (stays || !entry.removal().run()) {
                continue;
            }
            long freed = 0;
            for (Map.Entry<String, Long> part : entry.sizes().entrySet()) {
                freed += holders.merge(part.getKey(), -1, Integer::sum) == 0 ? part.getValue() : 0;
            }
            left -= freed;
            if (!cacheRecord.isUsed()) {
                removed.add(new CacheRecord(
                        cacheRecord.id(), cacheRecord.description(), cacheRecord.createdAt(), freed, false));
            }
        }
        builds.onCachePruned(total - left);
        return removed;
    }

    /// Lists all build cache entries in the order in which pruning removes the entries. A cached build step counts
    /// as being as recent as the newest step that depends on that step, and is removed after all dependent steps.
    private List<PruneCandidate> listPruneCandidates() throws IOException {
        List<StoredImage> all = store.list();
        Set<String> needed = new HashSet<>();
        Map<String, Instant> youngest = new HashMap<>();
        for (StoredImage image : all) {
            for (StoredImage.Layer layer : image.layers()) {
                youngest.merge(layer.chain(), image.createdAt(), BinaryOperator.maxBy(Comparator.naturalOrder()));
                if (isUsed(image)) {
                    needed.add(layer.chain());
                }
            }
        }
        List<PruneCandidate> entries = new ArrayList<>();
        Comparator<StoredImage> longest =
                Comparator.comparingInt(image -> -image.layers().size());
        for (StoredImage step :
                all.stream().filter(StepCache::isStep).sorted(longest).toList()) {
            Map<String, Long> sizes = new HashMap<>();
            step.layers().forEach(layer -> sizes.put(layer.chain(), layer.sizeBytes()));
            sizes.keySet().removeAll(needed);
            Instant time = sizes.isEmpty()
                    ? step.createdAt()
                    : youngest.getOrDefault(step.layers().getLast().chain(), step.createdAt());
            entries.add(new PruneCandidate(
                    new CacheRecord(step.configuration().id(), STEP_DESCRIPTION, time, 0, isUsed(step)),
                    sizes,
                    () -> remove(step)));
        }
        for (CacheRecord mount : builds.cacheMounts()) {
            entries.add(new PruneCandidate(
                    mount, Map.of(mount.id(), mount.sizeBytes()), () -> builds.removeCacheMount(mount.id())));
        }
        entries.sort(Comparator.comparing(entry -> entry.cacheRecord().createdAt()));
        // Sending files again costs less than running steps again.
        CacheRecord sent = contextsRecord(contexts.sizeBytes());
        entries.addFirst(new PruneCandidate(sent, Map.of(sent.id(), sent.sizeBytes()), () -> contexts.clear() > 0));
        return entries;
    }

    /// Removes an image's build cache names from the store, keeping users' tags. Always returns true.
    private boolean remove(StoredImage step) throws IOException {
        for (String name : step.names()) {
            if (name.startsWith(ImageStore.BUILD_STEP)) {
                store.remove(name);
            }
        }
        return true;
    }

    /// Returns whether the image is stored under a build cache name.
    private static boolean isStep(StoredImage image) {
        return image.names().stream().anyMatch(name -> name.startsWith(ImageStore.BUILD_STEP));
    }

    /// Returns whether the image also has a name outside the build cache.
    private static boolean isUsed(StoredImage image) {
        return image.names().stream().anyMatch(name -> !name.startsWith(ImageStore.BUILD_STEP));
    }
}
