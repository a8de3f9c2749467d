package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Neighbours;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.KernelNotifications;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.OpenDescriptor;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.task.Deviations;
import io.panal.network.task.KernelSettings;
import io.panal.network.task.SetTable;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Implements an overlay network on this host, as a separate network namespace with a bridge and a VXLAN
/// interface.
///
/// The overlay's frames bypass the host's firewall and routes. There is no MAC learning or flooding: each remote
/// endpoint has permanent FDB and neighbour entries, with a MAC derived from the IP address.
final class OverlayBridge implements Closeable {
    /// The name of the bridge interface in an overlay's namespace.
    private static final String BRIDGE = "br0";
    /// The names of the overlay's bridge and tunnel interfaces, as opposed to tasks' veth pairs.
    private static final Set<String> INFRASTRUCTURE_DEVICES =
            Set.of(BRIDGE, Underlay.PLAIN_DEVICE, Underlay.ENCRYPTED_DEVICE);
    /// The word in drift reports for an interface that does not exist.
    private static final String MISSING = "missing";
    /// The interface index of `lo` in every network namespace.
    private static final int LOOPBACK_INDEX = 1;

    /// The dedicated network namespace that holds the overlay's bridge and tunnel.
    private final NetworkNamespace namespace;
    /// A routing netlink socket in the overlay's namespace.
    private final Netlink inside;
    /// The netlink socket for nftables in the overlay's namespace.
    private final Netlink netfilter;
    /// Detects changes of interfaces and forwarding entries in the overlay's namespace.
    private final NamespaceChanges changes;
    /// The nftables table that restricts tasks to the assigned source addresses; empty until first used.
    private Optional<SetTable> antiSpoofingTable = Optional.empty();
    /// The overlay's MTU in bytes; 0 before the first reconciliation.
    private int mtu;
    /// The VNI and underlay last applied to the kernel; empty if a full comparison is needed.
    private Optional<DeviceConfiguration> appliedConfiguration = Optional.empty();
    /// The node address of each remote endpoint, as last written to the FDB.
    private Map<InetAddress, InetAddress> appliedPeers = Map.of();

    private OverlayBridge(NetworkNamespace namespace, Sockets sockets) {
        this.namespace = namespace;
        inside = sockets.route();
        netfilter = sockets.netfilter();
        changes = new NamespaceChanges(sockets.notifications());
    }

    /// The netlink sockets that are opened inside the overlay's namespace.
    private record Sockets(Netlink route, Netlink netfilter, KernelNotifications notifications) {
        /// Opens the route, netfilter and notification sockets in the calling thread's network namespace.
        static Sockets openHere() throws IOException {
            return new Sockets(Netlink.routeHere(), Netlink.netfilterHere(), KernelNotifications.ofForwardingHere());
        }
    }

    /// The settings of an overlay's bridge and VXLAN interface. When a setting changes, the kernel's configuration
    /// must be checked in full.
    private record DeviceConfiguration(int vni, Underlay underlay) {}

    /// Opens the overlay whose network namespace is mounted at `path`, creating the namespace if missing.
    static OverlayBridge openOrCreate(Path path) throws IOException {
        NetworkNamespace namespace = new NetworkNamespace(path);
        if (Files.exists(path)) {
            try {
                return new OverlayBridge(namespace, namespace.enter(Sockets::openHere));
            } catch (KernelException notMounted) {
                namespace.remove();
            }
        }
        Sockets sockets = NetworkNamespace.create(path, () -> {
            KernelSettings.writeHere(List.of(
                    // The bridge's ports only forward
                    // frames and need no address.
                    new KernelSettings.Setting("ipv6/conf/default/addr_gen_mode", "1"),
                    new KernelSettings.Setting("bridge/bridge-nf-call-iptables", "0"),
                    new KernelSettings.Setting("bridge/bridge-nf-call-ip6tables", "0")));
            return Sockets.openHere();
        });
        return new OverlayBridge(namespace, sockets);
    }

    /// Returns the overlay's MTU in bytes, or 0 before the first reconciliation.
    int mtu() {
        return mtu;
    }

    /// Returns whether any program has changed the overlay's namespace since the last call.
    boolean hasChanged() throws IOException {
        return changes.hasChanged()
                || (antiSpoofingTable.isPresent() && antiSpoofingTable.get().hasChanged());
    }

    /// Returns the overlay's nf_tables table with the rules of [AntiSpoofingRules], creating the handle on first
    /// use.
    SetTable antiSpoofingTable(boolean isIngress) throws IOException {
        if (antiSpoofingTable.isEmpty()) {
            antiSpoofingTable = Optional.of(new SetTable(
                    netfilter,
                    AntiSpoofingRules.TABLE,
                    isIngress ? AntiSpoofingRules::addIngress : AntiSpoofingRules::addOverlay));
        }
        return antiSpoofingTable.get();
    }

    /// Reconciles the bridge, the tunnel and the forwarding entries of remote endpoints with the desired overlay.
    ///
    /// @param local the addresses of endpoints on this node; a local address overrides a remote endpoint, unless
    ///     the remote endpoint is the task of a service slot
    void reconcile(OverlayNetwork desired, Underlay underlay, Set<InetAddress> local, Deviations findings)
            throws IOException {
        String where = "network " + desired.name();
        Optional<DeviceConfiguration> next = Optional.of(new DeviceConfiguration(desired.vni(), underlay));
        if (!findings.isDeep() && next.equals(appliedConfiguration) && changes.isUnchanged()) {
            updatePeers(underlay.paths().getFirst().device(), peers(desired, local), where);
            return;
        }
        appliedConfiguration = Optional.empty();
        mtu = underlay.mtu();
        boolean exists = Links.find(inside, BRIDGE).isPresent();
        if (findings.reportUnless(exists, where, "interface " + BRIDGE, MISSING, Deviations.PRESENT)) {
            inside.send(Links.bridge(BRIDGE, mtu), Links.up(LOOPBACK_INDEX));
            exists = true;
        }
        if (!exists) {
            return;
        }
        Links.Link bridge = Links.require(inside, BRIDGE);
        reconcileLink(where, bridge, findings);
        removeOtherTunnel(underlay, where, findings);
        Map<InetAddress, InetAddress> peers = peers(desired, local);
        // The sending interface takes the entries over before the other one loses them.
        for (Underlay.Path path : underlay.paths()) {
            Optional<Links.Link> tunnel = reconcileTunnel(desired, underlay, path, findings);
            if (tunnel.isEmpty()) {
                return;
            }
            ensureAttachedToBridge(where, tunnel.get(), bridge, findings);
            reconcileLink(where, tunnel.get(), findings);
            boolean isSending = path.equals(underlay.paths().getFirst());
            new ForwardingEntries(inside, where)
                    .reconcile(tunnel.get().index(), isSending ? peers : Map.of(), findings);
        }
        appliedPeers = peers;
        appliedConfiguration = findings.shouldRepair() ? next : Optional.empty();
    }

    /// Removes the VXLAN interface that the stage of WireGuard no longer allows.
    private void removeOtherTunnel(Underlay underlay, String where, Deviations findings) throws IOException {
        for (String device : List.of(Underlay.PLAIN_DEVICE, Underlay.ENCRYPTED_DEVICE)) {
            boolean isRight =
                    underlay.paths().stream().anyMatch(path -> path.device().equals(device))
                            || Links.find(inside, device).isEmpty();
            if (findings.reportUnless(isRight, where, "interface " + device, Deviations.PRESENT, MISSING)) {
                inside.send(Links.remove(device));
            }
        }
    }

    /// Updates the forwarding entries of changed remote endpoints only, because an overlay may have thousands of
    /// endpoints.
    private void updatePeers(String device, Map<InetAddress, InetAddress> peers, String where) throws IOException {
        if (!peers.equals(appliedPeers)) {
            int tunnel = Links.require(inside, device).index();
            new ForwardingEntries(inside, where).update(tunnel, appliedPeers, peers);
            appliedPeers = peers;
            changes.markUnchanged();
        }
    }

    /// Ensures that an interface is up and has the overlay's MTU.
    private void reconcileLink(String where, Links.Link link, Deviations findings) throws IOException {
        String what = "interface " + link.name();
        if (findings.reportUnless(link.mtu() == mtu, where, what, "mtu " + link.mtu(), "mtu " + mtu)) {
            inside.send(Links.mtu(link.index(), mtu));
        }
        if (findings.reportUnless(link.up(), where, what, "down", Deviations.UP)) {
            inside.send(Links.up(link.index()));
        }
    }

    /// Creates one of the overlay's VXLAN interfaces, or replaces it if its settings differ.
    ///
    /// @return the interface; empty if missing while repairs are disabled
    private Optional<Links.Link> reconcileTunnel(
            OverlayNetwork desired, Underlay underlay, Underlay.Path path, Deviations findings) throws IOException {
        String where = "network " + desired.name();
        String device = path.device();
        String mark = "panal %d %s %d".formatted(desired.vni(), path.source().getHostAddress(), underlay.port());
        Optional<Links.Link> existing = Links.find(inside, device);
        boolean right = existing.filter(link -> link.alias().equals(mark)).isPresent();
        String found = existing.map(link -> link.alias().isEmpty() ? "without an alias" : link.alias())
                .orElse(MISSING);
        if (findings.reportUnless(right, where, "interface " + device, found, mark)) {
            try (OpenDescriptor here = namespace.open()) {
                inside.send(Links.remove(device));
                path.home()
                        .send(Links.vxlan(
                                new Links.Vxlan(device, desired.vni(), path.source(), underlay.port(), mtu, here)));
                int index = Links.require(inside, device).index();
                inside.send(
                        Links.master(index, Links.require(inside, BRIDGE).index()),
                        Links.staticPort(index),
                        Links.up(index),
                        Links.alias(index, mark));
            } catch (KernelException refused) {
                boolean isTaken =
                        refused.error() == KernelException.EEXIST || refused.error() == KernelException.EADDRINUSE;
                throw isTaken ? vxlanConflictError(desired, underlay, refused) : refused;
            }
        }
        return Links.find(inside, device);
    }

    /// Creates the error for a VXLAN ID or UDP port that another program already uses.
    private static IOException vxlanConflictError(OverlayNetwork desired, Underlay underlay, KernelException refused) {
        return new IOException(
                "another program on this node, such as dockerd in a swarm, uses VXLAN id %d or UDP port %d: `ip -d link show type vxlan` and `ss -lunp 'sport = :%2$d'` show which; a swarm created with another --data-path-port avoids the conflict"
                        .formatted(desired.vni(), underlay.port()),
                refused);
    }

    /// Reports an interface that is not a port of the overlay's bridge, and attaches the interface if repairs are
    /// enabled.
    private void ensureAttachedToBridge(String where, Links.Link port, Links.Link bridge, Deviations findings)
            throws IOException {
        boolean isPort = port.master() == bridge.index();
        if (findings.reportUnless(
                isPort, where, "interface " + port.name(), "not a port of " + BRIDGE, "a port of " + BRIDGE)) {
            inside.send(Links.master(port.index(), bridge.index()), Links.staticPort(port.index()));
        }
    }

    /// Maps the address of each endpoint on another node to that node's address.
    private static Map<InetAddress, InetAddress> peers(OverlayNetwork desired, Set<InetAddress> local) {
        Map<InetAddress, InetAddress> peers = new LinkedHashMap<>();
        for (OverlayNetwork.Peer peer : desired.peers()) {
            InetAddress address = InetAddress.ofLiteral(peer.ip());
            if (!local.contains(address) || !peer.task().isEmpty()) {
                peers.put(address, InetAddress.ofLiteral(peer.host()));
            }
        }
        return peers;
    }

    /// Creates or repairs the veth pairs of local endpoints. Must be called after [#reconcile].
    ///
    /// @param problems the list that receives a message for each pair that cannot be created
    void reconcileVethPairs(List<VethPair> pairs, List<String> problems, Deviations findings) throws IOException {
        changes.reconcileIfChanged(pairs, problems, findings, () -> compareVethPairs(pairs, problems, findings));
    }

    /// Checks that the kernel has the desired veth pairs and FDB entries for this node's overlay endpoints.
    /// Repairs any differences if `findings` is in repair mode.
    private void compareVethPairs(List<VethPair> pairs, List<String> problems, Deviations findings) throws IOException {
        Optional<Links.Link> bridge = Links.find(inside, BRIDGE);
        if (bridge.isEmpty() || pairs.isEmpty()) {
            return;
        }
        Map<String, Links.Link> links = linksByName();
        Set<InetAddress> reachable = addressesWithEntry(pairs, links);
        for (VethPair pair : pairs) {
            try {
                Links.Link port = links.get(pair.port());
                if (port == null) {
                    create(pair, findings);
                } else {
                    reconcilePort(pair, port, bridge.get(), findings);
                    ensureFdbEntry(pair, port, !reachable.add(pair.address()), findings);
                }
            } catch (IOException failure) {
                problems.add("%s has no interface %s: %s".formatted(pair.owner(), pair.device(), failure.getMessage()));
            }
        }
    }

    private Map<String, Links.Link> linksByName() throws IOException {
        Map<String, Links.Link> links = new HashMap<>();
        Links.list(inside).forEach(link -> links.put(link.name(), link));
        return links;
    }

    /// Returns the task IP addresses that the bridge can reach through the given veth pairs, according to the
    /// forwarding database (FDB). Tasks in the same service slot share an FDB entry.
    private Set<InetAddress> addressesWithEntry(List<VethPair> pairs, Map<String, Links.Link> links)
            throws IOException {
        Map<Integer, List<Neighbours.FdbEntry>> entries = Neighbours.fdbEntries(inside);
        Set<InetAddress> addresses = new HashSet<>();
        for (VethPair pair : pairs) {
            Links.Link port = links.get(pair.port());
            String mac = NeighbourEntries.mac(pair.address());
            if (port != null
                    && entries.getOrDefault(port.index(), List.of()).stream()
                            .anyMatch(entry -> entry.mac().equals(mac))) {
                addresses.add(pair.address());
            }
        }
        return addresses;
    }

    /// Redirects the traffic for a removed task's IP address to the replacement task with the same address.
    /// `sharers` are the veth pairs with that address. The first pair gets the bridge's FDB entry, unless any pair
    /// already has the entry.
    void handOver(List<VethPair> sharers) throws IOException {
        Map<String, Links.Link> links = linksByName();
        Links.Link port = links.get(sharers.getFirst().port());
        if (port != null && addressesWithEntry(sharers, links).isEmpty()) {
            inside.send(Neighbours.addPortEntry(
                    port.index(), Links.macOf(sharers.getFirst().address())));
        }
    }

    /// Reports a missing veth pair, and creates the pair if repairs are enabled.
    private void create(VethPair pair, Deviations findings) throws IOException {
        if (findings.report(pair.owner(), "interface " + pair.device(), MISSING, Deviations.PRESENT)) {
            try (OpenDescriptor into = pair.namespace().open()) {
                connect(pair.port(), pair.device(), pair.address(), into);
            }
        }
    }

    /// Ensures that an existing veth pair is attached to the bridge, is up, and has the overlay's MTU.
    private void reconcilePort(VethPair pair, Links.Link port, Links.Link bridge, Deviations findings)
            throws IOException {
        ensureAttachedToBridge(pair.owner(), port, bridge, findings);
        if (findings.reportUnless(port.up(), pair.owner(), "interface " + port.name(), "down", Deviations.UP)) {
            inside.send(Links.up(port.index()));
        }
        if (findings.reportUnless(
                mtu == 0 || port.mtu() == mtu,
                pair.owner(),
                "interface " + pair.device(),
                "mtu " + port.mtu(),
                "mtu " + mtu)) {
            setMtu(pair, port);
        }
    }

    /// Sets both ends of a veth pair to the overlay's MTU, because both ends must accept the same packets. The
    /// overlay's MTU follows the MTU of the node's interface.
    private void setMtu(VethPair pair, Links.Link port) throws IOException {
        inside.send(Links.mtu(port.index(), mtu));
        try (Netlink task = Netlink.route(pair.namespace())) {
            Optional<Links.Link> end = Links.find(task, pair.device());
            if (end.isPresent()) {
                task.send(Links.mtu(end.get().index(), mtu));
            }
        }
    }

    /// Reports and adds the bridge's FDB entry for a local task's MAC, unless the entry `exists`.
    private void ensureFdbEntry(VethPair pair, Links.Link port, boolean exists, Deviations findings)
            throws IOException {
        String mac = NeighbourEntries.mac(pair.address());
        String what = "FDB entry of " + port.name();
        if (findings.reportUnless(
                exists,
                pair.owner(),
                what,
                NeighbourEntries.formatMac(mac) + " missing",
                NeighbourEntries.formatMac(mac))) {
            inside.send(Neighbours.addPortEntry(port.index(), NeighbourEntries.parseMac(mac)));
        }
    }

    /// Connects a namespace to the overlay's bridge with a new veth pair. The namespace's end gets the MAC derived
    /// from the address.
    ///
    /// @param port the name of the bridge end, at most 15 bytes
    void connect(String port, String device, InetAddress address, OpenDescriptor into) throws IOException {
        int index = addPort(port, device, address, into);
        inside.send(Links.staticPort(index), Neighbours.addPortEntry(index, Links.macOf(address)));
    }

    /// Connects a replacement task while the previous task still uses the same address. The new task receives no
    /// unicast frames until [#handOver].
    void connectSuccessor(String port, String device, InetAddress address, OpenDescriptor into) throws IOException {
        inside.send(Links.staticPort(addPort(port, device, address, into)));
    }

    /// Creates a veth pair from the bridge into a namespace, and returns the interface index of the bridge end.
    private int addPort(String port, String device, InetAddress address, OpenDescriptor into) throws IOException {
        int bridge = Links.require(inside, BRIDGE).index();
        Links.NamespaceLink taskEnd = Links.NamespaceLink.of(device, address);
        inside.send(Links.remove(port), Links.vethPair(port, bridge, mtu, taskEnd, into), Links.up(port));
        return Links.require(inside, port).index();
    }

    /// Deletes the veth pair whose bridge end has the given name. Idempotent.
    void disconnect(String port) throws IOException {
        inside.send(Links.remove(port));
    }

    /// Returns the bridge ends of all veth pairs in this overlay.
    List<Links.Link> ports() throws IOException {
        return Links.list(inside).stream()
                .filter(link -> link.index() != LOOPBACK_INDEX)
                .filter(link -> !INFRASTRUCTURE_DEVICES.contains(link.name()))
                .toList();
    }

    /// Deletes the veth pairs of the given bridge ports.
    void disconnect(List<Links.Link> ports) throws IOException {
        inside.send(Links.removeAll(ports.stream().map(Links.Link::index).toList()));
    }

    /// Removes the overlay from this host. Deletes the interfaces before the namespace, so that the VXLAN ID is
    /// free immediately.
    void remove() throws IOException {
        inside.send(Links.removeAll(Links.list(inside).stream()
                .map(Links.Link::index)
                .filter(index -> index != LOOPBACK_INDEX)
                .toList()));
        close();
        namespace.remove();
    }

    @Override
    public void close() throws IOException {
        try (changes;
                netfilter) {
            inside.close();
        }
    }
}
