package io.panal.web.play;

import io.panal.images.client.RegistryClient;
import io.panal.images.mirror.MirrorDiskLimits;
import io.panal.images.mirror.PublicImages;
import io.panal.images.registry.ContentFiles;
import io.panal.images.registry.RegistryServer;
import io.panal.machines.model.MachineSubnet;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// A pull-through cache of the public registry, shared by all playground sessions. Each session reaches the mirror
/// at the gateway of the session's network.
public final class RegistryMirror implements Closeable {
    /// The port on which machines reach the mirror; see `docs/reference/machines.md`.
    static final int PORT = 5000;

    private static final Logger LOG = System.getLogger(RegistryMirror.class.getName());

    /// Pulls images from the upstream public registry.
    private final RegistryClient client = new RegistryClient("panal-play");
    /// The local registry from which the playground's machines pull.
    private final RegistryServer server;
    /// The session subnets on whose gateway address the mirror already listens.
    private final Set<MachineSubnet> servedSubnets = new HashSet<>();
    /// The subnets for which a failure to listen was already logged.
    private final Set<MachineSubnet> warnedSubnets = new HashSet<>();

    /// Creates the mirror's registry server, initially on loopback only.
    ///
    /// @param directory the directory for the cached registry content
    /// @param cache the cache for images built from Debian's packages, shared with the lab
    public RegistryMirror(Path directory, Path cache) throws IOException {
        // Sessions must not push: all others would run their images. Only the mirror's own client gets permits.
        this.server = RegistryServer.startRestricted(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                directory,
                new ContentFiles(directory.resolve("blobs")),
                new PublicImages(client, cache, MirrorDiskLimits.defaultsFor(directory), InstantSource.system()));
        client.setOwnRegistry((_, push) -> Optional.of(server.permit(push)));
    }

    /// Listens on the gateway address of a session's subnet, if the bridge exists. Idempotent; a failure is logged
    /// once.
    synchronized void serve(MachineSubnet subnet) {
        // If a network was removed and created again, the old socket still works, because the address is the same.
        if (servedSubnets.contains(subnet)) {
            return;
        }
        try {
            var address = new InetSocketAddress(subnet.gateway().toString(), PORT);
            if (NetworkInterface.getByInetAddress(address.getAddress()) != null) {
                server.listen(address);
                servedSubnets.add(subnet);
            }
        } catch (IOException taken) {
            // The machines then use the public registry directly.
            if (warnedSubnets.add(subnet)) {
                LOG.log(Level.WARNING, () -> "no mirror for %s reason=%s".formatted(subnet.cidr(), taken.getMessage()));
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        client.close();
    }
}
