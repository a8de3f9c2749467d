package io.panal.network.dataplane;

import io.panal.kernel.netfilter.Protocol;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.HostPortKey;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.Deviations;
import io.panal.network.task.Ipv6Aliases;
import io.panal.network.task.TableCheck;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Publishes the ports of services and standalone containers on this node. Each port is reserved by a socket and
/// redirected by the host's nf_tables table.
final class NodePorts implements Closeable {
    /// The address used as the node's address in NAT rules while the node is not in a swarm.
    private static final String FALLBACK_NODE_ADDRESS = "127.0.0.1";

    /// Holds a socket on each published port, so that no other program can bind the port.
    private final PortReservations reservations;
    /// The host's nftables table, which redirects published ports to tasks.
    private final HostTable table;
    /// The gateway bridge, whose subnet needs NAT rules.
    private final GatewayBridge gateway;
    /// The host's bridge networks, which need NAT and filter rules.
    private final Bridges bridges;
    /// Opens the host's firewalls for container traffic and for ports that the daemon relays.
    private final HostFirewall firewall;

    NodePorts(
            PortReservations reservations,
            HostTable table,
            GatewayBridge gateway,
            Bridges bridges,
            HostFirewall firewall) {
        this.reservations = reservations;
        this.table = table;
        this.gateway = gateway;
        this.bridges = bridges;
        this.firewall = firewall;
    }

    /// Compares the host's nf_tables table with the last written content. After a difference, the next
    /// [#reconcile] rewrites the whole table.
    void check(Deviations findings) throws IOException {
        Optional<String> difference = table.difference(findings.tables());
        if (difference.isPresent()
                && findings.report("node", HostTable.TABLE_ID.displayName(), difference.get(), TableCheck.AS_WRITTEN)) {
            table.invalidate();
        }
    }

    /// Reconciles the port reservations, the firewall and the host's nf_tables table with the published ports.
    ///
    /// @param tasks the attached tasks, whose ports are reserved and redirected
    /// @param preparing the tasks still being attached, whose ports are only reserved
    /// @return the ports that now have a task and previously had none
    Set<HostPortKey> reconcile(
            Optional<NetworkState> state, List<TaskPlan> tasks, List<TaskPlan> preparing, List<String> problems)
            throws IOException {
        Optional<OverlayNetwork> ingress = state.flatMap(NetworkState::ingress);
        Optional<OverlayNetwork> ipv6 = ingress.filter(Ipv6Aliases::hasAliases);
        Map<HostPortKey, List<HostTable.Target>> desired = new TreeMap<>();
        for (OverlayNetwork.Published port :
                ingress.map(OverlayNetwork::published).orElse(List.of())) {
            HostPortKey.of(port.protocol(), port.publishedPort(), port.address())
                    .ifPresentOrElse(
                            key -> desired.put(key, targets(port, ipv6.isPresent())),
                            () -> problems.add("port %d/%s is not published: Panal supports only tcp and udp"
                                    .formatted(port.publishedPort(), port.protocol())));
        }
        for (TaskPlan plan : tasks) {
            hostPortTargets(plan, ipv6).forEach((key, ofPort) -> {
                if (desired.put(key, ofPort) != null) {
                    // The managers do not know the ports of
                    // standalone containers.
                    problems.add(
                            "port %d/%s is already in use on this node by a container: `docker ps --filter publish=%d` on that node shows which"
                                    .formatted(key.port(), key.protocol().word(), key.port()));
                }
            });
        }
        updateReservations(desired, preparing, problems);
        reservations.relayTo(directRelayTargets(desired));
        boolean hasIpv6Only = desired.values().stream().flatMap(List::stream).anyMatch(HostTable.Target::isIpv6Only);
        HostTable.ContainerNetworks networks = new HostTable.ContainerNetworks(
                gateway.subnet(), bridges.desiredNetworks(), RoutedPorts.of(tasks, bridges));
        List<String> devices = new ArrayList<>(networks.devices());
        ingress.ifPresent(_ -> devices.addFirst(HostTable.INGRESS));
        List<String> direct = networks.bridges().stream()
                .filter(bridge ->
                        bridge.hasMode(BridgeNetwork.Mode.ROUTED) || bridge.hasMode(BridgeNetwork.Mode.NAT_UNPROTECTED))
                .map(BridgeNetwork::device)
                .toList();
        firewall.setForwarding(devices, direct, portsNeedingRelay(desired, ipv6.isPresent() || hasIpv6Only));
        if (!networks.isEmpty()) {
            return table.reconcile(
                    new HostTable.RuleInputs(
                            InetAddress.ofLiteral(
                                    state.map(NetworkState::nodeAddress).orElse(FALLBACK_NODE_ADDRESS)),
                            ingress.map(NodePorts::subnets).orElse(List.of()),
                            networks,
                            ipv6.isPresent() || hasIpv6Only,
                            state.map(NetworkState::dataPathPort)),
                    desired);
        }
        table.remove();
        return Set.of();
    }

    /// Returns the ingress network's subnets, beginning with the subnet of this host's address.
    private static List<Cidr> subnets(OverlayNetwork ingress) {
        return Stream.concat(
                        ingress.hostAddress().map(cidr -> Cidr.of(cidr).network()).stream(),
                        ingress.otherSubnets().stream())
                .toList();
    }

    /// Returns the TCP ports that the kernel cannot redirect for IPv4 or IPv6 clients, so that these clients
    /// connect to the daemon's relay socket.
    private static List<HostPortKey> portsNeedingRelay(Map<HostPortKey, List<HostTable.Target>> desired, boolean ipv6) {
        List<HostPortKey> ports = new ArrayList<>();
        desired.forEach((key, targets) -> {
            PortScope scope = PortScope.of(key);
            boolean lacksIpv4 = scope.hasIpv4() && targets.stream().allMatch(HostTable.Target::isIpv6Only);
            boolean lacksIpv6 = scope.hasIpv6()
                    && (!ipv6
                            || targets.stream().allMatch(target -> target.ipv6().isEmpty()));
            if (key.protocol() == Protocol.TCP && !targets.isEmpty() && (lacksIpv4 || lacksIpv6)) {
                ports.add(key);
            }
        });
        return ports;
    }

    /// Returns the task addresses to which the userspace port relay must connect directly, by published port.
    /// These ports have a specific IPv6 address or an IPv6-only task, so relaying to the same port of 127.0.0.1
    /// does not work.
    private static Map<HostPortKey, List<InetSocketAddress>> directRelayTargets(
            Map<HostPortKey, List<HostTable.Target>> desired) {
        Map<HostPortKey, List<InetSocketAddress>> relayed = new TreeMap<>();
        desired.forEach((key, targets) -> {
            if (PortScope.of(key) == PortScope.ONE_IPV6 || targets.stream().anyMatch(HostTable.Target::isIpv6Only)) {
                relayed.put(
                        key,
                        targets.stream()
                                .map(target -> new InetSocketAddress(target.address(), target.port()))
                                .toList());
            }
        });
        return relayed;
    }

    /// Returns the tasks behind a port of the routing mesh; with `hasAliases`, each also has a derived IPv6
    /// address.
    private static List<HostTable.Target> targets(OverlayNetwork.Published port, boolean hasAliases) {
        return port.backends().stream()
                .map(ip -> target(InetAddress.ofLiteral(ip), port.targetPort(), hasAliases))
                .toList();
    }

    /// Builds one backend of a published port; with `hasAlias`, an IPv4 task also gets a derived IPv6 address.
    private static HostTable.Target target(InetAddress address, int port, boolean hasAlias) {
        if (address instanceof Inet6Address) {
            return new HostTable.Target(address, port, Optional.of(address));
        }
        return new HostTable.Target(address, port, hasAlias ? Optional.of(Ipv6Aliases.of(address)) : Optional.empty());
    }

    /// Maps each host-mode port of a task to the container's address and port.
    private Map<HostPortKey, List<HostTable.Target>> hostPortTargets(TaskPlan plan, Optional<OverlayNetwork> ipv6) {
        boolean hasAlias = ipv6.filter(mesh -> plan.gatewayAddress().isPresent()
                        || plan.endpointOn(mesh.id()).isPresent())
                .isPresent();
        Map<HostPortKey, List<HostTable.Target>> targets = new TreeMap<>();
        RoutedPorts.dnatAddress(plan, bridges)
                .ifPresent(address -> plan.task()
                        .hostPorts()
                        .forEach(port -> HostPortKey.of(port)
                                .ifPresent(key ->
                                        targets.put(key, List.of(target(address, port.targetPort(), hasAlias))))));
        return targets;
    }

    /// Reserves the desired ports and releases obsolete ports. A port that another program uses is removed from
    /// `desired` and reported.
    private void updateReservations(
            Map<HostPortKey, List<HostTable.Target>> desired, List<TaskPlan> preparing, List<String> problems)
            throws IOException {
        Set<HostPortKey> keep = new HashSet<>(desired.keySet());
        preparing.forEach(plan -> keep.addAll(plan.hostPortKeys()));
        reservations.retainOnly(keep);
        for (HostPortKey port : List.copyOf(desired.keySet())) {
            try {
                reservations.reserveOrAwait(port);
            } catch (PortTakenException taken) {
                if (taken.isAddressMissing()) {
                    // Another node has the address. The rules apply as soon as it moves to this one.
                    continue;
                }
                // Another program uses the port; a redirection would
                // take its clients away.
                desired.remove(port);
                problems.add(taken.getMessage() + "; this node publishes it as soon as it is free");
            }
        }
        reservations.describeShortage().ifPresent(problems::add);
    }

    /// Retries binding the published ports that other programs had occupied. The next [#reconcile] redirects the
    /// newly bound ports to the containers.
    ///
    /// @return whether any port was bound
    boolean reserveFreed() throws IOException {
        return reservations.reserveFreed();
    }

    /// Returns the socket addresses of all tasks behind the published ports.
    Set<InetSocketAddress> backendAddresses() {
        return table.backendAddresses();
    }

    /// Reserves all host ports of a new task, and rolls the reservations back if any port fails.
    ///
    /// @throws PortTakenException if a port is in use
    void reserve(List<TaskNetwork.HostPort> desired) throws IOException {
        List<HostPortKey> held = new ArrayList<>();
        try {
            for (TaskNetwork.HostPort port : desired) {
                if (port.publishedPort() == TaskNetwork.HostPort.ROUTED) {
                    continue;
                }
                HostPortKey key = HostPortKey.of(port)
                        .orElseThrow(
                                () -> new IOException("port %d/%s cannot be published: Panal supports only tcp and udp"
                                        .formatted(port.publishedPort(), port.protocol())));
                if (reservations.isReserved(key)) {
                    throw new PortTakenException(
                            key, "a container or service of Panal: `docker ps` and `docker service ls` show which");
                }
                reservations.reserve(key);
                held.add(key);
            }
        } catch (IOException failure) {
            for (HostPortKey key : held) {
                reservations.release(key);
            }
            throw failure;
        }
    }

    /// Reserves the host ports that were added to a task. The next [#reconcile] releases the removed ports.
    void reserveNew(List<TaskNetwork.HostPort> before, List<TaskNetwork.HostPort> desired) throws IOException {
        reserve(desired.stream().filter(port -> !before.contains(port)).toList());
    }

    /// Reserves the host ports of a task that a previous daemon attached.
    void adopt(TaskPlan plan) throws IOException {
        for (HostPortKey port : plan.hostPortKeys()) {
            reservations.reserve(port);
        }
    }

    /// Releases all reserved ports, and deletes the host's nf_tables table.
    void clear() throws IOException {
        reservations.close();
        table.remove();
    }

    @Override
    public void close() throws IOException {
        reservations.close();
    }
}
