package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.CertificateFiles;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.link.ByteStream;
import io.panal.consensus.link.CertificateRenewal;
import io.panal.consensus.link.ManagerLinks;
import io.panal.consensus.link.NodeSession;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.ConsensusSettings;
import io.panal.consensus.log.DiskRoom;
import io.panal.consensus.log.Retention;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.Upward;
import io.panal.core.api.ClusterEvents;
import io.panal.core.model.Cluster;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import io.panal.kernel.time.Deadline;
import io.panal.network.dataplane.NodeListeners;
import io.panal.node.manager.KeyLock;
import io.panal.node.manager.ManagerRecovery;
import io.panal.node.manager.ManagerRole;
import io.panal.node.manager.StreamRelays;
import io.panal.node.manager.SwarmKeys;
import io.panal.node.manager.TlsFacts;
import io.panal.node.work.TaskDirectories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;

/// Runs the parts of this node's swarm membership: its agent always, and its manager role while it has one.
final class ActiveMembership implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ActiveMembership.class.getName());
    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration ROLE_AGAIN = Duration.ofSeconds(10);
    private static final Duration LEADERLESS = Duration.ofSeconds(5);
    private static final Duration VOTES_FIRST = Duration.ofMillis(1500);
    private static final Duration INTRODUCTION_TIMEOUT = Duration.ofSeconds(20);

    private final SwarmNode.Host host;
    private final CertificateFiles certificates;
    private final MembershipFile file;
    private final Identity identity;
    private final ManagerLinks links;
    private final CertificateRenewal renewals;
    private final ManagerRecovery recovery;
    private final Trust trust;
    private final WorkerRole agent;
    private volatile Node.Description description;
    private final AtomicReference<List<String>> managers;
    private final StreamRelays relays = new StreamRelays();
    private final ReentrantLock roles = new ReentrantLock();
    private final ReentrantLock saving = new ReentrantLock();
    private volatile MembershipFile.Details details;
    private volatile Optional<ManagerRole> manager = Optional.empty();
    private volatile Optional<KeyLock> keyLock = Optional.empty();
    /// Whether the manager role runs with the log that [#reopenFormerLog] brought back.
    private volatile boolean hasFormerLog;

    /// Whether the manager role is about to end because the swarm was recreated without it.
    private volatile boolean isLeftOut;
    /// Whether the last orders were for a worker.
    private volatile boolean isOrderedToWork;

    private volatile boolean closed;
    private volatile Deadline leaderless = Deadline.after(LEADERLESS);
    /// Retries taking the role that the certificate gives.
    private volatile Optional<Thread> roleRetry = Optional.empty();

    /// Does not start anything yet.
    ActiveMembership(
            SwarmNode.Host host,
            MembershipFile file,
            CertificateFiles certificates,
            MembershipFile.Details details,
            Identity identity)
            throws IOException {
        this.host = host;
        this.certificates = certificates;
        this.file = file;
        this.identity = identity;
        this.details = details;
        managers = new AtomicReference<>(details.managers());
        links = new ManagerLinks(identity);
        renewals = new CertificateRenewal(
                identity, certificates, this::issuers, this::selfIssued, this::certificateRoleChanged);
        recovery = new ManagerRecovery(new Recovering(), new DiskRoom(raftOf(host)), links);
        description = describe();
        trust = new Trust(identity, certificates);
        TaskDirectories here = new TaskDirectories(nodeId(), description, host.run());
        WorkerRole.Parts parts = new WorkerRole.Parts(
                () -> new Upward.Hello(
                        description(),
                        this.details.dataPathAddress(),
                        manager.isPresent() ? this.details.advertiseAddress() : ""),
                outcomes -> host.work().apply(here, outcomes),
                host.attachments(),
                host.images(),
                this::applyOrders,
                this::streamOpened,
                host.broken());
        agent = new WorkerRole(parts, identity, this::sessionManagers, this::dialAddress);
    }

    /// Returns the address at which this node dials a manager. It dials its own manager at the listen address,
    /// because the advertised one may belong to a gateway that does not route back.
    private String dialAddress(String address) {
        return manager.isPresent() && address.equals(details.advertiseAddress())
                ? NodeAddresses.onThisHost(details.listenAddress())
                : address;
    }

    /// Returns the managers that the agent may open a session with. A manager's node asks the leader that its log
    /// names. While the log names none it asks nobody, because each attempt costs both ends a handshake during an
    /// election. After some seconds without a leader it asks all managers, in case its own log no longer advances.
    private List<String> sessionManagers() {
        Optional<ManagerRole> own = manager.filter(role -> role.halted().isEmpty());
        Optional<String> leader = own.flatMap(ManagerRole::leader)
                .flatMap(node -> node.equals(nodeId())
                        ? Optional.of(details.advertiseAddress())
                        : own.flatMap(ManagerRole::leaderAddress));
        if (leader.isPresent()) {
            leaderless = Deadline.after(LEADERLESS);
            return List.of(leader.get());
        }
        return own.isEmpty() || leaderless.isOver() ? managers.get() : List.of();
    }

    /// The managers to ask for a certificate. A worker's certificate erases the log, and the log of a swarm
    /// that was
    /// recreated without this manager may be the only copy of some changes. So a manager whose own log knows of no
    /// demotion asks only one that has told it its generation.
    private List<String> issuers() {
        List<String> all = managers.get().stream().map(this::dialAddress).toList();
        Optional<ManagerRole> own = manager.filter(role -> role.halted().isEmpty());
        if (own.isEmpty() || !isOrderedToWork || identity.name().role() == NodeRole.WORKER || isBeingDemoted()) {
            return all;
        }
        return all.stream().filter(own.get()::compareGeneration).limit(1).toList();
    }

    private void streamOpened(String kind, byte[] request, ByteStream stream) throws IOException, InterruptedException {
        if (kind.equals(StreamRelays.KIND)) {
            relays.arrived(request, stream);
        } else {
            host.streams().opened(kind, request, stream);
        }
    }

    /// Opens a stream to a node: over the node's session if this manager leads, otherwise through the leader.
    ByteStream open(ManagerRole from, Id<Node> node, String kind, byte[] request)
            throws IOException, InterruptedException {
        Optional<NodeSession> session = from.sessionOf(node);
        return session.isPresent()
                ? session.get().open(kind, request)
                : relays.open(from, nodeId(), node, kind, request);
    }

    static Path raftOf(SwarmNode.Host host) {
        return host.data().resolve("swarm").resolve("raft");
    }

    /// Path of the log of a manager that was left out when the swarm was recreated with `--force-new-cluster`.
    static Path formerRaftOf(SwarmNode.Host host) {
        return host.data().resolve("swarm").resolve("raft-former");
    }

    /// Path of a damaged log that this manager has replaced with the others' state.
    static Path damagedRaftOf(SwarmNode.Host host) {
        return host.data().resolve("swarm").resolve("raft-damaged");
    }

    /// Starts the manager role; with a log that cannot be opened, it starts halted.
    ManagerRole startManager(ManagerRole.Beginning beginning) throws IOException {
        int port = NodeAddresses.split(details.listenAddress(), NodeAddresses.MANAGER_PORT)
                .port();
        ManagerRole role = new ManagerRole(
                settings(),
                identity,
                beginning,
                links,
                new ManagerRole.Endings(
                        this::recoverIfHalted,
                        () -> manager.ifPresent(recovery::beginAfterRemoval),
                        this::leftOut,
                        host.broken()));
        Runnable _ = role.state().watch((before, batch, _) -> {
            ClusterEvents.of(before, batch).forEach(host.events()::publish);
            host.events().publishTasks(() -> ClusterEvents.ofTasks(before, batch));
        });
        role.onLeaderChange(agent::connectAgain);
        host.listeners().listens(NodeListeners.Purpose.MANAGER, Optional.of(port));
        manager = Optional.of(role);
        keyLock = Optional.of(new KeyLock(role, certificates, identity, renewals::atOnce));
        recoverIfHalted();
        return role;
    }

    /// Creates a log that begins with a saved state, and closes it.
    ///
    /// Its generation is the time in seconds, which is above that of any log of this swarm, even of one that was
    /// recreated after the backup. A former manager that returns therefore becomes a worker.
    void beginLog(View saved) throws IOException, InterruptedException {
        var beginning = new ManagerRole.Beginning.Bootstrap(Instant.now().getEpochSecond());
        var endings = new ManagerRole.Endings(() -> {}, () -> {}, _ -> {}, host.broken());
        try (var role = new ManagerRole(settings(), identity, beginning, links, endings)) {
            role.append(saved, MEMBER_TIMEOUT);
        } catch (IOException failed) {
            Consensus.erase(raftOf(host));
            throw new IOException(
                    "could not restore the swarm: %s. Remove the cause, and restore it again"
                            .formatted(failed.getMessage()),
                    failed);
        }
    }

    private void recoverIfHalted() {
        manager.filter(role -> role.halt().isPresent()).ifPresent(recovery::begin);
    }

    private ConsensusSettings settings() throws IOException {
        return new ConsensusSettings(
                details.nodeId(),
                details.clusterId(),
                NodeAddresses.split(details.listenAddress(), NodeAddresses.MANAGER_PORT)
                        .socket(),
                details.advertiseAddress(),
                raftOf(host),
                certificates.diskKey(),
                Retention.DEFAULT);
    }

    private final class Recovering implements ManagerRecovery.Owner {
        @Override
        public boolean has(ManagerRole role) {
            return !closed && manager.equals(Optional.of(role));
        }

        @Override
        public List<String> otherManagers() {
            return ActiveMembership.this.otherManagers();
        }

        @Override
        public void reopen(ManagerRole halted) {
            afterClosing(halted, () -> {
                if (startManager(new ManagerRole.Beginning.Restart()).halt().isEmpty()) {
                    announce();
                    LOG.log(INFO, "the manager continues");
                }
            });
        }

        // Continues as a promotion, which the next start completes if the daemon is killed. The new member has a new
        // name, and the leader removes the former one first, so none of the former's votes counts for it.
        @Override
        public void replaceLog(ManagerRole damaged) {
            afterClosing(damaged, () -> {
                manager = Optional.empty();
                update(known -> known.roleChanged(false));
                Consensus.moveAway(raftOf(host), damagedRaftOf(host));
                LOG.log(
                        WARNING,
                        () -> "fetching the swarm's state from the other managers; the former copy is kept in "
                                + damagedRaftOf(host));
                certificateRoleChanged(identity.name().role());
            });
        }

        private void afterClosing(ManagerRole role, Continuation next) {
            roles.lock();
            try {
                if (has(role)) {
                    keyLock.ifPresent(KeyLock::close);
                    role.close();
                    next.run();
                }
            } catch (IOException failed) {
                host.broken().accept("the halted manager could not continue: " + failed.getMessage());
            } finally {
                roles.unlock();
            }
        }
    }

    private interface Continuation {
        void run() throws IOException;
    }

    private List<String> otherManagers() {
        return managers.get().stream()
                .filter(address -> !address.equals(details.advertiseAddress()))
                .toList();
    }

    /// Asks the other managers to add this one to the log's members; this manager already runs by then.
    void becomeMember(String other) throws IOException, InterruptedException {
        ManagerRole role = startManager(new ManagerRole.Beginning.Join(links.introduce(other, INTRODUCTION_TIMEOUT)));
        links.join(other, role.consensus(), MEMBER_TIMEOUT);
        role.announce();
    }

    /// Tells the other managers that this one is back, and at which address, so that they need not find out by
    /// dialling. When all managers start together, votes go first: a connection costs more than a vote.
    void announce() {
        manager.filter(role -> role.halted().isEmpty())
                .ifPresent(role -> Thread.ofVirtual().name("announce-soon").start(() -> {
                    try {
                        role.awaitLeader(VOTES_FIRST);
                        role.announce();
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                }));
    }

    void work() throws IOException {
        WorkerRole _ = agent.start();
        CertificateRenewal _ = renewals.start();
        if (identity.name().role() == NodeRole.MANAGER && !details.manager()) {
            // The daemon may have been killed during a promotion.
            takeRoleLater();
        }
    }

    /// Waits until the swarm shows this node as ready, but no longer than the given time.
    void awaitOrders(Duration timeout) throws InterruptedException {
        if (!agent.awaitOrders(timeout)) {
            LOG.log(WARNING, () -> "no orders from the leader yet waited=" + timeout);
        }
    }

    private Node.Description describe() throws IOException {
        return NodeDescription.describe(host.engineVersion(), host.options().get(), TlsFacts.of(identity.credentials()))
                .withTransferPort(host.images().port());
    }

    /// Sends the managers a new description of this node.
    void updateDescription() throws IOException {
        description = describe();
        agent.reconnect("the daemon's settings have changed");
    }

    /// The node's current description; the issuer of its certificate can change.
    Node.Description description() {
        return description.certified(TlsFacts.of(identity.credentials()));
    }

    private void applyOrders(Assignments orders) {
        if (!orders.managers().isEmpty() && !orders.managers().equals(managers.get())) {
            managers.set(orders.managers());
            update(known -> known.managersChanged(orders.managers()));
        }
        isOrderedToWork = orders.role() == Node.Role.WORKER;
        boolean isOther =
                (orders.role() == Node.Role.MANAGER) != (identity.name().role() == NodeRole.MANAGER);
        if (trust.update(orders.trust()) || isOther) {
            renewals.atOnce();
        }
    }

    /// Handles a certificate with another role: the node was promoted or demoted.
    private void certificateRoleChanged(NodeRole role) {
        roles.lock();
        try {
            if (closed) {
                return;
            }
            switch (role) {
                case MANAGER -> becomeManager();
                case WORKER -> becomeWorker();
            }
            agent.reconnect("this node is a %s now".formatted(role));
        } catch (IOException failed) {
            LOG.log(WARNING, "could not change the role yet role=" + role, failed);
            takeRoleLater();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            roles.unlock();
        }
    }

    /// Any manager may add this node, because the one that it knows may be the dead one that it replaces.
    private void becomeManager() throws IOException, InterruptedException {
        if (details.manager()) {
            return;
        }
        IOException last = new IOException("no manager is known");
        for (String other : otherManagers()) {
            if (closed) {
                throw new IOException("this node has left");
            }
            try {
                if (manager.isEmpty() && Consensus.exists(raftOf(host))) {
                    // A promotion was interrupted: the other managers may already count on this log.
                    ManagerRole _ = startManager(new ManagerRole.Beginning.Restart());
                }
                Optional<String> halted = manager.flatMap(ManagerRole::halted);
                if (halted.isPresent()) {
                    throw new IOException(halted.get());
                }
                if (manager.isPresent()) {
                    links.join(other, manager.get().consensus(), MEMBER_TIMEOUT);
                    manager.get().announce();
                } else {
                    becomeMember(other);
                }
                update(known -> known.roleChanged(true));
                LOG.log(INFO, "promoted to manager");
                return;
            } catch (IOException refused) {
                last = refused;
            }
        }
        throw last;
    }

    /// If a manager's certificate expired while all managers were off, no other manager accepts it. It then issues
    /// itself a new one with the swarm's key from its log, or asks the external CA.
    private Optional<Credentials> selfIssued() {
        Credentials own = identity.credentials();
        Optional<Cluster> cluster = manager.filter(_ -> own.expired(Instant.now()))
                .flatMap(role -> role.state().view().cluster());
        if (cluster.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(SwarmEntry.signed(cluster.get(), identity.name(), own.roots(), Optional.of(identity)));
        } catch (IOException failed) {
            LOG.log(
                    WARNING,
                    () -> "could not replace the expired certificate; will try again reason=" + failed.getMessage());
            return Optional.empty();
        }
    }

    private void takeRoleLater() {
        roleRetry = Optional.of(Thread.ofVirtual().name("role").start(() -> {
            try {
                Thread.sleep(ROLE_AGAIN);
                if (identity.name().role() == NodeRole.MANAGER && !details.manager()) {
                    certificateRoleChanged(NodeRole.MANAGER);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    private void becomeWorker() throws IOException {
        // The worker's certificate that this node requested when it was left out may arrive after it reopened its log.
        if (manager.isPresent() && !hasFormerLog && !isLeftOut) {
            closeManager();
            Consensus.erase(raftOf(host));
            LOG.log(INFO, "demoted to worker");
        }
    }

    private void closeManager() {
        Optional<ManagerRole> left = manager;
        manager = Optional.empty();
        hasFormerLog = false;
        keyLock.ifPresent(KeyLock::close);
        left.ifPresent(ManagerRole::close);
        host.listeners().listens(NodeListeners.Purpose.MANAGER, Optional.empty());
        update(known -> known.roleChanged(false));
        try {
            // A worker starts without an unlock key.
            certificates.lockWith(Optional.empty(), identity.credentials());
        } catch (IOException failed) {
            LOG.log(WARNING, "the keys on disk are still locked", failed);
        }
    }

    /// Another manager has recreated the swarm and has proven it, so this node continues as a worker. Its log may
    /// hold the only copy of some changes, so it is kept; [#reopenFormerLog] reopens it.
    private void leftOut(long generation) {
        isLeftOut = true;
        Thread _ = Thread.ofVirtual().name("outcast").start(() -> {
            roles.lock();
            try {
                if (!closed && manager.isPresent()) {
                    // The manager that recreated the swarm was a member of this log. A manager that was alone
                    // knows no others from its orders.
                    List<String> members = manager.get().consensus().addresses().values().stream()
                            .distinct()
                            .toList();
                    closeManager();
                    managers.set(members);
                    update(known -> known.managersChanged(members));
                    Consensus.putAside(raftOf(host), formerRaftOf(host), generation);
                    LOG.log(
                            WARNING,
                            "another manager restarted the swarm with --force-new-cluster; this node is a worker now. Its former log is kept in "
                                    + formerRaftOf(host)
                                    + "; to restore the swarm from that log, run docker swarm init --force-new-cluster");
                    renewals.atOnce();
                }
            } catch (IOException failed) {
                LOG.log(WARNING, "could not move the log of the former swarm", failed);
            } finally {
                isLeftOut = false;
                roles.unlock();
            }
        });
    }

    /// Restarts the manager role with the log that was put aside when another manager recreated the swarm. That
    /// log has no leader until the swarm is recreated from it.
    ///
    /// @return empty if this node has no such log
    Optional<ManagerRole> reopenFormerLog() throws IOException {
        roles.lock();
        try {
            if (manager.isEmpty() && Consensus.bringBack(settings(), formerRaftOf(host))) {
                hasFormerLog = true;
                ManagerRole _ = startManager(new ManagerRole.Beginning.Restart());
                update(known -> known.roleChanged(true));
            }
            return manager;
        } finally {
            roles.unlock();
        }
    }

    /// Signs this node's manager certificate with the root in its own log: its present certificate is a worker's,
    /// perhaps of another root.
    void certify() throws IOException {
        Cluster cluster = manager.flatMap(role -> role.state().view().cluster())
                .orElseThrow(() -> new IOException("the log contains no swarm"));
        Credentials own = SwarmEntry.signed(
                cluster,
                new NodeName(details.nodeId(), NodeRole.MANAGER, details.clusterId()),
                SwarmKeys.certificates(cluster.authority().caCertificate()),
                Optional.of(identity));
        identity.replace(own);
        certificates.save(own);
    }

    /// Several threads call this: each change applies to the result of the one before.
    private void update(UnaryOperator<MembershipFile.Details> change) {
        saving.lock();
        try {
            details = change.apply(details);
            file.save(details);
        } catch (IOException failed) {
            LOG.log(WARNING, "could not save the swarm's addresses and keys", failed);
        } finally {
            saving.unlock();
        }
    }

    Identity identity() {
        return identity;
    }

    MembershipFile.Details details() {
        return details;
    }

    Id<Node> nodeId() {
        return new Id<>(details.nodeId());
    }

    Optional<ManagerRole> manager() {
        return manager;
    }

    /// Whether the manager role still runs although the swarm has made this node a worker.
    boolean isBeingDemoted() {
        Optional<ManagerRole> running = manager.filter(role -> role.halted().isEmpty() && !hasFormerLog);
        if (identity.name().role() == NodeRole.WORKER) {
            return running.isPresent() || roles.isLocked();
        }
        return running.flatMap(role -> role.view().nodes().find(nodeId()))
                .filter(node -> node.spec().role() == Node.Role.WORKER)
                .isPresent();
    }

    WorkerRole agent() {
        return agent;
    }

    List<String> managers() {
        return managers.get();
    }

    /// Containers on the host continue to run.
    @Override
    public void close() {
        closed = true;
        roleRetry.ifPresent(Thread::interrupt);
        renewals.close();
        agent.close();
        keyLock.ifPresent(KeyLock::close);
        manager.ifPresent(ManagerRole::close);
        links.close();
        host.listeners().listens(NodeListeners.Purpose.MANAGER, Optional.empty());
    }
}
