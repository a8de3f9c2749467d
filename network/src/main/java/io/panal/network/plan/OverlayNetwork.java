package io.panal.network.plan;

import io.panal.core.agent.NameScope;
import io.panal.network.encryption.OverlayKeys;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An overlay network from one node's point of view.
///
/// @param vni VXLAN id, 1 to 16,777,215, different for each overlay
/// @param mtu between the nodes, in bytes; 0 for the MTU of the interface with the node's address
/// @param internal whether its tasks have no access to the outside
/// @param hostAddress the node's own endpoint with prefix; only in the ingress network
/// @param keys if the network is encrypted
/// @param peers endpoints on other nodes, including those of the nodes themselves
/// @param published ports; only in the ingress network
public record OverlayNetwork(
        String id,
        String name,
        int vni,
        List<Subnet> subnets,
        int mtu,
        boolean ingress,
        boolean internal,
        Optional<String> hostAddress,
        Optional<OverlayKeys> keys,
        List<Peer> peers,
        List<Service> services,
        List<Published> published) {
    public OverlayNetwork {
        subnets = List.copyOf(subnets);
        peers = List.copyOf(peers);
        services = List.copyOf(services);
        published = List.copyOf(published);
    }

    /// The same overlay, without new connections to tasks on some hosts. A service whose tasks are all on these
    /// hosts keeps them, because they may still work.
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
                keys,
                peers,
                services.stream().map(service -> service.withoutBackends(avoided)).toList(),
                published.stream()
                        .map(port -> new Published(
                                port.protocol(),
                                port.publishedPort(),
                                port.targetPort(),
                                excludeUnlessEmpty(port.backends(), Function.identity(), avoided),
                                port.address()))
                        .toList());
    }

    /// The same overlay with additional subnets.
    public OverlayNetwork withAdditionalSubnets(List<Subnet> more) {
        List<Subnet> all = Stream.concat(subnets.stream(), more.stream()).toList();
        return new OverlayNetwork(
                id, name, vni, all, mtu, ingress, internal, hostAddress, keys, peers, services, published);
    }

    /// The IPv4 subnets besides the one with the host's own address.
    public List<Cidr> otherSubnets() {
        return subnets.stream()
                .map(subnet -> Cidr.of(subnet.cidr()))
                .filter(subnet -> !subnet.isIpv6()
                        && hostAddress
                                .filter(cidr -> !subnet.contains(Cidr.of(cidr).address()))
                                .isPresent())
                .toList();
    }

    private static <T> List<T> excludeUnlessEmpty(List<T> backends, Function<T, String> address, Set<String> avoided) {
        List<T> others = backends.stream()
                .filter(backend -> !avoided.contains(address.apply(backend)))
                .toList();
        return others.isEmpty() ? backends : others;
    }

    /// @param cidr such as `10.0.0.0/24`
    /// @param gateway an address in it, such as `10.0.0.1`
    public record Subnet(String cidr, String gateway) {}

    /// An endpoint on another node.
    ///
    /// @param ip address in the overlay
    /// @param host address of its node
    /// @param task the id of the task, if its successor may get the same address; otherwise empty
    public record Peer(String ip, String host, String task) {
        public Peer(String ip, String host) {
            this(ip, host, "");
        }
    }

    /// Returns the addresses that slots have on other nodes. A task of this node with such an address has been
    /// replaced while the node was away.
    public Set<InetAddress> remoteSlotAddresses() {
        return peers.stream()
                .filter(peer -> !peer.task().isEmpty())
                .map(peer -> InetAddress.ofLiteral(peer.ip()))
                .collect(Collectors.toSet());
    }

    /// A service with tasks in the overlay.
    ///
    /// @param vips virtual addresses in this overlay; none for DNS round robin
    /// @param aliases additional names in this overlay
    /// @param backends tasks that may get new connections, in the same order on all nodes
    /// @param scope empty for an administrator's service, whose names everybody resolves
    /// @param slotNames the host names of its slots, with or without a task
    public record Service(
            String name,
            List<String> aliases,
            List<String> vips,
            List<Backend> backends,
            Optional<NameScope> scope,
            List<String> slotNames) {
        public Service(String name, List<String> aliases, List<String> vips, List<Backend> backends) {
            this(name, aliases, vips, backends, Optional.empty(), List.of());
        }

        public Service {
            aliases = List.copyOf(aliases);
            slotNames = List.copyOf(slotNames);
            vips = List.copyOf(vips);
            backends = List.copyOf(backends);
        }

        /// Returns this object if no backend is avoided, so that `ListChange` recognizes it.
        private Service withoutBackends(Set<String> avoided) {
            List<Backend> others = excludeUnlessEmpty(backends, Backend::ip, avoided);
            return others.size() == backends.size() ? this : new Service(name, aliases, vips, others, scope, slotNames);
        }
    }

    /// A task's endpoint.
    ///
    /// @param names task name, short container id and aliases
    public record Backend(String ip, List<String> names) {
        public Backend {
            names = List.copyOf(names);
        }
    }

    /// A published port, on which every node accepts connections.
    ///
    /// @param protocol `tcp` or `udp`
    /// @param publishedPort 1 to 65,535, on the nodes
    /// @param targetPort 1 to 65,535, in the tasks
    /// @param backends ingress addresses of the tasks that may get new connections; empty rejects connections
    /// @param address empty for all addresses; otherwise only the nodes that have it accept connections, and
    ///   only there
    public record Published(String protocol, int publishedPort, int targetPort, List<String> backends, String address) {
        /// A port on all addresses.
        public Published(String protocol, int publishedPort, int targetPort, List<String> backends) {
            this(protocol, publishedPort, targetPort, backends, "");
        }

        public Published {
            backends = List.copyOf(backends);
        }
    }
}
