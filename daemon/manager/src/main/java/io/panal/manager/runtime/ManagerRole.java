package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Voters;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.link.Generations;
import io.panal.consensus.link.LinkServer;
import io.panal.consensus.link.ManagerLinks;
import io.panal.consensus.link.NodeSession;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.ConsensusListener;
import io.panal.consensus.log.ConsensusSettings;
import io.panal.consensus.log.JoiningInformation;
import io.panal.consensus.log.Member;
import io.panal.consensus.log.SecurePort;
import io.panal.consensus.log.StateAndListener;
import io.panal.consensus.log.Submission;
import io.panal.core.health.Observation;
import io.panal.core.health.ScaleStatus;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.member.NodeFacts;
import io.panal.core.store.View;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Histogram;
import io.panal.proxy.certificates.CertificateIssuer;
import io.panal.proxy.certificates.ProviderCredentials;
import io.panal.proxy.certificates.UserCertificates;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/// Runs this node as a manager: the copy of the cluster state, the membership in the Raft log, and the port for
/// other nodes.
public final class ManagerRole implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ManagerRole.class.getName());

    /// The longest wait for a leader before this manager announces its address to the other managers.
    private static final Duration ELECTION_WAIT = Duration.ofMillis(1500);
    /// The time between checks whether a demoted manager has lost the Raft vote.
    private static final Duration DEMOTION_POLL_INTERVAL = Duration.ofMillis(50);

    /// This manager's node ID.
    private final Id<Node> self;
    private final ClusterState state = new ClusterState();
    /// Runs the leader's control loop, which handles commands and the nodes' messages.
    private final ManagerRuntime runtime;
    /// The outgoing connections to the other managers.
    private final ManagerLinks links;
    /// Caches the swarm's root CA from the cluster state.
    private final RootCaCache root = new RootCaCache(state);
    /// Detects that the swarm was recreated without this manager, as by `--force-new-cluster`.
    private final Generations generations;
    /// Serves other nodes' joins, sessions and forwarded requests.
    private final LinkServer server;
    /// Detects dead hosts by TCP traffic and pings, while this manager leads.
    private final HostLiveness liveness;
    /// Sends commands to the current leader, and retries when the leader changes.
    private final LeaderRequests requests;
    /// Obtains the TLS certificates of HTTPS routes, while this manager leads.
    private final CertificateIssuer issuer;
    /// Wakes waiting threads whenever the leader may have changed.
    private final ChangeSignal leadership = new ChangeSignal();
    /// The callbacks that run whenever the leader may have changed.
    private final List<Runnable> leaderListeners = new CopyOnWriteArrayList<>();
    /// The reason why this manager has closed the log and makes no changes; empty normally. The role's owner
    /// restarts a halted manager later.
    private volatile Optional<Halt> halt = Optional.empty();
    /// Indicates that this manager has lost the Raft vote, which completes its own demotion.
    private volatile boolean isDismissed;
    /// Maps a serialized health request to the response, while this manager leads.
    private volatile UnaryOperator<byte[]> healthResponder = _ -> new byte[1];

    /// This manager's Raft member; empty until created. Events that arrive earlier are queued and handled
    /// afterwards.
    private final AtomicReference<Optional<Consensus>> member = new AtomicReference<>(Optional.empty());

    /// The handlers of Raft events that arrived before the log finished opening, to be run afterwards.
    private final List<Runnable> earlyEvents = new ArrayList<>();

    /// Selects how a manager gets the Raft log: by creating, reopening or joining a log.
    public sealed interface StartMode {
        /// Creates a new Raft log with this manager as the only member.
        ///
        /// @param generation the generation of the new log; 1 for a new swarm
        record Bootstrap(long generation) implements StartMode {
            public Bootstrap() {
                this(1);
            }
        }

        /// Reopens the Raft log that is stored on this node.
        record Restart() implements StartMode {}

        /// Joins the existing Raft log of other managers.
        record Join(JoiningInformation introduction) implements StartMode {}
    }

    /// The callbacks for the ways in which the manager role can end without being closed.
    ///
    /// @param halted the callback for a full disk, after which the manager responds but changes nothing; must not
    ///     block
    /// @param removed the callback for a removal by the other managers
    /// @param leftOut the callback that receives the generation in which the swarm was recreated without this
    ///     manager; must not block
    /// @param broken the callback that receives the reason why this manager cannot continue; the process then
    ///     exits
    public record ExitCallbacks(Runnable halted, Runnable removed, LongConsumer leftOut, Consumer<String> broken) {}

    /// Starts the manager: opens the Raft log and the port for other nodes. If an existing log cannot be reopened,
    /// the manager starts halted.
    ///
    /// @throws IOException if a new log cannot be created or joined
    public ManagerRole(
            ConsensusSettings settings,
            Identity identity,
            StartMode startMode,
            ManagerLinks links,
            ExitCallbacks callbacks)
            throws IOException {
        self = new Id<>(settings.nodeId());
        this.links = links;
        runtime = new ManagerRuntime(self, state, new LocalLog(), callbacks.broken());
        requests = new LeaderRequests(this, runtime, links, leadership);
        generations = new Generations(
                identity,
                root::currentCa,
                () -> root.generationSigner(identity.credentials().roots()),
                callbacks.leftOut());
        server = new LinkServer(
                new Admissions(state, Optional.of(identity), runtime, this::leaderAddress),
                new ManagerCalls(state, runtime, this::leaderAddress, new LocalLeaderOperations()),
                generations,
                links);
        liveness = new HostLiveness(self, server.connections(), runtime::onHostLiveness);
        state.watch((before, _, after) -> applyRetention(before, after));
        issuer = new CertificateIssuer(new IssuersLog());
        state.watch((before, _, after) -> issuer.onStateChanged(before, after));
        leaderListeners.add(issuer::wake);
        StateAndListener hosted = new StateAndListener(state, new RaftListener(callbacks));
        SecurePort port = new SecurePort(identity, server);
        switch (startMode) {
            case StartMode.Bootstrap(long generation) ->
                onLogOpened(Consensus.bootstrap(settings, hosted, port, generation));
            case StartMode.Restart _ -> restart(settings, hosted, port);
            case StartMode.Join(JoiningInformation introduction) ->
                onLogOpened(Consensus.join(settings, introduction, hosted, port));
        }
    }

    /// Starts this manager's Raft member from the log on disk. On failure, records the error and leaves the
    /// manager out of service (halted) instead of throwing.
    private void restart(ConsensusSettings settings, StateAndListener hosted, SecurePort port) throws IOException {
        try {
            onLogOpened(Consensus.restart(settings, hosted, port));
        } catch (IOException failed) {
            halt = Optional.of(Halt.atStart(failed));
        }
    }

    /// Starts serving other nodes with the opened Raft log, and handles the events that were queued meanwhile.
    private synchronized void onLogOpened(Consensus consensus) {
        server.serve(consensus);
        member.set(Optional.of(consensus));
        earlyEvents.forEach(Runnable::run);
        earlyEvents.clear();
        leadership.signal();
    }

    /// Runs an action now, or queues the action until the Raft log is open.
    private synchronized void runWhenLogOpen(Runnable action) {
        if (member.get().isPresent()) {
            action.run();
        } else {
            earlyEvents.add(action);
        }
    }

    /// Passes the swarm's snapshot and log retention settings to Raft, if the settings have changed.
    private void applyRetention(View before, View after) {
        Optional<Cluster.Raft> desired =
                after.cluster().map(cluster -> cluster.spec().raft());
        if (!desired.equals(before.cluster().map(cluster -> cluster.spec().raft()))) {
            desired.map(LogContents::retention)
                    .ifPresent(rules -> runWhenLogOpen(() -> consensus().setRetention(rules)));
        }
    }

    /// Returns this manager's current copy of the cluster state, which may lag behind the leader.
    public View view() {
        return state.view();
    }

    /// Returns the cluster state if this manager leads and has just committed a change; otherwise empty.
    public Optional<View> viewOfBusyLeader() {
        return runtime.hasJustCommitted() ? Optional.of(state.view()) : Optional.empty();
    }

    /// Returns the holder of the replicated state, for watching and awaiting changes.
    public ClusterState state() {
        return state;
    }

    /// Returns the current leader's node ID; empty if no leader is known, or if this manager has halted.
    public Optional<Id<Node>> leader() {
        if (halt.isPresent()) {
            return Optional.empty();
        }
        return runtime.isLeading() ? Optional.of(self) : consensus().leader().map(Id::new);
    }

    /// Returns the failure that keeps this manager from using the Raft log; empty in normal operation.
    public Optional<Halt> halt() {
        return halt;
    }

    /// Returns the message that explains why this node has stopped working as a manager; empty in normal
    /// operation.
    public Optional<String> haltReason() {
        return halt.map(Halt::reason);
    }

    /// Returns the current status of this manager's Raft member, such as listed, removed or failed.
    public NodeFacts.Member memberStatus() {
        Optional<Halt> stopped = halt;
        if (stopped.isPresent()) {
            return switch (stopped.get().cause()) {
                case FULL_DISK -> NodeFacts.Member.FULL_DISK;
                case DAMAGE -> NodeFacts.Member.DAMAGED;
                case OTHER -> NodeFacts.Member.FAILED;
            };
        }
        if (consensus().isClosed()) {
            return NodeFacts.Member.FAILED;
        }
        if (consensus().isRemoved()) {
            return NodeFacts.Member.REMOVED;
        }
        return consensus().isListed() ? NodeFacts.Member.LISTED : NodeFacts.Member.UNLISTED;
    }

    /// Returns the leader's address if another manager leads; empty without a leader, and while this manager leads
    /// or is about to.
    public Optional<String> leaderAddress() {
        return member.get()
                .filter(made -> made.leader().filter(self.value()::equals).isEmpty())
                .flatMap(Consensus::leaderAddress);
    }

    /// Registers a callback that runs whenever the leader may have changed. The callback must not block.
    public void onLeaderChange(Runnable callback) {
        leaderListeners.add(callback);
    }

    private void notifyLeaderListeners() {
        leadership.signal();
        leaderListeners.forEach(Runnable::run);
    }

    /// Returns the histogram of the CPU time that the manager's actor took for each event.
    public Histogram turnCpuTimes() {
        return runtime.turnCpuTimes();
    }

    /// Returns the histogram of the time that commits took while this manager led.
    public Histogram commitLatencies() {
        return runtime.commitLatencies();
    }

    /// Returns a node's open session with this manager. Nodes have sessions only with the leader.
    public Optional<NodeSession> sessionOf(Id<Node> node) {
        return runtime.sessions().sessionOf(node);
    }

    /// Sends this manager's address to the other managers, in the background.
    ///
    /// Waits briefly for a leader first, so that the costly new connections do not delay the election when all
    /// managers start together.
    public void announceAddress() {
        Thread _ = Thread.ofVirtual().name("announce-soon").start(() -> {
            try {
                boolean _ = await(() -> leader().isPresent(), ELECTION_WAIT);
                links.announce(consensus(), generations);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /// Returns the local Raft member, through which this manager accesses the replicated log.
    ///
    /// @throws IllegalStateException if the log is not open yet
    public Consensus consensus() {
        return member.get().orElseThrow(() -> new IllegalStateException("this manager has not opened its log yet"));
    }

    /// Waits until this manager's view contains all changes that the leader acknowledged before the call.
    ///
    /// @return false if no leader responds, so that this manager's state may be stale
    public boolean catchUp(Duration timeout) throws InterruptedException {
        return requests.catchUp(Deadline.after(timeout));
    }

    /// Has the leader execute a command, and waits until this node's view contains the result. For a demotion,
    /// also waits until the node has lost the Raft vote.
    public Response submit(Command command, Duration timeout) throws InterruptedException {
        Optional<Response> refusal = UserCertificates.validateService(command, state.view())
                .or(() -> ProviderCredentials.validateSettings(command, state.view()));
        Optional<Id<Node>> demoted = ManagerRuntime.demotedBy(command, state.view());
        Deadline end = Deadline.after(timeout);
        Response response = refusal.isPresent() ? refusal.get() : requests.submit(command, end);
        if (response instanceof Response.Done && demoted.isPresent() && !awaitDemotion(demoted.get(), end)) {
            return new Response.Unavailable(
                    "node %s is being demoted, but may still have a vote among the managers: keep it running until its `docker info` says \"Is Manager: false\". `docker node inspect` says what it waits for"
                            .formatted(demoted.get()));
        }
        return response;
    }

    /// Waits until a demoted node no longer has a Raft vote, and returns false on timeout.
    ///
    /// An operator may switch a node off right after the demotion. With two managers, the remaining manager would
    /// then lose the quorum. A removed member receives no more entries, so this manager's own demotion is
    /// signalled through [#dismiss].
    private boolean awaitDemotion(Id<Node> node, Deadline end) throws InterruptedException {
        while (!state.await(
                view -> !ManagerRuntime.isLeaving(node, view) || (node.equals(self) && isDismissed),
                DEMOTION_POLL_INTERVAL)) {
            if (end.isOver()) {
                return false;
            }
        }
        return true;
    }

    /// Sets the handler of [#queryLeaderHealth] requests, which is used while this manager leads.
    public void setHealthResponder(UnaryOperator<byte[]> health) {
        healthResponder = health;
    }

    /// Sends a serialized health request to the leader, bypassing the leader's actor.
    ///
    /// @return the response; empty if no leader was found in time
    public Optional<byte[]> queryLeaderHealth(byte[] request, Duration timeout)
            throws IOException, InterruptedException {
        return requests.queryHealth(request, healthResponder, Deadline.after(timeout));
    }

    /// Returns a service's autoscaling status; empty if the service is missing or does not scale. Only the leader
    /// has load measurements.
    public Optional<ScaleStatus> scaling(Id<Service> id) {
        return view().services().find(id).flatMap(service -> ScaleStatus.of(service, runtime.loadOf(id), observe()));
    }

    /// Returns the cluster state together with the leader's in-memory observations, as the input of health
    /// reports.
    public Observation observe() {
        return runtime.observe();
    }

    /// Returns the Raft term in which this manager leads; 0 if this manager is not the leader.
    public long term() {
        return member.get().filter(consensus -> !consensus.isClosed()).isPresent() ? runtime.term() : 0;
    }

    /// Shuts down the manager role after this node has been demoted from Raft voter, and completes any pending
    /// wait for the demotion.
    public void dismiss() {
        isDismissed = true;
        close();
    }

    /// Requests that the leader relay a node's stream to this manager.
    ///
    /// @return the reason for a rejection; empty if the stream is being relayed
    Optional<String> relay(StreamRelays.RelayRequest order, Duration timeout) throws IOException, InterruptedException {
        return requests.relay(order, Deadline.after(timeout));
    }

    /// Returns whether this manager leads, and has applied all changes acknowledged before the call (a Raft read
    /// barrier).
    boolean confirmLeadership(Duration timeout) throws InterruptedException {
        return runtime.isLeading() && consensus().readBarrier(timeout);
    }

    /// Hands the leadership to another manager. Does nothing unless this manager leads and has a peer.
    public void transferLeadership() {
        if (runtime.isLeading() && consensus().members().size() > 1) {
            try {
                ChangeResult change = consensus().stepDown();
                LOG.log(INFO, () -> "leadership transferred outcome=" + change);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Waits until this manager is the leader, and returns false on timeout.
    public boolean awaitLeadership(Duration timeout) throws InterruptedException {
        return await(runtime::isLeading, timeout);
    }

    /// Writes a complete saved cluster state into a new log. Close this role afterwards, because the running
    /// leader was initialized with the empty state.
    public void writeRestoredState(View saved, Duration timeout) throws IOException, InterruptedException {
        if (!awaitLeadership(timeout)) {
            throw new IOException("this manager did not become the leader of a new log; see the daemon's log");
        }
        LogContents.write(saved, consensus(), runtime.term());
    }

    /// Waits for a condition, which is rechecked at each change of leadership. Returns false on timeout.
    private boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        boolean mayStillCome = true;
        while (!condition.getAsBoolean() && mayStillCome) {
            long seen = leadership.count();
            mayStillCome = condition.getAsBoolean() || leadership.await(seen, deadline.remaining());
        }
        return condition.getAsBoolean();
    }

    @Override
    public void close() {
        issuer.close();
        liveness.close();
        server.close();
        member.get().ifPresent(Consensus::close);
        runtime.close();
    }

    /// Gives the [CertificateIssuer] access to the cluster state and to the leader's commands.
    private final class IssuersLog implements CertificateIssuer.Log {
        /// The longest wait for the leader to execute a command of the certificate issuer.
        private static final Duration TIMEOUT = Duration.ofSeconds(20);

        @Override
        public boolean isLeading() {
            return runtime.isLeading();
        }

        @Override
        public View view() {
            return state.view();
        }

        @Override
        public Response submit(Command command) throws InterruptedException {
            return requests.submit(command, Deadline.after(TIMEOUT));
        }
    }

    /// Implements the leader's operations for [ManagerCalls] with this manager's Raft member.
    private final class LocalLeaderOperations implements ManagerCalls.LeaderOperations {
        @Override
        public byte[] respondToHealthRequest(byte[] question) {
            return healthResponder.apply(question);
        }

        @Override
        public boolean verifyLeadership(Duration timeout) throws InterruptedException {
            return confirmLeadership(timeout);
        }

        @Override
        public void announceCommits() {
            consensus().announceCommits();
        }
    }

    /// Gives the [ManagerRuntime] access to this manager's Raft log.
    private final class LocalLog implements ManagerRuntime.Log {
        @Override
        public void submit(long term, byte[] entry, Consumer<Submission> outcome) {
            consensus().submit(term, entry, outcome);
        }

        @Override
        public Optional<String> storageProblem() {
            return consensus().findDiskShortage();
        }

        @Override
        public Optional<Consensus> member() {
            return member.get();
        }
    }

    /// Passes the Raft log's leadership, membership and failure events to this role's components.
    private final class RaftListener implements ConsensusListener {
        /// The callbacks for when this manager halts, fails, or is removed from Raft.
        private final ExitCallbacks endings;

        RaftListener(ExitCallbacks endings) {
            this.endings = endings;
        }

        @Override
        public void onLeadershipGained(long term) {
            runWhenLogOpen(() -> {
                runtime.onLeadershipGained(term, consensus().idleTimeBefore(term));
                liveness.onLeadershipGained();
                notifyLeaderListeners();
            });
        }

        @Override
        public void onLeadershipLost() {
            runWhenLogOpen(() -> {
                liveness.onLeadershipLost();
                runtime.onLeadershipLost();
                issuer.wake();
                leadership.signal();
            });
        }

        /// Points forwarded requests at the new leader, and notifies the listeners. Only `onLeadershipGained`
        /// and `onLeadershipLost` decide whether this manager leads.
        @Override
        public void onLeaderChanged(Optional<String> nodeId) {
            LOG.log(INFO, () -> "new leader node=" + nodeId.orElse("none"));
            // Requests that wait for the previous leader's response end now.
            runWhenLogOpen(() -> {
                consensus().leaderAddress().ifPresent(links::onLeaderChanged);
                notifyLeaderListeners();
            });
        }

        @Override
        public void onMembersChanged(List<Member> members) {
            Voters _ = runtime.observeMembers();
        }

        @Override
        public void onLeaderTick() {
            Voters _ = runtime.observeMembers();
        }

        @Override
        public void onRemoved() {
            endings.removed().run();
        }

        @Override
        public void onUnknownManagerCall() {
            runWhenLogOpen(() -> links.refreshMembership(consensus(), generations));
        }

        @Override
        public void onHalted(String reason) {
            LOG.log(ERROR, () -> "manager halted reason=" + reason);
            runWhenLogOpen(() -> {
                halt = Optional.of(new Halt(
                        Halt.Cause.FULL_DISK, reason, consensus().members().size() <= 1));
                leadership.signal();
                endings.halted().run();
            });
        }

        @Override
        public void onFailed(String reason) {
            LOG.log(ERROR, () -> "log failed reason=" + reason);
            endings.broken().accept(reason);
        }
    }
}
