package io.panal.core.sharing;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How much space a node gives to images that nothing needs, and which of them it removes.
///
/// @param unusedBytes the most that unused images may take together
/// @param diskPercent if the disk is fuller than this, unused images give way, however small they are
/// @param minimumAge an image that was used within this time stays in any case
public record ImageBudget(long unusedBytes, int diskPercent, Duration minimumAge) {
    public static final ImageBudget DEFAULT = new ImageBudget(2L << 30, 85, Duration.ofMinutes(5));

    /// @param isSpare whether it may be removed; the others only protect the parts that they share
    /// @param parts sizes in bytes by a name that is equal for parts that are stored once
    public record Image(String digest, boolean isSpare, Instant lastUsed, Map<String, Long> parts) {
        /// The same image, which must stay.
        public Image asNeeded() {
            return new Image(digest, false, lastUsed, parts);
        }
    }

    /// @param freeBytes what others than root may still write
    public record Disk(long totalBytes, long freeBytes) {}

    /// @param freedBytes what its removal frees after the removals before it
    public record Removal(String digest, long freedBytes) {}

    /// The images to remove, the longest unused first, until both limits are kept or none is left.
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
