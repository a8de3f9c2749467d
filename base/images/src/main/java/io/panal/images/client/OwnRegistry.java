package io.panal.images.client;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Obtains authorization for pushes to Panal's built-in registry. The registry accepts a push only after the
/// daemon has announced the push through a separate, non-HTTP channel.
@FunctionalInterface
public interface OwnRegistry {
    /// Announces a push to the built-in registry, and obtains a token for the push.
    ///
    /// @param host the registry's host and port
    /// @return the bearer token for this push; empty if `host` is another registry
    /// @throws IOException if this daemon may not push there; the message names the remedy
    Optional<String> permit(String host, Push push) throws IOException;

    /// Verifies that no other program can impersonate the built-in registry. Called before each use of any
    /// registry.
    ///
    /// @throws IOException if `host` is the built-in registry's address, but another program may be listening
    ///     there
    default void check(String host) throws IOException {}

    /// Describes a push that is announced to the built-in registry.
    ///
    /// @param path the path of the repository
    /// @param manifests the digests of the manifests to store, including the manifest that the tag will refer to
    record Push(String path, String tag, List<String> manifests) {
        public Push {
            manifests = List.copyOf(manifests);
        }
    }
}
