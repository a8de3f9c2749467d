package io.panal.containers.store;

import java.time.Instant;
import java.util.List;

/// An image on this host.
///
/// @param names all its names, sorted; full names in the form `repository:tag` or `repository@digest`
/// @param digest the digest of its manifest, or of the index that it was pulled by
/// @param layers the layers with the size of their files, lowest first
/// @param createdAt creation time in its configuration
public record StoredImage(
        List<String> names, String digest, List<Layer> layers, Instant createdAt, ImageConfiguration configuration) {
    public StoredImage {
        names = List.copyOf(names);
        layers = List.copyOf(layers);
    }

    /// A layer and the size of its files.
    ///
    /// @param chain name of the layer's snapshot, which depends on all layers below it; images share layers with
    ///     the same name
    public record Layer(String chain, long sizeBytes) {}

    /// A name that no build gives to another image, if there is one; otherwise its first name.
    public String stableName() {
        return names.stream()
                .filter(name -> name.startsWith(ImageStore.BUILD_RESULT))
                .findFirst()
                .orElseGet(names::getFirst);
    }

    /// Whether the image has a tag in this repository, or is one that lists show as `<none>`.
    ///
    /// @param repository a full name without tag and digest
    public boolean mayBelongTo(String repository) {
        return names.stream().anyMatch(name -> name.startsWith(repository + ":"))
                || (names.stream().allMatch(ImageStore::isInternal)
                        && names.stream().anyMatch(name -> name.startsWith(ImageStore.UNNAMED)));
    }

    /// The size of the files in all layers.
    public long sizeBytes() {
        return layers.stream().mapToLong(Layer::sizeBytes).sum();
    }
}
