package io.panal.node.registry;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Cluster.ClusterSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.store.KeptBlobs;
import io.panal.images.client.OwnRegistry;
import io.panal.images.client.RegistryException;
import io.panal.images.registry.ContentFiles;
import io.panal.images.registry.RegistryServer;
import io.panal.images.registry.Upstream;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.PortOwners;
import io.panal.kernel.time.Deadline;
import io.panal.node.sharing.SharedImages;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Runs this host's part of the swarm's built-in registry: the loopback port, and also the image storage if this
/// node hosts the registry.
public final class SwarmRegistry implements SharedImages.Registry, OwnRegistry, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SwarmRegistry.class.getName());
    /// The containerd lease that protects the registry's blobs from garbage collection.
    private static final String CONTAINERD_LEASE = "panal-registry";
    /// The delay before retrying to open a port that was in use.
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

    /// Connects to the node that stores the registry, and authorizes pushes.
    private final SharedImages sharing;
    /// Gives access to containerd's content store for the registry's blobs.
    private final Containers containers;
    /// The directory for the registry's image names and uploads.
    private final Path directory;
    /// An empty file that records, across daemon restarts, that the swarm has a built-in registry. See
    /// [DesiredState#exists].
    private final Path marker;

    /// The loopback port for this host's registry clients; 0 selects a free port.
    private final int port;
    /// Guards updates of the desired state and the last applied result.
    private final ReentrantLock lock = new ReentrantLock();
    /// Signals a new desired state, or a finished attempt to apply that state.
    private final Condition changed = lock.newCondition();
    /// The lock for opening and deleting the stored images, which may take long.
    private final ReentrantLock storageLock = new ReentrantLock();

    /// Opens and closes the registry to match the desired state.
    private final Thread worker;
    /// The desired state of the built-in registry on this node.
    private volatile DesiredState target;
    /// The outcome of the last attempt to open or close the registry.
    private volatile Result result;
    /// The registry server; present only on the node that stores the images.
    private volatile Optional<RegistryServer> server = Optional.empty();
    /// The loopback listener that forwards local clients to the registry; empty while closed.
    private volatile Optional<RegistryPort> clientPort = Optional.empty();

    /// The desired state of the registry on this node.
    ///
    /// @param keeper the node that stores the images; empty if unknown, or without a registry
    /// @param isHere whether this node stores the registry's images
    /// @param exists whether the swarm had a registry according to the last message from a leader, even before a
    ///     restart of the daemon
    private record DesiredState(Optional<Id<Node>> keeper, boolean isHere, boolean exists) {
        /// Returns a desired state in which this host stops serving the built-in registry, with port and
        /// server closed. The state still records whether the swarm has a registry.
        DesiredState withoutKeeper() {
            return new DesiredState(Optional.empty(), false, exists);
        }
    }

    /// The result of configuring the built-in registry on this host for the desired state `target`.
    ///
    /// @param problem the reason why clients on this host cannot reach the registry; empty if the registry is
    ///     reachable
    private record Result(DesiredState target, String problem) {}

    /// The status of the swarm's registry on this node.
    ///
    /// @param keeper the node that stores the images; empty if the swarm has no registry
    /// @param problem the reason why clients on this host cannot reach the registry; empty if the registry is
    ///     reachable
    /// @param isKnown whether the status is certain; false if the swarm had a registry, and no leader has sent the
    ///     location since
    public record Status(Optional<Id<Node>> keeper, String problem, boolean isKnown) {}

    /// Starts this node's part of the registry, on the default port.
    ///
    /// @param directory the directory for image names and uploads
    public SwarmRegistry(SharedImages sharing, Containers containers, Path directory) {
        this(sharing, containers, directory, ClusterSpec.REGISTRY_PORT);
    }

    /// Starts the thread that opens and closes the registry as the leader directs.
    ///
    /// @param port the port for this host's clients; 0 selects a free port
    public SwarmRegistry(SharedImages sharing, Containers containers, Path directory, int port) {
        this.sharing = sharing;
        this.containers = containers;
        this.directory = directory;
        this.port = port;
        this.marker = directory.resolveSibling(directory.getFileName() + "-exists");
        this.target = new DesiredState(Optional.empty(), false, Files.exists(marker));
        this.result = new Result(target, "");
        this.worker = LastingThreads.virtual("registry").start(this::run);
        sharing.setRegistry(this);
    }

    @Override
    public void onKeeperChanged(Optional<Id<Node>> keeper, boolean isHere) {
        updateTarget(_ -> new DesiredState(keeper, isHere, keeper.isPresent()));
    }

    @Override
    public void suspend() {
        updateTarget(DesiredState::withoutKeeper);
    }

    /// Changes the registry's desired state, and wakes the reconciliation thread.
    private void updateTarget(UnaryOperator<DesiredState> change) {
        try (var _ = HeldLock.lock(lock)) {
            target = change.apply(target);
            changed.signalAll();
        }
    }

    @Override
    public Optional<RegistryServer> server() {
        return server;
    }

    @Override
    public Optional<String> permit(String host, Push push) throws IOException {
        return Interrupts.callOrFail(
                () -> isRegistryHost(host) ? Optional.of(sharing.permitPush(push)) : Optional.empty(),
                "context canceled");
    }

    /// Rejects access to the built-in registry's loopback address unless this daemon listens on the port.
    ///
    /// Any local user could bind the port while the daemon is down, and serve forged images. The check applies
    /// even before the leader's first message.
    @Override
    public void check(String host) throws IOException {
        if (isRegistryHost(host) && clientPort.isEmpty()) {
            throw RegistryException.invalid(
                    target.keeper().isEmpty()
                            ? "the swarm's registry opens on this node once a leader responds: `docker info` shows the node's state"
                            : "the swarm's registry is not open on this node: `panal registry status` says why");
        }
    }

    /// Returns whether a `host:port` is the loopback address of the swarm's enabled built-in registry.
    private boolean isRegistryHost(String host) {
        int localPort = clientPort.map(RegistryPort::port).orElse(port);
        return target.exists() && host.matches("(?i)(127\\.0\\.0\\.1|localhost):0*" + localPort);
    }

    /// Reconciles the registry with the desired state until interrupted, and then closes the registry.
    private void run() {
        try {
            while (true) {
                DesiredState next = awaitTarget();
                String problem = apply(next);
                try (var _ = HeldLock.lock(lock)) {
                    result = new Result(next, problem);
                    changed.signalAll();
                }
            }
        } catch (InterruptedException _) {
            String _ = apply(target.withoutKeeper());
        }
    }

    /// Waits until the desired state changes or a retry is due, and returns the desired state.
    private DesiredState awaitTarget() throws InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            Deadline again = Deadline.after(RETRY_PAUSE);
            while (target.equals(result.target()) && (result.problem().isEmpty() || !again.isOver())) {
                if (result.problem().isEmpty()) {
                    changed.await();
                } else {
                    boolean _ = changed.await(again.remaining().toNanos(), TimeUnit.NANOSECONDS);
                }
            }
            return target;
        }
    }

    /// Opens or closes the registry server and the client port to match a desired state.
    ///
    /// @return the failure as a message for the user; empty on success
    private String apply(DesiredState next) {
        try {
            if (next.exists() && !Files.exists(marker)) {
                Files.createFile(marker);
            } else if (!next.exists()) {
                Files.deleteIfExists(marker);
            }
            if (!next.isHere() && server.isPresent()) {
                RegistryServer ending = server.get();
                server = Optional.empty();
                ending.close();
            }
            if (next.keeper().isEmpty() && clientPort.isPresent()) {
                clientPort.get().close();
                clientPort = Optional.empty();
                LOG.log(INFO, "registry closed");
            }
            if (next.isHere() && server.isEmpty()) {
                server = Optional.of(startServer());
            }
            if (next.keeper().isPresent() && clientPort.isEmpty()) {
                clientPort = Optional.of(openClientPort());
                LOG.log(
                        INFO,
                        () -> "registry open keeper=%s here=%b"
                                .formatted(next.keeper().get(), next.isHere()));
            }
            return "";
        } catch (IOException failed) {
            String reason = String.valueOf(failed.getMessage());
            if (!reason.equals(result.problem())) {
                LOG.log(WARNING, () -> "could not open the registry reason=" + reason);
            }
            return reason;
        }
    }

    /// Starts the registry server on a free loopback port, with the blobs in containerd.
    private RegistryServer startServer() throws IOException {
        try (var _ = HeldLock.lock(storageLock)) {
            ContainerdContent content = new ContainerdContent(blobs(), new ContentFiles(directory.resolve("blobs")));
            return RegistryServer.startRestricted(loopback(0), directory, content, Upstream.NONE);
        }
    }

    /// Opens the loopback port that forwards local clients to the registry.
    private RegistryPort openClientPort() throws IOException {
        try {
            return RegistryPort.open(loopback(port), this::connect);
        } catch (IOException taken) {
            throw new IOException(
                    "port %d is already in use on this node by %s"
                            .formatted(port, PortOwners.HERE.describeOwner("tcp", port)),
                    taken);
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
    }

    /// Opens a socket to the registry server, on this node or on the storage node.
    private Socket connect() throws IOException, InterruptedException {
        Optional<InetSocketAddress> here = server.map(RegistryServer::address);
        return here.isPresent()
                ? new Socket(here.get().getAddress(), here.get().getPort())
                : sharing.connectToRegistry();
    }

    /// Returns the port on which this host's clients reach the registry; 0 while the port is closed.
    public int port() {
        return clientPort.map(RegistryPort::port).orElse(0);
    }

    /// Opens the registry's blobs in containerd's content store.
    private KeptBlobs blobs() throws IOException {
        return containers.openKeptBlobs(CONTAINERD_LEASE);
    }

    /// Converts the last reconciliation result to the registry's public status.
    private static Status status(Result now) {
        Optional<Id<Node>> keeper = now.target().keeper();
        return new Status(
                keeper, now.problem(), keeper.isPresent() || !now.target().exists());
    }

    /// Waits until the registry's status satisfies a predicate.
    ///
    /// @return the matching status, or the current status on timeout
    public Status await(Predicate<Status> matches, Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            while (!matches.test(status(result)) && !deadline.isOver()) {
                boolean _ = changed.await(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
            }
            return status(result);
        }
    }

    /// Deletes the registry's images on this node. The host's own images stay.
    ///
    /// @return false, without deleting, while this node serves the registry
    public boolean clear() throws IOException {
        try (var _ = HeldLock.lock(storageLock)) {
            if (target.isHere() || server.isPresent()) {
                return false;
            }
            RegistryServer.delete(directory);
            // Otherwise a power failure could bring back tags whose blobs are gone.
            DurableFile.flush(directory.resolveSibling(""));
            blobs().dropAll();
            return true;
        }
    }

    @Override
    public void close() {
        worker.interrupt();
        Interrupts.runOrReturn(worker::join);
    }
}
