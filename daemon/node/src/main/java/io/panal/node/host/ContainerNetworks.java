package io.panal.node.host;

import io.panal.api.host.EndpointConfig;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.Owner;
import io.panal.containers.specification.Capabilities;
import io.panal.core.engine.Filters;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.dataplane.NodeListeners;
import io.panal.network.dataplane.Sandbox;
import io.panal.network.local.LocalNetwork;
import io.panal.network.local.LocalNetworks;
import io.panal.network.local.NetworkIds;
import io.panal.network.local.SwarmAttachments;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Attaches standalone containers to networks, such as this host's bridges, and publishes the containers' ports.
public final class ContainerNetworks {
    /// Configures the kernel's networking; empty if containers get only a loopback device.
    private final Optional<Dataplane> dataplane;
    /// The networks that exist only on this host, with address allocation.
    private final LocalNetworks local;
    /// Allocates addresses in swarm networks for standalone containers.
    private final SwarmAttachments attachments;

    private ContainerNetworks(Optional<Dataplane> dataplane, LocalNetworks local, SwarmAttachments attachments) {
        this.dataplane = dataplane;
        this.local = local;
        this.attachments = attachments;
    }

    /// Creates the networking of a host that has a data plane.
    public ContainerNetworks(Dataplane dataplane, LocalNetworks local, SwarmAttachments attachments) {
        this(Optional.of(dataplane), local, attachments);
    }

    /// Returns the networking of a host without a data plane, where containers get only a loopback device.
    public static ContainerNetworks none(LocalNetworks local) {
        return new ContainerNetworks(Optional.empty(), local, SwarmAttachments.withoutDataplane(local));
    }

    /// Returns the store of this host's local networks.
    public LocalNetworks local() {
        return local;
    }

    /// Returns the component that attaches standalone containers to swarm networks.
    public SwarmAttachments attachments() {
        return attachments;
    }

    /// Returns the key of a standalone container's network namespace and address allocations.
    private static String sandboxName(String containerId) {
        return TaskNetwork.standaloneId(containerId);
    }

    /// Returns the ID of a container's endpoint on a network: 64 hex digits, stable while the container is on the
    /// network.
    public static String endpointId(String containerId, String network) {
        return NetworkIds.fromName("endpoint " + containerId + " " + network);
    }

    /// Returns a plan with the path that a container's network namespace will have once attached.
    NetworkPlan namespacePlan(String containerId) {
        return dataplane
                .<NetworkPlan>map(plane -> new NetworkPlan.Joined(
                        plane.namespace(sandboxName(containerId)).toString()))
                .orElse(new NetworkPlan.Isolated());
    }

    /// Attaches a container that has no user settings to the default network. Idempotent.
    NetworkPlan attachToDefaultNetwork(String containerId, String hostname) throws IOException {
        if (dataplane.isPresent()) {
            LocalNetwork network = local.defaultNetwork();
            var settings = new EndpointSettings(network.name(), EndpointConfig.DEFAULT);
            var _ = attach(
                    containerId,
                    new SandboxOptions(hostname, NamesPlan.of(hostname), List.of(), false),
                    List.of(settings));
        }
        return namespacePlan(containerId);
    }

    /// Attaches a container only to the tasks' gateway bridge, on which containers do not reach each other.
    NetworkPlan attachToGateway(String containerId, String hostname) throws IOException {
        if (dataplane.isPresent()) {
            var _ = dataplane
                    .get()
                    .attach(new TaskNetwork(
                            sandboxName(containerId), hostname, List.of(), List.of(), true, TaskNetwork.Names.NONE));
        }
        return namespacePlan(containerId);
    }

    /// Attaches a container to the configured networks and detaches all other networks, either before the start or
    /// while running.
    ///
    /// @param linkedHosts the additional lines for `/etc/hosts`, from [DefaultLinks]
    /// @return the contents of `/etc/hosts` and `/etc/resolv.conf`; empty if no network provides name resolution,
    ///     so that the host's files apply
    Optional<NamesPlan> attach(Container container, List<String> linkedHosts) throws IOException {
        ContainerDetails details = ContainerDetails.of(container);
        if (!container.state().isRunning()) {
            refuseWithoutComposeNetwork(details);
        }
        List<EndpointSettings> endpoints = details.endpoints();
        for (EndpointSettings endpoint : dataplane.isEmpty() ? endpoints : List.<EndpointSettings>of()) {
            if (findLocal(endpoint.network()).isEmpty()) {
                throw ContainersException.missing("network %s not found".formatted(endpoint.network()));
            }
        }
        if (dataplane.isEmpty() || !details.canJoinNetworks()) {
            return Optional.empty();
        }
        NamesPlan requestedNames = details.names(container.plan().host().names());
        NamesPlan names = requestedNames.withHosts(Stream.concat(requestedNames.hosts().stream(), linkedHosts.stream())
                .toList());
        boolean disablesIpv6 = container.plan().host().security().disablesIpv6();
        var options = new SandboxOptions(container.plan().name(), names, ports(details), disablesIpv6);
        Sandbox sandbox = attach(container.id(), options, endpoints);
        registerWorkload(dataplane.get(), container);
        for (EndpointSettings endpoint : endpoints) {
            String id = findLocal(endpoint.network()).map(LocalNetwork::id).orElse("");
            for (Sandbox.Endpoint attached : sandbox.endpoints()) {
                if (attached.networkId().equals(id)) {
                    endpoint.options().apply(sandbox.namespace(), attached.device());
                }
            }
        }
        boolean hasDns =
                endpoints.stream().anyMatch(settings -> !settings.network().equals(LocalNetwork.DEFAULT));
        return Optional.of(hasDns ? withNetworkDns(names, sandbox) : withSandboxHosts(names, sandbox));
    }

    /// Rejects the start of a container that an interrupted Docker Compose run has left half-configured. Such a
    /// container has no aliases, and the container's original network is gone.
    ///
    /// Docker is stricter, and rejects every container whose network mode names a removed network, even if the
    /// container has joined another network.
    private void refuseWithoutComposeNetwork(ContainerDetails details) throws IOException {
        boolean isOfCompose =
                details.canJoinNetworks() && details.config().labels().containsKey("com.docker.compose.config-hash");
        boolean hasLeftNetwork = !details.networks().containsKey(details.network());
        boolean hasNoAlias = details.networks().values().stream()
                .allMatch(settings -> settings.aliases().isEmpty());
        if (isOfCompose
                && hasLeftNetwork
                && hasNoAlias
                && findForEvents(details.network()).isEmpty()) {
            throw ContainersException.missing(
                    "network %s not found: recreate the container with `docker compose up --force-recreate`"
                            .formatted(details.network()));
        }
    }

    /// Records in the data plane which service runs in a container's network namespace, and whether the container
    /// has `CAP_NET_ADMIN`.
    public static void registerWorkload(Dataplane dataplane, Container container) throws IOException {
        Optional<Owner.OfTask> task = container.plan().origin().task();
        dataplane.configureTaskFilters(
                task.map(owner -> owner.task().value()).orElseGet(() -> sandboxName(container.id())),
                task.map(owner -> owner.service().value()).orElse(""),
                Capabilities.of(container.plan().host().security(), -1).contains("CAP_NET_ADMIN"));
    }

    /// A container's network settings that apply to all endpoints: name, DNS configuration, published ports and
    /// IPv6.
    private record SandboxOptions(
            String name, NamesPlan names, List<TaskNetwork.HostPort> ports, boolean disablesIpv6) {}

    /// Leases an address in each network, and has the data plane set up the container's network namespace.
    private Sandbox attach(String id, SandboxOptions options, List<EndpointSettings> endpoints) throws IOException {
        NamesPlan requestedNames = options.names();
        Dataplane plane = dataplane.orElseThrow();
        int swarmLeaseCount = 0;
        try {
            Map<String, List<Cidr>> leases = leaseLocalAddresses(id, endpoints);
            List<TaskNetwork.Attachment> attachments = new ArrayList<>();
            List<TaskNetwork.Link> links = new ArrayList<>();
            boolean needsGateway = false;
            for (EndpointSettings endpoint : endpoints) {
                List<String> dnsNames = endpoint.dnsNames(id, options.name(), requestedNames.hostname());
                boolean hasIpv6 = !options.disablesIpv6() && !endpoint.options().disablesIpv6();
                Optional<LocalNetwork> localNetwork = findLocal(endpoint.network());
                if (localNetwork.isPresent()) {
                    rejectIpvlanMac(endpoint, localNetwork.get());
                    List<String> addresses = localNetwork
                            .get()
                            .usableAddresses(
                                    leases.getOrDefault(localNetwork.get().id(), List.of()), hasIpv6);
                    attachments.add(new TaskNetwork.Attachment(
                            localNetwork.get().id(),
                            addresses.getFirst(),
                            dnsNames,
                            addresses.subList(1, addresses.size()),
                            localNetwork.get().onLinkSubnets(),
                            endpoint.mac(),
                            endpoint.asked().gwPriority(),
                            endpoint.options().device()));
                } else {
                    swarmLeaseCount++;
                    rejectSwarmMac(endpoint);
                    rejectLocalOnlyOptions(endpoint);
                    SwarmAttachments.Lease lease = this.attachments.lease(
                            sandboxName(id), endpoint.network(), endpoint.addresses(), dnsNames, hasIpv6);
                    needsGateway |= !lease.internal();
                    List<String> addresses = lease.addresses();
                    attachments.add(new TaskNetwork.Attachment(
                            lease.networkId(),
                            addresses.getFirst(),
                            dnsNames,
                            addresses.subList(1, addresses.size()),
                            lease.onLinkSubnets()));
                }
                links.addAll(endpoint.links(attachments.getLast().networkId()));
            }
            var names = new TaskNetwork.Names(
                    requestedNames.nameservers(),
                    requestedNames.searches(),
                    requestedNames.options(),
                    requestedNames.hosts(),
                    links);
            return plane.attach(new TaskNetwork(
                    sandboxName(id),
                    requestedNames.fullyQualifiedName(),
                    attachments,
                    options.ports(),
                    needsGateway,
                    names));
        } finally {
            // Even after a failure, the container keeps the addresses of exactly the networks that it is on.
            Set<String> kept = plane.findSandbox(sandboxName(id)).stream()
                    .flatMap(sandbox -> sandbox.endpoints().stream())
                    .map(Sandbox.Endpoint::networkId)
                    .collect(Collectors.toSet());
            local.releaseOthers(sandboxName(id), kept);
            for (; swarmLeaseCount > 0; swarmLeaseCount--) {
                attachments.onAttachFinished(sandboxName(id));
            }
            attachments.release(sandboxName(id), kept);
        }
    }

    /// Rejects a custom MAC address on an ipvlan network.
    private static void rejectIpvlanMac(EndpointSettings endpoint, LocalNetwork network) throws ContainersException {
        if (!endpoint.mac().isEmpty() && network.driver().equals("ipvlan")) {
            throw ContainersException.invalid(
                    "failed to create endpoint on network %s: ipvlan interfaces do not support custom mac address assignment"
                            .formatted(network.name()));
        }
    }

    /// Rejects a custom MAC address on a swarm network, where all nodes derive an endpoint's MAC address from the
    /// IP address.
    private static void rejectSwarmMac(EndpointSettings endpoint) throws ContainersException {
        String mac = endpoint.mac();
        if (!mac.isEmpty() && !mac.startsWith("02:42:")) {
            throw ContainersException.invalid(
                    "a MAC address cannot be chosen on swarm network %s: leave it out".formatted(endpoint.network()));
        }
    }

    /// Rejects driver options and `--gw-priority` on a swarm network, because all swarm networks share one bridge
    /// for outbound traffic.
    private static void rejectLocalOnlyOptions(EndpointSettings endpoint) throws ContainersException {
        if (!endpoint.asked().driverOpts().isEmpty()) {
            throw ContainersException.invalid(
                    "driver options are for networks of this host, and %s is a swarm network: leave them out"
                            .formatted(endpoint.network()));
        }
        if (endpoint.asked().gwPriority() != 0) {
            throw ContainersException.invalid(
                    "--gw-priority is for networks of this host, and %s is a swarm network: leave it out"
                            .formatted(endpoint.network()));
        }
    }

    /// Allocates a container's IP addresses in host-local networks, and returns the addresses by network ID.
    private Map<String, List<Cidr>> leaseLocalAddresses(String id, List<EndpointSettings> endpoints)
            throws IOException {
        List<LocalNetworks.LeaseRequest> requests = new ArrayList<>();
        for (EndpointSettings endpoint : endpoints) {
            findLocal(endpoint.network())
                    .ifPresent(network -> requests.add(new LocalNetworks.LeaseRequest(network, endpoint.addresses())));
        }
        return local.lease(sandboxName(id), requests);
    }

    /// Finds a local network by name or ID; empty for a swarm network.
    public Optional<LocalNetwork> findLocal(String text) throws IOException {
        return text.equals(LocalNetwork.DEFAULT) ? Optional.of(local.defaultNetwork()) : local.find(text);
    }

    /// Returns a local or swarm network's ID, name and type for `connect` and `disconnect` events; empty if the
    /// network does not currently exist on this host.
    public Optional<ConnectEvents.ConnectedNetwork> findForEvents(String text) throws IOException {
        return findLocal(text)
                .map(network -> new ConnectEvents.ConnectedNetwork(network.id(), network.name(), network.driver()))
                .or(() -> attachments
                        .network(text)
                        .map(overlay ->
                                new ConnectEvents.ConnectedNetwork(overlay.id().value(), overlay.name(), "overlay")));
    }

    /// Returns the filters with the IDs of local networks in the `network` filter replaced by names.
    public Filters resolveNetworkIds(Filters filters) {
        Map<String, List<String>> values = new TreeMap<>(filters.values());
        values.computeIfPresent(
                "network",
                (_, networks) -> networks.stream()
                        .map(text -> local.find(text).map(LocalNetwork::name).orElse(text))
                        .toList());
        return new Filters(values);
    }

    /// Returns the network to which published ports are forwarded: the non-internal bridge that has the
    /// container's default route.
    private Optional<LocalNetwork> publishingNetwork(List<EndpointSettings> endpoints) {
        return endpoints.stream()
                .flatMap(endpoint -> local
                        .find(endpoint.network())
                        .filter(network -> network.isBridge() && !network.kind().internal())
                        .map(network -> Map.entry(endpoint.asked().gwPriority(), network))
                        .stream())
                .min(Comparator.comparingLong((Map.Entry<Long, LocalNetwork> way) -> -way.getKey())
                        .thenComparing(way -> way.getValue().name()))
                .map(Map.Entry::getValue);
    }

    /// Returns the default host address of a container's published ports; an empty string means all addresses.
    ///
    /// @return an empty `Optional` if no port is published, because no network has outside access or because that
    ///     network is routed
    public Optional<String> publishedOn(ContainerDetails details) {
        Optional<LocalNetwork> network = publishingNetwork(details.endpoints());
        if (network.isPresent()) {
            return network.get().defaultBindingAddress();
        }
        return isOnSwarmNetwork(details) ? Optional.of("") : Optional.empty();
    }

    /// Returns whether the container's outbound network is in routed mode for an IP family, so that no host ports
    /// are used in that family.
    public boolean isRouted(ContainerDetails details, boolean ipv6) {
        return publishingNetwork(details.endpoints())
                .filter(network -> network.isRouted(ipv6))
                .isPresent();
    }

    private boolean isOnSwarmNetwork(ContainerDetails details) {
        return details.endpoints().stream()
                .anyMatch(endpoint -> local.find(endpoint.network()).isEmpty());
    }

    /// Returns the host ports to forward to a container; empty without a network that has outside access, because
    /// the ports would have no target.
    private List<TaskNetwork.HostPort> ports(ContainerDetails details) throws IOException {
        Optional<LocalNetwork> network = publishingNetwork(details.endpoints());
        if (network.isEmpty()) {
            return isOnSwarmNetwork(details) ? HostPortAllocator.ports(details) : List.of();
        }
        return HostPortAllocator.ports(details).stream()
                .map(network.get()::resolveHostPort)
                .toList();
    }

    /// Returns the settings for a container's `/etc/hosts` and `resolv.conf` on a network with embedded DNS. The
    /// files then contain only the container's own addresses and that DNS server.
    private static NamesPlan withNetworkDns(NamesPlan names, Sandbox sandbox) {
        return withSandboxHosts(names, sandbox)
                .withDns(
                        sandbox.resolvConfValues("nameserver"),
                        sandbox.resolvConfValues("search"),
                        sandbox.resolvConfValues("options"));
    }

    /// Returns the DNS settings with the `/etc/hosts` lines of the container's network namespace.
    private static NamesPlan withSandboxHosts(NamesPlan names, Sandbox sandbox) {
        return names.withHosts(sandbox.hosts());
    }

    /// Returns a container's current network endpoints with addresses; empty if the container has stopped.
    public List<Sandbox.Endpoint> endpoints(Container container) {
        String owner = container
                .plan()
                .origin()
                .task()
                .map(task -> task.task().value())
                .orElseGet(() -> sandboxName(container.id()));
        return dataplane
                .flatMap(network -> network.findSandbox(owner))
                .map(Sandbox::endpoints)
                .orElse(List.of());
    }

    /// Returns a message for each current problem of this host's networks.
    public List<String> problems() {
        return dataplane.map(Dataplane::problems).orElse(List.of());
    }

    /// Returns whether this host routes packets for untrusted hosts, as a side effect of the daemon enabling IP
    /// forwarding.
    public boolean isOpenRouter() {
        return dataplane.filter(Dataplane::isOpenRouter).isPresent();
    }

    /// Returns the handle for opening the daemon's own ports in the host firewall; [NodeListeners#NONE] on a host
    /// without a data plane.
    public NodeListeners listeners() {
        return dataplane.map(Dataplane::listeners).orElse(NodeListeners.NONE);
    }

    /// Compares the kernel's network state with the desired state, and returns the differences and problems.
    ///
    /// @param repair whether to repair the differences
    public NetworkHealth health(boolean repair) throws IOException {
        return dataplane.isPresent()
                ? new NetworkHealth(
                        dataplane.get().examine(repair), dataplane.get().problems())
                : new NetworkHealth(List.of(), List.of());
    }

    /// Detaches a container from all networks, and releases the container's addresses. Idempotent.
    void detach(String containerId) throws IOException {
        try {
            if (dataplane.isPresent()) {
                dataplane.get().detach(sandboxName(containerId));
            }
        } finally {
            local.release(sandboxName(containerId));
            attachments.release(sandboxName(containerId), Set.of());
        }
    }
}
