package io.panal.node.engine.networks;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.Owner;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.api.Lookup;
import io.panal.core.api.SwarmStanding;
import io.panal.core.codec.Codec;
import io.panal.core.model.Id;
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

/// The networks of a container, as `docker inspect` shows them.
public final class AttachedNetworks {
    private static final Logger LOG = System.getLogger(AttachedNetworks.class.getName());
    private static final String GATEWAY_NETWORK = "docker_gwbridge";

    private final ContainerNetworks networks;
    private final Swarm swarm;
    /// Names by id, cached: a network keeps its name, and reading the state costs a round trip between managers.
    private final Map<String, String> namesById = new ConcurrentHashMap<>();

    public AttachedNetworks(ContainerNetworks networks, Swarm swarm) {
        this.networks = networks;
        this.swarm = swarm;
    }

    /// Returns endpoints by network name. Leaves out the bridge that only leads outside if there are other
    /// networks, as dockerd does; alone it counts as `bridge`.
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

    /// A worker knows the names of the networks that it is part of.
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

    /// Like [ContainerNetworks#isRouted], for the family of an address of the host.
    public boolean isRouted(ContainerDetails details, String address) {
        return networks.isRouted(details, address.contains(":"));
    }

    /// Like [ContainerNetworks#publishedOn]. A task's ports are published on all addresses, because its networks
    /// do not belong to this host alone.
    public Optional<String> publishedOn(ContainerDetails details) {
        return details.endpoints().isEmpty() ? Optional.of("") : networks.publishedOn(details);
    }

    /// Returns the name of a network that containers can join, of this host or of the swarm.
    ///
    /// A worker cannot check names of the swarm's networks; it accepts them until a manager answers.
    ///
    /// @throws HttpRefusal if there is none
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

    /// Finds a network of this host or of the swarm by its name; empty unless compose has created it.
    Optional<ComposeEndpoints.Network> findComposeNetwork(String name) throws IOException {
        Optional<LocalNetwork> local = networks.findLocal(name);
        if (local.isPresent()) {
            return ComposeEndpoints.Network.of(local.get().id(), local.get().labels());
        }
        return view().flatMap(state -> Lookup.findNetwork(state, name))
                .flatMap(network -> ComposeEndpoints.Network.of(
                        network.id().value(), network.spec().labels()));
    }

    private Optional<String> findSwarmNetworkName(String text) {
        return view().flatMap(state -> Lookup.findNetwork(state, text))
                .filter(network -> !network.isPredefined())
                .map(network -> network.spec().name());
    }

    private Optional<View> view() {
        try {
            return swarm.standing() instanceof SwarmStanding.Manager ? Optional.of(swarm.view()) : Optional.empty();
        } catch (IOException noLeader) {
            LOG.log(Level.DEBUG, () -> "networks shown by id reason=" + noLeader.getMessage());
            return Optional.empty();
        }
    }

    /// Returns `NetworkSettings.Networks`; for a container without addresses, the settings that its user asked
    /// for.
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

    /// A task's default route does not lead through these networks, whatever gateway they have.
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

    /// The path of the container's network namespace; empty if it has stopped or has no namespace of its own.
    public String namespace(Container container) {
        return container.state().isRunning() && container.plan().host().network() instanceof NetworkPlan.Joined joined
                ? joined.path()
                : "";
    }

    /// 64 digits if there is a namespace, otherwise empty.
    public String sandboxId(Container container) {
        return namespace(container).isEmpty() ? "" : NetworkIds.fromName("sandbox " + container.id());
    }
}
