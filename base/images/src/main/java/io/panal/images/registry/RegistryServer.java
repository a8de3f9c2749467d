package io.panal.images.registry;

import io.panal.api.model.ImageBudget;
import io.panal.http.ClientLimits;
import io.panal.http.HttpServer;
import io.panal.images.client.OwnRegistry;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Serves an OCI registry over plain HTTP, for private networks. Everybody may push, unless the server was started
/// with [#startRestricted].
public final class RegistryServer implements AutoCloseable {
    /// The headers that are added to every response of the registry.
    private static final Map<String, String> HEADERS =
            Map.of("Docker-Distribution-Api-Version", "registry/2.0", "X-Content-Type-Options", "nosniff");

    /// The issued push tokens, which a restricted registry requires for writes.
    private final PushPermits permits = new PushPermits();
    /// The registry's repositories, tags and uploads on disk.
    private final RegistryStorage storage;
    /// Fetches requested images from the upstream, if this registry is a mirror.
    private final MirrorFetcher mirrorFetcher;
    /// The HTTP server that serves the registry API.
    private final HttpServer server;
    /// The bound address on which the registry was started.
    private final InetSocketAddress address;

    private RegistryServer(
            InetSocketAddress requested, RegistryStorage storage, Upstream upstream, boolean isRestricted)
            throws IOException {
        this.storage = storage;
        mirrorFetcher = new MirrorFetcher(storage, upstream);
        var routes = new RegistryRoutes(storage, mirrorFetcher, isRestricted ? Optional.of(permits) : Optional.empty());
        server = new HttpServer(routes, ClientLimits.standard(), HEADERS);
        try {
            address = server.listenTcp(requested);
        } catch (IOException taken) {
            server.close();
            throw taken;
        }
        mirrorFetcher.setRegistryAddress(address);
    }

    /// Starts a registry that stores images in a directory, which is created if necessary. Only one server may use
    /// a directory.
    ///
    /// @param address the address to listen on; port 0 chooses a free port
    /// @throws IOException if the address is in use or the directory is not writable
    public static RegistryServer start(InetSocketAddress address, Path directory) throws IOException {
        return start(address, directory, Upstream.NONE);
    }

    /// Starts a registry that acts as a pull-through mirror of `upstream`.
    public static RegistryServer start(InetSocketAddress address, Path directory, Upstream upstream)
            throws IOException {
        RegistryContent content = new ContentFiles(directory.resolve("blobs"));
        return new RegistryServer(address, RegistryStorage.open(directory, content), upstream, false);
    }

    /// Starts a registry that everybody may read, but that accepts only pushes with a token from [#permit].
    ///
    /// @param directory the directory for repository links, tags and uploads
    public static RegistryServer startRestricted(
            InetSocketAddress address, Path directory, RegistryContent content, Upstream upstream) throws IOException {
        return new RegistryServer(address, RegistryStorage.open(directory, content), upstream, true);
    }

    /// Authorizes one push within the next hour.
    ///
    /// @return the bearer token for the push's requests
    public synchronized String permit(OwnRegistry.Push push) {
        return permits.issue(push);
    }

    /// Lists the registry's images as input for garbage collection. An image is marked as removable (spare) if no
    /// tag leads to the image. The push time counts as the last use.
    public List<ImageBudget.Image> images() throws IOException {
        return storage.images();
    }

    /// Garbage-collects the images in `digests` that are still unreferenced, and the leftovers of failed pushes.
    /// Deletes nothing while a push may be running, because a push relies on blobs that were reported as present.
    ///
    /// @return the digests of the deleted images
    public synchronized List<String> collect(Set<String> digests) throws IOException {
        return permits.isAnyOpen() ? List.of() : storage.collect(digests);
    }

    /// Makes the registry listen on an additional TCP address.
    public void listen(InetSocketAddress other) throws IOException {
        InetSocketAddress _ = server.listenTcp(other);
    }

    /// Deletes a registry's data directory. No server may be using the directory.
    public static void delete(Path directory) throws IOException {
        FileTrees.delete(directory);
    }

    /// Returns the bound address on which the registry was started.
    public InetSocketAddress address() {
        return address;
    }

    /// Stops the server immediately. The next server for the same directory can resume incomplete uploads.
    @Override
    public void close() {
        mirrorFetcher.close();
        try {
            server.close();
        } catch (IOException impossible) {
            throw new IllegalStateException("the registry has no socket file to delete", impossible);
        }
    }
}
