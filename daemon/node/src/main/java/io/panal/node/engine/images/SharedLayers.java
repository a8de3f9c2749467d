package io.panal.node.engine.images;

import io.panal.containers.store.StoredImage;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Computes how many bytes an image shares with other images.
///
/// @param counts the number of images that contain each layer
public record SharedLayers(Map<StoredImage.Layer, Long> counts) {
    /// Counts, for each layer, how many of the images contain the layer.
    public static SharedLayers of(List<ImageJson.NamedImage> images) {
        return new SharedLayers(images.stream()
                .flatMap(image -> image.image().layers().stream().distinct())
                .collect(Collectors.groupingBy(layer -> layer, Collectors.counting())));
    }

    /// Returns the total size of the image's layers that another image contains too.
    public long sharedBytesOf(StoredImage image) {
        return image.layers().stream()
                .filter(layer -> counts.getOrDefault(layer, 0L) > 1)
                .mapToLong(StoredImage.Layer::sizeBytes)
                .sum();
    }
}
