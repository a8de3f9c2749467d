package io.panal.network.plan;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The wanted state of the cluster's networks on this node.
///
/// @param nodeAddress the address that other nodes send tunnel packets to: the advertise or data-path address
/// @param dataPathPort UDP port of VXLAN; Docker's default is 4789
/// @param overlays the networks that this node takes part in
/// @param nodes the addresses of all nodes of the swarm, as they report them; empty if the leader does not tell
/// @param targets by service id, the ports on which its tasks take connections from the ingress network
public record NetworkState(
        String nodeAddress,
        int dataPathPort,
        List<OverlayNetwork> overlays,
        List<String> nodes,
        Map<String, Set<HostPortKey>> targets) {
    public NetworkState {
        overlays = List.copyOf(overlays);
        nodes = List.copyOf(nodes);
        targets = Map.copyOf(targets);
    }

    /// For tasks that are not described as those of a service: each takes the targets of all published ports.
    public NetworkState(String nodeAddress, int dataPathPort, List<OverlayNetwork> overlays, List<String> nodes) {
        this(nodeAddress, dataPathPort, overlays, nodes, Map.of("", allTargets(overlays)));
    }

    public NetworkState(String nodeAddress, int dataPathPort, List<OverlayNetwork> overlays) {
        this(nodeAddress, dataPathPort, overlays, List.of());
    }

    private static Set<HostPortKey> allTargets(List<OverlayNetwork> overlays) {
        return overlays.stream()
                .flatMap(overlay -> overlay.published().stream())
                .flatMap(port -> HostPortKey.of(port.protocol(), port.targetPort(), "").stream())
                .collect(Collectors.toSet());
    }

    public NetworkState withOverlays(List<OverlayNetwork> others) {
        return new NetworkState(nodeAddress, dataPathPort, others, nodes, targets);
    }

    /// The addresses that may send to this node: those of all nodes, or else the hosts of remote endpoints.
    public List<String> trustedNodeAddresses() {
        return nodes.isEmpty() ? peerHosts().stream().map(Cidr::formatAddress).sorted().toList() : nodes;
    }

    /// UDP port of encrypted networks, which follows that of VXLAN.
    public int encryptionPort() {
        return encryptionPort(dataPathPort);
    }

    public static int encryptionPort(int dataPathPort) {
        return dataPathPort + 1;
    }

    /// The hosts of all remote endpoints.
    public Set<InetAddress> peerHosts() {
        return overlays.stream()
                .flatMap(overlay -> overlay.peers().stream())
                .map(peer -> InetAddress.ofLiteral(peer.host()))
                .collect(Collectors.toSet());
    }

    /// The same state, without new connections to tasks on some hosts.
    public NetworkState withoutBackendsOn(Set<InetAddress> hosts) {
        return hosts.isEmpty()
                ? this
                : withOverlays(
                        overlays.stream().map(overlay -> overlay.withoutBackendsOn(hosts)).toList());
    }

    /// The subnets of all overlays, such as `10.0.0.0/24`.
    public List<String> subnets() {
        return overlays.stream()
                .flatMap(overlay -> overlay.subnets().stream())
                .map(OverlayNetwork.Subnet::cidr)
                .toList();
    }

    /// The ingress network, by which nodes forward connections to published ports.
    public Optional<OverlayNetwork> ingress() {
        // While the ingress network is replaced, there are two. This node has an address only
        // in the new one.
        return overlays.stream()
                .filter(OverlayNetwork::ingress)
                .max(Comparator.comparing(overlay -> overlay.hostAddress().isPresent()));
    }
}
