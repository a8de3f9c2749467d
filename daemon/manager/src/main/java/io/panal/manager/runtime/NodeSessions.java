package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.codec.Codec;
import io.panal.api.codec.Release;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.consensus.link.NodeLog;
import io.panal.consensus.link.NodeSession;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.Downward;
import io.panal.core.agent.LastOrders;
import io.panal.core.agent.LoadReport;
import io.panal.core.agent.Report;
import io.panal.core.agent.Upward;
import io.panal.core.agent.VolumeReports;
import io.panal.core.health.ClockSkew;
import io.panal.core.health.Neighbours;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.control.Command;
import io.panal.core.member.SessionAdmission;
import io.panal.core.sharing.NodeImageMessage;
import io.panal.core.store.View;
import io.panal.kernel.time.Stopwatch;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Holds the nodes' sessions with the leader: checks and decodes their messages, and sends them their orders.
final class NodeSessions implements AutoCloseable {
    // All of these count memory, as Codec.measure does.

    /// Limits the memory of all nodes' messages together, from decoding until an actor's mailbox accepts the
    /// message.
    private static final int DECODED_BYTES_MAX = Codec.MEMORY_BYTES_MAX * 3 / 2;

    /// The maximum size of the message with which a node opens a session. The limit is generous, because the
    /// node's description may list thousands of routes.
    private static final int HELLO_BYTES_MAX = 1 << 20;

    /// Limits the size of a request to attach a container to a swarm network. The attachment occupies memory in
    /// the cluster state for as long as the container exists.
    private static final int ATTACHMENT_BYTES_MAX = 16 << 10;

    /// Limits the memory of a node's volume report; enough for ten thousand volumes.
    private static final int VOLUMES_BYTES_MAX = 12 << 20;

    /// Limits the memory of one message from a node about peer-to-peer image distribution. The limit allows for an
    /// image with dozens of layers, or a query about hundreds of images.
    private static final int IMAGES_BYTES_MAX = 1 << 20;

    /// Keeps lease renewals from waiting behind other nodes' messages. A message up to this size bypasses the
    /// shared memory limit [#DECODED_BYTES_MAX], if the sender has tasks that stop without lease renewals.
    private static final int LEASES_BYTES_MAX = 256 << 10;
    /// Limits the memory of a node's load report; enough for all routes of a swarm.
    private static final int LOAD_BYTES_MAX = 1 << 20;

    /// The maximum number of network attachments that one request of a node may remove. Bounds the memory of
    /// queued requests. The node requests the remaining removals again.
    private static final int DETACHMENTS_MAX = 200;

    /// Limits the length of a network attachment's ID in a node's detach request.
    private static final int ID_CHARACTERS_MAX = 64;
    /// Limits the length of the IP address that a node advertises.
    private static final int ADDRESS_CHARACTERS_MAX = 64;

    private final ManagerRuntime leader;
    private final ClusterState state;
    private final NodeLog nodeLog;
    /// Tracks the nodes' heartbeats and lease requests, even while the leader's event loop is busy.
    private final SharedLiveness liveness;
    /// Coordinates the distribution of images between nodes.
    private final SharingRuntime sharing;

    /// Blocks or drops nodes' messages while the leader is overloaded.
    private final Backpressure backpressure;

    /// Rejects a second host that connects with the identity of a live node.
    private final SessionAdmission admission;

    /// The monotonic clock for the timestamps of nodes' sessions and heartbeats.
    private final Stopwatch uptime = Stopwatch.start();

    /// The nodes' open sessions with the desired state last sent, by session ID.
    private final Map<String, SessionOrders> sessions = new ConcurrentHashMap<>();

    /// The node ID, session ID and clock offset of each connection that has sent a hello message.
    private final Map<NodeSession, OpenSession> openSessions = new ConcurrentHashMap<>();

    /// The most recently opened session of each connected node.
    private final Map<Id<Node>, NodeSession> newestSessions = new ConcurrentHashMap<>();

    private final NodeRequests nodeRequests;

    /// The bytes left for decoded node messages. The semaphore is fair, so that a heavy sender cannot starve other
    /// nodes.
    private final Semaphore decodeBudget = new Semaphore(DECODED_BYTES_MAX, true);

    /// Caches which peers each node should probe for reachability.
    private final AtomicReference<Neighbours> neighbours = new AtomicReference<>(new Neighbours(View.EMPTY));

    /// A node's session, with the orders (desired state) last sent on that session. Only the actor's thread sends
    /// orders.
    ///
    /// @param last empty for a node of an unsupported release, which would misread orders
    private record SessionOrders(NodeSession node, Optional<LastOrders> last) {}

    /// The leader's state of a node's session after the hello message. Only the thread that handles the session's
    /// current message uses `clock` and `lastSurroundings`.
    ///
    /// @param lastSurroundings the peers to probe and the clock offset, as last sent to the node
    private record OpenSession(
            Id<Node> node, String session, ClockSkew clock, AtomicReference<Downward.Surroundings> lastSurroundings) {}

    NodeSessions(ManagerRuntime leader, ClusterState state, NodeLog nodeLog, Consumer<String> onFatalError) {
        this.leader = leader;
        this.state = state;
        this.nodeLog = nodeLog;
        this.liveness = new SharedLiveness(state, this::findSession);
        this.backpressure = new Backpressure(state, liveness);
        this.nodeRequests = new NodeRequests(leader, state, nodeLog, leader.blockingWork());
        this.admission = new SessionAdmission(leader.self());
        this.sharing = new SharingRuntime(state, this::findSession, onFatalError);
    }

    SharedLiveness liveness() {
        return liveness;
    }

    /// Decodes and handles a node's message. The messages of one session arrive in order. Blocks while the leader
    /// is behind, which applies backpressure to the node.
    void onNodeMessage(NodeSession from, byte[] message) {
        Id<Node> node = new Id<>(from.peer().nodeId());
        if (backpressure.isDegraded(from) && !leader.isBehind()) {
            from.close("the leader has dropped messages while it was behind");
            return;
        }
        try {
            Codec.MeasuredMessage measured = Codec.BINARY.measure(message);
            int bytes = measured.memoryBytes();
            Backpressure.Capacity room =
                    timeout -> decodeBudget.tryAcquire(bytes, timeout.toNanos(), TimeUnit.NANOSECONDS);
            boolean hasRoom = room.tryAcquire(Duration.ZERO);
            boolean isExempt = !hasRoom && bytes <= LEASES_BYTES_MAX && backpressure.holdsLeases(from);
            if (!hasRoom && !isExempt && !backpressure.await(from, room)) {
                return;
            }
            try {
                handle(from, node, measured.read(Upward.class), bytes);
            } finally {
                decodeBudget.release(isExempt ? 0 : bytes);
            }
        } catch (RuntimeException malformed) {
            nodeLog.log(WARNING, "message refused node=" + node, () -> "reason=" + malformed.getMessage());
            from.close("a message cannot be read: do all nodes run the same version?");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            from.close("this manager stops");
        }
    }

    /// Queues an event from a node's session for the manager's event loop.
    ///
    /// @return false if the event was dropped, in which case the session will be ended
    private boolean enqueue(NodeSession from, ManagerEvent event, int bytes) throws InterruptedException {
        return backpressure.enqueue(from, timeout -> leader.loop().offer(event, bytes, timeout));
    }

    /// Enforces the size limit of a node's decoded message, and dispatches the message by type.
    ///
    /// @param bytes the message's size in memory
    private void handle(NodeSession from, Id<Node> node, Upward content, int bytes) throws InterruptedException {
        if (content instanceof Upward.Hello hello) {
            if (bytes > HELLO_BYTES_MAX || openSessions.containsKey(from) || !isValidNodeAddress(hello.address())) {
                from.close("a session has one greeting, of at most %d KiB, with an IP address"
                        .formatted(HELLO_BYTES_MAX >> 10));
                return;
            }
            openSession(from, node, hello, bytes);
            return;
        }
        OpenSession session = openSessions.get(from);
        if (session == null) {
            from.close("a session must begin with a greeting");
            return;
        }
        switch (content) {
            case Upward.Hello _ -> throw new IllegalStateException("greeted above");
            case Upward.Heartbeat(Optional<Instant> clock) -> {
                liveness.onHeartbeat(node);
                clock.ifPresent(time -> sendSurroundingsIfChanged(from, session, time));
                synchronized (admission) {
                    admission.onHeartbeat(node, session.session(), Instant.EPOCH.plus(uptime.elapsed()));
                }
                enqueue(from, new ManagerEvent.HeartbeatReceived(node, session.session()), bytes);
            }
            case Upward.OfMembership(Membership.Report report) -> {
                updateRaftAddress(node, report);
                enqueue(from, new ManagerEvent.MembershipReported(node, session.session(), report), bytes);
            }
            case Upward.Reports(List<Report> reports) ->
                enqueue(from, new ManagerEvent.Reported(node, session.session(), reports), bytes);
            case Upward.OfVolumes _
            when bytes > VOLUMES_BYTES_MAX ->
                from.close("a node's reports about volumes may have at most %d KiB".formatted(VOLUMES_BYTES_MAX >> 10));
            case Upward.OfVolumes(VolumeReports reports) ->
                enqueue(from, new ManagerEvent.VolumesReported(node, session.session(), reports), bytes);
            case Upward.OfLoad _
            when bytes > LOAD_BYTES_MAX ->
                nodeLog.log(WARNING, "message about load refused, too long node=" + node, () -> "bytes=" + bytes);
            case Upward.OfLoad(LoadReport report) ->
                enqueue(from, new ManagerEvent.LoadReported(node, session.session(), report), bytes);
            case Upward.OfLeases(var request) -> {
                var event = new ManagerEvent.LeasesRequested(node, session.session(), request);
                liveness.onRequest(event);
                enqueue(from, event, bytes);
            }
            case Upward.Connected(long generation) ->
                enqueue(from, new ManagerEvent.Connected(node, session.session(), generation), bytes);
            case Upward.Hosts hosts
            when bytes > ATTACHMENT_BYTES_MAX ->
                from.send(Codec.BINARY.write(new Downward.Hosted(
                        hosts.guest(),
                        400,
                        "a container's names on a network may take at most %d KiB, which is about 150 names: give it fewer aliases"
                                .formatted(ATTACHMENT_BYTES_MAX >> 10))));
            case Upward.Hosts hosts ->
                nodeRequests.runRequest(from, node, () -> nodeRequests.attachContainer(from, node, hosts));
            case Upward.Drops(List<Id<Guest>> guests) -> {
                List<Id<Guest>> some = guests.stream()
                        .filter(guest -> guest.value().length() <= ID_CHARACTERS_MAX)
                        .limit(DETACHMENTS_MAX)
                        .toList();
                nodeRequests.runRequest(from, node, () -> nodeRequests.detachContainers(node, some));
            }
            case Upward.OfImages _
            when bytes > IMAGES_BYTES_MAX ->
                nodeLog.log(WARNING, "message about images refused, too long node=" + node, () -> "bytes=" + bytes);
            case Upward.OfImages(NodeImageMessage imageMessage) -> {
                if (!sharing.offerMessage(node, session.session(), imageMessage, bytes)) {
                    from.close(ManagerRuntime.OVERLOADED);
                }
            }
            case Upward.Farewell _ ->
                nodeRequests.runRequest(
                        from, node, () -> nodeRequests.executeAndRelease(from, new Command.FarewellNode(node)));
            case Upward.Pausing(boolean isFailure) -> {
                boolean isPassed = enqueue(from, new ManagerEvent.Paused(node, session.session()), bytes);
                if (isPassed && isFailure) {
                    from.send(Codec.BINARY.write(new Downward.Released()));
                } else if (isPassed) {
                    nodeRequests.runRequest(
                            from, node, () -> nodeRequests.executeAndRelease(from, new Command.AnnounceStop(node)));
                }
            }
            case Upward.Parting _ ->
                nodeRequests.runRequest(
                        from, node, () -> nodeRequests.executeAndRelease(from, new Command.PartNode(node)));
        }
    }

    /// Sends a node the peers to probe and the node's clock offset, if either has changed.
    private void sendSurroundingsIfChanged(NodeSession to, OpenSession session, Instant clock) {
        View view = state.view();
        Duration ahead = session.clock().measure(clock, Instant.now());
        view.nodes()
                .find(session.node())
                .map(node -> neighbours
                        .updateAndGet(known -> known.withView(view))
                        .surroundingsOf(node, to.remoteAddress(), ahead))
                .filter(next -> !next.equals(session.lastSurroundings().getAndSet(next)))
                .ifPresent(next -> to.send(Codec.BINARY.write(next)));
    }

    /// Returns whether a node's advertised address is empty, or an IP address other than the wildcard. The check
    /// matters because all nodes receive the address.
    static boolean isValidNodeAddress(String text) {
        try {
            // The zone of an IPv6 address may have any number of digits.
            return text.isEmpty()
                    || (text.length() <= ADDRESS_CHARACTERS_MAX
                            && !InetAddress.ofLiteral(text).isAnyLocalAddress());
        } catch (IllegalArgumentException none) {
            return false;
        }
    }

    /// Handles a node's hello message: registers the session and sends the session ID, unless another host uses
    /// the node's identity.
    private void openSession(NodeSession from, Id<Node> node, Upward.Hello hello, int bytes)
            throws InterruptedException {
        String session = Ids.generate();
        Optional<Downward.Taken> taken;
        synchronized (admission) {
            taken = state.view()
                    .nodes()
                    .find(node)
                    .flatMap(known ->
                            admission.onSessionOpened(known, session, hello, Instant.EPOCH.plus(uptime.elapsed())));
        }
        if (taken.isPresent()) {
            if (taken.get().isAlive()) {
                nodeLog.log(
                        WARNING,
                        "refused a second host with the identity of node=" + node,
                        () -> "address=" + from.remoteAddress());
            }
            from.send(Codec.BINARY.write(taken.get()));
            from.close("another host may have this node's identity");
            return;
        }
        sessions.put(
                session,
                new SessionOrders(
                        from,
                        Release.isUnsupported(hello.description().engine().engineVersion())
                                ? Optional.empty()
                                : Optional.of(new LastOrders())));
        openSessions.put(
                from,
                new OpenSession(node, session, new ClockSkew(), new AtomicReference<>(Downward.Surroundings.NONE)));
        newestSessions.put(node, from);
        // This manager led when the session was accepted, and lost the lead before the node's hello: the session
        // was not closed with the others.
        if (!leader.isLeading()) {
            from.close(ManagerRuntime.NOT_LEADER);
            return;
        }
        liveness.onHeartbeat(node);
        from.send(Codec.BINARY.write(new Downward.Welcome(session)));
        String address = hello.address().isEmpty() ? from.remoteAddress() : hello.address();
        enqueue(
                from,
                new ManagerEvent.SessionOpened(node, session, hello.description(), address, hello.report()),
                bytes);
        hello.report().ifPresent(report -> updateRaftAddress(node, report));
    }

    /// Passes a manager's reported address directly to Raft. Committing the address first could be impossible,
    /// because the quorum may need the manager at the new address.
    private void updateRaftAddress(Id<Node> node, Membership.Report report) {
        if (!report.managerAddress().isEmpty()
                && !node.equals(leader.self())
                && state.view().nodes().find(node).filter(Node::actsAsManager).isPresent()
                && leader.log().storageProblem().isEmpty()) {
            leader.log()
                    .member()
                    .ifPresent(consensus -> consensus.updateSelfReportedAddress(node.value(), report.managerAddress()));
        }
    }

    /// Discards the state of a node's closed session, and notifies the leader's state machine and the image
    /// sharing.
    void onSessionClosed(NodeSession from) {
        backpressure.onClosed(from);
        OpenSession session = openSessions.remove(from);
        if (session != null) {
            synchronized (admission) {
                admission.onSessionClosed(session.node(), session.session());
            }
            sessions.remove(session.session());
            newestSessions.remove(session.node(), from);
            leader.loop().post(new ManagerEvent.SessionClosed(session.node(), session.session()));
            sharing.onSessionClosed(session.node(), session.session());
        }
    }

    /// Returns a node's newest session with this manager. An older session may be on a broken connection.
    Optional<NodeSession> sessionOf(Id<Node> node) {
        return Optional.ofNullable(newestSessions.get(node));
    }

    /// Looks up a node's open connection by session ID.
    private Optional<NodeSession> findSession(String session) {
        return Optional.ofNullable(sessions.get(session)).map(SessionOrders::node);
    }

    /// Sends orders, unless the session has ended. Call this method only on the actor's thread.
    void sendOrders(String session, Assignments assignments) {
        SessionOrders recipient = sessions.get(session);
        if (recipient != null && recipient.last().isPresent()) {
            recipient.node().send(Codec.BINARY.write(recipient.last().get().encode(session, assignments)));
        }
    }

    void end(String session, String reason) {
        findSession(session).ifPresent(node -> node.close(reason));
    }

    void endAll(String reason) {
        for (SessionOrders recipient : List.copyOf(sessions.values())) {
            recipient.node().close(reason);
        }
    }

    @Override
    public void close() {
        sharing.close();
    }
}
