package io.panal.node.sharing;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.reason.PullText;
import io.panal.api.reason.RuntimeText;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeRole;
import io.panal.containers.store.ImageStore;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.sharing.ImageDistribution;
import io.panal.core.sharing.LeaderImageMessage;
import io.panal.core.sharing.NodeImageMessage;
import io.panal.images.client.OwnRegistry;
import io.panal.images.client.RegistryException;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import io.panal.images.registry.RegistryServer;
import io.panal.images.transfer.Origin;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.PortOwners;
import io.panal.kernel.time.Deadline;
import io.panal.volumes.backup.RepositoryRelay;
import io.panal.volumes.relay.Managers;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;

/// Shares images with the swarm's other nodes: queries the leader for the source of each piece (blob), and serves
/// pieces to the nodes that the leader permits.
public final class SharedImages implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SharedImages.class.getName());
    /// The longest time that a request waits for a session with a leader. An election usually takes less.
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);

    /// Limits the image keys in one request, so that even the longest names stay below the leader's message size
    /// limit.
    private static final int KEYS_PER_REQUEST = 400;

    /// The local images to serve to other nodes; empty if sharing is disabled.
    private final Optional<ImageStore> store;
    /// The TCP port for transfers to other nodes; 0 selects a free port.
    private final int port;
    /// Guards the leader session and the pending requests.
    private final ReentrantLock lock = new ReentrantLock();
    /// Signals a reply from the leader, or a change of the session or the swarm membership.
    private final Condition changed = lock.newCondition();
    /// The resources for sharing images within a swarm: this node's TLS identity, leader connection and blob
    /// server. Empty outside a swarm.
    private volatile Optional<Membership> membership = Optional.empty();
    /// The sequence number of the open session with the leader; 0 without a session.
    private long session;
    /// The number of sessions opened with the leader so far, used to number the sessions.
    private long sessionCount;
    /// The ID of the latest request to the leader.
    private long lastRequestId;
    /// The leader's replies that the waiting threads have not taken yet, by request ID.
    private final Map<Long, LeaderImageMessage.Reply> responses = new HashMap<>();
    /// The IDs of the requests that await a reply from the leader.
    private final Set<Long> pendingRequests = new TreeSet<>();
    /// This node's part of the swarm's built-in image registry, once registered.
    private volatile Optional<Registry> registry = Optional.empty();
    /// The handler for other nodes' volume downloads, which use the same port as images.
    private volatile Optional<VolumeProvider> volumes = Optional.empty();

    /// The handler for workers' use of backup repositories, once registered.
    private volatile Optional<RepositoryRelay> repositories = Optional.empty();

    /// Sends image sharing messages to the swarm's leader.
    public interface Leader {
        /// Sends a message to the leader, or drops the message if no session is open.
        void send(NodeImageMessage message);
    }

    /// Controls the swarm's built-in image registry on this host. Receives the leader's announcements of which
    /// node stores the images.
    public interface Registry {
        /// Handles the announcement of the node that stores the registry's images. Must not block.
        ///
        /// @param keeper the storing node; empty if there is no registry, or if this node has left the swarm
        /// @param isHere whether this node stores the images
        void onKeeperChanged(Optional<Id<Node>> keeper, boolean isHere);

        /// Closes the registry while this node is temporarily out of the swarm, as when the daemon starts or
        /// stops. Must not block.
        void suspend();

        /// Returns the registry's server on this host; empty if this node does not store the registry.
        Optional<RegistryServer> server();
    }

    /// Authorizes and serves other nodes' requests to download a volume from this node.
    public interface VolumeProvider {
        /// Authorizes a peer's request for a volume, and returns the action that sends the data.
        ///
        /// @throws IOException with the reason for the user, if the request is rejected
        VolumeResponse respond(Id<Node> peer, String request) throws IOException, InterruptedException;
    }

    /// The transfer of a volume to a node whose request has been accepted.
    public interface VolumeResponse {
        /// Streams the volume's data over the requesting node's connection.
        void send(Socket to) throws IOException, InterruptedException;
    }

    /// Signals that the other node was reached, and rejected the request.
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        RefusedException(String reason) {
            super(reason);
        }
    }

    /// Sets the handler of volume transfers, which use the same port and certificates as images.
    ///
    /// @param provider the handler; empty to reject all requests
    public void setVolumes(Optional<VolumeProvider> provider) {
        volumes = provider;
    }

    /// Sets the handler with which a manager serves workers' backups and restores.
    public void setRepositories(RepositoryRelay relay) {
        repositories = Optional.of(relay);
    }

    /// Returns the handler of all requests about volumes; empty while the daemon starts or stops.
    private Optional<VolumeProvider> findVolumeProvider() {
        return volumes.flatMap(keeper -> repositories
                .<VolumeProvider>map(relay -> (peer, request) -> request.startsWith(Managers.REQUEST_PREFIX)
                        ? relay.accept(peer, request)::serve
                        : keeper.respond(peer, request))
                .or(() -> Optional.of(keeper)));
    }

    /// Opens the connection on which another node sends a volume.
    ///
    /// @throws RefusedException with that node's reason, if the request is rejected
    public Socket connectToVolume(VolumeOrder.FromNode source, String request) throws IOException {
        var lender = new LeaderImageMessage.Lender(source.node(), source.address(), source.port());
        return PieceDownload.connect(identity(), lender, SharingProtocol.VOLUME_PREFIX + request);
    }

    /// The TLS identity, the connection to the leader and the image blob server that this node has while in a
    /// swarm.
    private record Membership(Identity identity, Leader leader, Optional<PieceServer> server) {}

    /// Creates the sharing of a store's images, which is inactive until the node enters a swarm.
    ///
    /// @param port the TCP port for other nodes; 0 selects a free port
    public SharedImages(ImageStore store, int port) {
        this(Optional.of(store), port);
    }

    private SharedImages(Optional<ImageStore> store, int port) {
        this.store = store;
        this.port = port;
    }

    /// Returns the configured TCP port on which this node serves other nodes; 0 means any free port.
    public int port() {
        return port;
    }

    /// Returns the reason why other nodes cannot fetch images and volumes from this node; empty if the port is
    /// open, or outside a swarm.
    public Optional<String> problem() {
        return membership
                .filter(now -> store.isPresent() && now.server().isEmpty())
                .map(_ -> RuntimeText.TRANSFER_PORT_TAKEN.format(
                        port,
                        PortOwners.HERE
                                .find("tcp", port)
                                .map(PortOwners.Owner::description)
                                .orElse("no program")));
    }

    /// Returns an instance that serves nothing, for a host without an image store.
    public static SharedImages none() {
        return new SharedImages(Optional.empty(), 0);
    }

    /// Registers the receiver of announcements about the swarm's registry. Call this method before the node enters
    /// a swarm.
    public void setRegistry(Registry listener) {
        registry = Optional.of(listener);
    }

    /// Starts serving other nodes, after this node has entered a swarm.
    public void onSwarmEntered(Identity identity, Leader leader) {
        close();
        Membership next = new Membership(identity, leader, store.flatMap(images -> startServer(images, identity)));
        updateAndSignal(() -> membership = Optional.of(next));
    }

    /// Starts serving images and volumes to other nodes; empty if the port is in use.
    private Optional<PieceServer> startServer(ImageStore images, Identity identity) {
        try {
            return Optional.of(PieceServer.open(
                    images, () -> registry.flatMap(Registry::server), this::findVolumeProvider, identity, port));
        } catch (IOException inUse) {
            LOG.log(
                    WARNING,
                    () -> "other nodes cannot fetch images from here port=%d reason=%s"
                            .formatted(port, inUse.getMessage()));
            return Optional.empty();
        }
    }

    /// Announces this node's transfer port to the leader, and resumes waiting requests, after a session has
    /// opened.
    public void onSessionOpened() {
        updateAndSignal(() -> {
            session = ++sessionCount;
            membership.ifPresent(now -> now.leader()
                    .send(new NodeImageMessage.Lends(
                            now.server().map(PieceServer::port).orElse(0))));
        });
    }

    /// Records that the session with the leader has ended, so that pending requests are retried in the next
    /// session.
    public void onSessionClosed() {
        updateAndSignal(() -> session = 0);
    }

    /// Stops serving other nodes and suspends the registry, when the node has left the swarm or the daemon exits.
    @Override
    public void close() {
        updateAndSignal(() -> {
            session = 0;
            membership.flatMap(Membership::server).ifPresent(SharedImages::close);
            membership = Optional.empty();
        });
        registry.ifPresent(Registry::suspend);
    }

    /// Tells this node's built-in image registry that the node has left the swarm permanently, so that the swarm's
    /// registry no longer exists here.
    public void onSwarmLeft() {
        registry.ifPresent(part -> part.onKeeperChanged(Optional.empty(), false));
    }

    /// Stops the image blob server, and only logs a failure.
    private static void close(PieceServer server) {
        try {
            server.close();
        } catch (IOException failed) {
            LOG.log(WARNING, "could not close the port for images", failed);
        }
    }

    /// Runs a state change under the lock, and wakes all waiting threads.
    private void updateAndSignal(Runnable change) {
        try (var _ = HeldLock.lock(lock)) {
            change.run();
            changed.signalAll();
        }
    }

    /// Handles an image sharing message from the leader. Never blocks.
    public void onLeaderMessage(LeaderImageMessage message) {
        switch (message) {
            case LeaderImageMessage.Asks(String image) -> {
                Thread _ = Thread.ofVirtual().name("image-pieces").start(() -> send(reportStoredPieces(image)));
            }
            case LeaderImageMessage.Registry(Optional<Id<Node>> keeper) -> {
                Optional<String> self =
                        membership.map(now -> now.identity().name().nodeId());
                registry.ifPresent(part -> part.onKeeperChanged(
                        keeper,
                        keeper.map(Id::value)
                                .filter(id -> self.equals(Optional.of(id)))
                                .isPresent()));
            }
            case LeaderImageMessage.Reply reply ->
                updateAndSignal(() -> {
                    if (pendingRequests.contains(reply.request())) {
                        responses.put(reply.request(), reply);
                    }
                });
            case LeaderImageMessage.Admits admits ->
                updateAndSignal(() -> membership
                        .flatMap(Membership::server)
                        .ifPresent(server -> server.permit(admits.node().value(), admits.piece())));
        }
    }

    /// Builds the message to the leader that lists this node's blobs of an image.
    private NodeImageMessage.Has reportStoredPieces(String image) {
        try {
            return new NodeImageMessage.Has(image, store.isEmpty() ? List.of() : StoredPieces.of(store.get(), image));
        } catch (IOException unreadable) {
            LOG.log(DEBUG, () -> "could not read the image digest=%s reason=%s".formatted(image, unreadable));
            return new NodeImageMessage.Has(image, List.of());
        }
    }

    /// Sends an image sharing message to the leader; does nothing outside a swarm.
    void send(NodeImageMessage message) {
        updateAndSignal(() -> membership.ifPresent(now -> now.leader().send(message)));
    }

    /// Returns a pull source that downloads an image's blobs from other nodes. Close the source after the pull.
    ///
    /// @param registry the fallback for blobs that no node has
    public SharedOrigin origin(Digest image, Origin registry) {
        return new SharedOrigin(this, image.toString(), registry);
    }

    /// Like [#origin(Digest, Origin)], for a tag without a digest. The registry decides which image the tag means.
    public SharedOrigin origin(Reference tag, Origin registry) {
        return new SharedOrigin(this, tag.storeName(), registry);
    }

    /// Queries the leader for the source of an image blob, and waits until a transfer slot is free.
    ///
    /// @param piece the blob's digest
    /// @param excludedNodes the nodes to exclude
    /// @return empty if no leader responds; the caller then fetches from the registry without reporting
    Optional<LeaderImageMessage.Source> findSource(String image, String piece, List<Id<Node>> excludedNodes)
            throws InterruptedException {
        return queryLeader(
                LeaderImageMessage.Source.class,
                request -> new NodeImageMessage.Seeks(request, image, piece, excludedNodes));
    }

    /// Queries the leader for the images among `keys` that a service needs.
    ///
    /// @param keys the images' keys, from `NeededImages.key`
    /// @return all keys if no leader responds, or if this node is in no swarm
    public Set<String> findNeeded(List<String> keys) throws InterruptedException {
        Set<String> needed = new HashSet<>();
        for (int from = 0; from < keys.size(); from += KEYS_PER_REQUEST) {
            List<String> some = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_REQUEST));
            Optional<LeaderImageMessage.Needs> response =
                    queryLeader(LeaderImageMessage.Needs.class, request -> new NodeImageMessage.Spares(request, some));
            if (response.isEmpty()) {
                return Set.copyOf(keys);
            }
            needed.addAll(response.get().keys());
        }
        return needed;
    }

    /// Opens a connection to the node that stores the swarm's built-in registry.
    ///
    /// @throws IOException with a message for the user, if no registry is reachable
    public Socket connectToRegistry() throws IOException, InterruptedException {
        return PieceDownload.connect(identity(), findRegistryNode(false), ImageDistribution.REGISTRY);
    }

    /// Obtains permission for this daemon to push an image to the swarm's built-in registry.
    ///
    /// @return the bearer token for the push
    /// @throws IOException with a message for the user, on a worker or if the registry is unreachable
    public String permitPush(OwnRegistry.Push push) throws IOException, InterruptedException {
        Identity identity = identity();
        if (identity.name().role() != NodeRole.MANAGER) {
            throw RegistryException.invalid("workers can only read the swarm's registry: push the image on a manager");
        }
        Optional<RegistryServer> here = registry.flatMap(Registry::server);
        if (here.isPresent()) {
            return here.get().permit(push);
        }
        try (Socket keeper = PieceDownload.connect(identity, findRegistryNode(true), ImageDistribution.PUSH)) {
            return SharingProtocol.requestPushToken(keeper, push);
        }
    }

    /// Queries the leader for the address of the node that stores the built-in registry.
    private LeaderImageMessage.Lender findRegistryNode(boolean isPush) throws IOException, InterruptedException {
        return queryLeader(LeaderImageMessage.Source.class, request -> new NodeImageMessage.Visits(request, isPush))
                .orElseThrow(() -> new IOException(PullText.NO_LEADER_TO_ASK.format()))
                .lender()
                .orElseThrow(() -> new IOException(PullText.REGISTRY_NODE_UNREACHABLE.format()));
    }

    /// Sends a request to the leader, and retries in each new session. Returns empty outside a swarm, or if no
    /// session opens in time.
    private <T extends LeaderImageMessage.Reply> Optional<T> queryLeader(
            Class<T> kind, LongFunction<NodeImageMessage> requestFactory) throws InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            Deadline deadline = Deadline.after(LEADER_TIMEOUT);
            while (membership.isPresent() && (session > 0 || !deadline.isOver())) {
                if (session == 0) {
                    boolean _ = changed.await(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
                    continue;
                }
                long request = ++lastRequestId;
                Optional<LeaderImageMessage.Reply> response =
                        sendAndAwaitReply(request, requestFactory.apply(request), membership.get());
                if (response.isPresent()) {
                    return response.map(kind::cast);
                }
                deadline = Deadline.after(LEADER_TIMEOUT);
            }
            return Optional.empty();
        }
    }

    /// Sends a request to the leader and waits for the reply; empty if the session ends first.
    private Optional<LeaderImageMessage.Reply> sendAndAwaitReply(long request, NodeImageMessage message, Membership now)
            throws InterruptedException {
        long current = session;
        pendingRequests.add(request);
        try {
            now.leader().send(message);
            while (session == current && !responses.containsKey(request)) {
                changed.await();
            }
            return Optional.ofNullable(responses.remove(request));
        } catch (InterruptedException stopped) {
            now.leader().send(new NodeImageMessage.Ends(request));
            throw stopped;
        } finally {
            pendingRequests.remove(request);
            responses.remove(request);
        }
    }

    /// Starts downloading an image blob from another node.
    ///
    /// @throws IOException if the request fails, or if this node has left the swarm
    PieceDownload openPiece(LeaderImageMessage.Lender source, SharingProtocol.Request request) throws IOException {
        return PieceDownload.open(identity(), source, request);
    }

    /// Returns this node's TLS identity, or fails outside a swarm.
    private Identity identity() throws IOException {
        return membership
                .orElseThrow(() -> new IOException("this node is in no swarm"))
                .identity();
    }
}
