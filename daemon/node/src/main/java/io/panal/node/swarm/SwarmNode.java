package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.link.ByteStream;
import io.panal.containers.fence.TaskFences;
import io.panal.containers.lifecycle.ContainerEvent;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.Upward;
import io.panal.core.engine.KeyMaker;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.manager.mounts.DataProbe;
import io.panal.core.member.MembershipAction;
import io.panal.core.member.NodeFacts;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Deadline;
import io.panal.manager.runtime.HealthLink;
import io.panal.manager.runtime.ManagerRole;
import io.panal.manager.runtime.SwarmKeys;
import io.panal.network.dataplane.NodeListeners;
import io.panal.network.local.SwarmAttachments;
import io.panal.node.host.EventFeed;
import io.panal.node.sharing.SharedImages;
import io.panal.node.swarm.SwarmMembership.State;
import io.panal.node.work.TaskDirectories;
import io.panal.node.work.TaskExecutor;
import io.panal.volumes.keeper.DataProbes;
import io.panal.volumes.keeper.VolumeInquiries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The entry point to this node's swarm membership: joins and leaves a swarm, and runs the worker and manager
/// roles.
public final class SwarmNode implements Swarm, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SwarmNode.class.getName());
    /// The longest wait for the leader to acknowledge this host's shutdown.
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);
    /// The time at shutdown for other nodes to stop sending new connections to this node's tasks.
    private static final Duration WITHDRAWAL_DELAY = Duration.ofSeconds(1);
    /// The longest wait for the leader to acknowledge this daemon's restart.
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(1);
    /// The longest wait for the leader to acknowledge this node's shutdown, if the node has tasks with split-brain
    /// protection (fenced tasks). Such tasks must stop when the node loses the leader.
    ///
    /// The timeout outlasts a leader election, because a failover after an unannounced stop discards writes.
    private static final Duration FENCED_STOP_TIMEOUT = Duration.ofSeconds(10);

    /// The time limit for catching up with the leader before reading the cluster state.
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    /// The time limit for committing a command through Raft.
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);
    /// The longest wait for the stored swarm membership to resume after the daemon starts.
    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(20);

    /// The actor that changes this node's swarm membership.
    private final SwarmMembership membership;
    /// Opens once the stored swarm membership has been resumed at startup.
    private final CountDownLatch restored = new CountDownLatch(1);

    /// The host's services that the node's membership depends on.
    ///
    /// @param data the daemon's data directory
    /// @param options the source of the daemon's current settings
    /// @param work the factory of the task executor, which reports to the given consumer
    /// @param streams the handler of streams that managers open to this node
    /// @param attachments the attachments of standalone containers to swarm networks
    /// @param images the image sharing between nodes
    /// @param listeners the firewall registry that opens the manager's port
    /// @param cleanup the removal of all swarm resources from this host, after the node has left
    /// @param onFatalError the callback that terminates the process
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

    /// Cleans up the host after the node has left a swarm.
    @FunctionalInterface
    public interface Cleanup {
        /// Removes everything from the host that belonged to the previous swarm. Idempotent.
        void removeAll() throws IOException;
    }

    /// Creates a node that is outside any swarm until the stored membership is restored.
    public SwarmNode(Host host) {
        membership = new SwarmMembership(host);
    }

    /// Resumes the stored swarm membership, if any, when the daemon starts.
    ///
    /// The API socket is already open by then; requests that need the swarm wait until this method has returned.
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

    /// Waits at most 20 s until the Raft log is open and the agent is running.
    private void awaitStart() throws InterruptedException {
        boolean _ = membership.await(
                status -> !(status.next() instanceof MembershipAction.Step)
                        && status.next() != MembershipAction.Wait.IDENTITY,
                RESTORE_TIMEOUT);
    }

    /// Rebuilds the node's description after the daemon's settings have changed, so that the managers receive the
    /// change.
    public void updateDescription() throws IOException {
        runWhenRestored(() -> membership.runOnActor(() -> {
            if (membership.activeMembership().isPresent()) {
                membership.activeMembership().get().refreshDescription();
            }
        }));
    }

    /// Runs an action after the stored swarm membership has been resumed at startup.
    private void runWhenRestored(SwarmMembership.BlockingAction request) throws IOException {
        awaitRestored();
        Interrupts.runOrFail(request::run, "context canceled");
    }

    /// Waits up to 20 s until the stored swarm membership has been resumed at startup.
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

    /// Returns the message of a problem that keeps this node from the desired role or from the leader. Unlike
    /// [#waitReason], ignores a role change that is progressing normally.
    public Optional<String> problem() {
        return Optional.of(membership.status().problem()).filter(text -> !text.isEmpty());
    }

    /// Returns the state of this node's session with the leader.
    public NodeFacts.Session session() {
        NodeFacts.Session without = restored.getCount() > 0 ? NodeFacts.Session.SEEKING : NodeFacts.Session.STOPPED;
        return membership
                .activeMembership()
                .map(active -> active.contactState().session())
                .orElse(without);
    }

    /// Sends this host's health conditions to the leader, if the conditions have changed.
    public void reportConditions() {
        membership.activeMembership().ifPresent(now -> now.agent().report());
    }

    /// Returns this node's manager role; empty on a worker and outside a swarm.
    public Optional<ManagerRole> manager() {
        return membership.activeMembership().flatMap(ActiveMembership::manager);
    }

    /// Returns this node's ID; empty unless the node is an active member of a swarm.
    public Optional<Id<Node>> nodeId() {
        return membership.activeMembership().map(ActiveMembership::nodeId);
    }

    /// Passes an event of a local container to the task executor. Does nothing outside a swarm.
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
        Optional<ActiveMembership> node = membership.activeMembership();
        if (node.isPresent()
                && node.get().manager().isEmpty()
                && node.get().archivedLogs().isLocked()) {
            node.get().archivedLogs().unlock(parseUnlockKey(key));
            return;
        }
        if (!(membership.state() instanceof State.Locked)) {
            throw standing()
                    .refusal()
                    .map(reason -> new HttpRefusal(503, reason))
                    .orElseGet(() -> new HttpRefusal(409, "swarm is not locked"));
        }
        EncryptionKey unlockKey = parseUnlockKey(key);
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

    private static EncryptionKey parseUnlockKey(String key) throws HttpRefusal {
        return EncryptionKey.ofUnlockKey(key).orElseThrow(() -> new HttpRefusal(400, "invalid key string"));
    }

    /// Notifies the leader that this host is shutting down with all containers, so that the tasks are replaced
    /// without waiting for a timeout. A leader also transfers the leadership.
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

    /// Notifies the leader that the daemon is restarting, as for an upgrade, and that the containers keep running.
    ///
    /// Also requests more time for fenced tasks, which must stop when the node loses the leader.
    ///
    /// @param isFailure whether the daemon cannot continue; fenced tasks then get no extended lease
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

    /// Returns whether this node is the only manager. A sole manager does not announce a planned stop: no other
    /// node could take over the tasks, and the tasks would just be replaced on this node's return.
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

    @Override
    public List<Volume.Content> probeData(Id<Node> node, List<DataProbe> probes)
            throws IOException, InterruptedException {
        try (ByteStream stream =
                openStream(node, DataProbes.KIND, Codec.BINARY.write(new DataProbes.Request(probes)))) {
            return NodeResponses.receive(stream, DataProbes.Response.class).contents();
        }
    }

    /// Opens a stream from this manager to a node of the swarm.
    ByteStream openStream(Id<Node> node, String kind, byte[] request) throws IOException, InterruptedException {
        ManagerRole manager = requireManager();
        ActiveMembership now =
                membership.activeMembership().orElseThrow(() -> new IOException("this node has left the swarm"));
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
