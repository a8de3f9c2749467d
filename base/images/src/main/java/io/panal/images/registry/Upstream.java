package io.panal.images.registry;

import java.io.IOException;

/// Provides images that a registry does not have, which makes the registry a mirror.
@FunctionalInterface
public interface Upstream {
    /// The upstream of a registry that is not a mirror; fetches nothing.
    Upstream NONE = (_, _, _, _) -> {};

    /// Fetches an image and pushes the image to the mirror, unless the mirror has the current version.
    ///
    /// Called for each request for a tag, but never concurrently for the same tag. The call may block for a long
    /// time.
    ///
    /// @param registry the host and port of the mirror
    /// @param path the path of the repository, such as `library/nginx`
    /// @param isHere whether the mirror already has any image for this tag
    void fetchInto(String registry, String path, String tag, boolean isHere) throws IOException;
}
