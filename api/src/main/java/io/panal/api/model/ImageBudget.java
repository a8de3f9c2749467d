package io.panal.api.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The garbage collection policy for a node's unused images.
///
/// @param unusedBytes the most space that unused images may take together
/// @param diskPercent the disk usage above which unused images are removed, however small
/// @param minimumAge the time after the last use during which an image is always kept
public record ImageBudget(long unusedBytes, int diskPercent, Duration minimumAge) {
    /// The default garbage collection policy: 2 GiB of unused images, 85% disk usage, and a minimum age of 5
    /// minutes.
    public static final ImageBudget DEFAULT = new ImageBudget(2L << 30, 85, Duration.ofMinutes(5));

    /// A local image, as input to garbage collection.
    ///
    /// @param isSpare whether the image may be removed; other images only protect shared parts
    /// @param parts the size of each part in bytes, by a name that is equal for parts stored only once
    public record Image(String digest, boolean isSpare, Instant lastUsed, Map<String, Long> parts) {
        /// Returns a copy that garbage collection must not remove.
        public Image asNeeded() {
            return new Image(digest, false, lastUsed, parts);
        }
    }

    /// The capacity and free space of the disk that stores images.
    ///
    /// @param freeBytes the space available to non-root users
    public record Disk(long totalBytes, long freeBytes) {}

    /// An image selected for removal.
    ///
    /// @param freedBytes the space that this removal frees after the preceding removals
    public record Removal(String digest, long freedBytes) {}

    /// Selects images to remove, least recently used first, until both space limits are satisfied or no candidate
    /// is left.
    public List<Removal> removals(List<Image> images, Disk disk, Instant now) {
        Map<String, Integer> users = new TreeMap<>();
        Map<String, Long> unused = new TreeMap<>();
        for (Image image : images) {
            image.parts().keySet().forEach(part -> users.merge(part, 1, Integer::sum));
            unused.putAll(image.parts());
        }
        images.stream()
                .filter(image -> !image.isSpare())
                .forEach(image -> image.parts().keySet().forEach(unused::remove));
        long excess = Math.max(
                unused.values().stream().mapToLong(Long::longValue).sum() - unusedBytes,
                disk.totalBytes() / 100 * (100 - diskPercent) - disk.freeBytes());
        List<Image> oldestFirst = images.stream()
                .filter(image ->
                        image.isSpare() && !image.lastUsed().plus(minimumAge).isAfter(now))
                .sorted(Comparator.comparing(Image::lastUsed).thenComparing(Image::digest))
                .toList();
        List<Removal> removals = new ArrayList<>();
        for (Image image : oldestFirst) {
            if (excess <= 0) {
                break;
            }
            long freed = 0;
            for (var part : image.parts().entrySet()) {
                freed += users.merge(part.getKey(), -1, Integer::sum) == 0 ? part.getValue() : 0;
            }
            removals.add(new Removal(image.digest(), freed));
            excess -= freed;
        }
        return removals;
    }
}
