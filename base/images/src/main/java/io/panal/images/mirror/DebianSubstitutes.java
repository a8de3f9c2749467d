package io.panal.images.mirror;

import io.panal.images.debian.DebianImages;
import io.panal.images.layout.OciLayout;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Substitutes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/// Provides images built from Debian's packages as substitutes for Docker Hub's images of the same name.
///
/// @param cache the directory for the built images
public record DebianSubstitutes(Path cache) implements Substitutes {
    /// The key of the OCI annotation that states how a substitute image was built.
    private static final String DESCRIPTION_ANNOTATION = "org.opencontainers.image.description";

    @Override
    public Optional<Substitute> find(Reference name, Consumer<String> progress) throws IOException {
        if (!name.domain().equals(Reference.DEFAULT_DOMAIN)) {
            return Optional.empty();
        }
        Optional<OciLayout> image = DebianImages.find(name.path(), name.tag().orElse("latest"), cache, progress);
        return image.isEmpty() ? Optional.empty() : Optional.of(substitute(image.get()));
    }

    /// Wraps a locally built image as a stand-in for a Docker Hub image, with a description of the origin.
    private static Substitute substitute(OciLayout image) throws IOException {
        String origin =
                image.image().descriptor().annotations().getOrDefault(DESCRIPTION_ANNOTATION, "an image made here");
        return new Substitute(
                image,
                image.manifest(),
                origin.substring(0, 1).toLowerCase(java.util.Locale.ROOT) + origin.substring(1));
    }
}
