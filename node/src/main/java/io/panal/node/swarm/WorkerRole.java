package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;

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
import io.panal.core.agent.LastOrders;
import io.panal.core.agent.Report;
import io.panal.core.agent.Upward;
import io.panal.core.codec.Codec;
import io.panal.core.model.Guest;
import io.panal.core.model.Id;
import io.panal.core.sharing.LeaderWord;
import io.panal.network.local.SwarmAttachments;
import io.panal.node.manager.Ids;
import io.panal.node.manager.ManagerRuntime;
import io.panal.node.sharing.SharedImages;
import io.panal.node.work.TaskWork;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// The worker role of this node: its agent, the work on the host, and the link to the leader.
public final class WorkerRole implements NodeServices, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(WorkerRole.class.getName());
    private static final Duration FIRST_PERIOD = Duration.ofSeconds(5);

    private final Supplier<Upward.Hello> hello;
    private final Consumer<Assignments> orders;
    private final SwarmAttachments attachments;
    private final SharedImages images;
    private final Identity identity;
    private final Streams streams;
    private final ActorLoop<AgentEvent, AgentEffect> loop;
    private final TaskWork work;
    private final NodeLink link;
    private final CountDownLatch firstOrders = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private final Outbox outgoing = new Outbox(() -> reconnect("the leader does not read this node's messages"));
    private final Thread sender = Thread.ofVirtual().name("agent-sender").unstarted(this::sendMessages);
    private final ScheduledExecutorService heartbeats = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("heartbeats").daemon().factory());
    /// Orders last received on the open session; messages come one after the other.
    private LastOrders last = new LastOrders();
    /// Why this node goes. Each new session repeats it, because it may have been said between two.
    private volatile Optional<Upward> lastWord = Optional.empty();

    private volatile Duration period = FIRST_PERIOD;
    private volatile ScheduledFuture<?> nextHeartbeat = heartbeats.schedule(() -> {}, 0, TimeUnit.NANOSECONDS);

    /// Answers a stream that a manager opens to this node.
    @FunctionalInterface
    public interface Streams {
        void opened(String kind, byte[] request, ByteStream stream) throws IOException, InterruptedException;
    }

    /// @param work creates the part that runs tasks; it reports to the given consumer
    /// @param attachments attachments of this host's own containers to the swarm's networks
    /// @param images images that nodes fetch from each other
    /// @param orders receives each set of orders, for the managers' addresses and the node's role
    /// @param broken receives the reason why the agent cannot continue
    public record Parts(
            Supplier<Upward.Hello> hello,
            Function<Consumer<AgentEvent>, TaskWork> work,
            SwarmAttachments attachments,
            SharedImages images,
            Consumer<Assignments> orders,
            Streams streams,
            Consumer<String> broken) {}

    /// @param managers presently known managers, host:port
    /// @param dialAddress gives the address at which this node dials a manager
    public WorkerRole(
            Parts parts, Identity identity, Supplier<List<String>> managers, UnaryOperator<String> dialAddress) {
        this.hello = parts.hello();
        this.orders = parts.orders();
        this.attachments = parts.attachments();
        this.images = parts.images();
        this.identity = identity;
        this.streams = parts.streams();
        this.loop = new ActorLoop<>(
                "agent",
                new Agent(),
                new ActorLoop.Timekeeping<>(AgentEvent.Woken::new, AgentEvent.ClockJumped::new),
                this::perform,
                parts.broken());
        this.work = parts.work().apply(loop::tell);
        this.link = new NodeLink(identity, managers, dialAddress, this);
    }

    /// Finds what already runs on the host, then connects to a manager.
    public WorkerRole start() throws IOException {
        work.report();
        attachments.joinedSwarm(new SwarmAttachments.Leader() {
            @Override
            public Id<Guest> newId() {
                return new Id<>(Ids.fresh());
            }

            @Override
            public void send(Upward word) {
                outgoing.add(word);
            }
        });
        images.swarmEntered(identity, word -> outgoing.add(new Upward.OfImages(word)));
        work.volumes().start(reports -> outgoing.add(new Upward.OfVolumes(reports)));
        var _ = loop.start();
        sender.start();
        link.start();
        return this;
    }

    /// Connects again, because another manager may lead now.
    void connectAgain() {
        link.connectAgain();
    }

    /// Opens a new session with a new description of this node.
    void reconnect(String why) {
        link.reconnect(why);
    }

    public TaskWork work() {
        return work;
    }

    @Override
    public void connected(String manager) {
        LOG.log(INFO, () -> "manager found address=" + manager);
        outgoing.begin(hello.get());
        lastWord.ifPresent(outgoing::add);
    }

    @Override
    public void disconnected(String why) {
        LOG.log(INFO, () -> "session with the manager ended reason=" + why);
        nextHeartbeat.cancel(false);
        attachments.sessionClosed();
        images.sessionClosed();
    }

    @Override
    public void message(byte[] message) {
        switch (Codec.BINARY.read(message, Downward.class)) {
            case Downward.Welcome(String session) -> {
                last = new LastOrders();
                loop.tell(new AgentEvent.SessionOpened(session));
                scheduleHeartbeats();
                attachments.sessionOpened();
                images.sessionOpened();
                work.volumes().sessionOpened();
            }
            case Downward.Orders whole -> applyOrders(whole.session(), last.heard(whole), message.length);
            case Downward.Changes news -> applyOrders(news.session(), last.heard(news), message.length);
            case Downward.Hosted hosted -> attachments.answered(hosted);
            case Downward.OfImages(LeaderWord word) -> images.received(word);
            case Downward.Released _ -> released.countDown();
        }
    }

    private void applyOrders(String session, Assignments assignments, int bytes) {
        if (!assignments.heartbeat().equals(period)) {
            period = assignments.heartbeat();
            scheduleHeartbeats();
        }
        orders.accept(assignments);
        attachments.ordered(assignments.network());
        work.volumes().ordered(assignments.volumes());
        try {
            if (loop.offer(new AgentEvent.Ordered(session, assignments), bytes, ManagerRuntime.ROOM_TIMEOUT)) {
                firstOrders.countDown();
            } else {
                reconnect("this node does not keep up with its orders");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void streamOpened(String kind, byte[] request, ByteStream stream) {
        try {
            streams.opened(kind, request, stream);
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
                () -> outgoing.add(new Upward.Heartbeat()),
                period.toMillis(),
                period.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /// Messages are dropped while no session is open: each new session begins with the full state.
    private void sendMessages() {
        try {
            while (true) {
                boolean _ = link.send(outgoing.take());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void perform(AgentEffect effect) {
        switch (effect) {
            case AgentEffect.Tell(String _, List<Report> reports) -> outgoing.add(new Upward.Reports(reports));
            case AgentEffect.Acknowledge(String _, long generation) -> outgoing.add(new Upward.Connected(generation));
            case AgentEffect.Connect _,
                    AgentEffect.Prepare _,
                    AgentEffect.Start _,
                    AgentEffect.Abandon _,
                    AgentEffect.Stop _,
                    AgentEffect.Remove _ -> work.perform(effect);
        }
    }

    /// Waits for the leader's first orders; the cluster's state then shows this node as ready.
    ///
    /// @return whether they came in time
    boolean awaitOrders(Duration timeout) throws InterruptedException {
        return firstOrders.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Announces that this node leaves, and waits until that is committed.
    ///
    /// @return whether it was, in time
    boolean announceLeave(Duration timeout) throws InterruptedException {
        return announce(new Upward.Farewell(), timeout);
    }

    /// Announces that this host shuts down, and waits until that is committed.
    ///
    /// @return whether it was, in time
    boolean announceShutdown(Duration timeout) throws InterruptedException {
        return announce(new Upward.Parting(), timeout);
    }

    /// Announces that the daemon restarts and its containers continue to run.
    ///
    /// @return whether the leader confirmed it in time
    boolean announceRestart(Duration timeout) throws InterruptedException {
        return announce(new Upward.Pausing(), timeout);
    }

    private boolean announce(Upward word, Duration timeout) throws InterruptedException {
        lastWord = Optional.of(word);
        outgoing.add(word);
        return released.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Containers on the host continue to run.
    @Override
    public void close() {
        attachments.leftSwarm();
        images.close();
        heartbeats.shutdownNow();
        sender.interrupt();
        link.close();
        loop.close();
        work.close();
    }
}
