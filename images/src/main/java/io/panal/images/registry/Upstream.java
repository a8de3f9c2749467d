package io.panal.images.registry;

import java.io.IOException;

/// Provides images that a registry does not have, which makes the registry a mirror.
@FunctionalInterface
public interface Upstream {
    /// No upstream.
    Upstream NONE = (_, _, _, _) -> {};

    /// Pushes an image to the registry if the registry does not have the current one.
    ///
    /// Called for each request of a tag, but only once at a time for each. It may take as long as it needs.
    ///
    /// @param registry host and port of the registry
    /// @param path the path of the repository, such as `library/nginx`
    /// @param isHere whether the registry has any image for this tag
    void fetchInto(String registry, String path, String tag, boolean isHere) throws IOException;
}
