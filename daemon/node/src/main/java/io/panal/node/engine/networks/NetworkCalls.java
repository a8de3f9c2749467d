package io.panal.node.engine.networks;

import io.panal.api.host.CreateNetwork;
import io.panal.api.model.Network;
import io.panal.api.request.Parameters;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.core.engine.ApiJson;
import io.panal.core.engine.ClusterNetworkCalls;
import io.panal.core.engine.Filters;
import io.panal.core.engine.HostRequests;
import io.panal.core.engine.Lookup;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.network.dataplane.Sandbox;
import io.panal.network.local.LocalNetwork;
import io.panal.network.local.LocalNetworks;
import io.panal.network.local.NetworkIds;
import io.panal.network.local.NetworkRequest;
import io.panal.network.local.SwarmAttachments;
import io.panal.node.engine.cluster.ClusterCalls;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.PruneFilters;
import io.panal.node.host.BuiltInNetworks;
import io.panal.node.host.ContainerNetworks;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.EventFeed;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/networks` routes, for both swarm networks and this host's local networks.
public final class NetworkCalls {
    /// The first minor API version in which an inspected network has a `Status`.
    private static final int WITH_STATUS = 52;
    /// The valid values of `docker network create --scope`.
    private static final List<String> SCOPES = List.of("", "local", "swarm", "global");

    private final Swarm swarm;
    /// Handles the requests that create or remove swarm networks.
    private final ClusterCalls cluster;
    private final Containers containers;
    /// Looks up the network endpoints of a container.
    private final AttachedNetworks attached;
    /// The networks that exist only on this host.
    private final LocalNetworks local;
    /// Looks up `host`, `none` and `docker_gwbridge`.
    private final BuiltInNetworks builtIn;
    /// Lists the swarm networks that this node has joined.
    private final SwarmAttachments attachments;
    /// Receives the network events for `docker events`.
    private final EventFeed events;

    /// Creates the network handlers.
    ///
    /// @param cluster the handler to which changes of swarm networks are delegated
    public NetworkCalls(ContainerServices host, Swarm swarm, ClusterCalls cluster, AttachedNetworks attached) {
        this.attached = attached;
        this.swarm = swarm;
        this.events = host.events();
        this.cluster = cluster;
        this.containers = host.containers();
        this.local = host.networks().local();
        this.builtIn = new BuiltInNetworks(local);
        this.attachments = host.networks().attachments();
    }

    /// Registers the handlers that list, create, prune, inspect and remove networks.
    public void routes(Router router) {
        router.on("GET", "/networks", this::list)
                .on("GET", "/networks/", this::list)
                .on("POST", "/networks/create", this::create)
                .on("POST", "/networks/prune", this::prune)
                .on("GET", "/networks/{name...}", this::inspect)
                .on("DELETE", "/networks/{name...}", this::remove);
    }

    /// Builds the inspect response for a local network.
    ///
    /// @param hasStatus whether to include the address usage
    private ObjectNode toJson(LocalNetwork network, boolean hasStatus) {
        ObjectNode node = LocalNetworkJson.toJson(network, attachedContainers(network.name()));
        if (hasStatus) {
            node.set("Status", LocalNetworkJson.status(local.usage(network)));
        }
        return node;
    }

    /// Finds a local network by name or ID, including the default network. Swarm networks are not searched.
    private Optional<LocalNetwork> findLocal(String nameOrId) throws IOException {
        if (nameOrId.equals(LocalNetwork.DEFAULT)) {
            return Optional.of(local.defaultNetwork());
        }
        return local.find(nameOrId);
    }

    /// Returns the `Containers` JSON of the named network: this host's containers, with addresses.
    private ObjectNode attachedContainers(String network) {
        return attachedContainers(_ -> true, network);
    }

    /// Returns a network's `Containers` object: this host's containers on the network, with addresses.
    ///
    /// @param filter a filter on the endpoint's network ID, because a removed network with the same name may still
    ///     have tasks that are stopping
    private ObjectNode attachedContainers(Predicate<Sandbox.Endpoint> filter, String network) {
        ObjectNode users = JsonBodies.object();
        for (Container container : containers.list()) {
            Sandbox.Endpoint endpoint = attached.endpointsOf(container).get(network);
            if (endpoint != null && filter.test(endpoint)) {
                ObjectNode user = users.putObject(container.id());
                user.put("Name", container.plan().name());
                user.put("EndpointID", ContainerNetworks.endpointId(container.id(), network));
                user.put("MacAddress", endpoint.mac());
                user.put("IPv4Address", endpoint.addressCidr());
                user.put(
                        "IPv6Address",
                        endpoint.ipv6().map(Sandbox.Ipv6::addressCidr).orElse(""));
            }
        }
        return users;
    }

    /// Returns the cluster state; empty if this node is not a manager.
    ///
    /// Without a leader, returns the last known state, so that local networks can still be shown, as in Docker.
    private Optional<View> view() throws IOException {
        try {
            return swarm.standing() instanceof SwarmStanding.Manager ? Optional.of(swarm.view()) : Optional.empty();
        } catch (HttpRefusal _) {
            return swarm.localView();
        }
    }

    /// Handles `docker network ls`, covering swarm, local and predefined networks.
    private void list(Call call) throws IOException {
        Filters filters = ClusterNetworkCalls.parseFilters(call.query());
        ArrayNode list = JsonBodies.object().putArray("list");
        Optional<View> view = view();
        if (view.isPresent()) {
            for (Network network : view.get().networks().all()) {
                if (ClusterNetworkCalls.isListed(network, view.get(), filters)) {
                    addIfMatching(list, ApiJson.network(network), filters);
                }
            }
        }
        for (Network network : view.isPresent() ? List.<Network>of() : attachments.swarmNetworks()) {
            if (ClusterNetworkCalls.matchesDangling(filters, false)) {
                addIfMatching(list, ApiJson.network(network), filters);
            }
        }
        if (local.find(LocalNetwork.DEFAULT).isEmpty()) {
            // Showing the default network does not create it.
            String id = NetworkIds.fromName(LocalNetwork.DEFAULT);
            addIfMatching(list, LocalNetworkJson.commonFields(LocalNetwork.DEFAULT, id, "bridge"), filters);
        }
        for (LocalNetwork network : local.list()) {
            if (ClusterNetworkCalls.matchesDangling(filters, !network.isDefault() && !local.isUsed(network))) {
                addIfMatching(list, LocalNetworkJson.toJson(network, JsonBodies.object()), filters);
            }
        }
        for (BuiltInNetworks.BuiltInNetwork network : builtIn.all()) {
            if (ClusterNetworkCalls.matchesDangling(filters, false)) {
                addIfMatching(
                        list, LocalNetworkJson.toJson(network, attachedContainers(network.name()), local), filters);
            }
        }
        JsonBodies.respondJson(call, 200, list);
    }

    private static void addIfMatching(ArrayNode list, ObjectNode network, Filters filters) {
        if (ClusterNetworkCalls.matchesFilters(network, filters)) {
            list.add(network);
        }
    }

    /// Handles `docker network inspect` for a swarm, local or predefined network.
    private void inspect(Call call) throws IOException {
        String name = call.name("name");
        String scope = call.query().text("scope");
        if (!List.of("", "local", "swarm").contains(scope)) {
            throw new HttpRefusal(404, "network %s not found".formatted(name));
        }
        Optional<BuiltInNetworks.BuiltInNetwork> found = builtIn.find(name);
        boolean hasStatus = call.version().isAtLeast(WITH_STATUS);
        Optional<ObjectNode> localJson = found.isPresent()
                ? Optional.of(LocalNetworkJson.toJson(
                        found.get(), attachedContainers(found.get().name()), local))
                : Optional.empty();
        if (localJson.isEmpty() && !scope.equals("swarm")) {
            localJson = findLocal(name).map(network -> toJson(network, hasStatus));
        }
        Optional<View> view = view();
        Optional<Network> swarmNetwork = view.flatMap(state -> Lookup.findNetwork(state, name));
        Optional<Network> joinedNetwork = view.isPresent() ? Optional.empty() : findJoinedNetwork(name);
        boolean prefersLocal =
                localJson.isPresent() && swarmNetwork.map(Network::isPredefined).orElse(true);
        if (view.isPresent()
                && swarmNetwork.isPresent()
                && !scope.equals("local")
                && !(prefersLocal && scope.isEmpty())) {
            Network network = swarmNetwork.get();
            ObjectNode users = attachedContainers(
                    endpoint -> endpoint.networkId().equals(network.id().value()),
                    network.spec().name());
            String verbose = call.query().text("verbose");
            ObjectNode node = OverlayJson.toJson(
                    view.get(),
                    network,
                    users,
                    !verbose.isEmpty() && Parameters.parseStrictBoolean("verbose", verbose));
            if (hasStatus) {
                node.set("Status", LocalNetworkJson.status(OverlayJson.subnetUsage(view.get(), network)));
            }
            JsonBodies.respondJson(call, 200, node);
        } else if (localJson.isPresent() && !scope.equals("swarm")) {
            JsonBodies.respondJson(call, 200, localJson.get());
        } else if (joinedNetwork.isPresent() && !scope.equals("local")) {
            ObjectNode node = ApiJson.network(joinedNetwork.get());
            node.set("Containers", attachedContainers(joinedNetwork.get().spec().name()));
            JsonBodies.respondJson(call, 200, node);
        } else {
            throw new HttpRefusal(404, "network %s not found".formatted(name));
        }
    }

    /// Finds, by name or ID prefix, a swarm network that this node is part of. A worker can show only such swarm
    /// networks.
    private Optional<Network> findJoinedNetwork(String text) {
        return attachments.swarmNetworks().stream()
                .filter(network -> network.spec().name().equals(text)
                        || (text.length() > 3 && network.id().value().startsWith(text)))
                .findFirst();
    }

    /// Handles `docker network create`, locally or through the leader, depending on the scope.
    private void create(Call call) throws IOException {
        String text = JsonBodies.readString(call);
        HostRequests.ParsedBody<CreateNetwork> read =
                HostRequests.readNetworkCreate(text, call.version().minor());
        CreateNetwork body = read.body();
        String name = body.name();
        String driver = body.driver();
        String scope = body.scope();
        boolean isSwarmScoped = driver.equals("overlay") || scope.equals("swarm");
        // `default` is the network mode that stands for the default network.
        if (name.equals("default")
                || BuiltInNetworks.findPredefinedName(name)
                        .filter(builtInName -> isSwarmScoped || !builtInName.equals(BuiltInNetworks.GATEWAY))
                        .isPresent()) {
            throw new HttpRefusal(403, "operation is not permitted on predefined %s network ".formatted(name));
        }
        NetworkBodies.validateCommon(body);
        if (!SCOPES.contains(scope)) {
            throw new HttpRefusal(400, "invalid scope %s: use swarm or local".formatted(scope));
        }
        if (isSwarmScoped && scope.equals("local")) {
            throw new HttpRefusal(403, "cannot downgrade network scope for overlay networks");
        }
        if (local.list().stream().anyMatch(network -> network.name().equals(name))) {
            throw new HttpRefusal(409, "network with name %s already exists".formatted(name));
        }
        if (!isSwarmScoped && !scope.equals("global")) {
            createLocal(call, read);
            return;
        }
        switch (swarm.standing()) {
            case SwarmStanding.Manager _ -> cluster.respond(call, text);
            case SwarmStanding.Worker _ ->
                throw new HttpRefusal(
                        403,
                        "Cannot create a multi-host network from a worker node. Please create the network from a manager node.");
            case SwarmStanding.Outside outside ->
                throw new HttpRefusal(500, outside.refusal().orElseThrow());
            case SwarmStanding.Locked locked ->
                throw new HttpRefusal(503, locked.refusal().orElseThrow());
            case SwarmStanding.Unusable(String reason) -> throw new HttpRefusal(503, reason);
        }
    }

    /// Creates a network on this host only, and responds with the ID and warnings.
    private void createLocal(Call call, HostRequests.ParsedBody<CreateNetwork> read) throws IOException {
        NetworkBodies.validateLocal(read.body());
        NetworkRequest request = local.parseRequest(read.body());
        Optional<View> view = view();
        if (view.isPresent() && view.get().networkNamed(request.name()).isPresent()) {
            throw new HttpRefusal(409, "network with name %s already exists".formatted(request.name()));
        }
        LocalNetwork network = local.create(request);
        publishEvent(network, "create");
        ObjectNode node = JsonBodies.object();
        node.put("Id", network.id());
        List<String> warnings = new ArrayList<>(read.warnings());
        warnings.addAll(network.warnings());
        node.put("Warning", String.join(" ", warnings));
        JsonBodies.respondJson(call, 201, node);
    }

    private void publishEvent(LocalNetwork network, String action) {
        publishEvent(network.id(), network.name(), network.driver(), action);
    }

    private void publishEvent(String id, String name, String driver, String action) {
        events.publishLocal("network", action, id, Map.of("name", name, "type", driver), Instant.now());
    }

    /// Removes a local network and publishes the `destroy` event.
    private void removeLocal(LocalNetwork network) throws IOException {
        local.remove(network);
        publishEvent(network, "destroy");
    }

    /// Handles `docker network rm`, locally or through the leader.
    private void remove(Call call) throws IOException {
        String name = call.name("name");
        Optional<String> predefined = BuiltInNetworks.findPredefinedName(name);
        if (predefined.filter(BuiltInNetworks.GATEWAY::equals).isPresent()) {
            local.removeGateway();
            publishEvent(NetworkIds.fromName(predefined.get()), predefined.get(), "bridge", "destroy");
            JsonBodies.respondEmpty(call, 204);
            return;
        }
        if (predefined.isPresent()) {
            throw new HttpRefusal(403, "%s is a pre-defined network and cannot be removed".formatted(predefined.get()));
        }
        Optional<View> state = view();
        // The full name of a swarm's network takes precedence over the beginning of an id.
        Optional<LocalNetwork> here = local.find(name)
                .filter(network -> network.name().equals(name)
                        || state.flatMap(known -> known.networkNamed(name)).isEmpty());
        if (here.isPresent()) {
            removeLocal(here.get());
            JsonBodies.respondEmpty(call, 204);
            return;
        }
        if (swarm.standing() instanceof SwarmStanding.Manager) {
            cluster.respond(call, "");
        } else {
            throw new HttpRefusal(404, "network %s not found".formatted(name));
        }
    }

    /// Removes the local networks without containers and the swarm networks without services, if the prune filters
    /// match.
    private void prune(Call call) throws IOException {
        PruneFilters filters = PruneFilters.of(call.query(), Instant.now());
        ObjectNode node = JsonBodies.object();
        ArrayNode deleted = node.putArray("NetworksDeleted");
        for (LocalNetwork network : local.list()) {
            if (!network.isDefault()
                    && !local.isUsed(network)
                    && filters.matches(network.labels(), network.createdAt())) {
                removeLocal(network);
                deleted.add(network.name());
            }
        }
        Optional<View> view = view();
        if (view.isPresent()) {
            for (Network network : view.get().networks().all()) {
                // The leader refuses to remove a network in use, including one that came into use meanwhile.
                if (!network.spec().ingress()
                        && ClusterNetworkCalls.isListed(network)
                        && filters.matches(
                                network.spec().labels(), network.meta().createdAt())
                        && swarm.submit(new Command.RemoveNetwork(network.id())) instanceof Response.Done) {
                    deleted.add(network.spec().name());
                }
            }
        }
        events.publishPruned("network", 0);
        if (deleted.isEmpty()) {
            node.putNull("NetworksDeleted");
        }
        JsonBodies.respondJson(call, 200, node);
    }
}
