package io.panal.node.host;

import io.panal.api.host.HostConfig;
import io.panal.containers.lifecycle.CommandExit;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.LifePolicy;
import io.panal.containers.lifecycle.Supervisor;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.NamesPlan;
import io.panal.network.dataplane.PortTakenException;
import io.panal.network.local.InvalidNetworkException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Starts containers, and manages the restart policies and networks of users' standalone containers. The swarm
/// agent manages the restarts and networks of tasks.
public final class ContainerStarts implements Supervisor {
    private static final System.Logger LOG = System.getLogger(ContainerStarts.class.getName());

    /// Docker's prefix for network errors during a container's start.
    private static final String NETWORK_SETUP_ERROR = "failed to set up container networking";

    private final Containers containers;
    private final ContainerNetworks networks;
    /// Publishes network `connect` and `disconnect` events.
    private final ContainerEventPublisher watch;
    /// Deletes the anonymous volumes of removed containers.
    private final ContainerVolumes volumes;
    /// Implements legacy `--link` options on the default bridge.
    private final DefaultLinks links;
    private final HostPortAllocator ports = new HostPortAllocator();

    /// Creates a supervisor for this host's containers.
    public ContainerStarts(ContainerServices host) {
        this.containers = host.containers();
        this.networks = host.networks();
        this.watch = host.watch();
        this.volumes = host.volumes();
        this.links = new DefaultLinks(host.lookup(), host.networks());
    }

    /// Starts a container on a user's request.
    ///
    /// @return false if the container was already running
    /// @throws ContainersException if the container belongs to a task, or cannot be started
    public boolean start(Container container) throws IOException {
        if (!container.state().isRunning()) {
            rejectTaskContainer(container);
        }
        try {
            return containers.start(container.id());
        } catch (ContainersException failure) {
            throw CommandExit.isCausedByCommand(failure) ? ContainersException.invalid(failure.text()) : failure;
        }
    }

    /// Stops and starts a container as [Containers#restart] does. A failure caused by the container's command is
    /// reported as an invalid request.
    public void restart(Container container, Optional<String> signal, Duration grace) throws IOException {
        try {
            containers.restart(container.id(), signal, grace);
        } catch (ContainersException failure) {
            throw CommandExit.isCausedByCommand(failure) ? ContainersException.invalid(failure.text()) : failure;
        }
    }

    /// Rejects a manual start of a swarm task's container.
    private static void rejectTaskContainer(Container container) throws ContainersException {
        if (container.isOfTask()) {
            throw ContainersException.conflict(
                    "container %s belongs to a swarm task and cannot be started again: scale or update its service instead"
                            .formatted(container.plan().name()));
        }
    }

    @Override
    public LifePolicy policy(Container container) {
        ContainerDetails details = ContainerDetails.of(container);
        return details.isOfUser() ? new LifePolicy(details.restartPolicy(), details.isAutoRemoved()) : LifePolicy.NONE;
    }

    @Override
    public void connect(Container container) throws IOException {
        if (!ContainerDetails.of(container).isOfUser()) {
            return;
        }
        prepareSharedNamespaces(container);
        connectEndpoints(container);
        // The container may have another address than before.
        for (Container other : links.containersLinkingTo(container)) {
            try {
                refreshNetworks(other.id());
            } catch (IOException failed) {
                LOG.log(Level.WARNING, () -> "could not renew a link id=%s reason=%s".formatted(other.id(), failed));
            }
        }
    }

    /// Connects a build's container to the requested network, before the container's only start.
    void connectBuildContainer(Container container) throws IOException {
        prepareSharedNamespaces(container);
        var _ = attach(container);
    }

    @Override
    public void disconnect(Container container) throws IOException {
        if (ContainerDetails.of(container).isOfUser()) {
            networks.detach(container.id());
            watch.publishDisconnects(container.id());
        }
    }

    @Override
    public void removeVolumes(Container removed) throws IOException {
        volumes.removeAnonymous(removed, containers::list);
    }

    /// Rejects the IPC mode `container:X` if container X has a private IPC namespace.
    private void requireShareableIpc(String mode) throws IOException {
        if (mode.startsWith(IsolationOptions.CONTAINER_MODE_PREFIX)) {
            Container other = new ContainerLookup(containers)
                    .requireReferenced(mode.substring(IsolationOptions.CONTAINER_MODE_PREFIX.length()));
            String otherMode =
                    ContainerDetails.of(other).hostConfig().namespaces().ipcMode();
            if (!List.of("shareable", "host").contains(otherMode)
                    && !otherMode.startsWith(IsolationOptions.CONTAINER_MODE_PREFIX)) {
                throw ContainersException.invalid(
                        "failed to join IPC namespace: container %s: non-shareable IPC (hint: use IpcMode:shareable for the donor container)"
                                .formatted(other.id()));
            }
        }
    }

    /// Verifies that the containers needed for links and shared namespaces are usable.
    ///
    /// With the network mode `container:X`, container X must be running, and the name resolution settings of X are
    /// copied.
    private void prepareSharedNamespaces(Container container) throws IOException {
        requireShareableIpc(
                ContainerDetails.of(container).hostConfig().namespaces().ipcMode());
        links.requireTargetsRunning(container);
        String mode = ContainerDetails.of(container).networkMode();
        if (mode.startsWith("container:")) {
            Container other = new ContainerLookup(containers).require(mode.substring("container:".length()));
            if (!other.state().isRunning()) {
                throw cannotJoinError(other);
            }
            containers.updateHostFiles(container.id(), other.plan().host().names());
        }
    }

    /// Returns dockerd's error for joining the network namespace of a container that is not running.
    static ContainersException cannotJoinError(Container other) {
        return ContainersException.conflict(
                "cannot join network namespace of a non running container: container %s is %s"
                        .formatted(
                                other.plan().name(),
                                other.state() instanceof ContainerState.Created ? "created" : "exited"));
    }

    /// Adds the interfaces and published ports to the network namespace that was created with the container, and
    /// publishes `connect` events.
    private void connectEndpoints(Container container) throws IOException {
        List<EndpointSettings> endpoints;
        try {
            endpoints = attach(allocateHostPorts(container));
        } catch (InvalidNetworkException refused) {
            throw refused.withContext(NETWORK_SETUP_ERROR);
        } catch (ContainersException refused) {
            throw refused.withContext(NETWORK_SETUP_ERROR);
        } finally {
            ports.releaseReservation(container.id());
        }
        for (EndpointSettings endpoint : endpoints) {
            networks.findForEvents(endpoint.network())
                    .ifPresent(network -> watch.publishNetwork(network, "connect", container.id()));
        }
    }

    /// Allocates and stores the host ports that the request leaves open, and returns the updated container.
    private Container allocateHostPorts(Container container) throws IOException {
        ContainerDetails details = ContainerDetails.of(container);
        HostConfig hostConfig = details.hostConfig();
        boolean holdsPorts = details.origin().chosenPorts().isPresent()
                && !networks.endpoints(container).isEmpty();
        if (holdsPorts
                || !details.canJoinNetworks()
                || (hostConfig.portBindings().isEmpty() && !hostConfig.publishAllPorts())) {
            return container;
        }
        var chosen = ports.allocate(container, portsOfImage(container));
        if (chosen.equals(details.ports())) {
            return container;
        }
        containers.updateOrigin(container.id(), details.withChosenPorts(chosen).origin());
        return containers.find(container.id()).orElse(container);
    }

    /// Returns the ports that the container's image exposes, as `port/protocol`.
    private List<String> portsOfImage(Container container) throws IOException {
        String image = containers
                .images()
                .nameOf(container.image())
                .orElse(container.plan().image());
        return containers
                .images()
                .findIntact(image)
                .map(stored -> stored.configuration().ports())
                .orElse(List.of());
    }

    @Override
    public List<Link> links(Container container) throws IOException {
        List<Link> all = new ArrayList<>();
        for (LinkNames.ResolvedLink link : new LinkNames(new ContainerLookup(containers)).linksOf(container)) {
            Container other = link.other();
            List<String> exposed = ContainerDetails.of(other).config().ports(portsOfImage(other));
            links.defaultNetworkAddress(other)
                    .ifPresent(address ->
                            all.add(new Link(LinkNames.name(container, link), other.id(), address, exposed)));
        }
        return all;
    }

    /// Removes a `--link` on the default network.
    ///
    /// @param name the link's name, `container/alias`
    public void unlink(String name) throws IOException {
        var lookup = new ContainerLookup(containers);
        String id = lookup.require(LinkNames.owner(name)).id();
        boolean _ = containers.runLocked(id, () -> {
            ContainerDetails details = ContainerDetails.of(lookup.require(id));
            containers.updateOrigin(
                    id, details.withLinks(LinkNames.linksWithout(details, name)).origin());
            return true;
        });
        refreshNetworks(id);
    }

    /// Reapplies a running container's network settings, so that a new name or a changed link takes effect.
    public void refreshNetworks(String id) throws IOException {
        var _ = containers.runLocked(id, () -> {
            Optional<Container> running =
                    containers.find(id).filter(container -> container.state().isRunning());
            return running.isPresent() ? attach(running.get()) : List.of();
        });
    }

    /// Attaches a container to the networks in the stored settings. Also applies changes to a running container.
    ///
    /// @return the networks that the container is on
    public List<EndpointSettings> attach(Container container) throws IOException {
        try {
            Optional<NamesPlan> names = networks.attach(container, links.hostsLines(container));
            if (names.isPresent() && !names.get().equals(container.plan().host().names())) {
                containers.updateHostFiles(container.id(), names.get());
            }
            return names.isPresent() ? ContainerDetails.of(container).endpoints() : List.of();
        } catch (PortTakenException taken) {
            throw ContainersException.failure("driver failed programming external connectivity on endpoint %s (%s): %s"
                    .formatted(
                            container.plan().name(),
                            ContainerNetworks.endpointId(
                                    container.id(),
                                    ContainerDetails.of(container).displayNetworkMode()),
                            taken.dockerMessage()));
        }
    }
}
