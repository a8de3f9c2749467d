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

/// The encrypted overlays of this node. The link and the kernel's encryption are open only while there is such an
/// overlay.
final class EncryptedNetworks implements Closeable {
    private final NetworkNamespace host;
    private final boolean mayUseKernel;
    private final Runnable onDirectPeers;
    private Optional<EncryptionLink> link = Optional.empty();
    private Optional<EncryptionLink.LocalEndpoint> local = Optional.empty();
    private Optional<KernelEncryption> kernel = Optional.empty();

    /// @param mayUseKernel whether to let the kernel encrypt if it can
    /// @param onDirectPeers called on the link's thread after [#directPeers] has changed
    EncryptedNetworks(NetworkNamespace host, boolean mayUseKernel, Runnable onDirectPeers) {
        this.host = host;
        this.mayUseKernel = mayUseKernel;
        this.onDirectPeers = onDirectPeers;
    }

    /// Sets the node's addresses. If they have changed, all networks must be started again.
    void setLocal(EncryptionLink.LocalEndpoint addresses) throws IOException {
        boolean isUpToDate = local.filter(addresses::equals).isPresent()
                && link.filter(EncryptionLink::isOpen).isPresent();
        if (!isUpToDate) {
            close();
        }
        local = Optional.of(addresses);
    }

    boolean isActive(String network) {
        return link.filter(open -> open.isActive(network)).isPresent();
    }

    /// Starts a network on a new TAP interface.
    ///
    /// @throws IOException if this node cannot encrypt; the message says what is missing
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

    private EncryptionLink ensureLinkOpen(OverlayNetwork overlay) throws IOException {
        if (link.isEmpty()) {
            EncryptionLink.LocalEndpoint from = local.orElseThrow(
                    () -> new IllegalStateException("network %s is not encrypted".formatted(overlay.id())));
            if (mayUseKernel && kernel.isEmpty()) {
                kernel = KernelEncryption.openIfSupported(host);
            }
            link = Optional.of(EncryptionLink.open(host, from, new EncryptionLink.KernelOffload(kernel, onDirectPeers)));
        }
        return link.get();
    }

    /// Whether this node's kernel encrypts frames for nodes whose kernels also can.
    boolean usesKernel() {
        return link.isPresent() && kernel.isPresent();
    }

    /// Whether any program has changed the kernel's IPsec state since the last call.
    boolean hasChanged() throws IOException {
        return kernel.isPresent() && kernel.get().hasChanged();
    }

    /// Whether the kernel still has all associations and policies of a network.
    boolean isIpsecStateComplete(String network, int vni) throws IOException {
        return link.isEmpty() || link.get().isIpsecStateComplete(network, vni);
    }

    /// The nodes for which the kernels on both sides encrypt a network's frames.
    Set<InetAddress> directPeers(String network) {
        return link.map(open -> open.directPeers(network)).orElse(Set.of());
    }

    /// The node's address, as other nodes know it.
    InetAddress advertisedAddress() {
        return local.orElseThrow(() -> new IllegalStateException("this node has no encrypted network"))
                .advertised();
    }

    void update(OverlayNetwork overlay) throws IOException {
        if (link.isPresent()) {
            link.get().update(toEncryptedNetwork(overlay));
        }
    }

    /// Removes a network that is no longer on this node.
    ///
    /// @param mayHaveKernelKeys whether the kernel may still have keys of it, also from an earlier daemon
    void remove(String network, int vni, boolean mayHaveKernelKeys) throws IOException {
        if (link.isPresent()) {
            link.get().remove(network, vni);
        } else if (mayHaveKernelKeys) {
            try (KernelEncryption earlier = KernelEncryption.open(host)) {
                earlier.removeAll(vni);
            }
        }
    }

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
