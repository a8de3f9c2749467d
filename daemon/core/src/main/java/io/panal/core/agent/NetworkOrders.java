package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Guest;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Route;
import io.panal.api.model.Service;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The desired network configuration of a node's kernel, computed by the leader.
///
/// @param nodeAddress the node's underlay address, the source of overlay packets
/// @param dataPathPort the UDP port for VXLAN
/// @param overlays the overlay networks in which the node takes part
/// @param guests the address leases of the node's standalone containers
/// @param known the same networks as users see them, without keys
/// @param nodes the source addresses that the swarm's nodes may use, in alphabetical order
/// @param addresses the moving addresses for which the node is a candidate
public record NetworkOrders(
        String nodeAddress,
        int dataPathPort,
        List<Overlay> overlays,
        List<Guest> guests,
        List<Network> known,
        List<String> nodes,
        Https https,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<AddressOrder> addresses,
        WireGuardOrders wireGuard) {
    /// The DNS prefix that, before a service's name, resolves to all tasks of the service, ready or not.
    public static final String ALL_TASKS = "all-tasks.";

    /// The desired network configuration of a node outside a swarm: no overlays or peers.
    public static final NetworkOrders NONE = new NetworkOrders("", 4789, List.of(), List.of(), List.of(), List.of());

    public NetworkOrders {
        overlays = List.copyOf(overlays);
        guests = List.copyOf(guests);
        known = List.copyOf(known);
        nodes = nodes == null ? List.of() : List.copyOf(nodes);
        https = https == null ? Https.NONE : https;
        addresses = List.copyOf(addresses);
        wireGuard = wireGuard == null ? WireGuardOrders.NONE : wireGuard;
    }

    /// Creates a node's desired network configuration without HTTPS settings or moving addresses.
    public NetworkOrders(
            String nodeAddress,
            int dataPathPort,
            List<Overlay> overlays,
            List<Guest> guests,
            List<Network> known,
            List<String> nodes) {
        this(nodeAddress, dataPathPort, overlays, guests, known, nodes, Https.NONE, List.of(), WireGuardOrders.NONE);
    }

    /// The certificates and settings for the node's HTTPS proxy. The routes are part of the ingress network's
    /// services.
    ///
    /// @param thumbprint the ACME account's thumbprint, see [io.panal.api.model.Issuer]; empty if none exists yet
    /// @param certificates the certificates, sorted by host
    /// @param closed the closed routes; see [io.panal.core.route.Routes#blockedRoutes]
    /// @param tokens the tokens of the open HTTP-01 challenges
    /// @param settings the proxy settings; see [HttpsSettings#proxySubset]
    /// @param dashboard the dashboard to serve; always empty for a worker
    public record Https(
            String thumbprint,
            List<ServedCertificate> certificates,
            List<Route> closed,
            List<String> tokens,
            HttpsSettings settings,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<Dashboard> dashboard) {
        /// A proxy configuration without certificates, blocked routes or ACME challenges.
        public static final Https NONE = new Https("", List.of(), List.of(), List.of(), HttpsSettings.NONE);

        public Https {
            certificates = List.copyOf(certificates);
            closed = List.copyOf(closed);
            tokens = List.copyOf(tokens);
            settings = settings == null ? HttpsSettings.NONE : settings;
        }

        /// Creates a proxy configuration without a dashboard.
        public Https(
                String thumbprint,
                List<ServedCertificate> certificates,
                List<Route> closed,
                List<String> tokens,
                HttpsSettings settings) {
            this(thumbprint, certificates, closed, tokens, settings, Optional.empty());
        }

        /// Returns the configuration for a worker: without the dashboard and its key, and with its name closed,
        /// so that no wildcard route gets its requests.
        public Https forWorker() {
            if (dashboard.isEmpty()) {
                return this;
            }
            Route reserved = dashboard.get().route();
            return new Https(
                    thumbprint,
                    certificates.stream()
                            .filter(served -> !served.host().equals(reserved.host()))
                            .toList(),
                    Stream.concat(closed.stream(), Stream.of(reserved)).toList(),
                    tokens,
                    settings);
        }

        /// Returns a copy with different TLS certificates for the proxy.
        Https withCertificates(List<ServedCertificate> others) {
            return new Https(thumbprint, others, closed, tokens, settings, dashboard);
        }
    }

    /// A TLS certificate that the proxy serves for a hostname.
    ///
    /// @param pem the certificate chain, followed by the private key
    public record ServedCertificate(String host, String pem) {
        @Override
        public String toString() {
            return host;
        }
    }

    /// The desired state of an overlay network on a node.
    ///
    /// @param mtu the MTU; 0 to derive the MTU from the underlay
    /// @param nodeCidr the node's address in the network, with prefix length; empty if none
    /// @param sealing the keys of an encrypted network; only from a leader or for a node of release 0.4.0
    /// @param peers the addresses on other nodes, in alphabetical order
    /// @param services the services, sorted by ID
    /// @param named the DNS entries for standalone containers on all nodes, and for starting or stopping tasks
    /// @param encrypted whether the network uses WireGuard in every stage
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
            List<NamedAddress> named,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean encrypted) {
        public Overlay {
            encrypted |= sealing.isPresent();
            subnets = List.copyOf(subnets);
            peers = SharedList.copyOf(peers);
            services = SharedList.copyOf(services);
            named = List.copyOf(named);
        }

        /// Returns a copy of this overlay network with different remote addresses and load-balanced services.
        Overlay withPeersAndServices(List<Peer> newPeers, List<BalancedService> newServices) {
            return new Overlay(
                    id,
                    name,
                    vxlanId,
                    subnets,
                    mtu,
                    ingress,
                    internal,
                    sealing,
                    nodeCidr,
                    newPeers,
                    newServices,
                    named,
                    encrypted);
        }
    }

    /// An overlay address that is hosted on another node.
    ///
    /// @param ip the address in the overlay
    /// @param host the underlay address of the hosting node
    /// @param task the task's ID if a replacement may get the same address; otherwise empty. Nodes close
    ///     connections to the address when this ID changes. Ignored by releases before 0.4.0
    public record Peer(
            String ip,
            String host,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String task) {
        /// Creates a peer without a task ID, for an address that is not handed on to a replacement task.
        public Peer(String ip, String host) {
            this(ip, host, "");
        }
    }

    /// The DNS names of an overlay address that is not a load balancer backend.
    ///
    /// @param names the names, starting with the primary name of the address
    /// @param lacksIpv6 whether the container has no IPv6 address in an IPv6 network, as in [Backend]
    public record NamedAddress(
            String ip,
            List<String> names,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean lacksIpv6,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<NameScope> scope) {
        public NamedAddress {
            names = List.copyOf(names);
        }

        /// Creates a DNS entry whose names are not restricted to a stack.
        public NamedAddress(String ip, List<String> names) {
            this(ip, names, false, Optional.empty());
        }
    }

    /// The load balancing and DNS configuration of a service in a network.
    ///
    /// @param vip the virtual IP without prefix length; empty with dnsrr
    /// @param backends the tasks that accept new connections, sorted by [Backend#task]
    /// @param ports the ports published on every node; only in the ingress network
    /// @param routes the service's routes; only in the ingress network
    /// @param authPorts the ports for auth requests; see [io.panal.core.route.Routes#authPorts]
    /// @param awaitsTask whether the service has routes but no ready task, and requests should wait for the next
    ///     task
    /// @param slotNames the hostnames of the service's slots, with or without a task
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

        /// Creates a load-balanced service without HTTPS routes.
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

        /// Returns a copy with different tasks behind the service's load balancer.
        BalancedService withBackends(List<Backend> others) {
            return new BalancedService(
                    id, name, aliases, vip, others, ports, routes, authPorts, awaitsTask, counted, scope, slotNames);
        }

        /// Returns whether the service may scale to zero, so that proxies hold requests while no task is
        /// ready.
        public boolean maySleep() {
            return counted.filter(RequestCounting::maySleep).isPresent();
        }

        /// Returns the TCP ports of the service's tasks to which the nodes' proxies connect.
        public Set<Integer> proxyPorts() {
            Set<Integer> used = new TreeSet<>(authPorts);
            routes.forEach(route -> used.add(route.port()));
            backends.forEach(backend -> backend.former().forEach(route -> used.add(route.port())));
            return used;
        }
    }

    /// Marks a service whose requests the proxies count for autoscaling.
    ///
    /// @param maySleep whether requests wait whenever the service has no ready task
    public record RequestCounting(boolean maySleep) {}

    /// A task that receives a service's load-balanced connections.
    ///
    /// @param name the task's name, such as `web.1.ID`
    /// @param others the task's other DNS names: the container's short ID and the hostname
    /// @param former the previous version of the routes whose port an update changes; only for a task that the
    ///     update will replace
    /// @param lacksPorts whether the task started before the service's first published port, and so cannot respond
    ///     there
    /// @param lacksIpv6 whether the network has IPv6, but the task has no IPv6 address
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

        /// Creates a backend that is up to date with the service's routes, ports and address families.
        public Backend(String name, String ip, List<String> others) {
            this(name, ip, others, List.of(), false, false);
        }

        /// Returns the task's ID, which is the last part of the name.
        public String task() {
            return name.substring(name.lastIndexOf('.') + 1);
        }

        /// Returns the port on which this task listens for a route: the previous port if an update has not
        /// replaced the task yet.
        public int port(Route route) {
            return former.stream()
                    .filter(old -> old.name().equals(route.name()))
                    .findFirst()
                    .orElse(route)
                    .port();
        }
    }
}
