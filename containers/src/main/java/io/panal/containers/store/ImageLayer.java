package io.panal.containers.store;

import io.panal.images.manifest.MediaType;
import java.util.List;
import java.util.stream.Stream;

/// A layer of an image.
///
/// @param digest the digest of its blob
/// @param unpacked digest of the uncompressed archive; equal to `digest` if the blob is not compressed
public record ImageLayer(String mediaType, String digest, String unpacked, long sizeBytes) {
    private static final String DOCKER_LAYER_TYPE = "application/vnd.docker.image.rootfs.diff.tar";

    /// Docker's name for one of OCI's media types of layers.
    public static String dockerType(String oci) {
        return oci.replace(MediaType.OCI_LAYER + "+", DOCKER_LAYER_TYPE + ".").replace(MediaType.OCI_LAYER, DOCKER_LAYER_TYPE);
    }

    /// Adds a layer on top of others.
    public static List<ImageLayer> withTopLayer(List<ImageLayer> layers, ImageLayer top) {
        return Stream.concat(layers.stream(), Stream.of(top)).toList();
    }

    /// The same layer with OCI's media type, for images that are created here, whose manifests are OCI's.
    ImageLayer asOci() {
        return new ImageLayer(
                mediaType.replace(DOCKER_LAYER_TYPE + ".", MediaType.OCI_LAYER + "+").replace(DOCKER_LAYER_TYPE, MediaType.OCI_LAYER),
                digest,
                unpacked,
                sizeBytes);
    }
}
