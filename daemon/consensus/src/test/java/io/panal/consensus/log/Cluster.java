package io.panal.consensus.log;

import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.SigningRequest;
import io.panal.kernel.crypto.OpenSsl;
import io.panal.kernel.crypto.Pem;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/// A Raft cluster for tests. All members run in this process, each with a separate directory and a port on
/// 127.0.0.1.
final class Cluster implements AutoCloseable {
    static final long SNAPSHOT_ENTRIES = 500;
    static final String CLUSTER = "cluster1cluster1cluster1x";

    static {
        // The daemon does the same. Without the C2 JIT compiler, the JDK's AES-GCM needs several CPU seconds for the
        // 9 MB that a key rotation replicates.
        boolean _ = OpenSsl.use();
    }

    private final Path directory;
    private final String prefix;
    final CertificateAuthority ca = CertificateAuthority.create(Instant.now());
    final Map<String, MemberUnderTest> members = new LinkedHashMap<>();

    Cluster(Path directory) {
        this.directory = directory;
        prefix = "t" + Integer.toString(Math.abs(directory.toString().hashCode()), 36);
    }

    /// A replicated state machine that stores the applied entries as a list of strings, without trailing padding.
    static final class EntryListState implements ReplicatedState {
        /// Blocks the writing of snapshots while a test holds the permit.
        final Semaphore snapshotPermit = new Semaphore(1);

        private final List<String> entries = new ArrayList<>();
        private final Runnable beforeApply;
        volatile boolean failsToApply;
        volatile Runnable beforeFailure = () -> {};

        /// Creates an empty state machine.
        ///
        /// @param beforeApply the callback that runs before each entry is applied
        EntryListState(Runnable beforeApply) {
            this.beforeApply = beforeApply;
        }

        @Override
        public synchronized void apply(long term, long index, byte[] entry) {
            beforeApply.run();
            if (failsToApply) {
                beforeFailure.run();
                throw new IllegalStateException("cannot apply");
            }
            entries.add(new String(entry, StandardCharsets.UTF_8).stripTrailing());
        }

        @Override
        public synchronized Frozen freeze() {
            List<String> now = List.copyOf(entries);
            return to -> {
                snapshotPermit.acquireUninterruptibly();
                snapshotPermit.release();
                var out = new DataOutputStream(to);
                out.writeInt(now.size());
                for (String entry : now) {
                    out.writeUTF(entry);
                }
            };
        }

        @Override
        public synchronized void restore(InputStream from, long index) throws IOException {
            var in = new DataInputStream(from);
            int count = in.readInt();
            entries.clear();
            for (int i = 0; i < count; i++) {
                entries.add(in.readUTF());
            }
        }

        synchronized List<String> all() {
            return List.copyOf(entries);
        }
    }

    static final class MemberUnderTest implements ConsensusListener {
        final String nodeId;
        final Path directory;
        final Identity identity;
        final EncryptionKey diskKey = EncryptionKey.generate();
        volatile Runnable beforeEntry = () -> {};
        volatile EntryListState state = new EntryListState(beforeEntry);
        final List<String> events = new CopyOnWriteArrayList<>();
        volatile long term;
        int port;
        volatile Retention retention = new Retention(SNAPSHOT_ENTRIES, 0, 500);
        volatile Runnable onUnknownManager = () -> {};
        Consensus consensus;

        MemberUnderTest(String nodeId, Path directory, Identity identity) {
            this.nodeId = nodeId;
            this.directory = directory;
            this.identity = identity;
        }

        ConsensusSettings settings() {
            return new ConsensusSettings(
                    nodeId,
                    CLUSTER,
                    new InetSocketAddress("127.0.0.1", port),
                    "127.0.0.1:" + port,
                    directory,
                    diskKey,
                    retention);
        }

        StateAndListener newStateAndListener() {
            state = new EntryListState(() -> beforeEntry.run());
            return new StateAndListener(state, this);
        }

        SecurePort securePort() {
            return new SecurePort(identity, PortServices.none());
        }

        void restart() throws IOException {
            consensus = Consensus.restart(settings(), newStateAndListener(), securePort());
        }

        void restartAfterClose() throws IOException {
            consensus.close();
            restart();
        }

        @Override
        public void onLeadershipGained(long gained) {
            term = gained;
            events.add("gained");
        }

        @Override
        public void onLeadershipLost() {
            events.add("lost");
        }

        @Override
        public void onLeaderChanged(Optional<String> leader) {
            events.add("leader " + leader.orElse("none"));
        }

        @Override
        public void onMembersChanged(List<Member> now) {
            events.add("members " + now.size());
        }

        @Override
        public void onRemoved() {
            events.add("removed");
        }

        @Override
        public void onUnknownManagerCall() {
            events.add("stranger");
            Thread.ofVirtual().start(onUnknownManager);
        }

        @Override
        public void onHalted(String reason) {
            events.add("halted " + reason);
        }

        @Override
        public void onFailed(String reason) {
            events.add("failed " + reason);
        }
    }

    MemberUnderTest createNode(String name, NodeRole role) throws IOException {
        String id = prefix + name;
        var node = new MemberUnderTest(id, directory.resolve(name), identity(ca, id, role));
        node.port = freePort();
        node.onUnknownManager = () -> sendMemberships(node);
        members.put(name, node);
        return node;
    }

    /// Sends the membership list of every other running member to `recipient`, as the links between managers do in
    /// the daemon.
    void sendMemberships(MemberUnderTest recipient) {
        for (MemberUnderTest other : members.values()) {
            Consensus peer = other.consensus;
            if (peer != null && other != recipient) {
                peer.membership()
                        .ifPresent(membership -> recipient.consensus.onPeerMembership(other.nodeId, membership));
            }
        }
    }

    static Identity identity(CertificateAuthority ca, String id, NodeRole role) throws IOException {
        KeyPair key = SigningRequest.newKey();
        var certificate = ca.issue(
                SigningRequest.parse(SigningRequest.createPem(key)).orElseThrow(),
                new NodeName(id, role, CLUSTER),
                Instant.now(),
                CertificateAuthority.NODE_VALIDITY);
        return new Identity(Credentials.of(key.getPrivate(), Pem.text(List.of(certificate)), ca.certificateText()));
    }

    MemberUnderTest bootstrap(String name) throws IOException {
        MemberUnderTest node = createNode(name, NodeRole.MANAGER);
        node.consensus = Consensus.bootstrap(node.settings(), node.newStateAndListener(), node.securePort());
        await("a first leader", () -> isLeader(node));
        return node;
    }

    MemberUnderTest join(String name) throws IOException, InterruptedException {
        MemberUnderTest node = createNode(name, NodeRole.MANAGER);
        MemberUnderTest leader = awaitLeader();
        node.consensus = Consensus.join(
                node.settings(), leader.consensus.joiningInformation(), node.newStateAndListener(), node.securePort());
        ChangeResult change = leader.consensus.addMember(node.consensus.self(), node.consensus.newestKey());
        if (!(change instanceof ChangeResult.Done)) {
            throw new IllegalStateException("not added: " + change);
        }
        return node;
    }

    MemberUnderTest awaitLeader() {
        await("a leader", () -> members.values().stream().anyMatch(Cluster::isLeader));
        return members.values().stream().filter(Cluster::isLeader).findFirst().orElseThrow();
    }

    /// Returns whether the member leads and its listener has learned the term, which happens a moment later.
    private static boolean isLeader(MemberUnderTest node) {
        return node.consensus != null
                && node.consensus
                        .info()
                        .filter(info -> info.isLeaderReady() && info.getCurrentTerm() == node.term)
                        .isPresent();
    }

    /// Submits an entry to the current leader, and retries until the entry is committed.
    ///
    /// @throws IllegalStateException if the entry is not committed within 30 seconds
    void write(String text) throws InterruptedException {
        // Does not use the clock, which may jump.
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (System.nanoTime() - deadline < 0) {
            MemberUnderTest leader = awaitLeader();
            Submission submission = leader.consensus.submit(leader.term, text.getBytes(StandardCharsets.UTF_8));
            if (submission instanceof Submission.Committed) {
                return;
            }
            Thread.sleep(20);
        }
        throw new IllegalStateException("not written: " + text);
    }

    static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("still waiting for " + what);
            }
            try {
                Thread.sleep(20);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    void stop(MemberUnderTest node) {
        node.consensus.close();
        node.consensus = null;
    }

    @Override
    public void close() {
        for (MemberUnderTest node : members.values()) {
            if (node.consensus != null) {
                node.consensus.close();
            }
        }
    }
}
