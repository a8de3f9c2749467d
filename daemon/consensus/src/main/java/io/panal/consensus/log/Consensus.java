package io.panal.consensus.log;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Voters;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.core.member.LogAdmission;
import io.panal.core.store.LogEntries;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ExitUtils;

/// Runs this manager as a member of the swarm's replicated Raft log: opens the log, submits entries, and changes
/// the membership.
public final class Consensus implements AutoCloseable {
    /// Limits the size of an entry for [#submit].
    public static final int ENTRY_BYTES_MAX = LogEntries.BYTES_MAX;

    /// This Raft member's identity, addresses and directory.
    private final ConsensusSettings settings;
    /// The keys that encrypt the Raft log and snapshots.
    private final KeyRing keys;
    /// Rotates the log's encryption keys while this member leads.
    private final KeyProposals rotation;
    /// The current `host:port` of each Raft member.
    private final AddressBook addressBook;
    /// This member's ID in Ratis.
    private final RaftPeerId self;
    /// The ID of the swarm's Raft group in Ratis.
    private final RaftGroupId group;
    /// The number that increases each time the swarm is recreated from one manager.
    private final Generation generation;
    /// The ID under which this process sends requests to the local Ratis server.
    private final ClientId client = ClientId.randomId();
    /// Delays commit notifications, so that followers receive each with the next entry.
    private final CommitPiggybacking piggybacking = new CommitPiggybacking();
    /// Records the uncaught exceptions of Ratis's threads.
    private final RatisThreadGroup threads = new RatisThreadGroup();
    /// Applies committed Raft entries to the replicated state.
    private final RatisStateMachine machine;
    /// The embedded Apache Ratis server.
    private final RaftServer server;
    /// Checks this member's health, and reports leader and membership changes to the listener.
    private final MemberWatch watch;
    /// Checks for free disk space before each entry is submitted.
    private final LogDiskSpace diskSpace;
    /// Adds and removes Raft members, and transfers the leadership.
    private final MemberChanges changes;
    /// Passes new entries to Ratis, and reports whether each was committed.
    private final Submissions submissions;
    /// Implements read barriers, which confirm that this member still leads.
    private final LeadershipProofs proofs;
    /// Probes a silent leader, and starts Raft elections early.
    private final Elections elections;
    /// Retries and replaces the connections to other Raft members.
    private final MemberConnections connections;
    /// Takes Raft snapshots and compacts the log.
    private final Snapshots snapshots;
    /// Decides which managers may make Raft calls to this member.
    private final LogAccess access;
    /// The current snapshot interval, and the number of old snapshots and entries to keep.
    private volatile Retention retention;
    private volatile boolean closed;

    /// Creates and opens a new Raft log with this node as the only member.
    ///
    /// @throws IOException if the port is in use or the directory is unusable
    public static Consensus bootstrap(ConsensusSettings settings, StateAndListener hosted, SecurePort port)
            throws IOException {
        return bootstrap(settings, hosted, port, 1);
    }

    /// Creates and opens a new Raft log with the given [#generation] and this node as the only member. A restored
    /// swarm uses a later generation than 1.
    public static Consensus bootstrap(
            ConsensusSettings settings, StateAndListener hosted, SecurePort port, long generation) throws IOException {
        new LogDiskSpace(settings.directory()).requireWritableSpace();
        if (Files.exists(settings.logDirectory())) {
            throw new IOException(settings.logDirectory() + " holds a log already");
        }
        KeyRing keys = KeyRing.create(settings, DataKeys.create());
        if (generation > 1) {
            new Generation(generation).save(settings);
        }
        var consensus = new Consensus(settings, keys, hosted, port, StartMode.BOOTSTRAP);
        consensus.start();
        return consensus;
    }

    /// Validates and reopens the existing Raft log in the member's directory.
    ///
    /// @throws DiskFullException if the disk has no space for the log; nothing is changed
    /// @throws DamagedLogException if a file is damaged: move the directory away, and [#join] as a new member
    /// @throws IOException also if the port is in use
    public static Consensus restart(ConsensusSettings settings, StateAndListener hosted, SecurePort port)
            throws IOException {
        new LogDiskSpace(settings.directory()).requireWritableSpace();
        LogCheck.verify(settings);
        var consensus = new Consensus(settings, KeyRing.load(settings), hosted, port, StartMode.RESTART);
        consensus.start();
        return consensus;
    }

    /// Starts a joining member with an empty Raft log, deleting the directory's previous content. Afterwards,
    /// request that the leader add [#self].
    public static Consensus join(
            ConsensusSettings settings, JoiningInformation introduction, StateAndListener hosted, SecurePort port)
            throws IOException {
        new LogDiskSpace(settings.directory()).requireWritableSpace();
        FileTrees.delete(settings.directory());
        try {
            KeyRing keys = KeyRing.create(settings, introduction.keys());
            new Generation(introduction.generation()).save(settings);
            var consensus = new Consensus(settings, keys, hosted, port, new StartMode(false, introduction.members()));
            introduction.addresses().forEach(consensus::updateAddressFromPeer);
            consensus.start();
            return consensus;
        } catch (IOException failed) {
            // Half a log would count as a damaged one.
            FileTrees.delete(settings.directory());
            throw failed;
        }
    }

    /// Makes this manager the only Raft member, for `--force-new-cluster`. Closes the member and rewrites the
    /// local files. [#restart] then opens the log with all local entries, under a new generation number.
    public void removeOthers() throws IOException {
        RaftServer.Division division =
                division().orElseThrow(() -> new IOException("this member has no log to continue"));
        // Higher than every change of members in the log, so that this one applies.
        long index = division.getRaftConf().getLogEntryIndex() + 1;
        long term = division.getInfo().getCurrentTerm();
        close();
        generation.advanceAsSoleMember(settings, MemberChanges.toRaftPeer(self()), term, index);
    }

    /// Returns the log's generation, which starts at 1 and increases each time the swarm is recreated from one
    /// manager. Only the highest generation is valid.
    public long generation() {
        return generation.number();
    }

    /// Returns the `host:port` of all current and previous members, by node ID.
    public Map<String, String> addresses() {
        return addressBook.all();
    }

    /// Describes how a member starts: by creating, joining or reopening a log.
    ///
    /// @param createsLog whether this member creates a new log
    /// @param membersAtJoin the members' node IDs when this member joined; empty if unknown
    private record StartMode(boolean createsLog, Set<String> membersAtJoin) {
        /// Creates a new Raft log with this node as the only member.
        static final StartMode BOOTSTRAP = new StartMode(true, Set.of());
        /// Reopens the existing Raft log on disk.
        static final StartMode RESTART = new StartMode(false, Set.of());
    }

    private Consensus(
            ConsensusSettings settings, KeyRing keys, StateAndListener hosted, SecurePort port, StartMode startMode)
            throws IOException {
        RatisProcessDefaults.ensureInitialized();
        this.settings = settings;
        this.keys = keys;
        retention = settings.retention();
        diskSpace = new LogDiskSpace(settings.directory());
        addressBook = new AddressBook(settings.addressesFile());
        addressBook.put(settings.nodeId(), settings.advertised());
        self = RaftPeerId.valueOf(MemberFiles.memberId(settings));
        generation = Generation.load(settings);
        group = generation.group(settings.clusterId());
        watch = new MemberWatch(this, settings, hosted.listener());
        access = new LogAccess(
                startMode.membersAtJoin(),
                node -> addressBook.address(node).isPresent(),
                hosted.listener()::onUnknownManagerCall);
        MemberNames.addAddressBook(addressBook);
        machine = new RatisStateMachine(hosted.state(), keys, watch, this::retention);
        var builder = RaftServer.newBuilder()
                .setServerId(self)
                .setThreadGroup(threads)
                .setStateMachine(machine)
                .setProperties(RatisSettings.properties(settings))
                .setParameters(SecureRpc.parameters(
                        port.identity(), new SharedPort(port.identity(), port.services(), new Callers()), piggybacking))
                .setOption(RaftStorage.StartupOption.RECOVER);
        if (startMode.createsLog()) {
            builder.setGroup(RaftGroup.valueOf(group, MemberChanges.toRaftPeer(self())));
        }
        try {
            server = builder.build();
        } catch (IOException | RuntimeException e) {
            MemberNames.removeAddressBook(addressBook);
            throw new IOException("cannot open the log: " + e.getMessage(), e);
        }
        connections = new MemberConnections(server);
        submissions = new Submissions(server, self, group, client, this::leader);
        proofs = new LeadershipProofs(submissions);
        rotation = new KeyProposals(keys, submissions);
        changes = new MemberChanges(server, self, group, client, rotation);
        elections = new Elections(settings.nodeId(), this::division, addressBook::address, watch::onFatalFailure);
        snapshots = new Snapshots(server, self, group, machine);
    }

    /// Starts the Ratis server, the health checks and the election actor. Closes this member if Ratis cannot
    /// start.
    private void start() throws IOException {
        try {
            server.start();
            createGroupIfMissing();
        } catch (IOException | RuntimeException e) {
            close();
            throw startFailure(e);
        }
        PauseMonitor.stop(server);
        division()
                .ifPresent(division ->
                        storeMissingAddresses(List.copyOf(division.getRaftConf().getCurrentPeers())));
        watch.begin();
        elections.start();
    }

    /// Converts an exception from Ratis's start to an error that names the cause: a damaged log, the port, or the
    /// directory.
    private IOException startFailure(Exception thrown) {
        Throwable first = thrown;
        // Ratis 3.3.0 wants to end the process only when its server cannot listen.
        boolean isPort = false;
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedLogException damaged) {
                return damaged;
            }
            isPort |= cause instanceof ExitUtils.ExitException;
            first = cause;
        }
        if (isPort) {
            return new IOException(
                    "the port %s cannot be opened: %s".formatted(settings.listen(), first.getMessage()), thrown);
        }
        return new IOException("the log in %s cannot be opened: %s".formatted(settings.directory(), first), thrown);
    }

    /// Adds the swarm's Raft group, without members, to the local Ratis server unless already present.
    private void createGroupIfMissing() throws IOException {
        for (RaftGroupId held : server.getGroupIds()) {
            if (held.equals(group)) {
                return;
            }
        }
        RaftClientReply reply = server.groupManagement(
                GroupManagementRequest.newAdd(client, self, CallId.getAndIncrement(), RaftGroup.valueOf(group)));
        if (!reply.isSuccess()) {
            throw new IOException("cannot create the log: " + reply.getException());
        }
    }

    /// Returns this member's ID and advertised address, which the leader needs to add the member.
    public Member self() {
        return new Member(self.toString(), settings.advertised());
    }

    /// Appends an entry to the Raft log asynchronously, provided that this member is the leader of the given term.
    ///
    /// @param term the term from [ConsensusListener#onLeadershipGained]; an entry that reaches the log in a later
    ///     term has no effect
    /// @param outcome the callback for the result, called once on a Ratis thread or the caller's thread; must not
    ///     block
    public void submit(long term, byte[] entry, Consumer<Submission> outcome) {
        if (entry.length > ENTRY_BYTES_MAX) {
            outcome.accept(new Submission.TooLarge(entry.length));
        } else if (!isLeaderOfTerm(term)) {
            outcome.accept(new Submission.NotLeader(leader()));
        } else {
            Optional<String> full = diskSpace.findShortage();
            if (full.isPresent()) {
                outcome.accept(new Submission.Busy(full.get()));
            } else {
                submissions.send(Proposal.entry(term, entry), outcome);
            }
        }
    }

    /// Returns a lower bound on the time since a previous leader last proposed a Raft entry.
    ///
    /// @param term the term in which this member leads
    public Duration idleTimeBefore(long term) {
        return watch.idleTimeBefore(term);
    }

    /// Returns an error message for the user if the disk is too full to store entries; otherwise empty.
    public Optional<String> findDiskShortage() {
        return diskSpace.findShortage();
    }

    /// Appends an entry to the Raft log, and blocks for up to a minute until the result is known.
    public Submission submit(long term, byte[] entry) throws InterruptedException {
        var response = new CompletableFuture<Submission>();
        submit(term, entry, response::complete);
        return Submissions.await(response, Duration.ofMinutes(1));
    }

    /// Returns whether this member is still the leader and has applied every entry acknowledged before the call;
    /// false after the timeout.
    ///
    /// Commits an empty entry, because Ratis's own read index may return stale data.
    public boolean readBarrier(Duration timeout) throws InterruptedException {
        return proofs.awaitProof(timeout);
    }

    /// Sends the commit index to the followers at once, for a follower that is waiting. By default the index is
    /// sent with the next entry, or after 10 ms.
    public void announceCommits() {
        division()
                .ifPresent(
                        division -> piggybacking.flushUpTo(division.getRaftLog().getLastCommittedIndex()));
    }

    /// Adds a Raft member, which votes after catching up with the log. Idempotent; blocks for up to a minute.
    ///
    /// @param newestKey the ID of the joiner's newest log encryption key ([#newestKey]); the call fails at once if
    ///     the joiner lacks a key
    public ChangeResult addMember(Member joiner, int newestKey) throws InterruptedException {
        updateAddress(joiner.nodeId(), joiner.address());
        return changes.add(joiner, newestKey);
    }

    /// Removes a node, possibly this node, from the Raft members. Idempotent; blocks for up to a minute.
    public ChangeResult removeMember(String nodeId) throws InterruptedException {
        return changes.remove(nodeId);
    }

    /// Transfers the leadership to a node. After [ChangeResult.Failed], check [#leader], because the leader may
    /// have changed anyway.
    public ChangeResult transferLeadership(String nodeId) throws InterruptedException {
        return changes.transferLeadership(Optional.of(nodeId));
    }

    /// Sets whether this member avoids becoming the leader, by rejecting leadership transfers and not starting
    /// early elections.
    ///
    /// The member still votes. The member also still becomes a candidate after Ratis's own timeout, in case no
    /// other member has the complete log.
    public void declineLeadership(boolean declines) {
        elections.declineLeadership(declines);
    }

    /// Gives up the Raft leadership, so that another member is elected.
    public ChangeResult stepDown() throws InterruptedException {
        return changes.transferLeadership(Optional.empty());
    }

    /// Returns the current Raft members with the last known addresses, sorted by ID; empty until the leader has
    /// added this member.
    public List<Member> members() {
        return division().map(RaftServer.Division::getRaftConf).map(MemberChanges::members).orElse(List.of()).stream()
                .map(member -> new Member(
                        member.id(), addressBook.address(member.nodeId()).orElse(member.address())))
                .toList();
    }

    /// Returns the Raft members and the subset that responds to the leader; `Voters.UNKNOWN` unless this member is
    /// the leader.
    public Voters voters() {
        return division()
                .map(division -> MemberList.voters(division, generation()))
                .orElse(Voters.UNKNOWN);
    }

    /// Tests which members are alive, by writing empty entries until a majority of the given members has committed
    /// a new entry or the timeout expires.
    ///
    /// @return the members that have committed a new entry; empty if this member is not the leader
    public Set<Id<Node>> probeQuorum(List<Id<Node>> members, Duration timeout) throws InterruptedException {
        Optional<RaftServer.Division> division = division();
        Set<Id<Node>> confirmedNodes = Set.of();
        if (division.isEmpty() || !isLeader()) {
            return confirmedNodes;
        }
        long index = division.get().getRaftLog().getNextIndex();
        Deadline end = Deadline.after(timeout);
        for (long millis = 20;
                !Voters.isMajority(confirmedNodes, members) && !end.isOver() && readBarrier(end.remaining());
                millis = Math.min(2 * millis, 300)) {
            announceCommits();
            Thread.sleep(millis);
            confirmedNodes = MemberList.nodesCommittedUpTo(division.get(), index);
        }
        return confirmedNodes;
    }

    /// Returns the node ID of the leader known to this member; empty if no leader is known.
    public Optional<String> leader() {
        return info().map(DivisionInfo::getLeaderId).map(id -> Member.nodeOf(id.toString()));
    }

    /// Returns the leader's `host:port`; empty if the leader or the address is unknown.
    public Optional<String> leaderAddress() {
        return leader().flatMap(addressBook::address);
    }

    /// Returns whether this member is the leader and has applied all entries of earlier terms.
    public boolean isLeader() {
        return info().filter(DivisionInfo::isLeaderReady).isPresent();
    }

    /// Stores a node's new address, which comes from the node itself or from the cluster state.
    public void updateAddress(String nodeId, String address) {
        if (addressBook.put(nodeId, address)) {
            MemberNames.refreshAll();
        }
    }

    /// Stores a node's address from another manager's address book, unless the node itself has announced an
    /// address.
    public void updateAddressFromPeer(String nodeId, String address) {
        if (!nodeId.equals(settings.nodeId()) && addressBook.putReportedByPeer(nodeId, address)) {
            MemberNames.refreshAll();
        }
    }

    /// Stores the address that a member or a joining node has announced, and reconnects if the address has
    /// changed. May block.
    ///
    /// @return whether the address is new
    public boolean updateSelfReportedAddress(String nodeId, String address) {
        boolean hasMoved = addressBook.putSelfReported(nodeId, address);
        if (hasMoved) {
            MemberNames.refreshAll();
            dial(nodeId, true);
        }
        return hasMoved;
    }

    /// Handles a member's announcement of its address after a restart, and reconnects at once instead of waiting
    /// for gRPC's backoff.
    public void onMemberAnnounced(String nodeId, String address) {
        if (!updateSelfReportedAddress(nodeId, address)) {
            dial(nodeId, leader().isPresent());
        }
        elections.onMemberAnnounced(nodeId);
    }

    /// Returns what a new manager needs to join the Raft group: the log's encryption keys, the members and their
    /// addresses, and the generation number, which counts recreations of the swarm.
    public JoiningInformation joiningInformation() {
        var members = new TreeSet<String>();
        members().forEach(member -> members.add(member.nodeId()));
        return new JoiningInformation(generation.number(), keys.keys(), addressBook.all(), members);
    }

    /// Stops this member, and blocks until the log's files are released, even if another thread has begun to close
    /// the member.
    @Override
    public synchronized void close() {
        closed = true;
        watch.end();
        elections.close();
        try {
            server.close();
        } catch (IOException e) {
            throw new IllegalStateException("the log cannot be closed", e);
        } finally {
            MemberNames.removeAddressBook(addressBook);
        }
    }

    /// Returns whether this member has detected its removal from the Raft log and called
    /// [ConsensusListener#onRemoved].
    public boolean isRemoved() {
        return watch.isRemoved();
    }

    /// Returns whether [#close] has begun.
    public boolean isClosed() {
        return closed;
    }

    /// Returns Ratis's server state for this log's Raft group; empty if the server does not host the group.
    Optional<RaftServer.Division> division() {
        try {
            return Optional.of(server.getDivision(group));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Returns this member's Raft role, term and leader; empty if Ratis does not host the log.
    Optional<DivisionInfo> info() {
        return division().map(RaftServer.Division::getInfo);
    }

    /// Reconnects to all other Raft members.
    ///
    /// @param replaceOpen whether to also replace connections that seem to work
    void dial(boolean replaceOpen) {
        members().forEach(member -> dial(RaftPeerId.valueOf(member.id()), replaceOpen));
    }

    /// Reconnects to a node that is, or is becoming, a Raft member.
    ///
    /// @param replaceOpen whether to also replace a connection that seems to work
    private void dial(String nodeId, boolean replaceOpen) {
        Stream.concat(
                        members().stream().map(member -> RaftPeerId.valueOf(member.id())),
                        piggybacking.senders().map(LogAppender::getFollowerId))
                .filter(peer -> Member.nodeOf(peer.toString()).equals(nodeId))
                .distinct()
                .forEach(peer -> dial(peer, replaceOpen));
    }

    /// Returns the leader's log appenders for the nodes that are being added.
    Stream<? extends LogAppender> joinerSenders() {
        return piggybacking
                .senders()
                .filter(sender -> sender.getLeaderState().isFollowerBootstrapping(sender.getFollower()));
    }

    /// Times out the addition of Raft members that have stopped responding. Works around Ratis 3.3.0, which may
    /// never check that timeout unprompted, and rejects all other membership changes meanwhile.
    void expireSilentJoiners() {
        joinerSenders()
                .filter(sender -> sender.getFollower().getLastRpcResponseTime().elapsedTimeMs()
                        > RatisSettings.STAGING_SECONDS * 1000L)
                .forEach(sender -> sender.getLeaderState().onFollowerSuccessAppendEntries(sender.getFollower()));
    }

    /// Retries a failed connection to another Raft member at once.
    ///
    /// @param replaceOpen whether to also replace a connection that seems to work
    private void dial(RaftPeerId peer, boolean replaceOpen) {
        if (peer.equals(self)) {
            return;
        }
        if (replaceOpen) {
            connections.replace(peer);
        } else {
            connections.retry(peer);
        }
    }

    /// Returns the component that probes a silent leader and starts Raft elections.
    Elections elections() {
        return elections;
    }

    /// Changes the snapshot interval and the retention of old snapshots and entries.
    public void setRetention(Retention desired) {
        retention = desired;
    }

    /// Returns the current Raft snapshot interval, and how many old snapshots and log entries to keep. Both counts
    /// are zero while a purge of all old data is pending.
    private Retention retention() {
        Retention now = retention;
        return snapshots.isFullPurgePending() ? new Retention(now.snapshotEntries(), 0, 0) : now;
    }

    /// The callback that activates the node's new key-encryption key, which protects the Raft log's keys on disk.
    /// Called once, between two writes of these keys.
    public interface DiskKeyChange {
        /// Puts the new disk key into use.
        void apply() throws IOException;
    }

    /// Re-encrypts the stored Raft encryption keys with a new key-encryption key (disk key). The keys stay
    /// readable after a crash at any moment.
    public void rotateDiskKey(EncryptionKey next, DiskKeyChange change) throws IOException {
        keys.rotateDiskKey(next, change);
    }

    /// Returns the number of the newest log encryption key (data key) that this member has received.
    public int newestKey() {
        return keys.keys().newestId();
    }

    /// Gives this manager the current log encryption keys and member list while the manager is still joining and
    /// has no vote. Both may have changed since the local log was created.
    public void refreshJoiningInformation(JoiningInformation information) throws IOException {
        keys.update(known -> known.merge(information.keys()));
        access.introduce(information.members());
    }

    /// Returns whether the Raft configuration in the local log contains this member.
    public boolean isListed() {
        return localMembership().includesSelf();
    }

    /// Requests a new encryption key for the Raft log. All data under the previous key is then deleted from all
    /// disks.
    ///
    /// The leader proceeds only once every member has received the new key, including members that are down now.
    ///
    /// @param purpose the number that identifies the rotation; another number requests another key, and 0 requests
    ///     nothing
    public void requestKeyRotation(long purpose) {
        rotation.requestRotation(purpose);
    }

    /// Tells the key rotation that a new encryption key for the Raft log has arrived. A member has that key once
    /// the member's log has reached `index`.
    void onKeyReceived(long index) {
        rotation.onKeyReceived(index);
    }

    /// Proposes the next step in rotating the log's encryption key, if this member leads.
    void advanceKeyRotation() {
        if (isLeader()) {
            division().ifPresent(rotation::proposeNextStep);
        }
    }

    /// Returns the component that takes Raft snapshots and compacts the log.
    Snapshots snapshots() {
        return snapshots;
    }

    /// Returns the thread group that records uncaught exceptions in Ratis's threads.
    RatisThreadGroup threads() {
        return threads;
    }

    /// Starts a Raft snapshot, because enough entries were applied since the last snapshot.
    void onSnapshotDue() {
        snapshots.take(retention);
    }

    /// Returns the committed list of Raft members; empty if the list is unknown or a change is in progress.
    public Optional<MemberSet> membership() {
        return division().flatMap(MemberList::membership);
    }

    /// Handles the member list that another manager reports, and detects this member's removal. Ignores a sender
    /// that is not in the local Raft configuration.
    public void onPeerMembership(String nodeId, MemberSet peerMembers) {
        LogAdmission.LocalMembers known = localMembership();
        if (known.nodes().contains(new Id<Node>(nodeId))) {
            access.onPeerMembership(peerMembers);
            if (known.includesSelf()
                    && peerMembers.index() > known.index()
                    && !peerMembers.members().contains(self.toString())) {
                watch.onRemoved();
            }
        }
    }

    /// Returns whether the local Raft configuration contains a node. A certificate is no proof, because a removed
    /// node may keep the certificate.
    public boolean isMember(String nodeId) {
        return localMembership().nodes().contains(new Id<Node>(nodeId));
    }

    /// Returns the members in this node's copy of the Raft configuration.
    private LogAdmission.LocalMembers localMembership() {
        return division()
                .map(division -> MemberList.localMembership(division, leader()))
                .orElse(MemberList.NO_MEMBERS);
    }

    /// Authorizes the Raft calls that arrive on the shared port, and reports the calls to [Elections] and the
    /// state machine.
    private final class Callers implements SharedPort.RaftCallHooks {
        @Override
        public boolean admits(String nodeId) {
            return access.admits(nodeId, localMembership());
        }

        @Override
        public boolean declinesLeadership() {
            return elections.isDeclining();
        }

        @Override
        public String localMemberId() {
            return self.toString();
        }

        @Override
        public void onVoteRequested(String nodeId) {
            elections.onVoteRequested(nodeId);
        }

        @Override
        public void onPreVoteRequested(String nodeId) {
            elections.onPreVoteRequested(nodeId);
        }

        @Override
        public void onStreamStarted(String nodeId) {
            elections.onStreamStarted(nodeId);
        }

        @Override
        public void onSnapshotStarted() {
            machine.deletePartialSnapshots();
        }

        @Override
        public void onStreamEnded(String nodeId) {
            elections.onStreamEnded(nodeId);
        }
    }

    /// Returns whether this member leads in `term`, and has applied all entries of earlier terms.
    private boolean isLeaderOfTerm(long term) {
        return info().filter(info -> info.isLeaderReady() && info.getCurrentTerm() == term)
                .isPresent();
    }

    /// Copies each peer's address from the Raft configuration to the address book, unless an address is known.
    void storeMissingAddresses(List<RaftPeer> peers) {
        for (RaftPeer peer : peers) {
            String nodeId = Member.nodeOf(peer.getId().toString());
            if (addressBook.address(nodeId).isEmpty() && peer.getAdminAddress() != null) {
                updateAddress(nodeId, peer.getAdminAddress());
            }
        }
    }
}
