package io.panal.images.transfer;

import io.panal.images.manifest.Descriptor;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/// Provides locally built replacements for images while no registry is reachable.
@FunctionalInterface
public interface Substitutes {
    /// Provides no replacement for any image, so that a pull fails if the registry is unreachable.
    Substitutes NONE = (_, _) -> Optional.empty();

    /// A locally available image that replaces an image of an unreachable registry.
    ///
    /// @param manifest the image's manifest in `content`
    /// @param origin a one-line description of the replacement for the user
    record Substitute(ContentSource content, Descriptor manifest, String origin) {}

    /// Returns a locally built replacement for an image whose registry is unreachable; empty if none is defined
    /// for the name.
    ///
    /// @param progress a callback that receives a short line for each step, if the replacement must be built first
    /// @throws IOException if a replacement is defined but not available, with a message for the user
    Optional<Substitute> find(Reference name, Consumer<String> progress) throws IOException;
}
