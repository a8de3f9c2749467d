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

/// The build cache: results of single steps, cache mounts, and former contexts.
public final class StepCache {
    private static final String STEP_DESCRIPTION = "a step of a build";

    private final ImageStore store;
    private final Builds builds;
    private final ContextStore contexts;

    StepCache(ImageStore store, Builds builds, ContextStore contexts) {
        this.store = store;
        this.builds = builds;
        this.contexts = contexts;
    }

    /// @param isUsed whether an image of a user needs the step too
    /// @param sizeBytes size of the step's own files
    public record CacheRecord(String id, String description, Instant createdAt, long sizeBytes, boolean isUsed) {}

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

    private static CacheRecord contextsRecord(long bytes) {
        return new CacheRecord("contexts", "files that clients sent", Instant.now(), bytes, false);
    }

    /// @param counted layers that were already counted: a step that creates no files ends with the former
    ///   step's layer
    private static CacheRecord describeStep(StoredImage image, Set<String> counted) {
        boolean isNew = !image.layers().isEmpty()
                && counted.add(image.layers().getLast().chain());
        long size = isNew ? image.layers().getLast().sizeBytes() : 0;
        return new CacheRecord(image.configuration().id(), STEP_DESCRIPTION, image.createdAt(), size, isUsed(image));
    }

    /// What a prune leaves. A size of zero sets no limit; without any limit, nothing stays.
    ///
    /// @param until only older entries go
    /// @param reservedBytes so much of the cache may always stay
    /// @param mostBytes so much of it stays at most
    /// @param freeBytes so much of the disk should be free
    public record Limits(Optional<Instant> until, long reservedBytes, long mostBytes, long freeBytes) {
        boolean hasSizeLimit() {
            return reservedBytes > 0 || mostBytes > 0 || freeBytes > 0;
        }

        long keptBytes(long total, long free) {
            long forDisk = total - Math.max(0, freeBytes - free);
            long requested = freeBytes == 0 ? mostBytes : Math.min(forDisk, mostBytes == 0 ? total : mostBytes);
            return Math.max(requested, reservedBytes);
        }
    }

    /// Something to remove.
    ///
    /// @param sizes the sizes of what it holds, by a name that is the same for all entries that hold it
    private record PruneCandidate(CacheRecord cacheRecord, Map<String, Long> sizes, Removal removal) {}

    private interface Removal {
        boolean run() throws IOException;
    }

    /// Removes entries, the oldest first; the next build runs their steps again. Users' images stay.
    ///
    /// @return the removed entries, each with the bytes that became free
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
            boolean stays = limits.until().filter(cacheRecord.createdAt()::isAfter).isPresent()
                    || (limits.hasSizeLimit() && (left <= allowed || entry.sizes().isEmpty()));
            if (stays || !entry.removal().run()) {
                continue;
            }
            long freed = 0;
            for (Map.Entry<String, Long> part : entry.sizes().entrySet()) {
                freed += holders.merge(part.getKey(), -1, Integer::sum) == 0 ? part.getValue() : 0;
            }
            left -= freed;
            if (!cacheRecord.isUsed()) {
                removed.add(new CacheRecord(cacheRecord.id(), cacheRecord.description(), cacheRecord.createdAt(), freed, false));
            }
        }
        builds.onCachePruned(total - left);
        return removed;
    }

    /// In the order of removal. A step is as young as the youngest one that continues it, and goes after that.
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
                    new CacheRecord(step.configuration().id(), STEP_DESCRIPTION, time, 0, isUsed(step)), sizes, () -> remove(step)));
        }
        for (CacheRecord mount : builds.cacheMounts()) {
            entries.add(
                    new PruneCandidate(mount, Map.of(mount.id(), mount.sizeBytes()), () -> builds.removeCacheMount(mount.id())));
        }
        entries.sort(Comparator.comparing(entry -> entry.cacheRecord().createdAt()));
        // Sending files again costs less than running steps again.
        CacheRecord sent = contextsRecord(contexts.sizeBytes());
        entries.addFirst(new PruneCandidate(sent, Map.of(sent.id(), sent.sizeBytes()), () -> contexts.clear() > 0));
        return entries;
    }

    private boolean remove(StoredImage step) throws IOException {
        for (String name : step.names()) {
            if (name.startsWith(ImageStore.BUILD_STEP)) {
                store.remove(name);
            }
        }
        return true;
    }

    private static boolean isStep(StoredImage image) {
        return image.names().stream().anyMatch(name -> name.startsWith(ImageStore.BUILD_STEP));
    }

    private static boolean isUsed(StoredImage image) {
        return image.names().stream().anyMatch(name -> !name.startsWith(ImageStore.BUILD_STEP));
    }
}
