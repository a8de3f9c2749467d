package io.panal.node.engine.networks;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.Owner;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.engine.Lookup;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.network.dataplane.Sandbox;
import io.panal.network.local.LocalNetwork;
import io.panal.network.local.NetworkIds;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.ContainerDetails;
import io.panal.node.host.ContainerNetworks;
import io.panal.node.host.EndpointSettings;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Looks up the networks that a container is attached to, and builds the network settings for `docker inspect`.
public final class AttachedNetworks {
    private static final Logger LOG = System.getLogger(AttachedNetworks.class.getName());
    /// The bridge network that gives tasks outbound access.
    private static final String GATEWAY_NETWORK = "docker_gwbridge";

    /// Supplies the network endpoints of this host's containers.
    private final ContainerNetworks networks;
    private final Swarm swarm;
    /// Caches the names of swarm networks. A network's name never changes, and reading the cluster state costs a
    /// round trip between managers.
    private final Map<String, String> namesById = new ConcurrentHashMap<>();

    /// Creates a lookup over this host's networks and the swarm's networks.
    public AttachedNetworks(ContainerNetworks networks, Swarm swarm) {
        this.networks = networks;
        this.swarm = swarm;
    }

    /// Returns a running container's endpoints by network name.
    ///
    /// Like dockerd, omits the outbound bridge `docker_gwbridge` if there are other networks. As the only network,
    /// that bridge appears as `bridge`.
    Map<String, Sandbox.Endpoint> endpointsOf(Container container) {
        Map<String, String> names = ContainerDetails.of(container).taskNetworks().stream()
                .collect(Collectors.toMap(Owner.OfTask.Network::id, Owner.OfTask.Network::name));
        List<Sandbox.Endpoint> endpoints = container.state().isRunning() ? networks.endpoints(container) : List.of();
        Map<String, Sandbox.Endpoint> named = new LinkedHashMap<>();
        for (Sandbox.Endpoint endpoint : endpoints) {
            if (!endpoint.networkId().equals(GATEWAY_NETWORK)) {
                String known = names.get(endpoint.networkId());
                named.put(known == null ? networkName(endpoint.networkId()) : known, endpoint);
            } else if (endpoints.size() == 1) {
                named.put(LocalNetwork.DEFAULT, endpoint);
            }
        }
        return named;
    }

    /// Resolves a network ID to a name, or returns the ID if the name is unknown. A worker has only the names of
    /// the networks that the worker is part of.
    private String networkName(String id) {
        Optional<LocalNetwork> local = networks.local().find(id);
        if (local.isPresent()) {
            return local.get().name();
        }
        Optional<String> overlayName = networks.attachments().network(id).map(NetworkOrders.Overlay::name);
        if (overlayName.isPresent()) {
            return overlayName.get();
        }
        String cached = namesById.get(id);
        if (cached != null) {
            return cached;
        }
        Optional<String> name = view().flatMap(state -> state.networks().find(new Id<>(id)))
                .map(network -> network.spec().name());
        name.ifPresent(resolved -> namesById.put(id, resolved));
        return name.orElse(id);
    }

    /// Returns whether the container's network uses Docker's gateway mode `routed`, and so maps no host ports.
    /// `address` is a host address that selects IPv4 or IPv6. See [ContainerNetworks#isRouted].
    public boolean isRouted(ContainerDetails details, String address) {
        return networks.isRouted(details, address.contains(":"));
    }

    /// Returns the default host address of a container's published ports, as [ContainerNetworks#publishedOn] does.
    ///
    /// For a task the result is the empty string, which means all addresses, because a task's networks do not
    /// belong to this host alone.
    public Optional<String> publishedOn(ContainerDetails details) {
        return details.endpoints().isEmpty() ? Optional.of("") : networks.publishedOn(details);
    }

    /// Resolves a name or ID to the name of a local or swarm network that containers can join.
    ///
    /// A worker cannot validate the names of swarm networks, and accepts any name until a manager responds.
    ///
    /// @throws HttpRefusal with status 404 if there is no such network
    String requireNetworkName(String nameOrId) throws IOException {
        Optional<String> here = networks.findLocal(nameOrId).map(LocalNetwork::name);
        Optional<String> known = here.or(() -> networks.attachments()
                .network(nameOrId)
                .map(NetworkOrders.Overlay::name)
                .or(() -> findSwarmNetworkName(nameOrId)));
        if (known.isEmpty() && !(swarm.standing() instanceof SwarmStanding.Worker)) {
            throw new HttpRefusal(404, "network %s not found".formatted(nameOrId));
        }
        return known.orElse(nameOrId);
    }

    /// Finds a local or swarm network by name. Returns empty unless Docker Compose created the network.
    Optional<ComposeEndpoints.Network> findComposeNetwork(String name) throws IOException {
        Optional<LocalNetwork> local = networks.findLocal(name);
        if (local.isPresent()) {
            return ComposeEndpoints.Network.of(local.get().id(), local.get().labels());
        }
        return view().flatMap(state -> Lookup.findNetwork(state, name))
                .flatMap(network -> ComposeEndpoints.Network.of(
                        network.id().value(), network.spec().labels()));
    }

    /// Resolves a name or ID to the name of a user-created swarm network; empty on a worker.
    private Optional<String> findSwarmNetworkName(String text) {
        return view().flatMap(state -> Lookup.findNetwork(state, text))
                .filter(network -> !network.isPredefined())
                .map(network -> network.spec().name());
    }

    /// Returns the cluster state; empty if this node is not a manager, or if there is no leader.
    private Optional<View> view() {
        try {
            return swarm.standing() instanceof SwarmStanding.Manager ? Optional.of(swarm.view()) : Optional.empty();
        } catch (IOException noLeader) {
            LOG.log(Level.DEBUG, () -> "networks shown by id reason=" + noLeader.getMessage());
            return Optional.empty();
        }
    }

    /// Returns a container's `NetworkSettings.Networks`. A container without addresses shows the settings that the
    /// user requested.
    public ObjectNode toJson(Container container, ContainerDetails details) {
        ObjectNode json = JsonBodies.object();
        Map<String, Sandbox.Endpoint> attached = endpointsOf(container);
        for (EndpointSettings settings : details.endpoints()) {
            putUserEndpoint(json.putObject(settings.network()), container, settings, attached.get(settings.network()));
        }
        for (Owner.OfTask.Network network : details.taskNetworks()) {
            putTaskEndpoint(json.putObject(network.name()), container, network, attached.get(network.name()));
        }
        attached.forEach((name, endpoint) -> {
            if (!json.has(name)) {
                putEndpointFields(json.putObject(name), container, Optional.of(endpoint), name);
            }
        });
        // A task without networks uses the tasks' bridge to reach outside, which counts as the default network.
        if (details.isOfTask() && json.path(LocalNetwork.DEFAULT) instanceof ObjectNode bridge) {
            bridge.put("NetworkID", NetworkIds.fromName(LocalNetwork.DEFAULT));
        }
        String mode = details.networkMode();
        boolean isOfHost = mode.equals("host") || (mode.equals("none") && details.isOfUser());
        if (json.isEmpty() && isOfHost) {
            putEndpointFields(json.putObject(mode), container, Optional.empty(), mode);
        }
        return json;
    }

    /// Writes a standalone container's settings on a network, for `docker inspect`.
    ///
    /// @param endpoint the live endpoint; null if not attached
    private void putUserEndpoint(
            ObjectNode node, Container container, EndpointSettings settings, Sandbox.@Nullable Endpoint endpoint) {
        putEndpointFields(node, container, Optional.ofNullable(endpoint), settings.network());
        networks.local().find(settings.network()).ifPresent(network -> node.put("NetworkID", network.id()));
        if (endpoint == null) {
            node.put("MacAddress", settings.mac());
        }
        if (!settings.asked().links().isEmpty()) {
            node.set("Links", Codec.JSON.tree(settings.asked().links()));
        }
        settings.asked().ipamConfig().ifPresent(ipamConfig -> node.set("IPAMConfig", Codec.JSON.tree(ipamConfig)));
        String hostname = container.plan().host().names().hostname();
        List<String> names = settings.dnsNames(container.id(), container.plan().name(), hostname);
        if (!settings.asked().aliases().isEmpty()) {
            node.set("Aliases", Codec.JSON.tree(settings.asked().aliases()));
        }
        if (!names.isEmpty()) {
            node.set("DNSNames", Codec.JSON.tree(names));
        }
        node.put("GwPriority", settings.asked().gwPriority());
        if (!settings.asked().driverOpts().isEmpty()) {
            node.set("DriverOpts", Codec.JSON.tree(settings.asked().driverOpts()));
        }
    }

    /// Writes the fields of a task's endpoint on a service network. `Gateway` is always empty, because a task's
    /// default route does not use these networks.
    private static void putTaskEndpoint(
            ObjectNode node, Container container, Owner.OfTask.Network network, Sandbox.@Nullable Endpoint endpoint) {
        putEndpointFields(node, container, Optional.ofNullable(endpoint), network.name());
        node.put("NetworkID", network.id()).put("Gateway", "");
        node.putObject("IPAMConfig").put("IPv4Address", network.address());
        String shortId = container.id().substring(0, 12);
        String hostname = container.plan().host().names().hostname();
        node.putArray("Aliases").add(shortId).add(hostname);
        node.putArray("DNSNames").add(container.plan().name()).add(shortId).add(hostname);
    }

    /// Writes the fields common to all entries of `NetworkSettings.Networks`, with blanks if the container is not
    /// attached.
    private static void putEndpointFields(
            ObjectNode node, Container container, Optional<Sandbox.Endpoint> endpoint, String network) {
        node.putNull("IPAMConfig");
        node.putNull("Links");
        node.putNull("Aliases");
        node.put("MacAddress", endpoint.map(Sandbox.Endpoint::mac).orElse(""));
        node.putNull("DriverOpts");
        node.put("GwPriority", 0);
        node.put("NetworkID", endpoint.map(Sandbox.Endpoint::networkId).orElse(""));
        node.put(
                "EndpointID",
                endpoint.map(_ -> ContainerNetworks.endpointId(container.id(), network))
                        .orElse(""));
        putAddresses(node, endpoint);
        node.putNull("DNSNames");
    }

    /// Writes an endpoint's IPv4 and IPv6 addresses, prefix lengths and gateways.
    private static void putAddresses(ObjectNode node, Optional<Sandbox.Endpoint> endpoint) {
        String[] address =
                endpoint.map(Sandbox.Endpoint::addressCidr).orElse("").split("/", 2);
        String[] ipv6 = endpoint.flatMap(Sandbox.Endpoint::ipv6)
                .map(Sandbox.Ipv6::addressCidr)
                .orElse("")
                .split("/", 2);
        node.put("Gateway", endpoint.map(Sandbox.Endpoint::gateway).orElse(""));
        node.put("IPAddress", address[0]);
        node.put("IPPrefixLen", address.length == 2 ? Integer.parseInt(address[1]) : 0);
        node.put(
                "IPv6Gateway",
                endpoint.flatMap(Sandbox.Endpoint::ipv6)
                        .map(Sandbox.Ipv6::gateway)
                        .orElse(""));
        node.put("GlobalIPv6Address", ipv6[0]);
        node.put("GlobalIPv6PrefixLen", ipv6.length == 2 ? Integer.parseInt(ipv6[1]) : 0);
    }

    /// Returns the path of the container's network namespace; empty if the container has stopped or has no
    /// separate namespace.
    public String namespace(Container container) {
        return container.state().isRunning() && container.plan().host().network() instanceof NetworkPlan.Joined joined
                ? joined.path()
                : "";
    }

    /// Returns the container's `SandboxID`, 64 hex digits derived from the container ID; empty without a network
    /// namespace.
    public String sandboxId(Container container) {
        return namespace(container).isEmpty() ? "" : NetworkIds.fromName("sandbox " + container.id());
    }
}
