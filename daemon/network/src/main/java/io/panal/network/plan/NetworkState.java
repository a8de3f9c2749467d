package io.panal.network.plan;

import io.panal.api.model.WireGuardStage;
import io.panal.core.agent.WireGuardOrders;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The desired state of the cluster's networks on this node.
///
/// @param nodeAddress the advertise or data-path address, to which other nodes send tunnel packets
/// @param dataPathPort the VXLAN UDP port; Docker's default is 4789
/// @param overlays the overlay networks on this node
/// @param nodes the self-reported addresses of all swarm nodes; empty if the leader does not send the list
/// @param targets the ports on which tasks accept connections from the ingress network, by service ID
public record NetworkState(
        String nodeAddress,
        int dataPathPort,
        List<OverlayNetwork> overlays,
        List<String> nodes,
        Map<String, Set<HostPortKey>> targets,
        WireGuardOrders wireGuard) {
    public NetworkState {
        overlays = List.copyOf(overlays);
        nodes = List.copyOf(nodes);
        targets = Map.copyOf(targets);
    }

    /// Creates a state without per-service port filters. Tasks that are not assigned to a service accept the
    /// target ports of all published ports.
    public NetworkState(String nodeAddress, int dataPathPort, List<OverlayNetwork> overlays, List<String> nodes) {
        this(nodeAddress, dataPathPort, overlays, nodes, Map.of("", allTargets(overlays)), WireGuardOrders.NONE);
    }

    /// Creates a state without a list of nodes and without per-service port filters.
    public NetworkState(String nodeAddress, int dataPathPort, List<OverlayNetwork> overlays) {
        this(nodeAddress, dataPathPort, overlays, List.of());
    }

    /// Returns the container-side ports of all ports that are published through the routing mesh.
    private static Set<HostPortKey> allTargets(List<OverlayNetwork> overlays) {
        return overlays.stream()
                .flatMap(overlay -> overlay.published().stream())
                .flatMap(port -> HostPortKey.of(port.protocol(), port.targetPort(), "").stream())
                .collect(Collectors.toSet());
    }

    /// Returns a copy in which the given overlays replace the current overlays.
    public NetworkState withOverlays(List<OverlayNetwork> others) {
        return new NetworkState(nodeAddress, dataPathPort, others, nodes, targets, wireGuard);
    }

    /// Returns a copy with other WireGuard tunnels.
    public NetworkState withWireGuard(WireGuardOrders next) {
        return new NetworkState(nodeAddress, dataPathPort, overlays, nodes, targets, next);
    }

    /// Returns how an overlay's packets travel between the nodes.
    public WireGuardStage stageOf(OverlayNetwork overlay) {
        return overlay.encrypted() ? WireGuardStage.ON : wireGuard.stage();
    }

    /// Returns the addresses that may send cluster traffic to this node: all swarm nodes, or without a node list,
    /// the hosts of remote endpoints.
    public List<String> trustedNodeAddresses() {
        return nodes.isEmpty()
                ? peerHosts().stream().map(Cidr::formatAddress).sorted().toList()
                : nodes;
    }

    /// Returns the addresses of the other nodes that have endpoints in this node's overlays.
    public Set<InetAddress> peerHosts() {
        return overlays.stream()
                .flatMap(overlay -> overlay.peers().stream())
                .map(peer -> InetAddress.ofLiteral(peer.host()))
                .collect(Collectors.toSet());
    }

    /// Returns a copy in which tasks on the given hosts get no new connections.
    public NetworkState withoutBackendsOn(Set<InetAddress> hosts) {
        return hosts.isEmpty()
                ? this
                : withOverlays(overlays.stream()
                        .map(overlay -> overlay.withoutBackendsOn(hosts))
                        .toList());
    }

    /// Returns the subnets of all overlays, such as `10.0.0.0/24`.
    public List<String> subnets() {
        return overlays.stream()
                .flatMap(overlay -> overlay.subnets().stream())
                .map(OverlayNetwork.Subnet::cidr)
                .toList();
    }

    /// Returns the ingress network, through which nodes forward connections to published ports, if present on this
    /// node.
    public Optional<OverlayNetwork> ingress() {
        // While the ingress network is replaced, there are two. This node has an address only
        // in the new one.
        return overlays.stream()
                .filter(OverlayNetwork::ingress)
                .max(Comparator.comparing(overlay -> overlay.hostAddress().isPresent()));
    }
}
