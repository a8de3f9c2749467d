package io.panal.node.engine;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.NamesPlan;
import io.panal.core.host.HostConfig;
import io.panal.http.HttpRefusal;
import io.panal.network.dataplane.PortTakenException;
import io.panal.network.local.InvalidNetworkException;
import io.panal.network.plan.TaskNetwork;
import io.panal.node.work.OwnContainers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// Starts containers, and attaches users' own containers to their networks.
final class ContainerStarts {
    private final Containers containers;
    private final ContainerNetworks networks;
    private final ContainerWatch watch;
    private final ContainerVolumes volumes;
    private final DefaultLinks links;

    ContainerStarts(ContainerServices host) {
        this.containers = host.containers();
        this.networks = host.networks();
        this.watch = host.watch();
        this.volumes = host.volumes();
        this.links = new DefaultLinks(host.lookup(), host.networks());
    }

    /// @return false if it already ran
    boolean start(Container container) throws IOException {
        boolean started = startLocked(container);
        // The container may have another address than before.
        for (Container other : started ? links.leadingTo(container) : List.<Container>of()) {
            refresh(other);
        }
        return started;
    }

    private boolean startLocked(Container container) throws IOException {
        ReentrantLock lock = networks.lock(container.id());
        lock.lock();
        try {
            return startAlone(container);
        } finally {
            lock.unlock();
        }
    }

    private boolean startAlone(Container container) throws IOException {
        try {
            // The container may have ended since it was looked up.
            Container now = containers.find(container.id()).orElse(container);
            if (!now.state().isRunning()) {
                refuseOfTask(now);
                join(now);
                connect(now);
            }
            return containers.start(container.id());
        } catch (HttpRefusal refusal) {
            containers.failed(container.id(), String.valueOf(refusal.getMessage()));
            giveUp(container);
            throw refusal;
        } catch (ContainersException failure) {
            String why = failure.text().startsWith("failed to create shim task")
                    ? "failed to create task for container: " + failure.text()
                    : failure.text();
            if (!container.state().isRunning()) {
                containers.failed(container.id(), why);
                giveUp(container);
            }
            throw isUsersMistake(why) ? new HttpRefusal(400, why) : new ContainersException(failure.reason(), why);
        }
    }

    private static void refuseOfTask(Container container) throws HttpRefusal {
        if (OwnContainers.isOfTask(container)) {
            throw new HttpRefusal(
                    409,
                    "container %s belongs to a swarm task and cannot be started again: scale or update its service instead"
                            .formatted(container.plan().name()));
        }
    }

    /// Whether a start failed because the command is missing or not executable; dockerd reports that with another
    /// status.
    private static boolean isUsersMistake(String why) {
        return why.contains("no such file or directory")
                || why.contains("executable file not found")
                || why.contains("permission denied");
    }

    /// `docker run --rm` waits until a container that failed to start is removed.
    private void giveUp(Container container) throws IOException {
        detach(container.id());
        watch.publishLeft(container.id());
        if (ContainerDetails.of(container).isAutoRemoved()) {
            containers.remove(container.id(), true);
            volumes.removeUnnamed(container, containers.list());
        }
    }

    /// Detaches a user's own container from its networks; the agent does it for tasks.
    void detach(String id) throws IOException {
        networks.detach(id);
    }

    /// A container with private shared memory cannot share it.
    private void refuseUnshared(String mode) throws IOException {
        if (mode.startsWith(IsolationOptions.OF_CONTAINER)) {
            Container other =
                    new ContainerLookup(containers).beside(mode.substring(IsolationOptions.OF_CONTAINER.length()));
            String theirs = ContainerDetails.of(other).hostConfig().namespaces().ipcMode();
            if (!List.of("shareable", "host").contains(theirs) && !theirs.startsWith(IsolationOptions.OF_CONTAINER)) {
                throw new HttpRefusal(
                        400,
                        "failed to join IPC namespace: container %s: non-shareable IPC (hint: use IpcMode:shareable for the donor container)"
                                .formatted(other.id()));
            }
        }
    }

    /// A container that shares another's network needs that one to run, and resolves names like it.
    private void join(Container container) throws IOException {
        refuseUnshared(ContainerDetails.of(container).hostConfig().namespaces().ipcMode());
        links.require(container);
        String mode = ContainerDetails.of(container).networkMode();
        if (mode.startsWith("container:")) {
            Container other = new ContainerLookup(containers).require(mode.substring("container:".length()));
            if (!other.state().isRunning()) {
                throw new HttpRefusal(409, "cannot join network of a non running container: " + other.id());
            }
            containers.name(container.id(), other.plan().host().names());
        }
    }

    /// The namespace was created with the container; its interfaces and published ports are added now.
    private void connect(Container container) throws IOException {
        List<EndpointSettings> endpoints;
        try {
            endpoints = attach(container);
        } catch (InvalidNetworkException refused) {
            throw unconnected(ContainerNetworks.refusal(refused));
        } catch (HttpRefusal refused) {
            throw unconnected(refused);
        }
        for (EndpointSettings endpoint : endpoints) {
            networks.joined(endpoint.network())
                    .ifPresent(network -> watch.publishNetwork(network, "connect", container.id()));
        }
    }

    private static HttpRefusal unconnected(HttpRefusal why) {
        return new HttpRefusal(why.status(), "failed to set up container networking: " + why.message());
    }

    /// Publishes a running container's new name on its networks.
    void refresh(Container container) throws IOException {
        ReentrantLock lock = networks.lock(container.id());
        lock.lock();
        try {
            if (container.state().isRunning()) {
                var _ = attach(container);
            }
        } finally {
            lock.unlock();
        }
    }

    /// Attaches a container to its stored networks; also applies changes while it runs.
    ///
    /// @return the networks that it is on
    List<EndpointSettings> attach(Container container) throws IOException {
        try {
            Optional<NamesPlan> names = networks.attach(container, links.lines(container));
            if (names.isPresent() && !names.get().equals(container.plan().host().names())) {
                containers.name(container.id(), names.get());
            }
            return names.isPresent() ? ContainerDetails.of(container).endpoints() : List.of();
        } catch (PortTakenException taken) {
            throw new HttpRefusal(
                    500,
                    "driver failed programming external connectivity on endpoint %s (%s): %s"
                            .formatted(
                                    container.plan().name(),
                                    AttachedNetworks.endpointId(
                                            container.id(),
                                            ContainerDetails.of(container).shownMode()),
                                    taken.dockerMessage()));
        }
    }

    /// Parses the ports only to find mistakes.
    static void refuseUnreadablePorts(ContainerDetails details) throws HttpRefusal {
        for (TaskNetwork.HostPort port : ports(details)) {
            if (port.publishedPort() > 65535 || port.targetPort() > 65535 || port.targetPort() < 1) {
                throw new HttpRefusal(
                        400, "invalid port specification: %d:%d".formatted(port.publishedPort(), port.targetPort()));
            }
        }
    }

    /// The ports whose binding names a host port.
    static List<TaskNetwork.HostPort> ports(ContainerDetails details) throws HttpRefusal {
        List<TaskNetwork.HostPort> ports = new ArrayList<>();
        for (var entry : details.hostConfig().portBindings().entrySet()) {
            String[] parts = entry.getKey().split("/", 2);
            for (HostConfig.PortBinding binding : entry.getValue()) {
                String published = binding.hostPort();
                if (!published.matches("[0-9]{1,5}") || !parts[0].matches("[0-9]{1,5}")) {
                    throw new HttpRefusal(
                            400,
                            "publish a port of the host with -p HOST:CONTAINER; %s has none".formatted(entry.getKey()));
                }
                ports.add(new TaskNetwork.HostPort(
                        parts.length > 1 ? parts[1] : "tcp",
                        Integer.parseInt(published),
                        Integer.parseInt(parts[0]),
                        HostPortChoice.address(binding)));
            }
        }
        return ports;
    }
}
