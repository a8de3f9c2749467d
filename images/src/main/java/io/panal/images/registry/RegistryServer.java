package io.panal.images.registry;

import io.panal.core.sharing.ImageBudget;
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

/// A registry over plain HTTP, for private networks. Everybody may push, unless it is [#startRestricted].
public final class RegistryServer implements AutoCloseable {
    private static final Map<String, String> HEADERS =
            Map.of("Docker-Distribution-Api-Version", "registry/2.0", "X-Content-Type-Options", "nosniff");

    private final PushPermits permits = new PushPermits();
    private final RegistryStorage storage;
    private final MirrorFetcher mirrorFetcher;
    private final HttpServer server;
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

    /// Serves a directory, which is created if necessary. Use only one server for a directory.
    ///
    /// @param address the address with port 0 for any free port
    /// @throws IOException if the address is in use or the directory is not writable
    public static RegistryServer start(InetSocketAddress address, Path directory) throws IOException {
        return start(address, directory, Upstream.NONE);
    }

    /// Starts a registry as a mirror of `upstream`.
    public static RegistryServer start(InetSocketAddress address, Path directory, Upstream upstream)
            throws IOException {
        RegistryContent content = new ContentFiles(directory.resolve("blobs"));
        return new RegistryServer(address, RegistryStorage.open(directory, content), upstream, false);
    }

    /// Serves a registry that everybody may read, but that accepts only pushes with a [#permit].
    ///
    /// @param directory the directory for names and uploads
    public static RegistryServer startRestricted(
            InetSocketAddress address, Path directory, RegistryContent content, Upstream upstream) throws IOException {
        return new RegistryServer(address, RegistryStorage.open(directory, content), upstream, true);
    }

    /// Allows one push within an hour.
    ///
    /// @return the bearer token for its requests
    public synchronized String permit(OwnRegistry.Push push) {
        return permits.issue(push);
    }

    /// All stored images. Those are spare that no tag leads to; they were last used when they were pushed.
    public List<ImageBudget.Image> images() throws IOException {
        return storage.images();
    }

    /// Deletes those of these images that are still spare, and what failed pushes have left.
    ///
    /// @return the digests of the deleted images; none during a push, which relies on the blobs that it has found
    public synchronized List<String> collect(Set<String> digests) throws IOException {
        return permits.isAnyOpen() ? List.of() : storage.collect(digests);
    }

    /// Listens on another address.
    public void listen(InetSocketAddress other) throws IOException {
        InetSocketAddress _ = server.listenTcp(other);
    }

    /// Deletes a directory that no server uses.
    public static void delete(Path directory) throws IOException {
        FileTrees.delete(directory);
    }

    /// The first address on which it listened.
    public InetSocketAddress address() {
        return address;
    }

    /// Ends at once. The next server for the directory can continue uploads.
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
