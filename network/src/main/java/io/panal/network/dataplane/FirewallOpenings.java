package io.panal.network.dataplane;

import io.panal.network.plan.HostPortKey;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What a host's firewall must let pass for Panal.
///
/// @param devices the interfaces whose packets are forwarded
/// @param direct the devices whose containers the outside may reach at their own addresses
/// @param ofDocker the bridges of Docker's containers
/// @param nodes the addresses of the swarm's nodes
/// @param forNodes the ports that are open to these addresses; in a swarm they may also send ESP, VRRP and ICMP
/// @param forAll the ports that are open to everybody
/// @param tunnels UDP port of VXLAN, which is closed to all others even without a firewall; empty outside a swarm
record FirewallOpenings(
        List<String> devices,
        List<String> direct,
        List<String> ofDocker,
        Set<InetAddress> nodes,
        List<HostPortKey> forNodes,
        Set<HostPortKey> forAll,
        Optional<Integer> tunnels) {
    static final FirewallOpenings NONE =
            new FirewallOpenings(List.of(), List.of(), List.of(), Set.of(), List.of(), Set.of(), Optional.empty());

    FirewallOpenings {
        devices = List.copyOf(devices);
        direct = List.copyOf(direct);
        ofDocker = List.copyOf(ofDocker);
        nodes = Set.copyOf(nodes);
        forNodes = List.copyOf(forNodes);
        forAll = Set.copyOf(forAll);
    }

    /// The interfaces behind which there are only containers, and no nodes.
    List<String> ofContainers() {
        return Stream.concat(devices.stream(), ofDocker.stream()).toList();
    }

    /// Whether anything must reach the host itself.
    boolean hasInput() {
        return !forNodes.isEmpty() || !forAll.isEmpty();
    }
}
