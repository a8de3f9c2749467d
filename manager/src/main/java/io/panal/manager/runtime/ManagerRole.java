package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;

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
import io.panal.consensus.log.Retention;
import io.panal.consensus.log.SecurePort;
import io.panal.consensus.log.StateAndListener;
import io.panal.consensus.log.Submission;
import io.panal.core.health.Observation;
import io.panal.core.health.ScaleStatus;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.member.NodeFacts;
import io.panal.core.model.Cluster;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Voters;
import io.panal.core.store.Snapshot;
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

/// The manager role of this node: its copy of the state, its membership in the log, and the port for other nodes.
public final class ManagerRole implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ManagerRole.class.getName());

    private static final Duration ELECTION_WAIT = Duration.ofMillis(1500);
    private static final Duration DEMOTION_POLL_INTERVAL = Duration.ofMillis(50);

    private final Id<Node> self;
    private final ClusterState state = new ClusterState();
    private final ManagerRuntime runtime;
    private final ManagerLinks links;
    private final RootCaCache root = new RootCaCache(state);
    private final Generations generations;
    private final LinkServer server;
    private final HostLiveness liveness;
    private final LeaderRequests requests;
    private final CertificateIssuer issuer;
    private final ChangeSignal leadership = new ChangeSignal();
    private final List<Runnable> leaderListeners = new CopyOnWriteArrayList<>();
    /// Why this manager has closed its log and changes nothing; its owner restarts it later.
    private volatile Optional<Halt> halt = Optional.empty();
    private volatile boolean isDismissed;
    private volatile UnaryOperator<byte[]> healthResponder = _ -> new byte[1];

    /// Empty until the log's member is created; events that come earlier are handled afterwards.
    private final AtomicReference<Optional<Consensus>> member = new AtomicReference<>(Optional.empty());

    private final List<Runnable> earlyEvents = new ArrayList<>();

    /// How this manager's membership in the log begins.
    public sealed interface StartMode {
        /// @param generation the generation of the new log
        record Bootstrap(long generation) implements StartMode {
            public Bootstrap() {
                this(1);
            }
        }

        record Restart() implements StartMode {}

        record Join(JoiningInformation introduction) implements StartMode {}
    }

    /// Callbacks for the ways in which this role can end by itself.
    ///
    /// @param halted the disk is full: the manager answers, but changes nothing; must not block
    /// @param removed the other managers have removed this one
    /// @param leftOut receives the generation in which the swarm was recreated without this manager; must not
    ///   block
    /// @param broken receives the reason why this manager cannot continue; the process then ends
    public record ExitCallbacks(Runnable halted, Runnable removed, LongConsumer leftOut, Consumer<String> broken) {}

    public ManagerRole(
            ConsensusSettings settings, Identity identity, StartMode startMode, ManagerLinks links, ExitCallbacks callbacks)
            throws IOException {
        self = new Id<>(settings.nodeId());
        this.links = links;
        runtime = new ManagerRuntime(self, state, new LocalLog(), callbacks.broken());
        requests = new LeaderRequests(this, runtime, links, leadership);
        generations = new Generations(
                identity, root::currentCa, () -> root.generationSigner(identity.credentials().roots()), callbacks.leftOut());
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
            case StartMode.Bootstrap(long generation) -> onLogOpened(Consensus.bootstrap(settings, hosted, port, generation));
            case StartMode.Restart _ -> restart(settings, hosted, port);
            case StartMode.Join(JoiningInformation introduction) ->
                onLogOpened(Consensus.join(settings, introduction, hosted, port));
        }
    }

    private void restart(ConsensusSettings settings, StateAndListener hosted, SecurePort port) throws IOException {
        try {
            onLogOpened(Consensus.restart(settings, hosted, port));
        } catch (IOException failed) {
            halt = Optional.of(Halt.atStart(failed));
        }
    }

    private synchronized void onLogOpened(Consensus consensus) {
        server.serve(consensus);
        member.set(Optional.of(consensus));
        earlyEvents.forEach(Runnable::run);
        earlyEvents.clear();
        leadership.signal();
    }

    private synchronized void runWhenLogOpen(Runnable action) {
        if (member.get().isPresent()) {
            action.run();
        } else {
            earlyEvents.add(action);
        }
    }

    private void applyRetention(View before, View after) {
        Optional<Cluster.Raft> desired =
                after.cluster().map(cluster -> cluster.spec().raft());
        if (!desired.equals(before.cluster().map(cluster -> cluster.spec().raft()))) {
            desired.map(ManagerRole::retention)
                    .ifPresent(rules -> runWhenLogOpen(() -> consensus().setRetention(rules)));
        }
    }

    /// Zero means "not set", as in Docker; the API's numbers are unsigned.
    private static Retention retention(Cluster.Raft desired) {
        return new Retention(
                orDefault(desired.snapshotInterval(), Retention.DEFAULT.snapshotEntries()),
                Math.max(0, desired.keepOldSnapshots().orElse(Retention.DEFAULT.oldSnapshots())),
                orDefault(desired.logEntriesForSlowFollowers(), Retention.DEFAULT.entriesForSlowFollowers()));
    }

    private static long orDefault(long desired, long otherwise) {
        return desired == 0 ? otherwise : desired < 0 ? Long.MAX_VALUE : desired;
    }

    /// This manager's present copy of the state.
    public View view() {
        return state.view();
    }

    /// This manager's state if it leads and has committed a change a moment ago.
    public Optional<View> viewOfBusyLeader() {
        return runtime.hasJustCommitted() ? Optional.of(state.view()) : Optional.empty();
    }

    public ClusterState state() {
        return state;
    }

    public Optional<Id<Node>> leader() {
        if (halt.isPresent()) {
            return Optional.empty();
        }
        return runtime.isLeading() ? Optional.of(self) : consensus().leader().map(Id::new);
    }

    public Optional<Halt> halt() {
        return halt;
    }

    /// Why this manager has halted; empty if it has not.
    public Optional<String> haltReason() {
        return halt.map(Halt::reason);
    }

    /// What the log's member does at this moment.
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

    /// The address of another manager that leads; empty while this one is about to lead.
    public Optional<String> leaderAddress() {
        return member.get()
                .filter(made -> made.leader().filter(self.value()::equals).isEmpty())
                .flatMap(Consensus::leaderAddress);
    }

    /// Registers a callback for when the leader may have changed; it must not block.
    public void onLeaderChange(Runnable callback) {
        leaderListeners.add(callback);
    }

    private void notifyLeaderListeners() {
        leadership.signal();
        leaderListeners.forEach(Runnable::run);
    }

    /// Returns the CPU time that the manager's actor took for each event.
    public Histogram turnCpuTimes() {
        return runtime.turnCpuTimes();
    }

    /// How long it took to commit changes while this manager led.
    public Histogram commitLatencies() {
        return runtime.commitLatencies();
    }

    /// The open session of a node with this manager; nodes have sessions only with the leader.
    public Optional<NodeSession> sessionOf(Id<Node> node) {
        return runtime.sessionOf(node);
    }

    /// Tells the other managers this manager's address, in the background. When all managers start together, votes
    /// go first: a connection costs more than a vote.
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

    public Consensus consensus() {
        return member.get().orElseThrow(() -> new IllegalStateException("this manager has not opened its log yet"));
    }

    /// Waits until this manager's view contains all changes that the leader acknowledged before the call.
    ///
    /// @return false if no leader answers: this manager's state may then be old
    public boolean catchUp(Duration timeout) throws InterruptedException {
        return requests.catchUp(Deadline.after(timeout));
    }

    /// Has the leader carry out a command, and waits until this node's view contains the result.
    public Response submit(Command command, Duration timeout) throws InterruptedException {
        Optional<Response> refusal =
                UserCertificates.validateService(command, state.view()).or(() -> ProviderCredentials.validateSettings(command, state.view()));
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

    /// Whoever has demoted a node may switch it off next. If it still had a vote, the other one of two managers
    /// would be left without a majority. A removed member gets no more entries, so its node tells it.
    private boolean awaitDemotion(Id<Node> node, Deadline end) throws InterruptedException {
        while (!state.await(
                view -> !ManagerRuntime.isLeaving(node, view) || (node.equals(self) && isDismissed), DEMOTION_POLL_INTERVAL)) {
            if (end.isOver()) {
                return false;
            }
        }
        return true;
    }

    /// Sets who answers [#queryLeaderHealth] while this manager leads.
    public void setHealthResponder(UnaryOperator<byte[]> health) {
        healthResponder = health;
    }

    /// Asks the leader about the swarm's health, past its actor.
    ///
    /// @return empty if no leader was found in time
    public Optional<byte[]> queryLeaderHealth(byte[] request, Duration timeout) throws IOException, InterruptedException {
        return requests.queryHealth(request, healthResponder, Deadline.after(timeout));
    }

    /// Only the leader has measured anything.
    public Optional<ScaleStatus> scaling(Id<Service> id) {
        return view().services().find(id).flatMap(service -> ScaleStatus.of(service, runtime.loadOf(id), observe()));
    }

    public Observation observe() {
        return runtime.observe();
    }

    /// The term in which this manager leads; 0 if it does not.
    public long term() {
        return member.get().filter(consensus -> !consensus.isClosed()).isPresent() ? runtime.term() : 0;
    }

    /// Closes a member whose vote no longer counts.
    public void dismiss() {
        isDismissed = true;
        close();
    }

    /// Has the leader relay a node's stream to this manager.
    ///
    /// @return the reason if it refuses; empty if it relays the stream
    Optional<String> relay(StreamRelays.RelayRequest order, Duration timeout) throws IOException, InterruptedException {
        return requests.relay(order, Deadline.after(timeout));
    }

    /// Checks that this manager leads and that its view contains all changes acknowledged before the call.
    boolean confirmLeadership(Duration timeout) throws InterruptedException {
        return runtime.isLeading() && consensus().readBarrier(timeout);
    }

    /// Transfers the leadership to another manager, if this one leads and there is another.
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

    /// Waits until this node leads.
    public boolean awaitLeadership(Duration timeout) throws InterruptedException {
        return await(runtime::isLeading, timeout);
    }

    /// Writes a whole state into a new log. Close this role afterwards: its leader knows only the empty state.
    public void writeRestoredState(View saved, Duration timeout) throws IOException, InterruptedException {
        if (!awaitLeadership(timeout)) {
            throw new IOException("this manager did not become the leader of a new log; see the daemon's log");
        }
        byte[] whole = Snapshot.write(saved);
        for (int from = 0; from < whole.length; from += ClusterState.PART_BYTES) {
            Submission outcome = consensus().submit(runtime.term(), ClusterState.partOf(whole, from));
            if (!(outcome instanceof Submission.Committed)) {
                throw new IOException("could not write the state into the log: " + outcome);
            }
        }
    }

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

    private final class IssuersLog implements CertificateIssuer.Log {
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

    private final class RaftListener implements ConsensusListener {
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

        /// Reported in addition to gained and lost, which alone decide whether this manager leads.
        @Override
        public void onLeaderChanged(Optional<String> nodeId) {
            LOG.log(INFO, () -> "new leader node=" + nodeId.orElse("none"));
            // Requests that wait for a former leader's answer end now.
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
