package io.panal.containers.store;

import io.panal.images.manifest.MediaType;
import java.util.List;
import java.util.stream.Stream;

/// A layer of an image.
///
/// @param digest the digest of the layer's blob
/// @param unpacked the digest of the uncompressed archive (DiffID); equal to `digest` if the blob is not
///     compressed
public record ImageLayer(String mediaType, String digest, String unpacked, long sizeBytes) {
    /// Docker's media type for an uncompressed layer.
    private static final String DOCKER_LAYER_TYPE = "application/vnd.docker.image.rootfs.diff.tar";

    /// Converts an OCI layer media type to Docker's equivalent.
    public static String dockerType(String oci) {
        return oci.replace(MediaType.OCI_LAYER + "+", DOCKER_LAYER_TYPE + ".")
                .replace(MediaType.OCI_LAYER, DOCKER_LAYER_TYPE);
    }

    /// Returns a copy of a list of layers with another layer on top.
    public static List<ImageLayer> withTopLayer(List<ImageLayer> layers, ImageLayer top) {
        return Stream.concat(layers.stream(), Stream.of(top)).toList();
    }

    /// Returns this layer with the OCI media type, because locally created images have OCI manifests.
    ImageLayer asOci() {
        return new ImageLayer(
                mediaType
                        .replace(DOCKER_LAYER_TYPE + ".", MediaType.OCI_LAYER + "+")
                        .replace(DOCKER_LAYER_TYPE, MediaType.OCI_LAYER),
                digest,
                unpacked,
                sizeBytes);
    }
}
