package io.panal.containers.store;

import io.panal.api.text.ImageNames;
import io.panal.api.text.StackImageNames;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.Owner;
import java.time.Instant;
import java.util.List;

/// An image in this host's store.
///
/// @param names the sorted, fully qualified names, as `repository:tag` or `repository@digest`
/// @param digest the digest of the manifest, or of the index through which the image was pulled
/// @param layers the layers with their unpacked sizes, lowest first
/// @param createdAt the creation time from the image's configuration
public record StoredImage(
        List<String> names, String digest, List<Layer> layers, Instant createdAt, ImageConfiguration configuration) {
    public StoredImage {
        names = List.copyOf(names);
        layers = List.copyOf(layers);
    }

    /// An unpacked layer and the size of its files.
    ///
    /// @param chain the ChainID that names the layer's snapshot and depends on all lower layers; images share
    ///     layers with the same ChainID
    public record Layer(String chain, long sizeBytes) {}

    /// Returns an image name that concurrent builds cannot reassign. Uses the unique name that a built image has,
    /// or else the image's first name.
    public String stableName() {
        return names.stream()
                .filter(name -> name.startsWith(ImageStore.BUILD_RESULT))
                .findFirst()
                .orElseGet(names::getFirst);
    }

    /// Returns whether the image has a tag in the repository, or is untagged (`<none>`).
    ///
    /// @param repository a fully qualified name without tag or digest
    public boolean mayBelongTo(String repository) {
        return names.stream().anyMatch(name -> name.startsWith(repository + ":"))
                || (names.stream().allMatch(ImageStore::isInternal)
                        && names.stream().anyMatch(name -> name.startsWith(ImageStore.UNNAMED)));
    }

    /// Returns whether one of the image's names is in this fully qualified repository.
    public boolean isOfRepository(String repository) {
        return names.stream().map(ImageNames::repository).anyMatch(repository::equals);
    }

    /// Returns whether Panal has made this image from Debian's packages, and it has the official image's name.
    public boolean isSubstitute() {
        String title = configuration.labels().getOrDefault("org.opencontainers.image.title", "");
        // An image that is built on a substitute inherits the labels, but has more steps.
        return configuration.steps() == 1
                && configuration
                        .labels()
                        .getOrDefault("org.opencontainers.image.description", "")
                        .endsWith("; not the official %s image".formatted(title))
                && names.stream().map(ImageNames::repository).anyMatch(ImageNames.full(title)::equals);
    }

    /// Returns the total size of the unpacked files in all layers.
    public long sizeBytes() {
        return layers.stream().mapToLong(Layer::sizeBytes).sum();
    }

    /// Rejects this image for a deployer's container or build, if the image was built for another stack.
    ///
    /// @param name the image as the user has named it, for the message
    public void requireUsableBy(Owner owner, String name) throws ContainersException {
        requireUsableBy(owner, name, "");
    }

    /// Rejects this image as [#requireUsableBy(Owner, String)] does, unless it was built for the stack `source`.
    public void requireUsableBy(Owner owner, String name, String source) throws ContainersException {
        String stack = configuration.labels().getOrDefault(StackImageNames.STACK_LABEL, "");
        if (owner.isConfined() && !stack.isEmpty() && !stack.equals(owner.stack()) && !stack.equals(source)) {
            throw ContainersException.invalid(
                    "the image %s was built for another stack: build it in this stack, or take it from a registry"
                            .formatted(name));
        }
    }
}
