package io.panal.network.dataplane;

import io.panal.api.model.WireGuardStage;
import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.OpenDescriptor;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.Deviations;
import io.panal.network.task.KernelSettings;
import io.panal.network.wireguard.WireGuardNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Manages all overlay networks on this host, and the host's own endpoint in the ingress network.
///
/// The file name of an overlay's namespace contains the VXLAN ID and the network ID, so that a restarted daemon
/// can identify the overlay.
final class Overlays implements Closeable {
    /// The name of the bridge end of the veth pair that connects the host to the ingress network.
    static final String INGRESS_PORT = "host";

    /// The sysctls that `panal_ingress` needs to forward connections from published ports.
    private static final List<KernelSettings.Setting> INGRESS_SYSCTLS = List.of(
            new KernelSettings.Setting("ipv4/conf/" + HostTable.INGRESS + "/route_localnet", "1"),
            new KernelSettings.Setting("ipv4/conf/" + HostTable.INGRESS + "/rp_filter", "0"),
            new KernelSettings.Setting("ipv4/conf/" + HostTable.INGRESS + "/forwarding", "1"));

    private static final System.Logger LOG = System.getLogger(Overlays.class.getName());
    /// Caps the MTU assumed between nodes, because the loopback interface reports a much larger MTU.
    private static final int UNDERLAY_MTU_MAX = 9000;
    /// The minimum link MTU that IPv6 requires (RFC 8200, section 5).
    private static final int IPV6_MTU_MIN = 1280;

    /// The MTU assumed between nodes if the node's interface cannot be found.
    private static final int ETHERNET_MTU = 1500;
    /// An arbitrary port for connecting a UDP socket that only looks up a route.
    private static final int ANY_PORT = 9;

    /// Locates the host's network namespace and the directory of the overlays' namespaces.
    private final Dataplane.Environment environment;
    /// The rtnetlink socket in the host's network namespace.
    private final Netlink route;
    /// Sets the sysctls of the host's ingress interface.
    private final KernelSettings settings;
    /// Carries the encrypted packets between nodes.
    private final WireGuardNamespace wireGuard;
    /// The overlays that are set up on this host, by network ID.
    private final Map<String, OverlayBridge> bridges = new HashMap<>();
    /// The error message of each overlay that failed in the last reconciliation, by network ID.
    private final Map<String, String> setupErrors = new HashMap<>();
    /// The stage that was last applied to every overlay; empty before the first time.
    private volatile Optional<WireGuardStage> appliedStage = Optional.empty();

    Overlays(Dataplane.Environment environment, Netlink route, KernelSettings settings, WireGuardNamespace wireGuard) {
        this.environment = environment;
        this.route = route;
        this.settings = settings;
        this.wireGuard = wireGuard;
    }

    /// Returns whether any overlay namespace exists, which at startup means that a previous daemon created
    /// overlays.
    boolean hasExistingNamespaces() throws IOException {
        return !Dataplane.listSorted(environment.overlaysDirectory()).isEmpty();
    }

    /// Creates or repairs all desired overlays. An obsolete overlay is removed once the last local task has left.
    void reconcile(NetworkState desired, LocalTasks tasks, List<String> problems, Deviations findings)
            throws IOException {
        setupErrors.clear();
        Uplink uplink;
        try {
            uplink = findUplink(desired);
            wireGuard.reconcile(desired, uplink.mtu(), findings);
        } catch (IOException failure) {
            desired.overlays().forEach(overlay -> setupErrors.put(overlay.id(), failureMessage(overlay, failure)));
            throw failure;
        }
        if (findings.shouldRepair()) {
            removeObsoleteOverlays(desired, tasks.plans());
        }
        for (OverlayNetwork overlay : desired.overlays()) {
            try {
                reconcileOverlay(overlay, underlay(desired, overlay, uplink), tasks, findings);
                reconcileVethPairs(overlay, tasks.membersOf(overlay), problems, findings);
            } catch (IOException failure) {
                setupErrors.put(overlay.id(), failureMessage(overlay, failure));
                problems.add(failureMessage(overlay, failure));
            }
        }
        if (findings.shouldRepair() && setupErrors.isEmpty()) {
            appliedStage = Optional.of(desired.wireGuard().stage());
        }
        wireGuard.failure().ifPresent(reason -> {
            problems.add(reason);
            desired.overlays().stream()
                    .filter(overlay -> desired.stageOf(overlay).isSending())
                    .forEach(overlay ->
                            setupErrors.putIfAbsent(overlay.id(), failureMessage(overlay, new IOException(reason))));
        });
    }

    /// Returns the stage of WireGuard that was last applied to every overlay. Needs no lock.
    Optional<WireGuardStage> appliedStage() {
        return appliedStage;
    }

    /// Returns the ways by which an overlay's frames travel in its stage.
    private Underlay underlay(NetworkState desired, OverlayNetwork overlay, Uplink uplink) throws IOException {
        WireGuardStage stage = desired.stageOf(overlay);
        List<Underlay.Path> paths = new ArrayList<>();
        if (stage != WireGuardStage.ON) {
            paths.add(new Underlay.Path(Underlay.PLAIN_DEVICE, route, uplink.address()));
        }
        if (stage != WireGuardStage.OFF) {
            paths.add(new Underlay.Path(
                    Underlay.ENCRYPTED_DEVICE, wireGuard.route(), InetAddress.ofLiteral(desired.nodeAddress())));
        }
        return new Underlay(
                desired.dataPathPort(),
                uplink.overlayMtu(overlay, stage),
                stage.isSending() ? paths.reversed() : paths);
    }

    /// Formats the message for operators about an overlay that could not be set up.
    private static String failureMessage(OverlayNetwork overlay, IOException failure) {
        return "network %s is not usable on this node: %s".formatted(overlay.name(), failure.getMessage());
    }

    /// The host's interface towards the other nodes.
    private record Uplink(InetAddress address, int mtu) {
        /// Returns an overlay's MTU in bytes: the configured or detected MTU between the nodes, minus the headers.
        int overlayMtu(OverlayNetwork overlay, WireGuardStage stage) {
            int vxlanBytes = address.getAddress().length == 4 ? 50 : 70;
            int wireGuardBytes = stage == WireGuardStage.OFF ? 0 : WireGuardNamespace.OVERHEAD_BYTES;
            return (overlay.mtu() > 0 ? overlay.mtu() : mtu) - vxlanBytes - wireGuardBytes;
        }
    }

    private Uplink findUplink(NetworkState desired) throws IOException {
        InetAddress address = InetAddress.ofLiteral(desired.nodeAddress());
        Routes.LinkAddress source = sourceAddress(address)
                .orElseThrow(() -> new IOException(
                        ("no interface of this node has the address %s: use an address that" + " `ip address` shows")
                                .formatted(desired.nodeAddress())));
        int mtu = Links.find(route, source.link()).map(Links.Link::mtu).orElse(ETHERNET_MTU);
        // The MTU of the loopback device is larger than that of any network card.
        return new Uplink(source.address(), Math.min(mtu, UNDERLAY_MTU_MAX));
    }

    /// Returns whether an overlay's MTU is large enough for IPv6. Returns true while no interface has the node's
    /// address.
    boolean canHaveIpv6(NetworkState desired, OverlayNetwork overlay) {
        try {
            return findUplink(desired).overlayMtu(overlay, desired.stageOf(overlay)) >= IPV6_MTU_MIN;
        } catch (IOException unknown) {
            return true;
        }
    }

    /// Finds the local interface address for tunnel packets. If a NAT gateway has the node's address, uses the
    /// source address of the route to the gateway.
    private Optional<Routes.LinkAddress> sourceAddress(InetAddress address) throws IOException {
        List<Routes.LinkAddress> all = Routes.addresses(route);
        return all.stream()
                .filter(held -> held.address().equals(address))
                .findFirst()
                .or(() -> routeSource(address)
                        .flatMap(from -> all.stream()
                                .filter(held -> held.address().equals(from))
                                .findFirst()));
    }

    /// Returns the source address that the kernel would use for a target, without sending a packet.
    static Optional<InetAddress> routeSource(InetAddress target) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(target, ANY_PORT));
            return Optional.of(socket.getLocalAddress());
        } catch (SocketException _) {
            return Optional.empty();
        }
    }

    /// Deletes the overlays that are no longer desired and have no local task.
    private void removeObsoleteOverlays(NetworkState desired, List<TaskPlan> plans) throws IOException {
        Set<String> keep = new HashSet<>();
        desired.overlays().forEach(overlay -> keep.add(fileName(overlay)));
        for (Path file : Dataplane.listSorted(environment.overlaysDirectory())) {
            String name = file.getFileName().toString();
            boolean inUse =
                    plans.stream().anyMatch(plan -> plan.endpointOn(idOf(name)).isPresent());
            if (!keep.contains(name) && !inUse) {
                remove(file);
                LOG.log(Level.INFO, () -> "overlay removed network=" + name);
            }
        }
    }

    /// Creates or repairs one overlay's namespace, bridge and tunnel, and the host's interface for the ingress
    /// network.
    private void reconcileOverlay(OverlayNetwork overlay, Underlay underlay, LocalTasks tasks, Deviations findings)
            throws IOException {
        OverlayBridge bridge = bridges.get(overlay.id());
        if (bridge == null) {
            bridge = OverlayBridge.openOrCreate(environment.overlaysDirectory().resolve(fileName(overlay)));
            bridges.put(overlay.id(), bridge);
        }
        Set<InetAddress> local = new HashSet<>();
        overlay.hostAddress().ifPresent(cidr -> local.add(Cidr.of(cidr).address()));
        tasks.plans().stream()
                .flatMap(plan -> plan.endpointOn(overlay.id()).stream())
                .flatMap(endpoint -> endpoint.addresses().stream())
                .forEach(address -> local.add(address.address()));
        bridge.reconcile(overlay, underlay, local, findings);
        if (overlay.ingress() && overlay.hostAddress().isPresent()) {
            reconcileIngressInterface(bridge, Cidr.of(overlay.hostAddress().get()), overlay.otherSubnets(), findings);
        }
    }

    /// Creates or repairs the veth pairs that connect the tasks, and in the ingress network the host, to an
    /// overlay.
    private void reconcileVethPairs(
            OverlayNetwork overlay, List<TaskPlan> ready, List<String> problems, Deviations findings)
            throws IOException {
        List<VethPair> pairs = new ArrayList<>();
        if (overlay.ingress()) {
            overlay.hostAddress()
                    .ifPresent(cidr -> pairs.add(new VethPair(
                            "node",
                            INGRESS_PORT,
                            Links.NamespaceLink.of(
                                    HostTable.INGRESS, Cidr.of(cidr).address()),
                            Cidr.of(cidr).address(),
                            environment.host())));
        }
        for (TaskPlan plan : ready) {
            plan.endpointOn(overlay.id()).ifPresent(endpoint -> pairs.add(VethPair.of(plan, endpoint, environment)));
        }
        OverlayBridge bridge = bridges.get(overlay.id());
        if (bridge != null) {
            bridge.reconcileVethPairs(pairs, problems, findings);
        }
    }

    /// Returns whether any program has changed an overlay's namespace or WireGuard's since the last call.
    boolean hasChanged() throws IOException {
        boolean hasChanged = wireGuard.hasChanged();
        for (OverlayBridge bridge : bridges.values()) {
            hasChanged |= bridge.hasChanged();
        }
        return hasChanged;
    }

    /// Formats an interface's alias and MTU for a drift report.
    private static String describeInterface(String alias, int mtu) {
        return "%s mtu %d".formatted(alias.isEmpty() ? "without an alias" : alias, mtu);
    }

    /// Creates or repairs `panal_ingress`, the host's interface in the ingress network, including routes and
    /// sysctls.
    private void reconcileIngressInterface(
            OverlayBridge bridge, Cidr hostAddress, List<Cidr> additionalSubnets, Deviations findings)
            throws IOException {
        String mark = "panal ingress " + hostAddress;
        Optional<Links.Link> existing = Links.find(route, HostTable.INGRESS);
        boolean right = existing.filter(link -> link.alias().equals(mark) && link.mtu() == bridge.mtu())
                .isPresent();
        String what = "interface " + HostTable.INGRESS;
        String found = existing.map(link -> describeInterface(link.alias(), link.mtu()))
                .orElse("missing");
        if (findings.reportUnless(right, "node", what, found, describeInterface(mark, bridge.mtu()))) {
            route.send(Links.remove(HostTable.INGRESS));
            try (OpenDescriptor host = environment.host().open()) {
                bridge.connect(INGRESS_PORT, HostTable.INGRESS, hostAddress.address(), host);
            }
            int index = Links.require(route, HostTable.INGRESS).index();
            route.send(
                    Links.up(index),
                    Routes.addAddress(index, hostAddress.address(), hostAddress.prefix()),
                    Links.alias(index, mark));
            settings.write(INGRESS_SYSCTLS);
        }
        new HostDevice("node", HostTable.INGRESS, List.of(hostAddress), additionalSubnets)
                .reconcile(route, HostDevice.KernelState.of(route), findings);
        settings.reconcile(INGRESS_SYSCTLS, false, findings);
        if (findings.shouldRepair()) {
            try {
                ReturnRoutes.reconcile(route, hostAddress);
            } catch (KernelException refused) {
                // Only clients with an address in the ingress network's
                // subnet need these routes.
                LOG.log(
                        Level.WARNING,
                        () -> "could not add routes for replies to clients in %s reason=%s"
                                .formatted(hostAddress.network(), refused));
            }
        }
    }

    /// Returns the bridge of an overlay that a task is about to join.
    ///
    /// @throws IOException if the overlay is missing or unusable; the message is for users
    OverlayBridge requireBridge(String networkId) throws IOException {
        String reason = setupErrors.get(networkId);
        if (reason != null) {
            throw new IOException(reason);
        }
        OverlayBridge bridge = bridges.get(networkId);
        if (bridge == null) {
            throw new IOException("network " + networkId + " is not on this node yet");
        }
        return bridge;
    }

    /// Returns whether the setup of an overlay on this node has finished, successfully or with a recorded error.
    boolean isReadyOrFailed(String networkId) {
        return bridges.containsKey(networkId) || setupErrors.containsKey(networkId);
    }

    /// Returns an overlay's bridge; empty if the overlay is not set up on this host.
    Optional<OverlayBridge> find(String networkId) {
        return Optional.ofNullable(bridges.get(networkId));
    }

    /// Returns the bridges of all overlays that are set up on this host.
    Collection<OverlayBridge> all() {
        return bridges.values();
    }

    /// Removes all overlays, the host's ingress interface and the related routes from the kernel.
    void clear() throws IOException {
        for (Path file : Dataplane.listSorted(environment.overlaysDirectory())) {
            remove(file);
        }
        wireGuard.remove();
        appliedStage = Optional.empty();
        ReturnRoutes.remove(route);
        route.send(Links.remove(HostTable.INGRESS));
    }

    /// Deletes the overlay whose namespace is mounted at `file`.
    private void remove(Path file) throws IOException {
        String name = file.getFileName().toString();
        OverlayBridge open = bridges.remove(idOf(name));
        OverlayBridge bridge = open == null ? OverlayBridge.openOrCreate(file) : open;

        bridge.remove();
    }

    /// Returns the name of an overlay's namespace file: `VNI-NETWORKID`.
    private static String fileName(OverlayNetwork overlay) {
        return overlay.vni() + "-" + overlay.id();
    }

    /// Extracts the network ID from the name of an overlay's namespace file.
    private static String idOf(String fileName) {
        return fileName.substring(fileName.indexOf('-') + 1);
    }

    @Override
    public void close() throws IOException {
        wireGuard.close();
        for (OverlayBridge bridge : bridges.values()) {
            bridge.close();
        }
    }
}
