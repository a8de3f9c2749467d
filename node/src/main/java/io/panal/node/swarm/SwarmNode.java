package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.link.ByteStream;
import io.panal.containers.fence.TaskFences;
import io.panal.containers.lifecycle.ContainerEvent;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.Upward;
import io.panal.core.api.KeyMaker;
import io.panal.core.api.SwarmStanding;
import io.panal.core.codec.Codec;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.member.MembershipAction;
import io.panal.core.member.NodeFacts;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Deadline;
import io.panal.network.dataplane.NodeListeners;
import io.panal.network.local.SwarmAttachments;
import io.panal.node.host.EventFeed;
import io.panal.manager.runtime.HealthLink;
import io.panal.manager.runtime.ManagerRole;
import io.panal.manager.runtime.SwarmKeys;
import io.panal.node.sharing.SharedImages;
import io.panal.node.swarm.SwarmMembership.State;
import io.panal.node.work.TaskDirectories;
import io.panal.node.work.TaskExecutor;
import io.panal.volumes.keeper.VolumeInquiries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// This node in the swarm: joins, leaves, and serves as worker or manager.
public final class SwarmNode implements Swarm, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SwarmNode.class.getName());
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);
    /// For the other nodes to stop sending new connections to this one's tasks.
    private static final Duration WITHDRAWAL_DELAY = Duration.ofSeconds(1);
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(1);
    /// A node with fenced tasks waits for an election too: if its stop stays unknown, a failover discards writes.
    private static final Duration FENCED_STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(20);

    private final SwarmMembership membership;
    private final CountDownLatch restored = new CountDownLatch(1);

    /// What the host provides for the node's membership.
    ///
    /// @param data the daemon's own directory
    /// @param options reads the daemon's present settings
    /// @param work creates the part that runs tasks; it reports to the given consumer
    /// @param streams answers managers' streams to this node
    /// @param attachments attachments of this host's own containers to the swarm's networks
    /// @param images images that nodes fetch from each other
    /// @param listeners opens the manager's port in the firewall
    /// @param cleanup removes everything of the swarm from this host after the node left it
    /// @param onFatalError ends the process
    public record Host(
            Path data,
            Path run,
            String engineVersion,
            Supplier<NodeOptions> options,
            BiFunction<TaskDirectories, Consumer<AgentEvent>, TaskExecutor> work,
            WorkerRole.StreamHandler streams,
            SwarmAttachments attachments,
            SharedImages images,
            NodeListeners listeners,
            EventFeed events,
            HealthLink health,
            Cleanup cleanup,
            Consumer<String> onFatalError) {}

    /// Removes from the host what belonged to the former swarm; safe to repeat.
    @FunctionalInterface
    public interface Cleanup {
        void removeAll() throws IOException;
    }

    public SwarmNode(Host host) {
        membership = new SwarmMembership(host);
    }

    /// Restores the membership of before a restart, if there was one.
    ///
    /// The socket already answers by then; requests that need the swarm wait until this has ended.
    public void restore() throws IOException {
        try {
            membership.runOnActor(membership::load);
            awaitStart();
        } catch (InterruptedException _) {
            throw Interrupts.failure("context canceled");
        } finally {
            restored.countDown();
            membership.host().attachments().onStartupComplete();
        }
    }

    /// Waits until the log is open and the agent runs.
    private void awaitStart() throws InterruptedException {
        boolean _ = membership.await(
                status -> !(status.next() instanceof MembershipAction.Step) && status.next() != MembershipAction.Wait.IDENTITY,
                RESTORE_TIMEOUT);
    }

    /// Tells the managers about changed settings.
    public void updateDescription() throws IOException {
        runWhenRestored(() -> membership.runOnActor(() -> {
            if (membership.activeMembership().isPresent()) {
                membership.activeMembership().get().refreshDescription();
            }
        }));
    }

    private void runWhenRestored(SwarmMembership.BlockingAction request) throws IOException {
        awaitRestored();
        Interrupts.runOrFail(request::run, "context canceled");
    }

    private void awaitRestored() {
        try {
            if (!restored.await(RESTORE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.log(WARNING, "responded to a request before the swarm was restored");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public KeyMaker keys() {
        return new SwarmKeys(() -> membership.activeMembership().map(ActiveMembership::identity));
    }

    @Override
    public SwarmStanding standing() {
        awaitRestored();
        return switch (membership.state()) {
            case State.Outside _, State.Joining _ -> new SwarmStanding.Outside();
            case State.Locked _ -> new SwarmStanding.Locked();
            case State.Unusable(String reason) -> new SwarmStanding.Unusable(reason);
            case State.Inside(ActiveMembership now) ->
                now.manager()
                        .<SwarmStanding>map(manager -> new SwarmStanding.Manager(now.nodeId(), manager.leader()))
                        .orElseGet(SwarmStanding.Worker::new);
        };
    }

    @Override
    public Optional<String> waitReason() {
        return problem().or(() -> MembershipInfo.describeRoleChange(membership.status()));
    }

    /// As [#waitReason], without a change that goes as it should.
    public Optional<String> problem() {
        return Optional.of(membership.status().problem()).filter(text -> !text.isEmpty());
    }

    /// The state of this node's session with the leader.
    public NodeFacts.Session session() {
        NodeFacts.Session without = restored.getCount() > 0 ? NodeFacts.Session.SEEKING : NodeFacts.Session.STOPPED;
        return membership.activeMembership().map(active -> active.contactState().session()).orElse(without);
    }

    /// Tells the leader if this host's conditions have changed.
    public void reportConditions() {
        membership.activeMembership().ifPresent(now -> now.agent().report());
    }

    /// @return empty on a worker and outside a swarm
    public Optional<ManagerRole> manager() {
        return membership.activeMembership().flatMap(ActiveMembership::manager);
    }

    public Optional<Id<Node>> nodeId() {
        return membership.activeMembership().map(ActiveMembership::nodeId);
    }

    /// Handles an event of a container of this host.
    public void handleEvent(ContainerEvent event) {
        membership.activeMembership().ifPresent(now -> now.agent().work().handleEvent(event));
    }

    @Override
    public Membership membership() {
        return restored.getCount() > 0
                ? membership
                        .files()
                        .tryLoadDetails()
                        .map(saved -> MembershipInfo.of(saved, "active"))
                        .orElseGet(Membership::none)
                : MembershipInfo.of(membership);
    }

    @Override
    public Optional<String> portProblem() {
        return membership.host().images().problem();
    }

    @Override
    public View view() throws IOException {
        ManagerRole manager = requireManager();
        try {
            if (!manager.catchUp(READ_TIMEOUT)) {
                throw new HttpRefusal(500, manager.haltReason().orElse(Responses.NO_LEADER.why()));
            }
            return manager.view();
        } catch (InterruptedException _) {
            throw Interrupts.failure("context canceled");
        }
    }

    @Override
    public Optional<View> viewOfBusyLeader() {
        return manager().flatMap(ManagerRole::viewOfBusyLeader);
    }

    @Override
    public Optional<View> localView() {
        return manager().map(ManagerRole::view);
    }

    @Override
    public Optional<Metrics> metrics() {
        return membership.activeMembership().map(now -> {
            Credentials credentials = now.identity().credentials();
            return new Metrics(
                    now.details().clusterId(),
                    credentials.certificate().getNotAfter().toInstant(),
                    credentials.roots().getFirst().getNotAfter().toInstant(),
                    now.manager().map(ManagerRole::commitLatencies),
                    now.manager().map(ManagerRole::turnCpuTimes),
                    now.manager().map(ManagerRole::observe));
        });
    }

    @Override
    public Response submit(Command command) throws IOException {
        return Interrupts.callOrFail(() -> requireManager().submit(command, WRITE_TIMEOUT), "context canceled");
    }

    private ManagerRole requireManager() throws HttpRefusal {
        awaitRestored();
        return manager()
                .orElseThrow(() -> new HttpRefusal(503, standing().refusal().orElse("This node is not a manager.")));
    }

    @Override
    public void unlock(String key) throws IOException {
        awaitRestored();
        if (!(membership.state() instanceof State.Locked)) {
            throw standing()
                    .refusal()
                    .map(reason -> new HttpRefusal(503, reason))
                    .orElseGet(() -> new HttpRefusal(409, "swarm is not locked"));
        }
        EncryptionKey unlockKey =
                EncryptionKey.ofUnlockKey(key).orElseThrow(() -> new HttpRefusal(400, "invalid key string"));
        runWhenRestored(() -> membership.runOnActor(() -> {
            if (!membership.files().certificates().unlock(unlockKey)) {
                throw new HttpRefusal(401, "swarm could not be unlocked: invalid key provided");
            }
            if (membership.state() instanceof State.Locked) {
                membership.load();
            }
        }));
        runWhenRestored(this::awaitStart);
        LOG.log(INFO, "swarm unlocked");
    }

    /// Tells the swarm that this host shuts down with its containers, so that it replaces the tasks without
    /// waiting for a timeout.
    public void announceShutdown() {
        membership.activeMembership().filter(now -> !isSoleManager(now)).ifPresent(now -> {
            try {
                if (!now.agent()
                        .announceDeparture(
                                new Upward.Parting(),
                                now.agent().work().fences().hasLeases() ? FENCED_STOP_TIMEOUT : SHUTDOWN_TIMEOUT)) {
                    LOG.log(
                            WARNING,
                            "could not notify the swarm of shutdown; this node will be marked down by timeout");
                }
                Thread.sleep(WITHDRAWAL_DELAY);
                now.manager().ifPresent(ManagerRole::transferLeadership);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /// Tells the swarm that the daemon restarts, as for an upgrade, and that its containers continue to run.
    ///
    /// @param isFailure whether the daemon cannot continue; its fenced tasks then get no extended lease
    public void announceRestart(boolean isFailure) {
        membership.activeMembership().filter(now -> !isSoleManager(now)).ifPresent(now -> {
            TaskFences fences = now.agent().work().fences();
            Deadline end = Deadline.after(fences.hasLeases() && !isFailure ? FENCED_STOP_TIMEOUT : RESTART_TIMEOUT);
            try {
                if (!now.agent().announceDeparture(new Upward.Pausing(isFailure), end.remaining())) {
                    LOG.log(INFO, "could not notify the leader that this daemon stops");
                }
                if (!isFailure && !fences.extendForStop(end)) {
                    LOG.log(
                            WARNING,
                            "no leader has extended the leases; fenced tasks stop unless the daemon is back in 25 s");
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /// No other node could take the tasks: they would be replaced when this node returns.
    private static boolean isSoleManager(ActiveMembership now) {
        return now.manager()
                .filter(manager -> manager.haltReason().isEmpty()
                        && manager.consensus().members().size() <= 1)
                .isPresent();
    }

    @Override
    public String init(Init order) throws IOException {
        runWhenRestored(() -> new SwarmInitialization(membership).initialize(order));
        return membership().nodeId();
    }

    @Override
    public String restore(Addresses addresses, boolean force, View saved) throws IOException {
        runWhenRestored(() -> new SwarmInitialization(membership)
                .becomeSoleManager(() -> new SwarmRestoration(membership, saved).begin(addresses, force)));
        return membership().nodeId();
    }

    @Override
    public void join(Join order) throws IOException {
        runWhenRestored(new SwarmJoin(membership, order)::run);
    }

    @Override
    public VolumeInquiries.Response queryVolume(Id<Node> node, VolumeInquiries.Question question)
            throws IOException, InterruptedException {
        try (ByteStream stream = openStream(node, VolumeInquiries.KIND, Codec.BINARY.write(question))) {
            return NodeResponses.receive(stream, VolumeInquiries.Response.class);
        }
    }

    /// Opens a stream from this manager to a node of the swarm.
    ByteStream openStream(Id<Node> node, String kind, byte[] request) throws IOException, InterruptedException {
        ManagerRole manager = requireManager();
        ActiveMembership now = membership.activeMembership().orElseThrow(() -> new IOException("this node has left the swarm"));
        return now.openStream(manager, node, kind, request);
    }

    @Override
    public void leave(boolean force) throws IOException {
        runWhenRestored(new SwarmLeave(membership, force)::run);
    }

    @Override
    public void close() {
        membership.close();
    }
}
