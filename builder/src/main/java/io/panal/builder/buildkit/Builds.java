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

/// What builds need from the engine.
public interface Builds {
    /// A temporary directory on disk for one build; closing it deletes its files.
    interface TemporaryDirectory extends Closeable {
        Path directory();
    }

    TemporaryDirectory temporaryDirectory() throws IOException;

    /// Returns what runs the commands of a build.
    ///
    /// @param network the network, as in `docker build --network`
    /// @param allowsHostNetwork whether a command may use this host's network; always true with the network `host`
    /// @param containerOptions  options for the containers, by the names of the parameters of `POST /build`
    /// @throws IOException for an option that builds do not support
    Build.CommandRunner commandRunner(String network, boolean allowsHostNetwork, Map<String, String> containerOptions) throws IOException;

    /// Finds a stored image by its name or id.
    Optional<StoredImage> find(String name) throws IOException;

    /// Names an image after its build. Without names it is stored as `<none>`.
    void tag(StoredImage image, List<Reference> names) throws IOException;

    /// The address at which containers reach this host, if there is one.
    Optional<String> gateway();

    /// The directories of `RUN --mount=type=cache`.
    List<StepCache.CacheRecord> cacheMounts() throws IOException;

    /// @return false if a build uses it, or it is gone
    boolean removeCacheMount(String id) throws IOException;

    /// Publishes that cached steps were removed.
    void onCachePruned(long bytes);
}
