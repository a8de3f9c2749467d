package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.encryption.EncryptedNetwork;
import io.panal.network.encryption.EncryptionLink;
import io.panal.network.encryption.KernelEncryption;
import io.panal.network.encryption.TunnelDevice;
import io.panal.network.plan.OverlayNetwork;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Starts, updates and removes the encrypted overlays of this node. The [EncryptionLink] and the kernel's IPsec
/// sockets are open only while such an overlay exists.
final class EncryptedNetworks implements Closeable {
    /// The network namespace in which encrypted packets are sent to other nodes.
    private final NetworkNamespace host;
    /// Allows the kernel's IPsec where available, instead of encryption in this process.
    private final boolean mayUseKernel;
    /// The callback for changes of the set of nodes that are reached by kernel IPsec.
    private final Runnable onDirectPeers;
    /// The transport that encrypts overlay frames between nodes; empty until an encrypted network needs the
    /// transport.
    private Optional<EncryptionLink> link = Optional.empty();
    /// This node's addresses for encrypted traffic; empty until set.
    private Optional<EncryptionLink.LocalEndpoint> local = Optional.empty();
    /// Configures the kernel's IPsec; empty if unsupported or unused.
    private Optional<KernelEncryption> kernel = Optional.empty();

    /// Creates an empty set of encrypted overlays, without opening any socket.
    ///
    /// @param mayUseKernel whether to use the kernel's IPsec where available
    /// @param onDirectPeers the callback that runs on the encryption thread after [#directPeers] has changed
    EncryptedNetworks(NetworkNamespace host, boolean mayUseKernel, Runnable onDirectPeers) {
        this.host = host;
        this.mayUseKernel = mayUseKernel;
        this.onDirectPeers = onDirectPeers;
    }

    /// Sets this node's addresses for encrypted traffic. A change closes the encryption link, after which all
    /// networks must be started again.
    void setLocal(EncryptionLink.LocalEndpoint addresses) throws IOException {
        boolean isUpToDate = local.filter(addresses::equals).isPresent()
                && link.filter(EncryptionLink::isOpen).isPresent();
        if (!isUpToDate) {
            close();
        }
        local = Optional.of(addresses);
    }

    /// Returns whether encryption is running for the overlay with this ID.
    boolean isActive(String network) {
        return link.filter(open -> open.isActive(network)).isPresent();
    }

    /// Starts encrypting an overlay's frames through a new TAP interface in the overlay's namespace.
    ///
    /// @throws IOException if this node cannot encrypt; the message names the missing feature
    void start(OverlayNetwork overlay, String device, NetworkNamespace namespace) throws IOException {
        EncryptionLink open = ensureLinkOpen(overlay);
        open.stop(overlay.id());
        TunnelDevice tunnel;
        try {
            tunnel = namespace.enter(() -> TunnelDevice.openHere(device));
        } catch (IOException lacking) {
            throw new IOException(
                    "the network is encrypted, and this node cannot encrypt: " + lacking.getMessage(), lacking);
        }
        open.start(toEncryptedNetwork(overlay), tunnel);
    }

    /// Returns the transport for encrypted overlay frames, and opens the sockets on first use.
    private EncryptionLink ensureLinkOpen(OverlayNetwork overlay) throws IOException {
        if (link.isEmpty()) {
            EncryptionLink.LocalEndpoint from = local.orElseThrow(
                    () -> new IllegalStateException("network %s is not encrypted".formatted(overlay.id())));
            if (mayUseKernel && kernel.isEmpty()) {
                kernel = KernelEncryption.openIfSupported(host);
            }
            link = Optional.of(
                    EncryptionLink.open(host, from, new EncryptionLink.KernelOffload(kernel, onDirectPeers)));
        }
        return link.get();
    }

    /// Returns whether this node uses kernel IPsec towards nodes that also support IPsec.
    boolean usesKernel() {
        return link.isPresent() && kernel.isPresent();
    }

    /// Returns whether any program has changed the kernel's IPsec state since the last call.
    boolean hasChanged() throws IOException {
        return kernel.isPresent() && kernel.get().hasChanged();
    }

    /// Returns whether the kernel still has all IPsec security associations and policies of a network.
    boolean isIpsecStateComplete(String network, int vni) throws IOException {
        return link.isEmpty() || link.get().isIpsecStateComplete(network, vni);
    }

    /// Returns the nodes with which a network's frames are exchanged by kernel IPsec, bypassing this process.
    Set<InetAddress> directPeers(String network) {
        return link.map(open -> open.directPeers(network)).orElse(Set.of());
    }

    /// Returns the address under which other nodes reach this node.
    ///
    /// @throws IllegalStateException if no address has been set for encrypted networks
    InetAddress advertisedAddress() {
        return local.orElseThrow(() -> new IllegalStateException("this node has no encrypted network"))
                .advertised();
    }

    /// Passes an overlay's current keys and remote endpoints to the running encryption.
    void update(OverlayNetwork overlay) throws IOException {
        if (link.isPresent()) {
            link.get().update(toEncryptedNetwork(overlay));
        }
    }

    /// Stops encryption for a network that is no longer on this node, and deletes the network's IPsec state.
    ///
    /// @param mayHaveKernelKeys whether the kernel may still hold keys of the network, possibly from a previous
    ///     daemon
    void remove(String network, int vni, boolean mayHaveKernelKeys) throws IOException {
        if (link.isPresent()) {
            link.get().remove(network, vni);
        } else if (mayHaveKernelKeys) {
            try (KernelEncryption earlier = KernelEncryption.open(host)) {
                earlier.removeAll(vni);
            }
        }
    }

    /// Extracts the settings for encrypting an overlay: the VNI, the keys, and the node of each remote MAC.
    private static EncryptedNetwork toEncryptedNetwork(OverlayNetwork overlay) {
        Map<Long, Inet4Address> hosts = new TreeMap<>();
        for (OverlayNetwork.Peer peer : overlay.peers()) {
            byte[] mac = Links.macOf(InetAddress.ofLiteral(peer.ip()));
            // Encrypted networks need IPv4 between the nodes, so a node with an
            // IPv6 address takes no part.
            if (InetAddress.ofLiteral(peer.host()) instanceof Inet4Address there) {
                hosts.put(
                        ByteBuffer.allocate(Long.BYTES)
                                .putShort((short) 0)
                                .put(mac)
                                .getLong(0),
                        there);
            }
        }
        return new EncryptedNetwork(overlay.id(), overlay.vni(), overlay.keys().orElseThrow(), hosts);
    }

    @Override
    public void close() throws IOException {
        Optional<EncryptionLink> open = link;
        link = Optional.empty();
        if (open.isPresent()) {
            open.get().close();
        }
        Optional<KernelEncryption> encryption = kernel;
        kernel = Optional.empty();
        if (encryption.isPresent()) {
            encryption.get().close();
        }
    }
}
