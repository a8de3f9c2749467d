package io.panal.network.dataplane;

import io.panal.network.plan.HostPortKey;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The traffic that a host's firewall must allow for Panal.
///
/// @param devices the interfaces whose packets are forwarded
/// @param direct the interfaces whose containers are reachable from outside at the container addresses
/// @param dockerBridges the bridges of Docker's containers
/// @param nodes the addresses of the swarm's nodes
/// @param nodePorts the ports that are open to the nodes; in a swarm, nodes may also send VRRP and ICMP
/// @param publicPorts the ports that are open to everybody
/// @param vxlanPort the VXLAN UDP port, closed to all other hosts even without a firewall; empty outside a swarm
record FirewallOpenings(
        List<String> devices,
        List<String> direct,
        List<String> dockerBridges,
        Set<InetAddress> nodes,
        List<HostPortKey> nodePorts,
        Set<HostPortKey> publicPorts,
        Optional<Integer> vxlanPort) {
    /// Opens no port and no interface.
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

    /// Returns Panal's and Docker's interfaces that lead only to containers, and never to nodes.
    List<String> containerDevices() {
        return Stream.concat(devices.stream(), dockerBridges.stream()).toList();
    }

    /// Returns whether any port of the host must be open to incoming traffic.
    boolean hasInput() {
        return !nodePorts.isEmpty() || !publicPorts.isEmpty();
    }
}
