package io.panal.node.engine.system;

import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The disk space that images use. Each layer is stored twice: as the blob that was pulled or built, and unpacked.
///
/// @param bytes the total size of all images, the swarm's registry and incomplete pulls
/// @param parts the sizes in bytes of each image's parts, by image ID
/// @param users the number of images that contain each part
record ImageDiskUsage(long bytes, Map<String, Map<String, Long>> parts, Map<String, Integer> users) {
    /// Measures the blobs and unpacked layers of all images in the store.
    static ImageDiskUsage of(ImageStore store) throws IOException {
        Map<String, Map<String, Long>> parts = new HashMap<>();
        Set<StoredImage.Layer> unpacked = new HashSet<>();
        for (StoredImage image : store.list()) {
            unpacked.addAll(image.layers());
            try {
                parts.computeIfAbsent(image.configuration().id(), _ -> new HashMap<>())
                        .putAll(store.diskUsageByPart(image));
            } catch (ContainersException refused) {
                // Another client may have removed the image meanwhile.
                if (refused.reason() != ContainersException.Reason.MISSING) {
                    throw refused;
                }
            }
        }
        Map<String, Integer> users = new HashMap<>();
        parts.values().forEach(sizes -> sizes.keySet().forEach(part -> users.merge(part, 1, Integer::sum)));
        long bytes = store.blobBytes()
                + unpacked.stream().mapToLong(StoredImage.Layer::sizeBytes).sum();
        return new ImageDiskUsage(bytes, parts, users);
    }

    /// Returns an image's disk usage, including the data shared with other images.
    long bytesOf(StoredImage image) {
        return bytesOfPartsUsedBy(image, 1);
    }

    /// Returns the size of the blobs and layers that an image shares with other images.
    long sharedBytesOf(StoredImage image) {
        return bytesOfPartsUsedBy(image, 2);
    }

    /// Sums the sizes of an image's blobs and unpacked layers, counting only data used by at least `minImages`
    /// images.
    private long bytesOfPartsUsedBy(StoredImage image, int minImages) {
        return parts.getOrDefault(image.configuration().id(), Map.of()).entrySet().stream()
                .filter(part -> users.getOrDefault(part.getKey(), 0) >= minImages)
                .mapToLong(Map.Entry::getValue)
                .sum();
    }
}
