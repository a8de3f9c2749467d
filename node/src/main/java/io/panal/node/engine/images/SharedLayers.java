package io.panal.node.engine.images;

import io.panal.containers.store.StoredImage;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// How many bytes images share.
///
/// @param counts number of images that contain a layer
public record SharedLayers(Map<StoredImage.Layer, Long> counts) {
    public static SharedLayers of(List<ImageJson.NamedImage> images) {
        return new SharedLayers(images.stream()
                .flatMap(image -> image.image().layers().stream().distinct())
                .collect(Collectors.groupingBy(layer -> layer, Collectors.counting())));
    }

    public long sharedBytesOf(StoredImage image) {
        return image.layers().stream()
                .filter(layer -> counts.getOrDefault(layer, 0L) > 1)
                .mapToLong(StoredImage.Layer::sizeBytes)
                .sum();
    }
}
