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
/// @param dockerBridges the bridges of Docker's containers
/// @param nodes the addresses of the swarm's nodes
/// @param nodePorts the ports that are open to these addresses; in a swarm they may also send ESP, VRRP and ICMP
/// @param publicPorts the ports that are open to everybody
/// @param vxlanPort UDP port of VXLAN, which is closed to all others even without a firewall; empty outside a
///     swarm
record FirewallOpenings(
        List<String> devices,
        List<String> direct,
        List<String> dockerBridges,
        Set<InetAddress> nodes,
        List<HostPortKey> nodePorts,
        Set<HostPortKey> publicPorts,
        Optional<Integer> vxlanPort) {
    static final FirewallOpenings NONE =
            new FirewallOpenings(List.of(), List.of(), List.of(), Set.of(), List.of(), Set.of(), Optional.empty());

    FirewallOpenings {
        devices = List.copyOf(devices);
        direct = List.copyOf(direct);
        dockerBridges = List.copyOf(dockerBridges);
        nodes = Set.copyOf(nodes);
        nodePorts = List.copyOf(nodePorts);
        publicPorts = Set.copyOf(publicPorts);
    }

    /// The interfaces behind which there are only containers, and no nodes.
    List<String> containerDevices() {
        return Stream.concat(devices.stream(), dockerBridges.stream()).toList();
    }

    /// Whether anything must reach the host itself.
    boolean hasInput() {
        return !nodePorts.isEmpty() || !publicPorts.isEmpty();
    }
}
