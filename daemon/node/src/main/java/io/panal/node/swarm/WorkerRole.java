package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.codec.Codec;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.consensus.actor.ActorLoop;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.link.ByteStream;
import io.panal.consensus.link.NodeLink;
import io.panal.consensus.link.NodeServices;
import io.panal.core.agent.Agent;
import io.panal.core.agent.AgentEffect;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.Downward;
import io.panal.core.agent.HostChecklist;
import io.panal.core.agent.LastOrders;
import io.panal.core.agent.Report;
import io.panal.core.agent.Upward;
import io.panal.core.member.NodeFacts;
import io.panal.core.sharing.LeaderImageMessage;
import io.panal.kernel.system.LastingThreads;
import io.panal.manager.runtime.HealthLink;
import io.panal.manager.runtime.Ids;
import io.panal.manager.runtime.ManagerRuntime;
import io.panal.network.local.SwarmAttachments;
import io.panal.node.sharing.SharedImages;
import io.panal.node.work.TaskDirectories;
import io.panal.node.work.TaskExecutor;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Runs this node as a worker: the agent, the execution of tasks on the host, and the session with the leader.
public final class WorkerRole implements NodeServices, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(WorkerRole.class.getName());
    /// The heartbeat interval until the leader sends the swarm's setting.
    private static final Duration INITIAL_HEARTBEAT_PERIOD = Duration.ofSeconds(5);

    /// Records the state of the session with the leader.
    private final LeaderContact contact;
    /// Supplies this node's health conditions for reports to the leader.
    private final HealthLink health;
    /// Obtains overlay addresses from the leader for standalone containers.
    private final SwarmAttachments attachments;
    /// Exchanges image blobs with other nodes.
    private final SharedImages images;
    /// This node's certificate and key for mutual TLS.
    private final Identity identity;
    /// Handles the streams that managers open to this node, such as log requests.
    private final StreamHandler streams;
    /// Runs the agent, the state machine that reconciles this node's tasks.
    private final ActorLoop<AgentEvent, AgentEffect> loop;
    /// Executes the agent's decisions, such as pulling images and starting containers.
    private final TaskExecutor work;
    /// The connection to the leader, with automatic reconnects.
    private final NodeLink link;
    /// Opens when the leader acknowledges that this node leaves, shuts down or restarts.
    private final CountDownLatch departureConfirmed = new CountDownLatch(1);
    /// The queue of messages to the leader.
    private final Outbox outgoing = new Outbox(() -> reconnect("the leader does not read this node's messages"));
    /// The thread that sends the outbox to the leader. A platform thread, because heartbeats and lease requests
    /// must not wait for a carrier thread behind the work for tasks.
    private final Thread sender = LastingThreads.platform("agent-sender").unstarted(this::sendMessages);
    private final ScheduledExecutorService heartbeats = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("heartbeats").daemon().factory());
    /// The orders (desired state) last received in the open session. Messages are handled one at a time.
    private LastOrders lastOrders = new LastOrders();

    /// The address of the manager of the current or last session.
    private String manager = "";

    /// The node's current description and status, sent as the first message of each session with the leader.
    private Upward.Hello hello;

    /// The node description and status last sent to the leader, for detecting changes.
    private Upward.Hello sentHello;
    /// The announcement that this node is leaving or stopping. Each new session repeats the announcement, which
    /// may have been queued between two sessions.
    private volatile Optional<Upward> departureNotice = Optional.empty();

    /// Is true if the last orders have this node send through WireGuard.
    private volatile boolean needsWireGuard;

    private volatile Duration heartbeatPeriod = INITIAL_HEARTBEAT_PERIOD;
    private volatile ScheduledFuture<?> nextHeartbeat = heartbeats.schedule(() -> {}, 0, TimeUnit.NANOSECONDS);

    /// Handles the streams that managers open to this node.
    @FunctionalInterface
    public interface StreamHandler {
        /// Serves one stream from a manager, and returns when done.
        ///
        /// @param kind the type of the request, such as `log`
        void onStreamOpened(String kind, byte[] request, ByteStream stream) throws IOException, InterruptedException;
    }

    /// The settings with which a worker connects to the managers.
    ///
    /// @param managers the source of the currently known managers, as `host:port`
    /// @param dialAddress the mapping from a manager's advertised address to the address to dial
    record Connection(
            Identity identity,
            LeaderContact contact,
            Supplier<List<String>> managers,
            UnaryOperator<String> dialAddress) {}

    WorkerRole(SwarmNode.Host host, Upward.Hello hello, Connection connection, StreamHandler streams) {
        this.hello = hello;
        this.sentHello = hello;
        this.health = host.health();
        this.contact = connection.contact();
        this.attachments = host.attachments();
        this.images = host.images();
        this.identity = connection.identity();
        this.streams = streams;
        ActorLoop.ClockEvents<AgentEvent> timekeeping =
                new ActorLoop.ClockEvents<>(AgentEvent.Woken::new, AgentEvent.ClockJumped::new);
        this.loop = new ActorLoop<>("agent", new Agent(), timekeeping, this::perform, host.onFatalError());
        var here = new TaskDirectories(
                new Id<>(identity.name().nodeId()), () -> currentHello().description(), host.run());
        this.work = host.work().apply(here, loop::post);
        this.link = new NodeLink(identity, connection.managers(), connection.dialAddress(), this);
        link.setBackoffMax(contact.snapshot().backoffMax());
    }

    /// Reports the containers that already run on the host to the agent, starts the worker's threads, and connects
    /// to a manager.
    void start() throws IOException {
        work.reportExistingTasks();
        attachments.onSwarmJoined(new SwarmAttachments.Leader() {
            @Override
            public Id<Guest> newId() {
                return new Id<>(Ids.generate());
            }

            @Override
            public void send(Upward message) {
                outgoing.add(message);
            }
        });
        images.onSwarmEntered(identity, word -> outgoing.add(new Upward.OfImages(word)));
        work.volumes().start(reports -> outgoing.add(new Upward.OfVolumes(reports)));
        work.loadReporter().start(report -> outgoing.add(new Upward.OfLoad(report)));
        work.fences().sendRequestsTo(request -> outgoing.add(new Upward.OfLeases(request)));
        work.requirements().start(this::report);
        // The first greeting must already say that results are to come.
        report();
        var _ = loop.start();
        sender.start();
        contact.onConnecting();
        link.start();
    }

    /// Retries the connection to the managers, because the leader may have changed.
    void connectAgain() {
        link.skipBackoff();
    }

    /// Drops the session with the leader, and connects again.
    private void reconnect(String reason) {
        link.reconnect(reason);
    }

    /// Returns the reason why the last connection to a manager failed.
    String lastFailure() {
        return link.lastFailure();
    }

    /// Returns the node description and status with which a session with the leader begins.
    private synchronized Upward.Hello currentHello() {
        return hello;
    }

    /// Keeps the leader informed about this node's description, address and health report. A changed report is
    /// sent over the open session. A changed description or address causes a reconnect, because both are fixed for
    /// a session.
    synchronized void updateHello(Upward.Hello base) {
        Membership.Report report = base.report()
                .orElseThrow()
                .withConditions(health.conditions())
                .withAddresses(health.addresses())
                .withHostChecks(work.requirements().results());
        var next = new Upward.Hello(base.description(), base.address(), withWireGuard(report));
        hello = next;
        LeaderContact.ContactState contactState = contact.snapshot();
        if (next.equals(sentHello) || contactState.session() != NodeFacts.Session.OPEN || departureNotice.isPresent()) {
            return;
        }
        if (!next.description().equals(sentHello.description())
                || !next.address().equals(sentHello.address())) {
            reconnect("this node has changed");
        } else {
            outgoing.add(new Upward.OfMembership(next.report().orElseThrow()));
        }
        sentHello = next;
    }

    private Membership.Report withWireGuard(Membership.Report report) {
        try {
            return report.withWireGuard(work.handshakes().report());
        } catch (IOException failed) {
            LOG.log(WARNING, () -> "this node has no WireGuard key reason=" + failed);
            return report;
        }
    }

    /// Waits for the first handshake of a node that has just joined, if the swarm sends through WireGuard.
    ///
    /// @return the cause and its remedy if there is none in time
    Optional<String> awaitHandshake(Duration timeout) throws IOException, InterruptedException {
        return needsWireGuard ? work.handshakes().awaitFirst(timeout) : Optional.empty();
    }

    /// Sends the node's current health conditions and check results to the leader, if changed.
    synchronized void report() {
        updateHello(hello);
    }

    /// Returns the component that runs this node's tasks.
    public TaskExecutor work() {
        return work;
    }

    @Override
    public synchronized void onConnected(String manager) {
        this.manager = manager;
        sentHello = hello;
        LOG.log(INFO, () -> "manager found address=" + manager);
        outgoing.beginSession(hello);
        departureNotice.ifPresent(outgoing::add);
    }

    @Override
    public void onRemoved() {
        health.onNodeRemoved();
        loop.post(new AgentEvent.Dismissed());
    }

    @Override
    public void onDisconnected(String reason) {
        LOG.log(INFO, () -> "session with the manager ended reason=" + reason);
        nextHeartbeat.cancel(false);
        contact.onConnecting();
        attachments.onSessionClosed();
        images.onSessionClosed();
    }

    @Override
    public void onMessage(byte[] message) {
        switch (Codec.BINARY.read(message, Downward.class)) {
            case Downward.Welcome(String session) -> {
                lastOrders = new LastOrders();
                loop.post(new AgentEvent.SessionOpened(session));
                scheduleHeartbeats();
                attachments.onSessionOpened();
                images.onSessionOpened();
                work.volumes().onSessionOpened();
            }
            case Downward.Orders whole -> applyOrders(whole.session(), lastOrders.decode(whole), message.length);
            case Downward.Changes changes -> applyOrders(changes.session(), lastOrders.decode(changes), message.length);
            case Downward.Hosted hosted -> attachments.onResponse(hosted);
            case Downward.OfImages(LeaderImageMessage imageMessage) -> images.onLeaderMessage(imageMessage);
            case Downward.Surroundings surroundings -> health.onSurroundingsChanged(surroundings);
            case Downward.OfLeases(var grant) -> work.fences().onLeaseGranted(grant);
            case Downward.Taken taken -> contact.onIdentityTaken(taken);
            case Downward.Released _ -> departureConfirmed.countDown();
        }
    }

    /// Passes the desired state from the leader to the agent and the node's other components.
    ///
    /// @param bytes the message size, charged to the agent's queue
    private void applyOrders(String session, Assignments assignments, int bytes) {
        if (!assignments.heartbeat().equals(heartbeatPeriod)) {
            heartbeatPeriod = assignments.heartbeat();
            scheduleHeartbeats();
        }

        link.setBackoffMax(assignments.backoffMax());
        needsWireGuard = assignments.network().wireGuard().stage().isSending();
        attachments.onOrders(assignments.network());
        work.volumes().onOrders(assignments.volumes());
        work.fences().onOrders(assignments.tasks());
        work.inheritance().onOrders(assignments);
        work.loadReporter().onOrders(assignments);
        work.requirements().onOrders(assignments.checklist().orElse(HostChecklist.NONE));
        work.keptLogs().updateRetention(assignments.logs());
        try {
            if (loop.offer(new AgentEvent.Ordered(session, assignments), bytes, ManagerRuntime.MAILBOX_TIMEOUT)) {
                contact.onOrdersReceived(manager, assignments);
            } else {
                reconnect("this node does not keep up with its orders");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void onStreamOpened(String kind, byte[] request, ByteStream stream) {
        try {
            streams.onStreamOpened(kind, request, stream);
        } catch (IOException failed) {
            stream.abort(String.valueOf(failed.getMessage()));
        } catch (InterruptedException _) {
            stream.abort("the node was interrupted");
            Thread.currentThread().interrupt();
        }
    }

    private void scheduleHeartbeats() {
        nextHeartbeat.cancel(false);
        nextHeartbeat = heartbeats.scheduleAtFixedRate(
                LastingThreads.withFatalErrorHandling(() -> {
                    outgoing.add(new Upward.Heartbeat(Optional.of(Instant.now())));
                    report();
                }),
                heartbeatPeriod.toMillis(),
                heartbeatPeriod.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /// Sends queued messages to the leader until interrupted. Messages are dropped while no session is open,
    /// because each new session begins with the full state.
    private void sendMessages() {
        try {
            while (true) {
                boolean _ = link.send(outgoing.take());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Executes a decision of the agent: sends a message to the leader, or starts a task or network operation.
    private void perform(AgentEffect effect) {
        switch (effect) {
            case AgentEffect.SendReports(String _, List<Report> reports) -> outgoing.add(new Upward.Reports(reports));
            case AgentEffect.Acknowledge(String _, long generation) -> outgoing.add(new Upward.Connected(generation));
            case AgentEffect.Connect _,
                    AgentEffect.Prepare _,
                    AgentEffect.Pull _,
                    AgentEffect.Probe _,
                    AgentEffect.Start _,
                    AgentEffect.Abandon _,
                    AgentEffect.Stop _,
                    AgentEffect.Remove _ -> work.perform(effect);
        }
    }

    /// Notifies the leader that this node is leaving, shutting down or restarting.
    ///
    /// @return whether the leader has confirmed in time
    boolean announceDeparture(Upward notice, Duration timeout) throws InterruptedException {
        departureNotice = Optional.of(notice);
        outgoing.add(notice);
        return departureConfirmed.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Stops the agent and closes the session. The containers on the host keep running.
    @Override
    public void close() {
        attachments.onSwarmLeft();
        health.onSurroundingsChanged(Downward.Surroundings.NONE);
        images.close();
        heartbeats.shutdownNow();
        sender.interrupt();
        link.close();
        loop.close();
        work.close();
    }
}
