package io.panal.node.host;

import io.panal.containers.lifecycle.CommandExit;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.LifePolicy;
import io.panal.containers.lifecycle.Supervisor;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.NamesPlan;
import io.panal.core.host.HostConfig;
import io.panal.network.dataplane.PortTakenException;
import io.panal.network.local.InvalidNetworkException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Starts containers, and gives users' own containers their policies and networks; the agent does it for tasks.
public final class ContainerStarts implements Supervisor {
    private static final System.Logger LOG = System.getLogger(ContainerStarts.class.getName());

    private static final String NETWORK_SETUP_ERROR = "failed to set up container networking";

    private final Containers containers;
    private final ContainerNetworks networks;
    private final ContainerEventPublisher watch;
    private final ContainerVolumes volumes;
    private final DefaultLinks links;
    private final HostPortAllocator ports = new HostPortAllocator();

    public ContainerStarts(ContainerServices host) {
        this.containers = host.containers();
        this.networks = host.networks();
        this.watch = host.watch();
        this.volumes = host.volumes();
        this.links = new DefaultLinks(host.lookup(), host.networks());
    }

    /// @return false if it already ran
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

    /// See [Containers#restart].
    public void restart(Container container, Optional<String> signal, Duration grace) throws IOException {
        try {
            containers.restart(container.id(), signal, grace);
        } catch (ContainersException failure) {
            throw CommandExit.isCausedByCommand(failure) ? ContainersException.invalid(failure.text()) : failure;
        }
    }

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

    /// Joins a build's container to the network that its request names, before its only start.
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

    /// A container with private shared memory cannot share it.
    private void requireShareableIpc(String mode) throws IOException {
        if (mode.startsWith(IsolationOptions.CONTAINER_MODE_PREFIX)) {
            Container other =
                    new ContainerLookup(containers).requireReferenced(mode.substring(IsolationOptions.CONTAINER_MODE_PREFIX.length()));
            String otherMode = ContainerDetails.of(other).hostConfig().namespaces().ipcMode();
            if (!List.of("shareable", "host").contains(otherMode) && !otherMode.startsWith(IsolationOptions.CONTAINER_MODE_PREFIX)) {
                throw ContainersException.invalid(
                        "failed to join IPC namespace: container %s: non-shareable IPC (hint: use IpcMode:shareable for the donor container)"
                                .formatted(other.id()));
            }
        }
    }

    /// A container that shares another's network needs that one to run, and resolves names like it.
    private void prepareSharedNamespaces(Container container) throws IOException {
        requireShareableIpc(ContainerDetails.of(container).hostConfig().namespaces().ipcMode());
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

    /// Says in dockerd's words that a container's network cannot be shared, because it does not run.
    static ContainersException cannotJoinError(Container other) {
        return ContainersException.conflict(
                "cannot join network namespace of a non running container: container %s is %s"
                        .formatted(
                                other.plan().name(),
                                other.state() instanceof ContainerState.Created ? "created" : "exited"));
    }

    /// The namespace was created with the container; its interfaces and published ports are added now.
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

    /// Chooses and stores the host's ports that the request leaves open.
    private Container allocateHostPorts(Container container) throws IOException {
        ContainerDetails details = ContainerDetails.of(container);
        HostConfig hostConfig = details.hostConfig();
        boolean holdsPorts = details.origin().chosenPorts().isPresent()
                && !networks.endpoints(container).isEmpty();
        if (holdsPorts || !details.canJoinNetworks() || (hostConfig.portBindings().isEmpty() && !hostConfig.publishAllPorts())) {
            return container;
        }
        var chosen = ports.allocate(container, portsOfImage(container));
        if (chosen.equals(details.ports())) {
            return container;
        }
        containers.updateOrigin(container.id(), details.withChosenPorts(chosen).origin());
        return containers.find(container.id()).orElse(container);
    }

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

    /// Removes a link on the default network.
    ///
    /// @param name `container/alias`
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

    /// Publishes a running container's new name on its networks.
    public void refreshNetworks(String id) throws IOException {
        var _ = containers.runLocked(id, () -> {
            Optional<Container> running =
                    containers.find(id).filter(container -> container.state().isRunning());
            return running.isPresent() ? attach(running.get()) : List.of();
        });
    }

    /// Attaches a container to its stored networks; also applies changes while it runs.
    ///
    /// @return the networks that it is on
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
