package io.panal.network.wireguard;

import io.panal.api.model.WireGuardStage;
import io.panal.core.agent.WireGuardOrders;
import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.KernelNotifications;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.task.Deviations;
import io.panal.network.task.KernelSettings;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The network namespace in which the VXLAN sockets of encrypted traffic are. It has the node's address once more, and
/// one route, into the WireGuard interface. That interface exists only while the node has peers.
///
/// Everything outlasts the daemon. Callers hold the data plane's lock, except for [#publicKey].
public final class WireGuardNamespace implements Closeable {
    /// The bytes that WireGuard adds to a packet over IPv6. Over IPv4, 20 of them are left for its padding.
    public static final int OVERHEAD_BYTES = 80;
    /// The place of a difference, in reports.
    static final String WHERE = "WireGuard";

    private final NetworkNamespace host;
    /// A routing netlink socket in the host's namespace.
    private final Netlink hostRoute;

    private final NetworkNamespace namespace;
    private final Path keyFile;
    /// The sockets in the namespace; empty until an overlay needs it.
    private Optional<Sockets> sockets = Optional.empty();
    /// The node's key pair; empty until it is needed.
    private Optional<NodeKey> key = Optional.empty();
    /// What the interface was last configured with; empty if it must be configured again.
    private Optional<Settings> applied = Optional.empty();
    /// The peers of the last orders.
    private List<WireGuardDevice.Peer> peers = List.of();
    /// The reason why the interface could not be set up last time.
    private Optional<String> failure = Optional.empty();

    private record Sockets(Netlink route, Netlink netfilter, KernelNotifications changes, SenderFilter filter) {
        static Sockets openHere() throws IOException {
            Netlink netfilter = Netlink.netfilterHere();
            return new Sockets(
                    Netlink.routeHere(), netfilter, KernelNotifications.ofLinksHere(), new SenderFilter(netfilter));
        }
    }

    private record Settings(InetAddress address, int mtu, int port, List<WireGuardDevice.Peer> peers) {}

    /// Creates the object, and nothing in the kernel yet.
    ///
    /// @param directory where the namespace and the key are; a reboot empties it, so each boot has another key
    public WireGuardNamespace(NetworkNamespace host, Netlink hostRoute, Path directory) {
        this.host = host;
        this.hostRoute = hostRoute;
        namespace = new NetworkNamespace(directory.resolve("wireguard"));
        keyFile = directory.resolve("wireguard.key");
    }

    /// Returns this node's public key in Base64.
    public String publicKey() throws IOException {
        return key().publicKey();
    }

    private synchronized NodeKey key() throws IOException {
        if (key.isEmpty()) {
            key = Optional.of(NodeKey.loadOrCreate(keyFile));
        }
        return key.get();
    }

    private WireGuardDevice device() throws IOException {
        return new WireGuardDevice(key(), host, namespace);
    }

    /// Returns a routing netlink socket in the namespace, which is created if it is missing.
    public Netlink route() throws IOException {
        return open().route();
    }

    private Sockets open() throws IOException {
        if (sockets.isEmpty() && namespace.exists()) {
            try {
                sockets = Optional.of(namespace.enter(Sockets::openHere));
            } catch (KernelException notMounted) {
                namespace.remove();
            }
        }
        if (sockets.isEmpty()) {
            sockets = Optional.of(NetworkNamespace.create(namespace.path(), () -> {
                KernelSettings.writeHere(List.of(
                        new KernelSettings.Setting("ipv4/ip_forward", "0"),
                        new KernelSettings.Setting("ipv6/conf/default/addr_gen_mode", "1")));
                return Sockets.openHere();
            }));
        }
        return sockets.get();
    }

    /// Makes the interface, its peers and the filter match the desired state. If the interface cannot be set up,
    /// [#failure] says why.
    ///
    /// @param underlayMtu the MTU of the host's interface towards the other nodes
    public void reconcile(NetworkState desired, int underlayMtu, Deviations findings) throws IOException {
        List<OverlayNetwork> overlays = desired.overlays().stream()
                .filter(overlay -> desired.stageOf(overlay) != WireGuardStage.OFF)
                .toList();
        if (overlays.isEmpty() && sockets.isEmpty() && !namespace.exists()) {
            return;
        }
        open().filter().reconcile(overlays, findings);
        InetAddress address = InetAddress.ofLiteral(desired.nodeAddress());
        peers = overlays.isEmpty() ? List.of() : selectPeers(desired.wireGuard(), address);
        try {
            reconcileInterface(
                    new Settings(
                            address,
                            underlayMtu - OVERHEAD_BYTES,
                            desired.wireGuard().port(),
                            peers),
                    findings);
            failure = findings.shouldRepair() ? Optional.empty() : failure;
        } catch (IOException failed) {
            failure = Optional.of(
                    "traffic to other nodes is stopped, because this node cannot encrypt it: " + failed.getMessage());
        }
    }

    /// Returns the other nodes of this node's IP version. Nodes report their own addresses and ports, and one
    /// invalid peer would make `wg` refuse all.
    private List<WireGuardDevice.Peer> selectPeers(WireGuardOrders orders, InetAddress self) throws IOException {
        Map<InetAddress, WireGuardDevice.Peer> byAddress = new LinkedHashMap<>();
        String ownKey = publicKey();
        for (WireGuardOrders.Peer peer : orders.peers()) {
            InetAddress address = InetAddress.ofLiteral(peer.address());
            boolean isOther = !address.equals(self) && !peer.publicKey().equals(ownKey);
            boolean isUsable = (address instanceof Inet6Address) == (self instanceof Inet6Address)
                    && peer.port() > 0
                    && peer.port() <= 65_535;
            // Another spelling of an address must not take it from its node.
            boolean mayHaveAddress =
                    !byAddress.containsKey(address) || peer.address().equals(Cidr.formatAddress(address));
            if (isOther && isUsable && mayHaveAddress) {
                byAddress.put(
                        address,
                        new WireGuardDevice.Peer(peer.publicKey(), new InetSocketAddress(address, peer.port())));
            }
        }
        return List.copyOf(byAddress.values());
    }

    private void reconcileInterface(Settings desired, Deviations findings) throws IOException {
        if (!findings.isDeep() && applied.equals(Optional.of(desired))) {
            return;
        }
        WireGuardDevice device = device();
        Netlink inside = route();
        if (findings.shouldRepair()) {
            removeInterfaces(desired.peers().isEmpty() ? "" : device.name());
        }
        if (desired.peers().isEmpty()) {
            applied = findings.shouldRepair() ? Optional.of(desired) : applied;
            return;
        }
        String what = "interface " + device.name();
        boolean exists = Links.find(inside, device.name()).isPresent();
        if (findings.reportUnless(exists, WHERE, what, "missing", Deviations.PRESENT)) {
            applied = Optional.empty();
            device.create(hostRoute, desired.port());
        } else if (!exists) {
            return;
        }
        boolean isConfigured =
                applied.equals(Optional.of(desired)) && (!findings.isThorough() || hasPeers(device, desired));
        if (findings.reportUnless(isConfigured, WHERE, "peers", "others", "the swarm's nodes")) {
            applied = Optional.empty();
            device.configure(desired.port(), desired.peers());
            applied = Optional.of(desired);
        }
        reconcileLink(Links.require(inside, device.name()), desired, findings);
    }

    private static boolean hasPeers(WireGuardDevice device, Settings desired) throws IOException {
        return device.readHandshakes()
                .keySet()
                .equals(desired.peers().stream()
                        .map(WireGuardDevice.Peer::publicKey)
                        .collect(Collectors.toSet()));
    }

    /// Brings the interface up with the node's address, and makes it the default route.
    private void reconcileLink(Links.Link link, Settings desired, Deviations findings) throws IOException {
        Netlink inside = route();
        InetAddress address = desired.address();
        var linkAddress = new Routes.LinkAddress(link.index(), address, address.getAddress().length * Byte.SIZE);
        List<Routes.LinkAddress> held = Routes.addresses(inside).stream()
                .filter(other -> other.link() == link.index())
                .toList();
        boolean hasRoute =
                address instanceof Inet6Address || !Routes.destinations(inside).isEmpty();
        boolean isRight = link.up() && link.mtu() == desired.mtu() && held.equals(List.of(linkAddress)) && hasRoute;
        String state = "up with %s, mtu %d and the default route".formatted(address.getHostAddress(), desired.mtu());
        if (findings.reportUnless(isRight, WHERE, "interface " + link.name(), "not " + state, state)) {
            Optional<Settings> configured = applied;
            applied = Optional.empty();
            inside.send(held.stream()
                    .filter(other -> !other.equals(linkAddress))
                    .map(Routes::removeAddress)
                    .toList());
            inside.send(
                    Links.mtu(link.index(), desired.mtu()),
                    Links.up(link.index()),
                    Routes.addAddress(link.index(), address, linkAddress.prefix()),
                    Routes.connectedRoute(
                            link.index(), address, Routes.address(new byte[address.getAddress().length]), 0));
            applied = configured;
        }
    }

    /// Removes the WireGuard interfaces except the named one. One with an earlier key would occupy the port.
    private void removeInterfaces(String kept) throws IOException {
        for (Links.Link link : Links.list(route())) {
            if (link.name().startsWith("panalw") && !link.name().equals(kept)) {
                route().send(Links.remove(link.name()));
            }
        }
    }

    /// Returns why this node has peers but no working interface, for users.
    public Optional<String> failure() {
        return failure;
    }

    /// Returns the UDP sockets of the other nodes.
    public List<InetSocketAddress> endpoints() {
        return peers.stream().map(WireGuardDevice.Peer::endpoint).toList();
    }

    /// Returns the UDP sockets of the nodes with which no handshake has succeeded yet. Runs `wg`.
    public List<InetSocketAddress> findUnreached() throws IOException {
        Map<String, Boolean> handshakes = peers.isEmpty() || applied.isEmpty() ? Map.of() : device().readHandshakes();
        return peers.stream()
                .filter(peer -> !handshakes.getOrDefault(peer.publicKey(), false))
                .map(WireGuardDevice.Peer::endpoint)
                .toList();
    }

    /// Returns whether another reconciliation is due: the last one has failed, or a program has changed the namespace.
    public boolean hasChanged() throws IOException {
        boolean hasChanged = sockets.isPresent() && sockets.get().changes().hasChanged();
        return hasChanged
                || failure.isPresent()
                || (sockets.isPresent() && sockets.get().filter().hasChanged());
    }

    /// Removes the interface, the namespace and the key, after this node has left the swarm.
    public void remove() throws IOException {
        if (namespace.exists()) {
            removeInterfaces("");
            close();
            namespace.remove();
        }
        peers = List.of();
        failure = Optional.empty();
        synchronized (this) {
            key = Optional.empty();
            Files.deleteIfExists(keyFile);
        }
    }

    /// Closes the sockets. The tunnels go on.
    @Override
    public void close() throws IOException {
        Optional<Sockets> open = sockets;
        sockets = Optional.empty();
        applied = Optional.empty();
        if (open.isPresent()) {
            try (var _ = open.get().route();
                    var _ = open.get().netfilter()) {
                open.get().changes().close();
            }
        }
    }
}
