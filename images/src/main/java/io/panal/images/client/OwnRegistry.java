package io.panal.images.client;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A registry of this program, which accepts only pushes that were announced to it in another way than HTTP.
@FunctionalInterface
public interface OwnRegistry {
    /// Announces a push.
    ///
    /// @param host the host, with its port
    /// @return the bearer token for this push; empty if `host` is another registry
    /// @throws IOException if this program may not push there, with what to do
    Optional<String> permit(String host, Push push) throws IOException;

    /// Called before each use of any registry.
    ///
    /// @throws IOException if `host` is this registry's address, but another program may answer there
    default void check(String host) throws IOException {}

    /// @param path the path of the repository
    /// @param manifests digests of the manifests to store; the tag will mean one of them
    record Push(String path, String tag, List<String> manifests) {
        public Push {
            manifests = List.copyOf(manifests);
        }
    }
}
