package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.TlsInfos;
import io.panal.consensus.link.ByteStream;
import io.panal.consensus.link.ManagerLinks;
import io.panal.consensus.link.NodeKeys;
import io.panal.consensus.link.NodeSession;
import io.panal.consensus.log.ConsensusSettings;
import io.panal.consensus.log.LogDirectories;
import io.panal.consensus.log.LogDiskSpace;
import io.panal.consensus.log.Retention;
import io.panal.core.agent.Upward;
import io.panal.core.engine.ClusterEvents;
import io.panal.core.member.MembershipAction.Step;
import io.panal.core.member.NodeFacts;
import io.panal.http.HttpRefusal;
import io.panal.manager.runtime.Autolock;
import io.panal.manager.runtime.ManagerRole;
import io.panal.manager.runtime.StreamRelays;
import io.panal.manager.runtime.SwarmKeys;
import io.panal.network.dataplane.HostAddress;
import io.panal.network.dataplane.NodeListeners;
import io.panal.node.swarm.MembershipFile.Details;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Holds the running components of a node in a swarm: agent, manager role, keys and links.
///
/// Reports the components' state to `NodeReconciler` and executes the reconciler's steps, both on the thread of
/// [SwarmMembership]. Other threads only read.
final class ActiveMembership implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ActiveMembership.class.getName());

    /// The daemon's settings and services that the manager and worker roles use.
    private final SwarmNode.Host host;
    /// The on-disk membership details, certificates and Raft log.
    private final SwarmFiles files;

    private final ArchivedLogs archivedLogs;
    /// Triggers a reconciliation of the node's swarm membership; must not block.
    private final Runnable onChange;
    /// This node's current TLS certificate and key.
    private final Identity identity;
    /// Renews and stores this node's TLS credentials.
    private final NodeKeys keys;
    /// The RPC connections to the swarm's managers.
    private final ManagerLinks links;
    /// The state of the session with the leader, and the known manager addresses.
    private final LeaderContact contact;
    /// Runs this node's tasks and the session with the leader.
    private final WorkerRole agent;
    /// Routes streams to other nodes through the leader.
    private final StreamRelays relays = new StreamRelays();
    /// Identifies the running host, so that the leader can detect a cloned disk.
    private final String hostId = NodeDescription.hostId();
    /// This node's stored IDs, role and addresses in the swarm.
    private volatile Details details;
    /// The running Raft member and manager; empty on a worker.
    private volatile Optional<ManagerRole> manager = Optional.empty();
    /// Encrypts or decrypts a manager's keys on disk according to the autolock setting.
    private Optional<Autolock> keyLock = Optional.empty();
    /// The hostname, resources and labels that this node reports to the leader.
    private Node.Description description;

    /// Creates the components from the stored membership, without starting anything.
    ///
    /// @param onChange the callback for when the node's facts may have changed; must not block
    ActiveMembership(SwarmNode.Host host, SwarmFiles files, Saved saved, Runnable onChange) throws IOException {
        this.host = host;
        this.files = files;
        archivedLogs = new ArchivedLogs(files);
        this.onChange = onChange;
        details = saved.details();
        identity = new Identity(saved.credentials());
        keys = new NodeKeys(identity, files.certificates());
        links = new ManagerLinks(identity);
        contact = new LeaderContact(details, onChange);
        description = NodeDescription.of(host);
        var connection = new WorkerRole.Connection(identity, contact, this::sessionManagers, this::dialAddress);
        agent = new WorkerRole(host, buildHello(""), connection, this::onStreamOpened);
    }

    /// The membership details and TLS credentials with which a node starts in a swarm.
    record Saved(Details details, Credentials credentials) {}

    /// Collects this node's observed state, from which `NodeReconciler` decides the next change to the node's
    /// swarm membership.
    ///
    /// Includes the leader's instructions, and the state of the session, address, keys, disk and Raft member.
    NodeFacts facts() throws IOException {
        LeaderContact.ContactState contactState = contact.snapshot();
        Optional<HostAddress> address = currentAddress();
        NodeFacts.Address other = address.isPresent() ? NodeFacts.Address.CHANGED : NodeFacts.Address.GONE;
        var disk = new NodeFacts.Disk(
                details.manager(),
                !details.equals(contactState.applyTo(details)),
                Files.exists(files.log()),
                LogDirectories.readLogId(files.log()),
                canWriteLog());
        return new NodeFacts(
                contactState.orders(),
                contactState.generation(),
                contactState.session(),
                address.equals(details.hostAddress()) ? NodeFacts.Address.SAME : other,
                keys.facts(contactState.trust(), cluster().isPresent()),
                disk,
                manager.map(ManagerRole::memberStatus).orElse(NodeFacts.Member.CLOSED));
    }

    /// Returns whether the Raft log's disk has enough free space. If a failure has stopped the Raft member, also
    /// checks that the disk accepts writes again.
    private boolean canWriteLog() {
        var disk = new LogDiskSpace(files.log());
        boolean isHalted = manager.flatMap(ManagerRole::halt).isPresent();
        return disk.findShortageForRestart().isEmpty()
                && !(isHalted && disk.findWriteFailure().isPresent());
    }

    /// Returns the host's present IP address for the swarm, to detect a change; empty if gone or not tracked.
    private Optional<HostAddress> currentAddress() throws IOException {
        return details.hostAddress().isEmpty()
                ? Optional.empty()
                : details.hostAddress()
                        .get()
                        .current(NodeAddresses.hostOf(details.managers().getLast()));
    }

    /// Returns the swarm's cluster object from the local Raft state; empty on a worker.
    private Optional<Cluster> cluster() {
        return manager.flatMap(role -> role.view().cluster());
    }

    /// Executes a membership reconciliation step, such as opening the Raft log or renewing the certificate.
    void perform(Step step) throws IOException, InterruptedException {
        switch (step) {
            case START_AGENT -> agent.start();
            case FOLLOW_ADDRESS -> adoptNewHostAddress();
            case STORE_SEAT -> store(details.withManagerRole(Files.exists(files.log())));
            case CREATE_LOG ->
                startManager(
                        new ManagerRole.StartMode.Join(links.fetchJoiningInformation(leaderAddress(), Duration.ZERO)));
            case OPEN_LOG -> openLog();
            case ASK_FOR_VOTE ->
                links.join(leaderAddress(), manager.orElseThrow().consensus(), Duration.ZERO);
            case CLOSE_LOG -> closeLog();
            case ERASE_LOG -> {
                LogDirectories.erase(files.damagedLog());
                LogDirectories.erase(files.log());
            }
            case KEEP_FORMER_LOG -> keepPreviousLog();
            case KEEP_DAMAGED_LOG -> LogDirectories.archiveLog(files.log(), files.damagedLog());
            case REPLACE_LOG -> {
                // A leader introduces a manager only after a majority has confirmed it, here without this member.
                var _ = links.fetchJoiningInformation(leaderAddress(), Duration.ZERO);
                closeLog();
                LogDirectories.archiveLog(files.log(), files.damagedLog());
                LOG.log(
                        WARNING,
                        "fetching the swarm's state from the other managers; the previous copy is kept in "
                                + files.damagedLog());
            }
            case GET_MANAGER_CERTIFICATE -> keys.renewCertificate(leaderAddress(), NodeRole.MANAGER);
            case GET_WORKER_CERTIFICATE -> keys.renewCertificate(leaderAddress(), NodeRole.WORKER);
            case RENEW_CERTIFICATE ->
                keys.renewCertificate(leaderAddress(), identity.name().role());
            case ISSUE_CERTIFICATE ->
                keys.install(SwarmKeys.managerCredentials(
                        cluster().orElseThrow(() -> new IOException("the log has no swarm")),
                        details.nodeId(),
                        Optional.of(identity)));
            case TRUST_ROOTS -> keys.replaceRoots(contact.snapshot().trust().roots());
            case UNLOCK_KEYS -> {
                archivedLogs.lock();
                keys.unlock();
            }
            case ENTER, LEAVE, STAY_OUT, REMOVE_OTHERS, TAKE_OVER ->
                throw new IllegalStateException("a step of an intent: " + step);
        }
    }

    ArchivedLogs archivedLogs() {
        return archivedLogs;
    }

    private String leaderAddress() {
        return dialAddress(contact.snapshot().leader());
    }

    /// Saves this node's swarm membership file, with the latest known manager addresses and backoff.
    void store(Details next) throws IOException {
        Details whole = contact.snapshot().applyTo(next);
        files.membershipFile().save(whole);
        details = whole;
    }

    /// Saves the host's changed IP address, and resets the manager connections and the Raft member.
    private void adoptNewHostAddress() throws IOException {
        store(details.withHostAddress(currentAddress().orElseThrow(() -> new IOException("the host has no address"))));
        LOG.log(INFO, () -> "the host's address has changed advertised=" + details.advertiseAddress());
        refreshDescription();
        links.dropChannels();
        if (manager.isPresent()) {
            openLog();
        }
    }

    /// Restarts the manager from the Raft log on disk. Fails with 503 and the reason if the manager still cannot
    /// operate.
    private void openLog() throws IOException {
        Optional<String> before = manager.flatMap(ManagerRole::haltReason);
        keyLock.ifPresent(Autolock::close);
        manager.ifPresent(ManagerRole::close);
        ManagerRole role = startManager(new ManagerRole.StartMode.Restart());
        Optional<String> halted = role.haltReason();
        if (halted.isPresent()) {
            throw new HttpRefusal(503, halted.get());
        }
        before.ifPresent(_ -> LOG.log(INFO, "the manager continues"));
        role.announceAddress();
    }

    /// Starts the manager role, and connects the role to events, health checks and the agent. If the Raft log
    /// cannot be reopened, the role starts without taking part in Raft.
    ManagerRole startManager(ManagerRole.StartMode startMode) throws IOException {
        ConsensusSettings settings = settings();
        var callbacks =
                new ManagerRole.ExitCallbacks(onChange, onChange, contact::onNewerGeneration, host.onFatalError());
        var role = new ManagerRole(settings, identity, startMode, links, callbacks);
        Runnable _ = role.state().watch((before, batch, _) -> {
            ClusterEvents.of(before, batch).forEach(host.events()::publish);
            host.events().publishTasks(() -> ClusterEvents.ofTasks(before, batch));
        });
        host.health().onManagerStarted(role);
        role.onLeaderChange(contact::onLeaderChanged);
        role.onLeaderChange(agent::connectAgain);
        host.listeners()
                .setPort(
                        NodeListeners.Purpose.MANAGER,
                        Optional.of(settings.listen().getPort()));
        manager = Optional.of(role);
        // The keys of a new log are not saved yet.
        if (!(startMode instanceof ManagerRole.StartMode.Bootstrap)) {
            startAutolock();
        }
        return role;
    }

    /// Starts keeping the keys on disk in line with the swarm's autolock setting.
    void startAutolock() {
        keyLock = manager.map(role -> new Autolock(role, files.certificates(), identity, keys::markKeyExposed));
    }

    /// Returns this node's Raft configuration: IDs, addresses, log directory and encryption key.
    ConsensusSettings settings() throws IOException {
        InetSocketAddress listen = NodeAddresses.split(details.listenAddress(), NodeAddresses.MANAGER_PORT)
                .toSocketAddress();
        return new ConsensusSettings(
                details.nodeId(),
                details.clusterId(),
                listen,
                details.advertiseAddress(),
                files.log(),
                files.certificates().diskKey(),
                Retention.DEFAULT);
    }

    /// Stops this node's Raft member, and closes the manager port in the firewall.
    private void closeLog() {
        Optional<ManagerRole> role = manager;
        manager = Optional.empty();
        if (contact.snapshot().generation() > 0) {
            // The manager that has recreated the swarm was once a member of this log.
            role.filter(running -> running.halt().isEmpty())
                    .ifPresent(running ->
                            contact.addManagers(running.consensus().addresses().values()));
        }
        keyLock.ifPresent(Autolock::close);
        role.ifPresent(ManagerRole::dismiss);
        host.listeners().setPort(NodeListeners.Purpose.MANAGER, Optional.empty());
    }

    /// Turns this node into a worker and archives the Raft log, after another manager has run
    /// `--force-new-cluster`.
    private void keepPreviousLog() throws IOException {
        LeaderContact.ContactState contactState = contact.snapshot();
        store(details.withManagerRole(false));
        LogDirectories.archiveSupersededLog(
                files.log(),
                files.previousLog(),
                Math.max(
                        contactState.generation(),
                        contactState.orders().map(Membership.Orders::generation).orElse(0L)));
        LOG.log(
                WARNING,
                "another manager restarted the swarm with --force-new-cluster; this node is a worker now. Its previous log is kept in "
                        + files.previousLog()
                        + "; to restore the swarm from that log, run docker swarm init --force-new-cluster");
    }

    /// Rereads the hostname, resources and labels for the next report to the leader.
    void refreshDescription() throws IOException {
        description = NodeDescription.of(host);
    }

    /// Reports changes of the node's description and membership to the leader.
    ///
    /// @param problem the reason why the node cannot reach the desired role; empty normally
    void report(String problem) throws IOException {
        if (!description.hostname().equals(NodeDescription.hostname())) {
            refreshDescription();
        }
        agent.updateHello(buildHello(problem));
    }

    /// Builds the message that opens this node's session with the leader. Contains the node's description, and
    /// status such as the certificate's expiry and the Raft log's ID.
    Upward.Hello buildHello(String problem) {
        Credentials credentials = identity.credentials();
        var report = new Membership.Report(
                        hostId,
                        Optional.of(credentials.certificate().getNotAfter().toInstant()),
                        LogDirectories.readLogId(files.log()),
                        manager.isPresent() ? details.advertiseAddress() : "",
                        problem)
                .withHeapBytes(Runtime.getRuntime().maxMemory());
        return new Upward.Hello(description.withTlsInfo(TlsInfos.of(credentials)), details.dataPathAddress(), report);
    }

    /// Returns the address to dial for a manager. This node's own manager is dialled at the listen address,
    /// because the advertised address may belong to a gateway that does not route back.
    private String dialAddress(String address) {
        return manager.isPresent() && address.equals(details.advertiseAddress())
                ? NodeAddresses.localDialAddress(details.listenAddress())
                : address;
    }

    /// Returns the addresses of the managers that the agent may open a session with, the known leader first.
    private List<String> sessionManagers() {
        Optional<ManagerRole> running = manager.filter(role -> role.memberStatus() == NodeFacts.Member.LISTED);
        if (running.flatMap(ManagerRole::leader).equals(Optional.of(nodeId()))) {
            return List.of(details.advertiseAddress());
        }
        List<String> others = running.isPresent() && contact.trustsLog()
                ? List.of()
                : contact.snapshot().managers();
        return Stream.concat(running.flatMap(ManagerRole::leaderAddress).stream(), others.stream())
                .distinct()
                .toList();
    }

    /// Dispatches a stream that a manager has opened to this node, such as a log request.
    private void onStreamOpened(String kind, byte[] request, ByteStream stream)
            throws IOException, InterruptedException {
        if (kind.equals(StreamRelays.KIND)) {
            relays.onStreamOpened(request, stream);
        } else {
            host.streams().onStreamOpened(kind, request, stream);
        }
    }

    /// Opens a stream to a node: over the node's session if this manager leads, otherwise through the leader.
    ByteStream openStream(ManagerRole from, Id<Node> node, String kind, byte[] request)
            throws IOException, InterruptedException {
        Optional<NodeSession> session = from.sessionOf(node);
        return session.isPresent()
                ? session.get().open(kind, request)
                : relays.open(from, nodeId(), node, kind, request);
    }

    /// Returns this node's TLS identity in the swarm.
    Identity identity() {
        return identity;
    }

    /// Returns this node's stored IDs, role and addresses in the swarm.
    Details details() {
        return details;
    }

    Id<Node> nodeId() {
        return new Id<>(details.nodeId());
    }

    /// Returns the running manager role; empty on a worker.
    Optional<ManagerRole> manager() {
        return manager;
    }

    /// Returns the component that runs this node's tasks and the session with the leader.
    WorkerRole agent() {
        return agent;
    }

    /// Returns a snapshot of this node's session with the leader.
    LeaderContact.ContactState contactState() {
        return contact.snapshot();
    }

    /// Stops the agent, the manager role and the links. The containers on the host keep running.
    @Override
    public void close() {
        agent.close();
        keyLock.ifPresent(Autolock::close);
        manager.ifPresent(ManagerRole::close);
        links.close();
        host.listeners().setPort(NodeListeners.Purpose.MANAGER, Optional.empty());
    }
}
