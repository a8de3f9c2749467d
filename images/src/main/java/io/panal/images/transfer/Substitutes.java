package io.panal.images.transfer;

import io.panal.images.manifest.Descriptor;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/// Replacements for images while no registry answers.
@FunctionalInterface
public interface Substitutes {
    /// No replacements.
    Substitutes NONE = (_, _) -> Optional.empty();

    /// @param manifest the manifest of the image, in the content store
    /// @param origin describes the replacement to the user in one line
    record Substitute(ContentSource content, Descriptor manifest, String origin) {}

    /// The replacement for this image.
    ///
    /// @param progress gets a short line for each step, if the replacement has to be made first
    /// @throws IOException if there should be one but it is not available, with a message for the user
    Optional<Substitute> find(Reference name, Consumer<String> progress) throws IOException;
}
