package io.panal.node.engine.networks;

import io.panal.api.host.ConnectContainer;
import io.panal.api.host.DisconnectContainer;
import io.panal.api.host.EndpointConfig;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.network.local.EndpointOptions;
import io.panal.network.local.InvalidNetworkException;
import io.panal.network.local.LocalNetwork;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.ConnectEvents;
import io.panal.node.host.ContainerDetails;
import io.panal.node.host.ContainerEventPublisher;
import io.panal.node.host.ContainerLookup;
import io.panal.node.host.ContainerNetworks;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.ContainerStarts;
import io.panal.node.host.EndpointSettings;
import io.panal.node.host.UnsupportedCombinations;
import java.io.IOException;
import java.util.Optional;

/// Handles `docker network connect` and `disconnect`, for both running and stopped containers.
public final class NetworkConnections {
    private final Containers containers;
    private final ContainerLookup lookup;
    /// Looks up the networks that this host's containers can join.
    private final ContainerNetworks networks;
    /// Applies a changed set of networks to a running container.
    private final ContainerStarts starts;
    /// Publishes the `connect` and `disconnect` events for `docker events`.
    private final ContainerEventPublisher watch;
    /// Resolves the names and IDs of local and swarm networks.
    private final AttachedNetworks attached;
    /// Preserves containers' aliases and addresses while Docker Compose replaces a network.
    private final ComposeEndpoints composeEndpoints = new ComposeEndpoints();

    /// Creates the connect and disconnect handlers for this host's containers.
    public NetworkConnections(ContainerServices host, ContainerStarts starts, AttachedNetworks attached) {
        this.attached = attached;
        this.containers = host.containers();
        this.lookup = host.lookup();
        this.networks = host.networks();
        this.watch = host.watch();
        this.starts = starts;
    }

    /// Registers the handlers of `POST /networks/X/connect` and `POST /networks/X/disconnect`.
    public void routes(Router router) {
        router.on("POST", "/networks/{name...}/connect", this::connect)
                .on("POST", "/networks/{name...}/disconnect", this::disconnect);
    }

    /// Adds a network to a container's stored settings, or removes a network.
    @FunctionalInterface
    private interface NetworkChange {
        /// Returns the container's details with the change applied.
        ///
        /// @throws IOException if the change is not allowed for this container
        ContainerDetails apply(Container container, ContainerDetails details) throws IOException;
    }

    /// Handles `docker network connect` for a running or stopped container.
    private void connect(Call call) throws IOException {
        ConnectContainer body = JsonBodies.read(call, ConnectContainer.class);
        String id = lookup.require(body.container()).id();
        String name = call.name("name");
        rejectHostNetwork(name);
        if (name.equals("none")) {
            throw new HttpRefusal(
                    400,
                    "container cannot be connected to multiple networks with one of the networks in private (none) mode");
        }
        String network = attached.requireNetworkName(name);
        EndpointConfig requested = body.endpointConfig().orElse(EndpointConfig.DEFAULT);
        EndpointConfig settings =
                requested.hasNoSettings() ? findInheritedSettings(id, network).orElse(requested) : requested;
        UnsupportedCombinations.validateMac(settings.macAddress());
        var _ = EndpointOptions.of(settings.driverOpts());
        changeNetworks(id, (container, details) -> {
            requireConnectableMode(details);
            if (container.state().isRunning() && details.networks().containsKey(network)) {
                throw networks.findLocal(network).isEmpty()
                        ? new HttpRefusal(
                                409, "%s is already attached to network %s".formatted(container.id(), network))
                        : new HttpRefusal(
                                403,
                                "endpoint with name %s already exists in network %s"
                                        .formatted(container.plan().name(), network));
            }
            return details.withNetwork(network, settings);
        });
        networks.findForEvents(network).ifPresent(joined -> watch.publishNetwork(joined, "connect", id));
        JsonBodies.respondEmpty(call, 200);
    }

    /// Returns the endpoint settings that a container should keep when Docker Compose replaces a network with
    /// `network`; empty if there are none. Drops the static addresses if an address is invalid in the new local
    /// network.
    private Optional<EndpointConfig> findInheritedSettings(String containerId, String network) throws IOException {
        Optional<EndpointConfig> previous = attached.findComposeNetwork(network)
                .flatMap(replacement -> composeEndpoints.findPrevious(containerId, replacement));
        Optional<LocalNetwork> local = networks.findLocal(network);
        if (previous.isEmpty() || local.isEmpty()) {
            return previous;
        }
        try {
            new EndpointSettings(network, previous.get()).addresses().check(local.get());
            return previous;
        } catch (InvalidNetworkException _) {
            // The subnet has changed. Compose connects even a container that it recreates with a new address.
            return previous.map(EndpointConfig::withoutAddresses);
        }
    }

    /// Fails with 400 for the `host` network, which containers can neither join nor leave after creation.
    private static void rejectHostNetwork(String network) throws HttpRefusal {
        if (network.equals("host")) {
            throw new HttpRefusal(
                    400, "container cannot be disconnected from host network or connected to host network");
        }
    }

    /// Rejects a network change for a task's container. The service defines a task's networks, so the agent would
    /// undo the change within seconds.
    private static void rejectTaskContainer(Container container, ContainerDetails details) throws HttpRefusal {
        if (details.isOfTask()) {
            throw new HttpRefusal(
                    400,
                    ("container %s belongs to a service: change its networks with docker service"
                                    + " update --network-add and --network-rm")
                            .formatted(container.plan().name()));
        }
    }

    /// Rejects a connect for a container in the network mode `host`, `none` or `container:`.
    private static void requireConnectableMode(ContainerDetails details) throws HttpRefusal {
        if (details.canJoinNetworks()) {
            return;
        }
        String mode = details.networkMode();
        rejectHostNetwork(mode);
        throw new HttpRefusal(
                400,
                mode.startsWith("container:")
                        ? "container sharing network namespace with another container or host cannot be connected to any other network"
                        : "container cannot be connected to multiple networks with one of the networks in private (none) mode");
    }

    /// Handles `docker network disconnect` for a running or stopped container.
    private void disconnect(Call call) throws IOException {
        DisconnectContainer body = JsonBodies.read(call, DisconnectContainer.class);
        String containerName = body.container();
        String name = call.name("name");
        rejectHostNetwork(name);
        if (body.force()
                && containers
                        .find(containerName)
                        .or(() -> containers.findByName(containerName))
                        .isEmpty()) {
            throw new HttpRefusal(404, "endpoint %s not found".formatted(containerName));
        }
        Container found = lookup.require(containerName);
        String id = found.id();
        if (name.equals("none") && ContainerDetails.of(found).networkMode().equals("none")) {
            throw new HttpRefusal(
                    400, "a container cannot leave the network none: create it again with --network NAME");
        }
        // A stopped container keeps the name of a network that has been removed.
        String network =
                ContainerDetails.of(found).networks().containsKey(name) ? name : attached.requireNetworkName(name);
        Optional<ConnectEvents.ConnectedNetwork> joined = networks.findForEvents(network);
        Optional<ComposeEndpoints.Network> composeNetwork = attached.findComposeNetwork(network);
        changeNetworks(id, (container, details) -> {
            EndpointConfig settings = details.networks().get(network);
            if (settings == null) {
                throw new HttpRefusal(
                        500,
                        "container %s is not connected to %snetwork %s"
                                .formatted(id, container.state().isRunning() ? "" : "the ", network));
            }
            composeNetwork.ifPresent(previous -> composeEndpoints.remember(id, previous, settings));
            return details.withoutNetwork(network);
        });
        joined.ifPresent(connection -> watch.publishNetwork(connection, "disconnect", id));
        JsonBodies.respondEmpty(call, 200);
    }

    /// Stores a network change in the container's details, and applies the change at once to a running container.
    /// Restores the previous details if that fails.
    private void changeNetworks(String id, NetworkChange change) throws IOException {
        boolean _ = containers.runLocked(id, () -> {
            Container container = lookup.require(id);
            ContainerDetails before = ContainerDetails.of(container);
            rejectTaskContainer(container, before);
            ContainerDetails next = change.apply(container, before);
            for (EndpointSettings endpoint : next.endpoints()) {
                Optional<LocalNetwork> here = networks.findLocal(endpoint.network());
                if (here.isPresent()) {
                    endpoint.addresses().check(here.get());
                }
            }
            containers.updateOrigin(id, next.origin());
            if (container.state().isRunning()) {
                try {
                    var _ = starts.attach(lookup.require(id));
                } catch (IOException failed) {
                    containers.updateOrigin(id, before.origin());
                    throw failed;
                }
            }
            return true;
        });
    }
}
