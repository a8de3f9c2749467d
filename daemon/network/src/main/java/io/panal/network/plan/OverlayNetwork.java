package io.panal.network.plan;

import io.panal.core.agent.NameScope;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The desired state of an overlay network on a single node.
///
/// @param vni the VXLAN ID, 1 to 16,777,215, unique per overlay
/// @param mtu the MTU between the nodes in bytes; 0 for the MTU of the interface with the node's address
/// @param internal whether the tasks have no external access
/// @param hostAddress the node's own address with the prefix length; only in the ingress network
/// @param encrypted whether the network uses WireGuard whatever the swarm's stage
/// @param peers the endpoints on other nodes, including the nodes' own endpoints
/// @param published the published ports; only in the ingress network
public record OverlayNetwork(
        String id,
        String name,
        int vni,
        List<Subnet> subnets,
        int mtu,
        boolean ingress,
        boolean internal,
        Optional<String> hostAddress,
        boolean encrypted,
        List<Peer> peers,
        List<Service> services,
        List<Published> published) {
    public OverlayNetwork {
        subnets = List.copyOf(subnets);
        peers = List.copyOf(peers);
        services = List.copyOf(services);
        published = List.copyOf(published);
    }

    /// Returns a copy in which tasks on the given hosts get no new connections. A service with tasks only on these
    /// hosts keeps all tasks, because the tasks may still work.
    OverlayNetwork withoutBackendsOn(Set<InetAddress> hosts) {
        Set<String> avoided = peers.stream()
                .filter(peer -> hosts.contains(InetAddress.ofLiteral(peer.host())))
                .map(Peer::ip)
                .collect(Collectors.toSet());
        return new OverlayNetwork(
                id,
                name,
                vni,
                subnets,
                mtu,
                ingress,
                internal,
                hostAddress,
                encrypted,
                peers,
                services.stream()
                        .map(service -> service.withoutBackends(avoided))
                        .toList(),
                published.stream()
                        .map(port -> new Published(
                                port.protocol(),
                                port.publishedPort(),
                                port.targetPort(),
                                excludeUnlessEmpty(port.backends(), Function.identity(), avoided),
                                port.address()))
                        .toList());
    }

    /// Returns a copy with the given subnets appended.
    public OverlayNetwork withAdditionalSubnets(List<Subnet> more) {
        List<Subnet> all = Stream.concat(subnets.stream(), more.stream()).toList();
        return new OverlayNetwork(
                id, name, vni, all, mtu, ingress, internal, hostAddress, encrypted, peers, services, published);
    }

    /// Returns the IPv4 subnets that do not contain the host's own address. Returns none if the host has no
    /// address in this overlay.
    public List<Cidr> otherSubnets() {
        return subnets.stream()
                .map(subnet -> Cidr.of(subnet.cidr()))
                .filter(subnet -> !subnet.isIpv6()
                        && hostAddress
                                .filter(cidr -> !subnet.contains(Cidr.of(cidr).address()))
                                .isPresent())
                .toList();
    }

    /// Removes the tasks with an address in `avoided` from a load balancer's backends. Keeps all backends if none
    /// would remain.
    private static <T> List<T> excludeUnlessEmpty(List<T> backends, Function<T, String> address, Set<String> avoided) {
        List<T> others = backends.stream()
                .filter(backend -> !avoided.contains(address.apply(backend)))
                .toList();
        return others.isEmpty() ? backends : others;
    }

    /// A subnet of an overlay network.
    ///
    /// @param cidr the subnet, such as `10.0.0.0/24`
    /// @param gateway the gateway address, such as `10.0.0.1`
    public record Subnet(String cidr, String gateway) {}

    /// An overlay endpoint on another node.
    ///
    /// @param ip the address in the overlay
    /// @param host the address of the endpoint's node
    /// @param task the task ID if a replacement task may get the same address; otherwise empty
    public record Peer(String ip, String host, String task) {
        /// Describes a remote endpoint whose address does not pass to a replacement task.
        public Peer(String ip, String host) {
            this(ip, host, "");
        }
    }

    /// Returns the stable per-replica IP addresses that are now in use on other nodes. A local task with such an
    /// address is stale: the task was replaced while this node was unreachable.
    public Set<InetAddress> remoteSlotAddresses() {
        return peers.stream()
                .filter(peer -> !peer.task().isEmpty())
                .map(peer -> InetAddress.ofLiteral(peer.ip()))
                .collect(Collectors.toSet());
    }

    /// The DNS names and load-balancing backends of a service in an overlay.
    ///
    /// @param vips the virtual IPs in this overlay; none for DNS round robin
    /// @param aliases the additional names in this overlay
    /// @param backends the tasks that may get new connections, in the same order on all nodes
    /// @param scope the visibility of the names; empty for an administrator's service, which everybody can resolve
    /// @param slotNames the host names of the service's slots, with or without a task
    public record Service(
            String name,
            List<String> aliases,
            List<String> vips,
            List<Backend> backends,
            Optional<NameScope> scope,
            List<String> slotNames) {
        /// Describes a service whose names everybody can resolve, and that has no per-slot host names.
        public Service(String name, List<String> aliases, List<String> vips, List<Backend> backends) {
            this(name, aliases, vips, backends, Optional.empty(), List.of());
        }

        public Service {
            aliases = List.copyOf(aliases);
            slotNames = List.copyOf(slotNames);
            vips = List.copyOf(vips);
            backends = List.copyOf(backends);
        }

        /// Removes the backends with the given addresses, unless none would remain. Returns this same object
        /// if nothing changes, because `ListChange` compares by identity.
        private Service withoutBackends(Set<String> avoided) {
            List<Backend> others = excludeUnlessEmpty(backends, Backend::ip, avoided);
            return others.size() == backends.size() ? this : new Service(name, aliases, vips, others, scope, slotNames);
        }
    }

    /// The overlay address and DNS names of a service's task.
    ///
    /// @param names the task name, the short container ID and the aliases
    public record Backend(String ip, List<String> names) {
        public Backend {
            names = List.copyOf(names);
        }
    }

    /// A port published through the routing mesh, on which every node accepts connections.
    ///
    /// @param protocol the name `tcp` or `udp`
    /// @param publishedPort the port on the nodes, 1 to 65,535
    /// @param targetPort the port in the tasks, 1 to 65,535
    /// @param backends the ingress addresses of the tasks that may get new connections; an empty list rejects
    ///     connections
    /// @param address the only host address that accepts connections, on the nodes that have this address; empty
    ///     for all addresses
    public record Published(String protocol, int publishedPort, int targetPort, List<String> backends, String address) {
        /// Describes a port that is published on all host addresses.
        public Published(String protocol, int publishedPort, int targetPort, List<String> backends) {
            this(protocol, publishedPort, targetPort, backends, "");
        }

        public Published {
            backends = List.copyOf(backends);
        }
    }
}
