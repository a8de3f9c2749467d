package io.panal.node.sharing;

import io.panal.containers.store.ImageStore;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Lists the pieces of an image that this node has stored: manifests, configurations and layers.
final class StoredPieces {
    private StoredPieces() {}

    /// Returns the digests of an image's locally stored manifests, configurations and layers; empty if the top
    /// manifest is missing.
    ///
    /// @param image the digest of the image's manifest or index. With `NAME:TAG@` before it, the image counts
    ///     only if it has that tag here
    static List<String> of(ImageStore store, String image) throws IOException {
        Set<String> here = new LinkedHashSet<>();
        String digest = image.substring(image.indexOf('@') + 1);
        if (!image.contains("@")
                || store.findIntact(image.substring(0, image.indexOf('@')))
                        .filter(tagged -> tagged.digest().equals(digest))
                        .isPresent()) {
            collect(store, digest, here);
        }
        return List.copyOf(here);
    }

    /// Adds the digests of a manifest and of all referenced local blobs to a set. Visits each digest once, because
    /// an index may refer to another index many times.
    private static void collect(ImageStore store, String image, Set<String> digests) throws IOException {
        if (digests.contains(image) || store.size(image).isEmpty()) {
            return;
        }
        digests.add(image);
        switch (Manifest.parse(store.readAll(image), "")) {
            case Manifest.Index index -> {
                for (Descriptor descriptor : index.manifests()) {
                    collect(store, descriptor.digest().toString(), digests);
                }
            }
            case Manifest.Image manifest -> {
                List<Descriptor> parts = new ArrayList<>(manifest.layers());
                parts.add(manifest.config());
                for (Descriptor part : parts) {
                    if (store.size(part.digest().toString()).isPresent()) {
                        digests.add(part.digest().toString());
                    }
                }
            }
        }
    }
}
