package io.panal.node.sharing;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeRole;
import io.panal.containers.store.ImageStore;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.sharing.LeaderImageMessage;
import io.panal.core.sharing.NodeImageMessage;
import io.panal.core.sharing.ImageDistribution;
import io.panal.images.client.OwnRegistry;
import io.panal.images.client.RegistryException;
import io.panal.images.reference.Digest;
import io.panal.images.registry.RegistryServer;
import io.panal.images.transfer.Origin;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.PortOwners;
import io.panal.kernel.time.Deadline;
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

/// Shares images with the swarm's other nodes: asks the leader where to fetch pieces, and serves nodes that the
/// leader permits.
public final class SharedImages implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SharedImages.class.getName());
    /// Usually there is another leader before that.
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);

    /// Even names of the greatest length stay below the leader's limit for a message.
    private static final int KEYS_PER_REQUEST = 400;

    private final Optional<ImageStore> store;
    private final int port;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile Optional<Membership> membership = Optional.empty();
    /// Number of the open session; 0 if there is none.
    private long session;
    private long sessionCount;
    private long lastRequestId;
    private final Map<Long, LeaderImageMessage.Reply> responses = new HashMap<>();
    private final Set<Long> pendingRequests = new TreeSet<>();
    private volatile Optional<Registry> registry = Optional.empty();
    private volatile Optional<VolumeProvider> volumes = Optional.empty();

    /// Sends messages to the swarm's leader.
    public interface Leader {
        /// Drops the message if no session is open.
        void send(NodeImageMessage message);
    }

    /// This host's part of the swarm's own registry.
    public interface Registry {
        /// Must not block.
        ///
        /// @param keeper node that keeps the images; empty if there is no registry or this node has left the
        ///   swarm
        /// @param isHere whether that is this node
        void onKeeperChanged(Optional<Id<Node>> keeper, boolean isHere);

        /// The node is out of its swarm for now, as while its daemon starts or ends. Must not block.
        void suspend();

        /// The registry's server on this host; empty if another node keeps it.
        Optional<RegistryServer> server();
    }

    /// Decides whether another node gets a volume of this one.
    public interface VolumeProvider {
        /// @throws IOException if it does not, with the reason for the user
        VolumeResponse respond(Id<Node> peer, String request) throws IOException, InterruptedException;
    }

    /// Sends a volume.
    public interface VolumeResponse {
        void send(Socket to) throws IOException, InterruptedException;
    }

    /// The other node has answered, and refused the request.
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        RefusedException(String reason) {
            super(reason);
        }
    }

    /// Volumes use the port and the certificates that images use.
    ///
    /// @param provider empty refuses all requests
    public void setVolumes(Optional<VolumeProvider> provider) {
        volumes = provider;
    }

    /// Opens the connection on which another node sends a volume.
    ///
    /// @throws RefusedException with that node's reason
    public Socket connectToVolume(VolumeOrder.FromNode source, String request) throws IOException {
        var lender = new LeaderImageMessage.Lender(source.node(), source.address(), source.port());
        return PieceDownload.connect(identity(), lender, SharingProtocol.VOLUME_PREFIX + request);
    }

    private record Membership(Identity identity, Leader leader, Optional<PieceServer> server) {}

    /// @param port the port for other nodes; 0 chooses a free one
    public SharedImages(ImageStore store, int port) {
        this(Optional.of(store), port);
    }

    private SharedImages(Optional<ImageStore> store, int port) {
        this.store = store;
        this.port = port;
    }

    /// The TCP port that this node opens for other nodes in a swarm; 0 if it takes any free one.
    public int port() {
        return port;
    }

    /// Why other nodes cannot fetch from this one; empty if they can, or if it is in no swarm.
    public Optional<String> problem() {
        return membership
                .filter(now -> store.isPresent() && now.server().isEmpty())
                .map(_ ->
                        "other nodes cannot fetch images and volumes from this node, because port %d/tcp was in use when it started; now %s has it: free it or set swarm-transfer-port in Panal's daemon.json, then restart Panal"
                                .formatted(
                                        port,
                                        PortOwners.HERE
                                                .find("tcp", port)
                                                .map(PortOwners.Owner::description)
                                                .orElse("no program")));
    }

    /// For a host without images; it serves nothing.
    public static SharedImages none() {
        return new SharedImages(Optional.empty(), 0);
    }

    /// Registers what receives news about the swarm's registry; call it before this node enters a swarm.
    public void setRegistry(Registry listener) {
        registry = Optional.of(listener);
    }

    /// Call this when the node has entered a swarm.
    public void onSwarmEntered(Identity identity, Leader leader) {
        close();
        Membership next = new Membership(identity, leader, store.flatMap(images -> startServer(images, identity)));
        updateAndSignal(() -> membership = Optional.of(next));
    }

    private Optional<PieceServer> startServer(ImageStore images, Identity identity) {
        try {
            return Optional.of(
                    PieceServer.open(images, () -> registry.flatMap(Registry::server), () -> volumes, identity, port));
        } catch (IOException inUse) {
            LOG.log(
                    WARNING,
                    () -> "other nodes cannot fetch images from here port=%d reason=%s"
                            .formatted(port, inUse.getMessage()));
            return Optional.empty();
        }
    }

    /// Call this when a session with the leader has opened.
    public void onSessionOpened() {
        updateAndSignal(() -> {
            session = ++sessionCount;
            membership.ifPresent(now -> now.leader()
                    .send(new NodeImageMessage.Lends(now.server().map(PieceServer::port).orElse(0))));
        });
    }

    /// Call this when the session has ended.
    public void onSessionClosed() {
        updateAndSignal(() -> session = 0);
    }

    /// Call this when the node has left the swarm, or the daemon ends.
    @Override
    public void close() {
        updateAndSignal(() -> {
            session = 0;
            membership.flatMap(Membership::server).ifPresent(SharedImages::close);
            membership = Optional.empty();
        });
        registry.ifPresent(Registry::suspend);
    }

    /// Call this when the node has left the swarm for good.
    public void onSwarmLeft() {
        registry.ifPresent(part -> part.onKeeperChanged(Optional.empty(), false));
    }

    private static void close(PieceServer server) {
        try {
            server.close();
        } catch (IOException failed) {
            LOG.log(WARNING, "could not close the port for images", failed);
        }
    }

    private void updateAndSignal(Runnable change) {
        try (var _ = HeldLock.lock(lock)) {
            change.run();
            changed.signalAll();
        }
    }

    /// Handles a message of the leader; never blocks.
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

    private NodeImageMessage.Has reportStoredPieces(String image) {
        try {
            return new NodeImageMessage.Has(image, store.isEmpty() ? List.of() : StoredPieces.of(store.get(), image));
        } catch (IOException unreadable) {
            LOG.log(DEBUG, () -> "could not read the image digest=%s reason=%s".formatted(image, unreadable));
            return new NodeImageMessage.Has(image, List.of());
        }
    }

    void send(NodeImageMessage message) {
        updateAndSignal(() -> membership.ifPresent(now -> now.leader().send(message)));
    }

    /// Returns a source that fetches an image piece by piece; close it after the pull.
    ///
    /// @param registry source of pieces that no node has
    public SharedOrigin origin(Digest image, Origin registry) {
        return new SharedOrigin(this, image, registry);
    }

    /// Asks the leader where to fetch a piece, and waits for a free place.
    ///
    /// @return empty if no leader answers: fetch the piece from the registry without reporting it
    Optional<LeaderImageMessage.Source> findSource(String image, String piece, List<Id<Node>> excludedNodes)
            throws InterruptedException {
        return queryLeader(LeaderImageMessage.Source.class, request -> new NodeImageMessage.Seeks(request, image, piece, excludedNodes));
    }

    /// Asks the leader which of these images its services need.
    ///
    /// @param keys the images' keys, as of `NeededImages.key`
    /// @return all keys if no leader answers, or if this node is in no swarm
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

    /// Opens a connection to the swarm's own registry on its node.
    ///
    /// @throws IOException if there is none, with a message for the user
    public Socket connectToRegistry() throws IOException, InterruptedException {
        return PieceDownload.connect(identity(), findRegistryNode(false), ImageDistribution.REGISTRY);
    }

    /// Announces a push of this daemon to the swarm's own registry.
    ///
    /// @return the bearer token for it
    /// @throws IOException also on a worker, with a message for the user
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

    private LeaderImageMessage.Lender findRegistryNode(boolean isPush) throws IOException, InterruptedException {
        return queryLeader(LeaderImageMessage.Source.class, request -> new NodeImageMessage.Visits(request, isPush))
                .orElseThrow(() -> new IOException("the swarm has no leader to ask"))
                .lender()
                .orElseThrow(
                        () -> new IOException(
                                "the node that keeps the registry is unreachable or no manager: `panal registry` on a manager then opens an empty one"));
    }

    private <T extends LeaderImageMessage.Reply> Optional<T> queryLeader(Class<T> kind, LongFunction<NodeImageMessage> requestFactory)
            throws InterruptedException {
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            Deadline deadline = Deadline.after(LEADER_TIMEOUT);
            while (membership.isPresent() && (session > 0 || !deadline.isOver())) {
                if (session == 0) {
                    boolean _ = changed.await(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
                    continue;
                }
                long request = ++lastRequestId;
                Optional<LeaderImageMessage.Reply> response = sendAndAwaitReply(request, requestFactory.apply(request), membership.get());
                if (response.isPresent()) {
                    return response.map(kind::cast);
                }
                deadline = Deadline.after(LEADER_TIMEOUT);
            }
            return Optional.empty();
        }
    }

    /// @return empty if the session ended first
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

    /// @throws IOException also if this node has left the swarm
    PieceDownload openPiece(LeaderImageMessage.Lender source, SharingProtocol.Request request) throws IOException {
        return PieceDownload.open(identity(), source, request);
    }

    private Identity identity() throws IOException {
        return membership
                .orElseThrow(() -> new IOException("this node is in no swarm"))
                .identity();
    }
}
