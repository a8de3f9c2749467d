package io.panal.node.engine.build;

import io.panal.api.text.StackImageNames;
import io.panal.builder.dockerfile.BuildScope;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.node.host.BuildCaches;
import io.panal.node.host.ContainerServices;
import io.panal.node.images.ImageUsers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Measures and trims what deployers' builds have left on this manager: cached steps, cache mounts and images.
///
/// An entry belongs to the stack that its [BuildScope] prefix names. Only one thread may work on each stack.
final class StackBuildStore {
    /// The heap that a cache mount counts as, which limits the number of cache mounts.
    private static final long CACHE_MOUNT_WEIGHT_BYTES = 16 << 10;
    /// The heap that each name of an image takes. A step can have any number of cache keys as names.
    private static final long NAME_BYTES = 512;
    /// The time for which a built image is kept although no service needs it, because its deployment may follow.
    static final Duration DEPLOYMENT_TIMEOUT = Duration.ofHours(1);

    /// This host's containers and cache mounts.
    private final ContainerServices host;
    private final ImageStore store;
    /// The time of each image's last use in a build, by digest.
    private final Map<String, Instant> lastUses = new ConcurrentHashMap<>();
    /// The time that counts as the last use of images from before the daemon's start.
    private final Instant startedAt = Instant.now();

    /// An amount of disk space, and of heap for the metadata of images.
    record Usage(long diskBytes, long memoryBytes) {
        /// The usage of a stack without entries.
        static final Usage NONE = new Usage(0, 0);

        boolean exceeds(Usage limit) {
            return diskBytes > limit.diskBytes || memoryBytes > limit.memoryBytes;
        }
    }

    /// A stored image or cache mount of a stack.
    ///
    /// @param id the image's digest, or the cache mount's name
    /// @param image the image; empty for a cache mount
    /// @param parts the sizes in bytes, by a key that is equal for data that entries share
    private record Entry(
            String id, Optional<StoredImage> image, Instant usedAt, Map<String, Long> parts, long memoryBytes) {}

    StackBuildStore(ContainerServices host) {
        this.host = host;
        this.store = host.containers().images();
    }

    /// Records that a build has used the images with these digests.
    void recordUses(Set<String> digests) {
        Instant now = Instant.now();
        digests.forEach(digest -> lastUses.put(digest, now));
    }

    /// Returns the stacks that have images on this manager, and have built nothing since `cutoff`.
    Set<String> findIdleStacks(Instant cutoff) throws IOException {
        Map<String, Boolean> isIdle = new HashMap<>();
        List<StoredImage> images = store.list();
        for (StoredImage image : images) {
            stacksOf(image).forEach(stack -> isIdle.merge(stack, lastUse(image).isBefore(cutoff), Boolean::logicalAnd));
        }
        for (BuildCaches.Cache cache : host.caches()
                .list(name -> BuildScope.findStack(name)
                        .filter(stack -> !isIdle.containsKey(stack))
                        .isPresent())) {
            isIdle.merge(
                    BuildScope.findStack(cache.name()).orElseThrow(),
                    cache.usedAt().isBefore(cutoff),
                    Boolean::logicalAnd);
        }
        lastUses.keySet().removeIf(digest -> store.nameOf(digest).isEmpty());
        isIdle.values().removeIf(Boolean.FALSE::equals);
        return isIdle.keySet();
    }

    /// Removes a stack's least recently used entries until the rest is within `limit`, and returns the rest.
    /// Images stay while a container, a service, a rollback or a pending deployment needs them.
    ///
    /// @param needed the source of the digests that the swarm needs, which is called only above the limit
    Usage trim(String stack, Usage limit, Supplier<Set<String>> needed) throws IOException {
        List<Entry> entries = listEntries(stack);
        if (!measure(entries).exceeds(limit)) {
            return measure(entries);
        }
        Set<String> neededDigests = needed.get();
        ImageUsers users = ImageUsers.of(host.containers());
        for (Entry entry : List.copyOf(entries)) {
            boolean isKept = neededDigests.contains(entry.id())
                    || entry.image()
                            .filter(image -> awaitsDeployment(image)
                                    || !users.containersUsing(image).isEmpty())
                            .isPresent();
            if (!isKept && measure(entries).exceeds(limit) && remove(stack, entry)) {
                entries.remove(entry);
            }
        }
        return measure(entries);
    }

    /// Returns whether an image is the latest of its service, and so new that its deployment may still follow.
    private boolean awaitsDeployment(StoredImage image) {
        return image.names().stream()
                        .anyMatch(name -> name.startsWith(StackImageNames.DOMAIN + "/") && !name.contains("@"))
                && lastUse(image).plus(DEPLOYMENT_TIMEOUT).isAfter(Instant.now());
    }

    private Instant lastUse(StoredImage image) {
        return lastUses.getOrDefault(image.digest(), startedAt);
    }

    private static Stream<String> stacksOf(StoredImage image) {
        return image.names().stream().flatMap(name -> BuildScope.findStack(name).stream());
    }

    /// Lists a stack's entries, least recently used first. The layers of pulled base images do not count.
    private List<Entry> listEntries(String stack) throws IOException {
        List<Entry> entries = new ArrayList<>();
        Set<String> sharedParts = new HashSet<>();
        for (StoredImage image : store.list()) {
            if (stacksOf(image).anyMatch(stack::equals)) {
                entries.add(new Entry(
                        image.digest(),
                        Optional.of(image),
                        lastUse(image),
                        new HashMap<>(store.diskUsageByPart(image)),
                        store.memoryBytes(image) + NAME_BYTES * image.names().size()));
            } else if (stacksOf(image).findAny().isEmpty()) {
                sharedParts.addAll(store.diskUsageByPart(image).keySet());
            }
        }
        entries.forEach(entry -> entry.parts().keySet().removeAll(sharedParts));
        for (BuildCaches.Cache cache :
                host.caches().list(name -> BuildScope.findStack(name).equals(Optional.of(stack)))) {
            entries.add(new Entry(
                    cache.name(),
                    Optional.empty(),
                    cache.usedAt(),
                    Map.of(cache.name(), cache.sizeBytes()),
                    CACHE_MOUNT_WEIGHT_BYTES));
        }
        // Of one build's steps the last goes first, because the last step holds the layers of the others.
        entries.sort(Comparator.comparing(Entry::usedAt)
                .thenComparingInt(entry -> -entry.parts().size()));
        return entries;
    }

    /// Adds up entries, and counts shared data once. The sum saturates, because a cache can count as any size.
    private static Usage measure(List<Entry> entries) {
        Map<String, Long> parts = new HashMap<>();
        entries.forEach(entry -> parts.putAll(entry.parts()));
        return new Usage(
                (long) parts.values().stream().mapToDouble(Long::doubleValue).sum(),
                entries.stream().mapToLong(Entry::memoryBytes).sum());
    }

    /// Removes an entry, and returns false for a cache mount in use. An administrator's tag keeps an image.
    private boolean remove(String stack, Entry entry) throws IOException {
        if (entry.image().isEmpty()) {
            return host.caches().remove(entry.id());
        }
        for (String name : entry.image().get().names()) {
            boolean isOfStack = name.startsWith(StackImageNames.prefix(stack))
                    || BuildScope.findStack(name).equals(Optional.of(stack));
            boolean isTaskAlias = name.contains("@")
                    && entry.image().get().configuration().labels().containsKey(StackImageNames.STACK_LABEL);
            if ((isOfStack || isTaskAlias) && store.has(name)) {
                store.remove(name);
            }
        }
        return true;
    }
}
