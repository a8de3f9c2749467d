package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.codec.Codec;
import io.panal.api.codec.Release;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Voters;
import io.panal.consensus.actor.ActorLoop;
import io.panal.consensus.link.NodeLog;
import io.panal.consensus.link.NodeSession;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Member;
import io.panal.consensus.log.Submission;
import io.panal.core.SteadyTime;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.Downward;
import io.panal.core.agent.LastOrders;
import io.panal.core.agent.LoadReport;
import io.panal.core.agent.Report;
import io.panal.core.agent.Upward;
import io.panal.core.agent.VolumeReports;
import io.panal.core.decision.DecisionTexts;
import io.panal.core.health.ClockSkew;
import io.panal.core.health.Neighbours;
import io.panal.core.health.Observation;
import io.panal.core.manager.Manager;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.manager.scaler.LoadHistory;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Standstill;
import io.panal.core.member.SessionAdmission;
import io.panal.core.sharing.NodeImageMessage;
import io.panal.core.store.Batch;
import io.panal.core.store.View;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Histogram;
import io.panal.kernel.time.StallMonitor;
import io.panal.kernel.time.Stopwatch;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Runs the leader's event loop: passes commands and node messages to the manager's decision logic (the actor),
/// and performs the resulting actions.
///
/// Every manager has a runtime, which is active only while the node leads.
public final class ManagerRuntime implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ManagerRuntime.class.getName());
    /// The name under which [StallMonitor] watches the leader's event loop for hangs.
    public static final String ACTOR_WORKER = "manager";

    /// The name under which the leader's pending Raft commit appears in [StallMonitor].
    public static final String COMMIT_WORKER = "log";

    /// The duration after which a pending commit is reported as a problem.
    private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);
    /// The longest wait for a command that the leader executes on behalf of a node.
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    /// The longest wait for each step of adding a joining manager as a Raft voter.
    private static final Duration VOTE_TIMEOUT = Duration.ofSeconds(2);

    /// The time after a committed Raft proposal during which the leader assumes that the quorum still exists. A
    /// quorum is hardly ever lost so quickly.
    private static final Duration RECENT_COMMIT_WINDOW = Duration.ofMillis(100);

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

    /// The reason for closing nodes' sessions and abandoning proposals after the leadership is lost.
    private static final String NOT_LEADER = "this manager is no longer the leader";

    /// The error message for a command or node message that does not fit into the leader's queue.
    static final String OVERLOADED = "the leader has more waiting than it can handle: try again later";

    /// The longest time that a node's message waits for space in a mailbox. The session then ends, and the next
    /// session begins with the node's full state.
    public static final Duration MAILBOX_TIMEOUT = Duration.ofMinutes(1);

    /// This manager's node ID.
    private final Id<Node> self;
    private final ClusterState state;
    /// The Raft log to which the leader proposes changes.
    private final Log log;
    /// The event loop that runs the leader's state machine, with the queue of pending events.
    private final ActorLoop<ManagerEvent, ManagerEffect> loop;
    /// Coordinates the distribution of images between nodes.
    private final SharingRuntime sharing;
    /// Adds and removes Raft voters, and reports which voters are reachable.
    private final RaftMembership members;
    /// Tracks the nodes' heartbeats and lease requests, even while the leader's event loop is busy.
    private final SharedLiveness liveness;
    /// Blocks or drops nodes' messages while the leader is overloaded.
    private final Backpressure backpressure;
    /// Detects a stuck turn, and then transfers the leadership.
    private final TurnWatchdog watchdog;
    /// Rejects a second host that connects with the identity of a live node.
    private final SessionAdmission admission;
    /// The monotonic clock for the timestamps of nodes' sessions and heartbeats.
    private final Stopwatch uptime = Stopwatch.start();
    /// Generates the seeds that the leader's state machine receives after an election.
    private final SecureRandom random = new SecureRandom();
    /// The counter for the IDs that match commands to responses.
    private final AtomicLong lastRequestId = new AtomicLong();
    /// The queues on which callers wait for a command's response, by request ID.
    private final Map<Long, ArrayBlockingQueue<Response>> pendingResponses = new ConcurrentHashMap<>();
    /// The nodes' open sessions with the desired state last sent, by session ID.
    private final Map<String, SessionOrders> sessions = new ConcurrentHashMap<>();
    /// The node ID, session ID and clock offset of each connection that has sent a hello message.
    private final Map<NodeSession, OpenSession> openSessions = new ConcurrentHashMap<>();
    /// The most recently opened session of each connected node.
    private final Map<Id<Node>, NodeSession> newestSessions = new ConcurrentHashMap<>();
    /// Runs nodes' requests and Raft membership changes outside the leader's event loop.
    private final ExecutorService blockingWork = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("leader-", 0).factory());

    private final NodeRequests nodeRequests;
    /// The bytes left for decoded node messages. The semaphore is fair, so that a heavy sender cannot starve other
    /// nodes.
    private final Semaphore decodeBudget = new Semaphore(DECODED_BYTES_MAX, true);

    /// Logs the events that nodes can trigger, such as refused messages.
    private final NodeLog nodeLog = new NodeLog(LOG);
    /// The times from proposing a Raft entry to the outcome.
    private final Histogram commitLatencies = new Histogram();
    /// The CPU time that the leader's event loop spent on each event.
    private final Histogram turnCpuTimes = new Histogram();
    /// Caches which peers each node should probe for reachability.
    private final AtomicReference<Neighbours> neighbours = new AtomicReference<>(new Neighbours(View.EMPTY));
    /// The timestamp of the last Raft proposal, which keeps the leader's time from running backwards.
    private volatile BatchTime lastBatchTime = new BatchTime(Instant.EPOCH, Duration.ZERO);
    /// Times the latest Raft proposal, so that a slow commit is reported.
    private volatile Optional<StallMonitor.TrackedOperation> pendingCommit = Optional.empty();
    /// The Raft term in which this manager leads; 0 if this manager is not the leader.
    private volatile long leadingTerm;
    /// The services that the leader has set aside after an exception, with the reason.
    private volatile Map<Id<Service>, String> quarantined = Map.of();
    /// The period in which all turns of the leader have failed; empty while they succeed.
    private volatile Optional<Standstill> standstill = Optional.empty();
    /// The leader's recent load measurements of each service, for the autoscaling status.
    private volatile Map<Id<Service>, LoadHistory> loads = Map.of();
    /// The leader's recent request statistics of each HTTP route, for health reports.
    private volatile Map<RouteTraffic.Key, RouteHistory> traffic = Map.of();
    /// The time until which the last Raft commit counts as evidence that this manager still leads.
    private volatile Deadline recentCommitExpiry = Deadline.after(Duration.ZERO);

    /// A node's session, with the orders (desired state) last sent on that session. Only the actor's thread sends
    /// orders.
    ///
    /// @param last empty for a node of an unsupported release, which would misread orders
    private record SessionOrders(NodeSession node, Optional<LastOrders> last) {}

    /// The timestamp of the last proposed batch, and how far that timestamp was ahead of the wall clock.
    private record BatchTime(Instant time, Duration ahead) {
        /// Converts a wall clock reading to the leader's monotonic time, which is never earlier than the
        /// timestamp of the last Raft proposal.
        Instant timeAt(Instant clock) {
            return new SteadyTime(time, ahead).at(clock);
        }
    }

    /// The leader's access to the Raft log and to the log's membership.
    interface Log {
        /// Proposes a serialized entry in a term, asynchronously.
        ///
        /// @param outcome the callback for the result; must not block
        void submit(long term, byte[] entry, Consumer<Submission> outcome);

        /// Returns this manager's Raft member; empty until the log is open.
        Optional<Consensus> member();

        /// Returns a message for the user that explains why the log cannot store entries now; empty if storing
        /// works.
        Optional<String> storageProblem();
    }

    /// The leader's state of a node's session after the hello message. Only the thread that handles the session's
    /// current message uses `clock` and `lastSurroundings`.
    ///
    /// @param lastSurroundings the peers to probe and the clock offset, as last sent to the node
    private record OpenSession(
            Id<Node> node, String session, ClockSkew clock, AtomicReference<Downward.Surroundings> lastSurroundings) {}

    ManagerRuntime(Id<Node> self, ClusterState state, Log log, Consumer<String> onFatalError) {
        this.self = self;
        this.state = state;
        this.log = log;
        this.liveness = new SharedLiveness(state, this::findSession);
        this.backpressure = new Backpressure(state, liveness);
        ActorLoop.ClockEvents<ManagerEvent> timekeeping =
                new ActorLoop.ClockEvents<>(ManagerEvent.Woken::new, ManagerEvent.ClockJumped::new);
        this.loop = new ActorLoop<>(
                        ACTOR_WORKER,
                        new Manager(Limits.DEFAULT, liveness)
                                .useCpuClock(() -> Duration.ofNanos(ActorLoop.readCpuNanos())),
                        timekeeping,
                        this::perform,
                        onFatalError)
                .recordCpuTimesIn(turnCpuTimes)
                .start();
        this.members = new RaftMembership(log::member, loop::post);
        this.nodeRequests = new NodeRequests(this, state, nodeLog, blockingWork);
        this.admission = new SessionAdmission(self);
        this.sharing = new SharingRuntime(state, this::findSession, onFatalError);
        this.watchdog = new TurnWatchdog(this, loop, log, liveness);
        watchdog.start();
    }

    /// Looks up a node's open connection by session ID.
    private Optional<NodeSession> findSession(String session) {
        return Optional.ofNullable(sessions.get(session)).map(SessionOrders::node);
    }

    boolean isLeading() {
        return leadingTerm > 0;
    }

    /// Returns whether this manager leads and has committed a change that was proposed within the last 100 ms.
    boolean hasJustCommitted() {
        return isLeading() && !recentCommitExpiry.isOver();
    }

    /// Returns the Raft term in which this manager leads; 0 if this manager is not the leader.
    long term() {
        return leadingTerm;
    }

    /// Starts the leader's work from the current cluster state, after this manager has won an election. Discards
    /// the load and traffic statistics of the previous term.
    void onLeadershipGained(long term, Duration idleTime) {
        loads = Map.of();
        traffic = Map.of();
        quarantined = Map.of();
        standstill = Optional.empty();
        LOG.log(
                INFO,
                () -> "leading term=%d version=%d idle=%dms"
                        .formatted(term, state.view().version(), idleTime.toMillis()));
        Voters _ = members.observe();
        loop.post(new ManagerEvent.Led(term, state.view(), self, random.nextLong(), idleTime));
        // This comes last, because the actor refuses a command that overtakes this event.
        leadingTerm = term;
    }

    /// Deactivates the leader's state machine, and closes all nodes' sessions.
    void onLeadershipLost() {
        if (isLeading()) {
            leadingTerm = 0;
            pendingCommit.ifPresent(StallMonitor.TrackedOperation::close);
            LOG.log(INFO, "no longer leading");
            loop.post(new ManagerEvent.Deposed());
            for (SessionOrders recipient : List.copyOf(sessions.values())) {
                recipient.node().close(NOT_LEADER);
            }
        }
    }

    /// Returns the current Raft voters, and notifies the leader's state machine of any change.
    Voters observeMembers() {
        return members.observe();
    }

    /// Handles a node's request to become a Raft voter. Waits a few seconds for the leader to add the node, and
    /// returns the result.
    ChangeResult onVoteRequested(Member joiner, int newestKey) throws InterruptedException {
        Id<Node> node = new Id<>(joiner.nodeId());
        if (!isLeading()) {
            return new ChangeResult.NotLeader(Optional.empty());
        }
        if (!state.view().nodes().find(node).flatMap(Node::managerAddress).equals(Optional.of(joiner.address()))
                && !(execute(new Command.EnlistMember(node, joiner.address()), TIMEOUT) instanceof Response.Done)) {
            return new ChangeResult.Failed("the leader could not store its address");
        }
        Predicate<View> votes = view -> view.nodes()
                .find(node)
                .flatMap(stored -> stored.membership().member())
                .filter(logId -> logId.member().equals(joiner.id()))
                .isPresent();
        return loop.offer(new ManagerEvent.MemberOffered(node, joiner.id(), newestKey), 0, VOTE_TIMEOUT)
                        && state.await(votes, VOTE_TIMEOUT)
                ? new ChangeResult.Done()
                : new ChangeResult.Failed(members.reasonNotAdded(joiner));
    }

    /// Tells the leader's event loop which nodes' hosts are still responding, as measured by [HostLiveness].
    ///
    /// @param ago the time since the kernel of each other node's host last responded
    void onHostLiveness(Map<Id<Node>, Duration> ago) {
        loop.post(new ManagerEvent.KernelsAnswered(ago));
    }

    /// Submits a command to the leader's actor, and waits for the response.
    ///
    /// @return `Unavailable` on timeout, in which case the command may or may not have been executed
    Response execute(Command command, Duration timeout) throws InterruptedException {
        Optional<String> full = log.storageProblem();
        if (full.isPresent()) {
            return new Response.Unavailable(full.get());
        }
        long request = lastRequestId.incrementAndGet();
        ArrayBlockingQueue<Response> response = new ArrayBlockingQueue<>(1);
        pendingResponses.put(request, response);
        try {
            if (watchdog.isResigning()) {
                return Responses.RESIGNING;
            }
            Deadline end = Deadline.after(timeout);
            Optional<Id<Node>> demoted = demotedBy(command, state.view());
            if (demoted.isPresent() && members.isNeededForQuorum(demoted.get())) {
                return isLeading() ? Responses.LOSS_OF_QUORUM : Responses.NO_LEADER;
            }
            if (!loop.offer(new ManagerEvent.Asked(request, command), 0, timeout)) {
                return new Response.Unavailable(OVERLOADED);
            }
            Optional<Response> result =
                    Optional.ofNullable(response.poll(end.remaining().toNanos(), TimeUnit.NANOSECONDS));
            return result.orElseGet(
                    () -> watchdog.isStuck() ? Responses.STUCK : new Response.Unavailable("context deadline exceeded"));
        } finally {
            pendingResponses.remove(request);
        }
    }

    /// Fails all commands that wait for a response, when the leader's event loop is stuck.
    void failWaitingRequests() {
        for (ArrayBlockingQueue<Response> response : pendingResponses.values()) {
            boolean _ = response.offer(Responses.STUCK);
        }
    }

    /// Returns the manager that a command demotes to a worker; empty for any other command.
    static Optional<Id<Node>> demotedBy(Command command, View view) {
        return command instanceof Command.UpdateNode update && update.spec().role() == Node.Role.WORKER
                ? view.nodes().find(update.id()).filter(Node::isManager).map(Node::id)
                : Optional.empty();
    }

    /// Decodes and handles a node's message. The messages of one session arrive in order. Blocks while the leader
    /// is behind, which applies backpressure to the node.
    void onNodeMessage(NodeSession from, byte[] message) {
        Id<Node> node = new Id<>(from.peer().nodeId());
        if (backpressure.isDegraded(from) && !loop.isCongested() && !watchdog.isStuck()) {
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
        return backpressure.enqueue(from, timeout -> loop.offer(event, bytes, timeout));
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
                    from.close(OVERLOADED);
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

    /// Returns the input for [io.panal.core.health.Problems]: the state and the leader's observations. Does not
    /// involve the actor, which may be stuck.
    Observation observe() {
        Instant now = Instant.now();

        return new Observation(
                state.view(),
                self,
                now,
                Duration.between(now, lastBatchTime.timeAt(now)),
                quarantined,
                isLeading() ? traffic : Map.of(),
                isLeading() ? standstill : Optional.empty());
    }

    /// Returns the timestamp that the leader would give a Raft entry now, which may be ahead of the wall clock.
    Instant leaderTime() {
        return lastBatchTime.timeAt(Instant.now());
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
        if (!isLeading()) {
            from.close(NOT_LEADER);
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
                && !node.equals(self)
                && state.view().nodes().find(node).filter(Node::actsAsManager).isPresent()
                && log.storageProblem().isEmpty()) {
            log.member()
                    .ifPresent(consensus -> consensus.updateSelfReportedAddress(node.value(), report.managerAddress()));
        }
    }

    /// Returns whether a manager is being removed from the Raft group.
    static boolean isLeaving(Id<Node> node, View view) {
        return view.nodes()
                .find(node)
                .filter(stored -> stored.membership().phase() == Membership.Phase.LEAVING)
                .isPresent();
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
            loop.post(new ManagerEvent.SessionClosed(session.node(), session.session()));
            sharing.onSessionClosed(session.node(), session.session());
        }
    }

    /// Returns a node's newest session with this manager. An older session may be on a broken connection.
    Optional<NodeSession> sessionOf(Id<Node> node) {
        return Optional.ofNullable(newestSessions.get(node));
    }

    /// Returns the leader's recent load measurements of a service, for autoscaling.
    LoadHistory loadOf(Id<Service> service) {
        return loads.getOrDefault(service, LoadHistory.NONE);
    }

    /// Returns the histogram of the CPU time that the leader's event loop spent on each event.
    Histogram turnCpuTimes() {
        return turnCpuTimes;
    }

    /// Returns the histogram of the times from proposing a Raft entry to the outcome.
    Histogram commitLatencies() {
        return commitLatencies;
    }

    /// Executes one output of the leader's state machine, such as a Raft proposal, a reply, or a message to a
    /// node.
    private void perform(ManagerEffect effect) {
        switch (effect) {
            case ManagerEffect.Propose(long term, long batch, Batch changes) -> {
                Stopwatch begin = Stopwatch.start();
                Duration ahead = Duration.between(Instant.now(), changes.at());
                lastBatchTime = new BatchTime(changes.at(), ahead.isPositive() ? ahead : Duration.ZERO);
                StallMonitor.TrackedOperation committing = StallMonitor.begin(COMMIT_WORKER, "a commit", COMMIT_LIMIT);
                pendingCommit = Optional.of(committing);
                log.submit(term, state.encodeProposal(changes), outcome -> {
                    committing.close();
                    commitLatencies.observe(begin.elapsed());
                    recentCommitExpiry = Deadline.after(
                            outcome instanceof Submission.Committed
                                    ? RECENT_COMMIT_WINDOW.minus(begin.elapsed())
                                    : Duration.ZERO);
                    loop.post(toProposalEvent(batch, outcome));
                });
            }
            case ManagerEffect.Reply(long request, Response response) -> {
                ArrayBlockingQueue<Response> asker = pendingResponses.get(request);
                if (asker != null) {
                    boolean _ = asker.offer(response);
                } else if (!(response instanceof Response.Done)) {
                    nodeLog.log(WARNING, "internal request refused", () -> "response=" + response);
                }
            }
            case ManagerEffect.Assign(Id<Node> _, String session, Assignments assignments) -> {
                SessionOrders recipient = sessions.get(session);
                if (recipient != null && recipient.last().isPresent()) {
                    recipient
                            .node()
                            .send(Codec.BINARY.write(recipient.last().get().encode(session, assignments)));
                }
            }
            case ManagerEffect.Grant grant -> liveness.send(grant);
            case ManagerEffect.EndSession(Id<Node> _, String session, String reason) ->
                Optional.ofNullable(sessions.get(session))
                        .ifPresent(to -> to.node().close(reason));
            case ManagerEffect.Survived(var fault) ->
                nodeLog.log(
                        ERROR,
                        "the leader's work has failed",
                        () -> "%s reason=%s at=%s"
                                .formatted(
                                        fault.subject(),
                                        fault.cause(),
                                        List.of(fault.cause().getStackTrace())));
            case ManagerEffect.Decided(var decision) ->
                LOG.log(
                        DecisionTexts.summarize(decision).isWarning() ? WARNING : INFO,
                        () -> DecisionTexts.formatLogLine(decision));
            case ManagerEffect.SetAside(var services) -> {
                services.entrySet().stream()
                        .filter(service -> !quarantined.containsKey(service.getKey()))
                        .forEach(service -> LOG.log(
                                ERROR,
                                () -> "service set aside service=%s reason=%s"
                                        .formatted(service.getKey(), service.getValue())));
                quarantined = services;
            }
            case ManagerEffect.Stalled(var next) -> {
                LOG.log(
                        next.isPresent() ? ERROR : INFO,
                        () -> next.map(found -> "the leader makes no progress reason=" + found.cause())
                                .orElse("the leader makes progress again"));
                standstill = next;
            }
            case ManagerEffect.Measured(var services) -> loads = services;
            case ManagerEffect.Counted(var routes) -> traffic = routes;
            case ManagerEffect.OfMembers order -> blockingWork.execute(() -> members.perform(order));
        }
    }

    /// Converts the outcome of a Raft proposal into an event for the leader's state machine; `batch` identifies
    /// the proposal.
    private ManagerEvent toProposalEvent(long batch, Submission outcome) {
        return switch (outcome) {
            case Submission.Committed _ -> new ManagerEvent.Committed(batch, state.view());
            case Submission.NotLeader _ -> new ManagerEvent.Abandoned(batch, NOT_LEADER);
            case Submission.TooLarge _ -> new ManagerEvent.TooLarge(batch);
            case Submission.Busy(String reason) -> new ManagerEvent.Abandoned(batch, reason);
            case Submission.Unknown(String reason) -> new ManagerEvent.Abandoned(batch, reason);
        };
    }

    @Override
    public void close() {
        watchdog.close();
        loop.close();
        pendingCommit.ifPresent(StallMonitor.TrackedOperation::close);
        sharing.close();
        blockingWork.shutdownNow();
    }
}
