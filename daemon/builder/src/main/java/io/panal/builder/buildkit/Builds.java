package io.panal.builder.buildkit;

import io.panal.builder.dockerfile.Build;
import io.panal.containers.store.StoredImage;
import io.panal.images.reference.Reference;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The engine services that builds depend on: temporary storage, command execution, image names and cache mounts.
public interface Builds {
    /// A temporary directory on disk for one build, deleted with all files on close.
    interface TemporaryDirectory extends Closeable {
        /// Returns the path of the temporary directory on this host.
        Path directory();
    }

    /// Creates a temporary directory for one build, which the caller must close.
    TemporaryDirectory temporaryDirectory() throws IOException;

    /// Returns the runner for a build's `RUN` commands.
    ///
    /// @param network the network, as in `docker build --network`
    /// @param allowsHostNetwork whether a command may use this host's network; always true with the network `host`
    /// @param containerOptions the options for the containers, keyed by the parameter names of `POST /build`
    /// @throws IOException for an option that builds do not support
    Build.CommandRunner commandRunner(String network, boolean allowsHostNetwork, Map<String, String> containerOptions)
            throws IOException;

    /// Finds a stored image by name or ID.
    Optional<StoredImage> find(String name) throws IOException;

    /// Tags a built image. An image without names is stored as `<none>`.
    void tag(StoredImage image, List<Reference> names) throws IOException;

    /// Returns the IP address at which containers reach this host, if any.
    Optional<String> gateway();

    /// Lists the directories of `RUN --mount=type=cache` as build cache entries.
    List<StepCache.CacheRecord> cacheMounts() throws IOException;

    /// Deletes a directory of `RUN --mount=type=cache`.
    ///
    /// @return false if the directory is in use or does not exist
    boolean removeCacheMount(String id) throws IOException;

    /// Publishes the event that the build cache was pruned, with the number of freed bytes.
    void onCachePruned(long bytes);
}
