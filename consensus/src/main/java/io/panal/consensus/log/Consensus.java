package io.panal.consensus.log;

import io.panal.consensus.identity.EncryptionKey;
import io.panal.core.member.LogAdmission;
import io.panal.core.model.Id;
import io.panal.core.model.Membership;
import io.panal.core.model.Node;
import io.panal.core.model.Voters;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

/// This node as a member of the swarm's replicated log.
public final class Consensus implements AutoCloseable {
    /// Largest entry for [#submit], as in swarmkit.
    public static final int ENTRY_BYTES_MAX = 3 << 19;

    private final ConsensusSettings settings;
    private final KeyRing keys;
    private final KeyProposals rotation;
    private final AddressBook addressBook;
    private final RaftPeerId self;
    private final RaftGroupId group;
    private final Generation generation;
    private final ClientId client = ClientId.randomId();
    private final CommitPiggybacking piggybacking = new CommitPiggybacking();
    private final RatisThreadGroup threads = new RatisThreadGroup();
    private final RatisStateMachine machine;
    private final RaftServer server;
    private final MemberWatch watch;
    private final LogDiskSpace diskSpace;
    private final MemberChanges changes;
    private final Submissions submissions;
    private final LeadershipProofs proofs;
    private final Elections elections;
    private final MemberConnections connections;
    private final Snapshots snapshots;
    private final LogAccess access;
    private volatile Retention retention;
    private volatile boolean closed;

    /// Creates a new log with this node as its only member.
    ///
    /// @throws IOException if the port is in use or the directory is unusable
    public static Consensus bootstrap(ConsensusSettings settings, StateAndListener hosted, SecurePort port)
            throws IOException {
        return bootstrap(settings, hosted, port, 1);
    }

    /// Creates a new log of a later [#generation], for a swarm that is restored.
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

    /// Opens the log in the directory.
    ///
    /// @throws DiskFullException if the disk has no space for the log; changes nothing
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

    /// Opens the port of a member without a log. Ask the leader to add [#self] afterwards.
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

    /// Whether the directory contains a log for [#restart].
    public static boolean exists(Path directory) {
        return MemberFiles.exist(directory);
    }

    /// The name of the log in a directory; empty if there is none, or if it cannot be read.
    public static Optional<Membership.LogId> readLogId(Path directory) {
        return MemberFiles.readLogId(directory);
    }

    /// Closes this member and removes all others from its files. [#restart] then opens a new generation of the log
    /// with this member alone and all entries that it has.
    public void removeOthers() throws IOException {
        RaftServer.Division division =
                division().orElseThrow(() -> new IOException("this member has no log to continue"));
        // Higher than every change of members in the log, so that this one applies.
        long index = division.getRaftConf().getLogEntryIndex() + 1;
        long term = division.getInfo().getCurrentTerm();
        close();
        generation.advanceAsSoleMember(settings, MemberChanges.toRaftPeer(self()), term, index);
    }

    /// Moves a closed log away after the swarm was recreated without it; replaces a log that was moved there
    /// before.
    ///
    /// @param newGeneration the new generation
    public static void archiveSupersededLog(Path directory, Path aside, long newGeneration) throws IOException {
        Generation.markSuperseded(directory, newGeneration);
        archiveLog(directory, aside);
    }

    /// Moves a closed log away, if there is one; replaces a log that was moved there before.
    public static void archiveLog(Path directory, Path aside) throws IOException {
        if (Files.exists(directory)) {
            FileTrees.delete(aside);
            Files.move(directory, aside);
        }
    }

    /// Moves a log back after [#archiveSupersededLog]. [#restart] then opens it, and [#removeOthers] recreates the
    /// swarm from it.
    ///
    /// @return false if there is none
    public static boolean restoreSupersededLog(ConsensusSettings settings, Path aside) throws IOException {
        if (exists(aside) && !exists(settings.directory())) {
            FileTrees.delete(settings.directory());
            Files.move(aside, settings.directory());
        }
        return Generation.raiseAboveSuccessor(settings);
    }

    /// The log's generation: 1, and one more each time the swarm was recreated from one manager. The highest is
    /// valid.
    public long generation() {
        return generation.number();
    }

    /// Addresses of all nodes that were ever members, by node.
    public Map<String, String> addresses() {
        return addressBook.all();
    }

    /// Deletes the log; this member must be closed. Its name goes last, so that the order still fits after a crash.
    public static void erase(Path directory) throws IOException {
        new DurableFile(directory.resolve("data-keys")).remove();
        FileTrees.delete(directory.resolve("log"));
        FileTrees.delete(directory);
    }

    /// How the membership begins.
    ///
    /// @param createsLog whether this member creates a new log
    /// @param membersAtJoin the members when this one joined; empty if unknown
    private record StartMode(boolean createsLog, Set<String> membersAtJoin) {
        static final StartMode BOOTSTRAP = new StartMode(true, Set.of());
        static final StartMode RESTART = new StartMode(false, Set.of());
    }

    private Consensus(ConsensusSettings settings, KeyRing keys, StateAndListener hosted, SecurePort port, StartMode startMode)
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

    /// This member, as the leader must add it.
    public Member self() {
        return new Member(self.toString(), settings.advertised());
    }

    /// Appends an entry to the log in the term in which this member leads.
    ///
    /// @param term the term from [ConsensusListener#onLeadershipGained]; an entry that reaches the log in a later
    ///   term has no effect
    /// @param outcome called once, on a thread of Ratis or of the caller; must not block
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

    /// Returns a lower bound for the time since an earlier leader proposed an entry that is in this leader's log.
    ///
    /// @param term the term in which this member leads
    public Duration idleTimeBefore(long term) {
        return watch.idleTimeBefore(term);
    }

    /// Why the disk cannot store entries now, in a sentence for a user; empty if it can.
    public Optional<String> findDiskShortage() {
        return diskSpace.findShortage();
    }

    /// Like [#submit], but waits for the result.
    public Submission submit(long term, byte[] entry) throws InterruptedException {
        var response = new CompletableFuture<Submission>();
        submit(term, entry, response::complete);
        return Submissions.await(response, Duration.ofMinutes(1));
    }

    /// Checks that this member leads and that its state contains everything acknowledged before the call.
    ///
    /// Sends an empty entry through the log, because Ratis's own read index may return old data.
    public boolean readBarrier(Duration timeout) throws InterruptedException {
        return proofs.awaitProof(timeout);
    }

    /// Tells the followers at once what is committed, because one of them waits for it. Otherwise they learn it
    /// with the next entry, or after 10 ms.
    public void announceCommits() {
        division().ifPresent(division -> piggybacking.flushUpTo(division.getRaftLog().getLastCommittedIndex()));
    }

    /// Adds a node; it votes once it has received the log. Blocks for up to a minute; may be repeated.
    ///
    /// @param newestKey the node's [#newestKey]; if it lacks a key, this fails at once
    public ChangeResult addMember(Member joiner, int newestKey) throws InterruptedException {
        updateAddress(joiner.nodeId(), joiner.address());
        return changes.add(joiner, newestKey);
    }

    /// Removes a node, which may be this one. Blocks for up to a minute; may be repeated.
    public ChangeResult removeMember(String nodeId) throws InterruptedException {
        return changes.remove(nodeId);
    }

    /// Transfers the leadership to a node. After [ChangeResult.Failed] read [#leader]: it may have changed anyway.
    public ChangeResult transferLeadership(String nodeId) throws InterruptedException {
        return changes.transferLeadership(Optional.of(nodeId));
    }

    /// Sets whether this member refuses transfers of the leadership, and leaves elections to the others.
    ///
    /// It still votes. After Ratis's own timeout it also stands, because it may have the only complete log.
    public void declineLeadership(boolean declines) {
        elections.declineLeadership(declines);
    }

    /// Gives up the leadership; another member is elected.
    public ChangeResult stepDown() throws InterruptedException {
        return changes.transferLeadership(Optional.empty());
    }

    /// The present members with their last known addresses, by id; empty until the leader has added this member.
    public List<Member> members() {
        return division().map(RaftServer.Division::getRaftConf).map(MemberChanges::members).orElse(List.of()).stream()
                .map(member -> new Member(
                        member.id(), addressBook.address(member.nodeId()).orElse(member.address())))
                .toList();
    }

    /// The members, and which of them answer; unknown unless this member leads.
    public Voters voters() {
        return division()
                .map(division -> MemberList.voters(division, generation()))
                .orElse(Voters.UNKNOWN);
    }

    /// Writes empty entries until a majority of these members has committed one, or the time is over.
    ///
    /// @return the members that have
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

    /// The leader's node as far as this member knows.
    public Optional<String> leader() {
        return info().map(DivisionInfo::getLeaderId).map(id -> Member.nodeOf(id.toString()));
    }

    /// `host:port` of the leader.
    public Optional<String> leaderAddress() {
        return leader().flatMap(addressBook::address);
    }

    /// Whether this member leads and has applied all entries of earlier terms.
    public boolean isLeader() {
        return info().filter(DivisionInfo::isLeaderReady).isPresent();
    }

    /// Stores a node's new address, from the node itself or from the cluster's state.
    public void updateAddress(String nodeId, String address) {
        if (addressBook.put(nodeId, address)) {
            MemberNames.refreshAll();
        }
    }

    /// Stores an address from another manager's book, unless the node itself has named one.
    public void updateAddressFromPeer(String nodeId, String address) {
        if (!nodeId.equals(settings.nodeId()) && addressBook.putReportedByPeer(nodeId, address)) {
            MemberNames.refreshAll();
        }
    }

    /// Follows a member, or a node that is being added, to the address that it has named itself. May block.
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

    /// Handles a member that reports its address after a restart: reconnects at once instead of waiting for gRPC's
    /// next attempt.
    public void onMemberAnnounced(String nodeId, String address) {
        if (!updateSelfReportedAddress(nodeId, address)) {
            dial(nodeId, leader().isPresent());
        }
        elections.onMemberAnnounced(nodeId);
    }

    /// The information for a manager that joins.
    public JoiningInformation joiningInformation() {
        var members = new TreeSet<String>();
        members().forEach(member -> members.add(member.nodeId()));
        return new JoiningInformation(generation.number(), keys.keys(), addressBook.all(), members);
    }

    /// Returns when the files are free, also if another thread has begun to close them.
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

    /// Whether [ConsensusListener#onRemoved] was called.
    public boolean isRemoved() {
        return watch.isRemoved();
    }

    /// Whether [#close] has begun.
    public boolean isClosed() {
        return closed;
    }

    Optional<RaftServer.Division> division() {
        try {
            return Optional.of(server.getDivision(group));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    Optional<DivisionInfo> info() {
        return division().map(RaftServer.Division::getInfo);
    }

    /// Connects to the other members.
    ///
    /// @param replaceOpen whether to replace connections that seem to work
    void dial(boolean replaceOpen) {
        members().forEach(member -> dial(RaftPeerId.valueOf(member.id()), replaceOpen));
    }

    private void dial(String nodeId, boolean replaceOpen) {
        Stream.concat(
                        members().stream().map(member -> RaftPeerId.valueOf(member.id())),
                        piggybacking.senders().map(LogAppender::getFollowerId))
                .filter(peer -> Member.nodeOf(peer.toString()).equals(nodeId))
                .distinct()
                .forEach(peer -> dial(peer, replaceOpen));
    }

    /// The leader's senders to the nodes that it is adding.
    Stream<? extends LogAppender> joinerSenders() {
        return piggybacking.senders().filter(sender -> sender.getLeaderState().isFollowerBootstrapping(sender.getFollower()));
    }

    /// Has Ratis 3.3.0 examine a silent node that it is adding. By itself it may never apply its time limit, and
    /// refuses all other changes of members meanwhile.
    void expireSilentJoiners() {
        joinerSenders()
                .filter(sender -> sender.getFollower().getLastRpcResponseTime().elapsedTimeMs()
                        > RatisSettings.STAGING_SECONDS * 1000L)
                .forEach(sender -> sender.getLeaderState().onFollowerSuccessAppendEntries(sender.getFollower()));
    }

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

    Elections elections() {
        return elections;
    }

    /// Applies new rules for snapshots.
    public void setRetention(Retention desired) {
        retention = desired;
    }

    private Retention retention() {
        Retention now = retention;
        return snapshots.isFullPurgePending() ? new Retention(now.snapshotEntries(), 0, 0) : now;
    }

    /// Replaces the disk key; called once, between two writes of the data keys.
    public interface DiskKeyChange {
        void apply() throws IOException;
    }

    /// Encrypts the data keys on this disk with another disk key. After a crash at any moment, the disk key in use
    /// can read them.
    public void rotateDiskKey(EncryptionKey next, DiskKeyChange change) throws IOException {
        keys.rotateDiskKey(next, change);
    }

    /// The number of the newest data key that this member has received.
    public int newestKey() {
        return keys.keys().newestId();
    }

    /// Learns the data keys and members that are new since this log was created, before it has a vote.
    public void refreshJoiningInformation(JoiningInformation information) throws IOException {
        keys.update(known -> known.merge(information.keys()));
        access.introduce(information.members());
    }

    /// Whether its own log lists this member.
    public boolean isListed() {
        return localMembership().includesSelf();
    }

    /// Replaces the data key by one for this purpose, and deletes everything that was encrypted with the former
    /// from all disks. The present leader does it, as soon as each member has received the key, including those
    /// that are down now.
    ///
    /// @param purpose 0 requests nothing
    public void requestKeyRotation(long purpose) {
        rotation.requestRotation(purpose);
    }

    void onKeyReceived(long index) {
        rotation.onKeyReceived(index);
    }

    void advanceKeyRotation() {
        if (isLeader()) {
            division().ifPresent(rotation::proposeNextStep);
        }
    }

    Snapshots snapshots() {
        return snapshots;
    }

    RatisThreadGroup threads() {
        return threads;
    }

    void onSnapshotDue() {
        snapshots.take(retention);
    }

    /// The members, if this one knows them for certain.
    public Optional<MemberSet> membership() {
        return division().flatMap(MemberList::membership);
    }

    /// Handles another manager's list of members; believed if that manager is a member as far as this one knows.
    public void onPeerMembership(String nodeId, MemberSet peerMembers) {
        LogAdmission.LocalMembers known = localMembership();
        if (known.nodes().contains(new Id<Node>(nodeId))) {
            access.onPeerMembership(peerMembers);
            if (known.includesSelf() && peerMembers.index() > known.index() && !peerMembers.members().contains(self.toString())) {
                watch.onRemoved();
            }
        }
    }

    /// Whether a node is a member as far as this one knows: a removed node may still have its certificate.
    public boolean isMember(String nodeId) {
        return localMembership().nodes().contains(new Id<Node>(nodeId));
    }

    private LogAdmission.LocalMembers localMembership() {
        return division().map(division -> MemberList.localMembership(division, leader())).orElse(MemberList.NO_MEMBERS);
    }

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

    private boolean isLeaderOfTerm(long term) {
        return info().filter(info -> info.isLeaderReady() && info.getCurrentTerm() == term)
                .isPresent();
    }

    void storeMissingAddresses(List<RaftPeer> peers) {
        for (RaftPeer peer : peers) {
            String nodeId = Member.nodeOf(peer.getId().toString());
            if (addressBook.address(nodeId).isEmpty() && peer.getAdminAddress() != null) {
                updateAddress(nodeId, peer.getAdminAddress());
            }
        }
    }
}
