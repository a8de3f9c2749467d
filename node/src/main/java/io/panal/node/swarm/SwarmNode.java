package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.link.ByteStream;
import io.panal.containers.lifecycle.ContainerEvent;
import io.panal.core.agent.AgentEvent;
import io.panal.core.api.KeyMaker;
import io.panal.core.api.Standing;
import io.panal.core.manager.control.Answer;
import io.panal.core.manager.control.Answers;
import io.panal.core.manager.control.Command;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.kernel.time.Deadline;
import io.panal.network.dataplane.NodeListeners;
import io.panal.network.local.SwarmAttachments;
import io.panal.node.host.EventFeed;
import io.panal.node.manager.ManagerRole;
import io.panal.node.manager.SwarmKeys;
import io.panal.node.sharing.SharedImages;
import io.panal.node.work.TaskDirectories;
import io.panal.node.work.TaskWork;
import io.panal.volumes.backup.Backup;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// This node in the swarm: joins, leaves, and serves as worker or manager.
public final class SwarmNode implements Swarm, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SwarmNode.class.getName());
    private static final String LOCKED =
            "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.";
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DEMOTION_NEWS = Duration.ofSeconds(2);
    private static final Duration DEMOTION_LOOK = Duration.ofMillis(50);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(20);

    private final SwarmMembership membership;
    private final SwarmInitialization initialization;
    private final JoinAttempt joinAttempt;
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
    /// @param broken ends the process
    public record Host(
            Path data,
            Path run,
            String engineVersion,
            Supplier<NodeOptions> options,
            BiFunction<TaskDirectories, Consumer<AgentEvent>, TaskWork> work,
            WorkerRole.Streams streams,
            SwarmAttachments attachments,
            SharedImages images,
            NodeListeners listeners,
            EventFeed events,
            Cleanup cleanup,
            Consumer<String> broken) {}

    /// Removes from the host what belonged to the former swarm; safe to repeat.
    @FunctionalInterface
    public interface Cleanup {
        void removeAll() throws IOException;
    }

    public SwarmNode(Host host) {
        membership = new SwarmMembership(host);
        initialization = new SwarmInitialization(membership);
        joinAttempt = new JoinAttempt(membership);
    }

    /// Restores the membership of before a restart, if there was one.
    ///
    /// The socket already answers by then; requests that need the swarm wait until this has ended.
    public void restore() throws IOException {
        try {
            boolean _ = exclusively(() -> {
                membership.restore();
                return true;
            });
        } finally {
            restored.countDown();
            membership.host().attachments().started();
        }
    }

    /// Tells the managers about changed settings, in a new session.
    public void updateDescription() throws IOException {
        Optional<ActiveMembership> inside = membership.inside();
        if (inside.isPresent()) {
            inside.get().updateDescription();
        }
    }

    private void awaitRestored() {
        try {
            if (!restored.await(RESTORE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.log(WARNING, "answered a request before the swarm was restored");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private <T> T exclusively(SwarmMembership.Change<T> change) throws IOException {
        try {
            return membership.exclusively(change);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    @Override
    public KeyMaker keys() {
        return new SwarmKeys(() -> membership.inside().map(ActiveMembership::identity));
    }

    @Override
    public Standing standing() {
        awaitRestored();
        return membership
                .inside()
                .map(SwarmNode::standing)
                .or(() -> membership.locked().map(_ -> new Standing.Locked()))
                .or(() -> membership.unusable().map(Standing.Unusable::new))
                .orElseGet(Standing.Outside::new);
    }

    private static Standing standing(ActiveMembership now) {
        return now.manager()
                .<Standing>map(manager -> new Standing.Manager(now.nodeId(), manager.leader(), manager.reachable()))
                .orElseGet(Standing.Worker::new);
    }

    /// @return empty on a worker and outside a swarm
    public Optional<ManagerRole> manager() {
        return membership.inside().flatMap(ActiveMembership::manager);
    }

    public Optional<Id<Node>> nodeId() {
        return membership.inside().map(ActiveMembership::nodeId);
    }

    /// Handles an event of a container of this host.
    public void handleEvent(ContainerEvent event) {
        membership.inside().ifPresent(now -> now.agent().work().handleEvent(event));
    }

    @Override
    public Membership membership() {
        return restored.getCount() > 0 ? MembershipInfo.saved(membership) : MembershipInfo.of(membership);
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
                throw new HttpRefusal(500, manager.halted().orElse(Answers.NO_LEADER.why()));
            }
            return manager.view();
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    @Override
    public Optional<View> viewOfBusyLeader() {
        return manager().flatMap(ManagerRole::viewOfBusyLeader);
    }

    @Override
    public Optional<View> copy() {
        return manager().map(ManagerRole::view);
    }

    @Override
    public Optional<Measures> measures() {
        return membership.inside().map(now -> {
            Credentials own = now.identity().credentials();
            return new Measures(
                    now.details().clusterId(),
                    own.certificate().getNotAfter().toInstant(),
                    own.roots().getFirst().getNotAfter().toInstant(),
                    now.manager().map(ManagerRole::transactions));
        });
    }

    @Override
    public Answer submit(Command command) throws IOException {
        try {
            return requireManager().submit(command, WRITE_TIMEOUT);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("context canceled");
    }

    private ManagerRole requireManager() throws HttpRefusal {
        awaitRestored();
        return manager()
                .orElseThrow(() -> new HttpRefusal(503, standing().refusal().orElse("This node is not a manager.")));
    }

    @Override
    public void unlock(String key) throws IOException {
        awaitRestored();
        if (membership.locked().isEmpty()) {
            throw standing()
                    .refusal()
                    .map(why -> new HttpRefusal(503, why))
                    .orElseGet(() -> new HttpRefusal(409, "swarm is not locked"));
        }
        EncryptionKey given =
                EncryptionKey.ofUnlockKey(key).orElseThrow(() -> new HttpRefusal(400, "invalid key string"));
        if (!exclusively(() -> membership.unlock(given))) {
            throw new HttpRefusal(401, "swarm could not be unlocked: invalid key provided");
        }
        LOG.log(INFO, "swarm unlocked");
    }

    /// Tells the swarm that this host shuts down with its containers, so that it replaces the tasks without
    /// waiting for a timeout.
    public void announceShutdown() {
        membership.inside().filter(now -> !isAlone(now)).ifPresent(now -> {
            try {
                if (!now.agent().announceShutdown(SHUTDOWN_TIMEOUT)) {
                    LOG.log(
                            WARNING,
                            "could not notify the swarm of shutdown; this node will be marked down by timeout");
                }
                now.manager().ifPresent(ManagerRole::transferLeadership);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /// Tells the swarm that the daemon restarts, as for an upgrade, and that its containers continue to run.
    public void announceRestart() {
        membership.inside().filter(now -> !isAlone(now)).ifPresent(now -> {
            try {
                if (!now.agent().announceRestart(RESTART_TIMEOUT)) {
                    LOG.log(INFO, "could not notify the leader that this daemon stops");
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /// No other node could take the tasks: they would be replaced when this node returns.
    private static boolean isAlone(ActiveMembership now) {
        return now.manager()
                .filter(manager -> manager.halted().isEmpty()
                        && manager.consensus().members().size() <= 1)
                .isPresent();
    }

    @Override
    public String init(Init order) throws IOException {
        awaitRestored();
        try {
            return initialization.initialize(order);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    @Override
    public String restore(Init order, View saved) throws IOException {
        awaitRestored();
        return exclusively(() -> new SwarmRestoration(membership).restore(order, saved));
    }

    @Override
    public void join(Join order) throws IOException {
        awaitRestored();
        try {
            joinAttempt.join(order);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    @Override
    public List<Backup> snapshotsOn(Id<Node> node, Secret repository, String volume)
            throws IOException, InterruptedException {
        return NodeSnapshots.ask(this, node, repository, volume);
    }

    /// Opens a stream from this manager to a node of the swarm.
    ByteStream open(Id<Node> node, String kind, byte[] request) throws IOException, InterruptedException {
        ManagerRole manager = requireManager();
        ActiveMembership now = membership.inside().orElseThrow(() -> new IOException("this node has left the swarm"));
        return now.open(manager, node, kind, request);
    }

    @Override
    public void leave(boolean force) throws IOException {
        awaitRestored();
        Optional<ActiveMembership> now = membership.inside();
        Optional<String> unread = membership.locked().map(_ -> LOCKED).or(membership::unusable);
        if (unread.isPresent()) {
            leaveUnread(force, unread.get());
            return;
        }
        if (now.isEmpty()) {
            if (membership.pending().isEmpty()) {
                throw new HttpRefusal(503, "This node is not part of a swarm");
            }
            joinAttempt.stop();
            return;
        }
        if (!force) {
            refuseIfManager(now.get());
        }
        exclusively(() -> leaveSwarm(now.get()));
    }

    /// Waits for a demotion that is under way, so that `node demote` and `swarm leave` can follow each other.
    private static void refuseIfManager(ActiveMembership now) throws IOException {
        try {
            if (now.manager().isPresent()) {
                boolean _ = now.manager().get().catchUp(DEMOTION_NEWS);
            }
            Deadline deadline = Deadline.after(WRITE_TIMEOUT);
            while (now.isBeingDemoted()) {
                if (deadline.isOver()) {
                    throw new HttpRefusal(503, "this node is still being demoted: try again, or use `--force`");
                }
                Thread.sleep(DEMOTION_LOOK);
            }
        } catch (InterruptedException _) {
            throw interrupted();
        }
        Optional<ManagerRole> manager = now.manager();
        if (manager.isPresent()) {
            throw new HttpRefusal(503, manager.get().halted().orElseGet(() -> leaveWarning(manager.get())));
        }
    }

    private void leaveUnread(boolean force, String why) throws IOException {
        if (!force) {
            throw new HttpRefusal(503, why);
        }
        exclusively(() -> {
            membership.leave();
            LOG.log(INFO, "swarm left without notice to its managers");
            return true;
        });
    }

    private boolean leaveSwarm(ActiveMembership now) throws IOException, InterruptedException {
        boolean told = now.agent().announceLeave(LEAVE_TIMEOUT);
        if (!told) {
            LOG.log(WARNING, "left without an answer from the leader; the swarm will mark this node down");
        }
        membership.leave();
        LOG.log(INFO, () -> "swarm left cluster=" + now.details().clusterId());
        return told;
    }

    private static String leaveWarning(ManagerRole manager) {
        long managers = manager.view().managers().size();
        return "You are attempting to leave the swarm on a node that is participating as a manager. "
                + (managers <= 1
                        ? "Removing the last manager erases all current state of the swarm. Use `--force` to ignore this message. "
                        : "The only way to restore a swarm that has lost consensus is to reinitialize it with `--force-new-cluster`. Use `--force` to suppress this message.");
    }

    @Override
    public void close() {
        membership.close();
    }
}
