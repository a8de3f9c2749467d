package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.model.Guest;
import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.PortConfig;
import io.panal.core.model.Route;
import io.panal.core.model.Service;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The wanted network configuration of a node's kernel, computed by the leader.
///
/// @param nodeAddress the node's underlay address, from which it sends packets of overlays
/// @param dataPathPort UDP
/// @param overlays the overlay networks in which the node takes part
/// @param guests the leases of the node's containers that belong to no service
/// @param known the same networks as its users see them, without keys
/// @param nodes the addresses from which the swarm's nodes may send, in alphabetical order
/// @param addresses the moving addresses for which the node is a candidate
public record NetworkOrders(
        String nodeAddress,
        int dataPathPort,
        List<Overlay> overlays,
        List<Guest> guests,
        List<Network> known,
        List<String> nodes,
        Https https,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<AddressOrder> addresses) {
    /// Before a service's name, it gives the name of its tasks, ready or not.
    public static final String ALL_TASKS = "all-tasks.";

    public static final NetworkOrders NONE = new NetworkOrders("", 4789, List.of(), List.of(), List.of(), List.of());

    public NetworkOrders {
        overlays = List.copyOf(overlays);
        guests = List.copyOf(guests);
        known = List.copyOf(known);
        nodes = nodes == null ? List.of() : List.copyOf(nodes);
        https = https == null ? Https.NONE : https;
        addresses = List.copyOf(addresses);
    }

    /// Orders without certificates.
    public NetworkOrders(
            String nodeAddress,
            int dataPathPort,
            List<Overlay> overlays,
            List<Guest> guests,
            List<Network> known,
            List<String> nodes) {
        this(nodeAddress, dataPathPort, overlays, guests, known, nodes, Https.NONE, List.of());
    }

    /// What the node's proxy needs beside the routes, which are in the ingress network's services.
    ///
    /// @param thumbprint see [io.panal.core.model.Issuer]; empty if there is none yet
    /// @param certificates the certificates, in the order of their hosts
    /// @param closed see [io.panal.core.route.Routes#blockedRoutes]
    /// @param tokens the tokens of the open HTTP-01 challenges
    /// @param settings see [HttpsSettings#proxySubset]
    public record Https(
            String thumbprint,
            List<ServedCertificate> certificates,
            List<Route> closed,
            List<String> tokens,
            HttpsSettings settings) {
        public static final Https NONE = new Https("", List.of(), List.of(), List.of(), HttpsSettings.NONE);

        public Https {
            certificates = List.copyOf(certificates);
            closed = List.copyOf(closed);
            tokens = List.copyOf(tokens);
            settings = settings == null ? HttpsSettings.NONE : settings;
        }

        Https withCertificates(List<ServedCertificate> others) {
            return new Https(thumbprint, others, closed, tokens, settings);
        }
    }

    /// @param pem the chain, then the key
    public record ServedCertificate(String host, String pem) {
        @Override
        public String toString() {
            return host;
        }
    }

    /// @param mtu 0 to derive it from the underlay
    /// @param nodeCidr the node's own address in the network, with prefix length; empty if it has none
    /// @param sealing the keys of an encrypted network; the node must encrypt all of its packets with them
    /// @param peers addresses on other nodes, in alphabetical order
    /// @param services the services, in the order of their ids
    /// @param named containers of all nodes that belong to no service, and tasks that start or stop
    public record Overlay(
            Id<Network> id,
            String name,
            int vxlanId,
            List<Network.Subnet> subnets,
            int mtu,
            boolean ingress,
            boolean internal,
            Optional<Network.KeyRing> sealing,
            String nodeCidr,
            List<Peer> peers,
            List<BalancedService> services,
            List<NamedAddress> named) {
        public Overlay {
            subnets = List.copyOf(subnets);
            peers = SharedList.copyOf(peers);
            services = SharedList.copyOf(services);
            named = List.copyOf(named);
        }

        Overlay withPeersAndServices(List<Peer> newPeers, List<BalancedService> newServices) {
            return new Overlay(
                    id, name, vxlanId, subnets, mtu, ingress, internal, sealing, nodeCidr, newPeers, newServices, named);
        }
    }

    /// @param ip the address in the overlay
    /// @param host the underlay address of its node
    /// @param task the id of the task, if its successor may get the same address; otherwise empty. Nodes end their
    ///     connections to the address when it changes. Releases before 0.3.1 ignore it
    public record Peer(
            String ip,
            String host,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String task) {
        public Peer(String ip, String host) {
            this(ip, host, "");
        }
    }

    /// @param names the first one is the name of the address
    /// @param lacksIpv6 see [Backend]
    public record NamedAddress(
            String ip,
            List<String> names,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean lacksIpv6,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<NameScope> scope) {
        public NamedAddress {
            names = List.copyOf(names);
        }

        public NamedAddress(String ip, List<String> names) {
            this(ip, names, false, Optional.empty());
        }
    }

    /// A service in a network.
    ///
    /// @param vip the virtual address without prefix length; empty with dnsrr
    /// @param backends addresses of the tasks that accept new connections, in the order of [Backend#task]
    /// @param ports published on every node; only in the ingress network
    /// @param routes the service's routes, only in the ingress network
    /// @param authPorts see [io.panal.core.route.Routes#authPorts]
    /// @param awaitsTask whether it has routes and no ready task, and requests should wait for the next one
    /// @param slotNames the host names of its slots, with or without a task
    public record BalancedService(
            Id<Service> id,
            String name,
            List<String> aliases,
            String vip,
            List<Backend> backends,
            List<PortConfig> ports,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Route> routes,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Integer> authPorts,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean awaitsTask,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<RequestCounting> counted,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<NameScope> scope,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> slotNames) {
        public BalancedService {
            slotNames = List.copyOf(slotNames);
            aliases = List.copyOf(aliases);
            backends = SharedList.copyOf(backends);
            ports = List.copyOf(ports);
            routes = List.copyOf(routes);
            authPorts = List.copyOf(authPorts);
        }

        /// A service without routes.
        public BalancedService(
                Id<Service> id,
                String name,
                List<String> aliases,
                String vip,
                List<Backend> backends,
                List<PortConfig> ports) {
            this(
                    id,
                    name,
                    aliases,
                    vip,
                    backends,
                    ports,
                    List.of(),
                    List.of(),
                    false,
                    Optional.empty(),
                    Optional.empty(),
                    List.of());
        }

        BalancedService withBackends(List<Backend> others) {
            return new BalancedService(
                    id, name, aliases, vip, others, ports, routes, authPorts, awaitsTask, counted, scope, slotNames);
        }

        public boolean maySleep() {
            return counted.filter(RequestCounting::maySleep).isPresent();
        }

        /// The TCP ports of its tasks to which the nodes' proxies connect.
        public Set<Integer> proxyPorts() {
            Set<Integer> used = new TreeSet<>(authPorts);
            routes.forEach(route -> used.add(route.port()));
            backends.forEach(backend -> backend.former().forEach(route -> used.add(route.port())));
            return used;
        }
    }

    /// Marks a service whose requests the proxies count, because it scales by them.
    ///
    /// @param maySleep whether requests wait whenever it has no ready task
    public record RequestCounting(boolean maySleep) {}

    /// @param name the task's name: web.1.ID
    /// @param others its other names: the container's short id, and its host name
    /// @param former the routes whose port an update changes, as they were; only for a task that it will replace
    /// @param lacksPorts whether it has started before its service's first published port, and cannot answer there
    /// @param lacksIpv6 whether the network has IPv6, and it has no such address
    public record Backend(
            String name,
            String ip,
            List<String> others,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Route> former,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean lacksPorts,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean lacksIpv6) {
        public Backend {
            others = others == null ? List.of() : List.copyOf(others);
            former = List.copyOf(former);
        }

        public Backend(String name, String ip, List<String> others) {
            this(name, ip, others, List.of(), false, false);
        }

        /// The task's id.
        public String task() {
            return name.substring(name.lastIndexOf('.') + 1);
        }

        /// Where this task listens for a route of its service.
        public int port(Route route) {
            return former.stream()
                    .filter(old -> old.name().equals(route.name()))
                    .findFirst()
                    .orElse(route)
                    .port();
        }
    }
}
