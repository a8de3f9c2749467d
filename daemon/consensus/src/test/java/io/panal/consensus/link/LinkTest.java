package io.panal.consensus.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.PinnedTrust;
import io.panal.consensus.identity.SigningRequest;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.ConsensusListener;
import io.panal.consensus.log.ConsensusSettings;
import io.panal.consensus.log.JoiningInformation;
import io.panal.consensus.log.Member;
import io.panal.consensus.log.ReplicatedState;
import io.panal.consensus.log.Retention;
import io.panal.consensus.log.SecurePort;
import io.panal.consensus.log.StateAndListener;
import io.panal.consensus.log.Submission;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the mutual TLS links between nodes on the loopback interface: joining, certificate renewal, sessions,
/// streams, and forwarding to the leader.
class LinkTest {
    private static final String CLUSTER = "linkcluster";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private final CertificateAuthority ca = CertificateAuthority.create(Instant.now());
    private final JoinToken workerToken = JoinToken.create(ca.certificate(), new SecureRandom());
    private final AtomicInteger admittedCount = new AtomicInteger();
    private final List<ManagerFixture> managers = new ArrayList<>();
    /// The role of each node, by node ID. Replaces the swarm's state, and is shared by all managers.
    private final Map<String, NodeRole> nodeRoles = new ConcurrentHashMap<>();
    private final List<AutoCloseable> closeables = new CopyOnWriteArrayList<>();
    private ManagerFixture firstManager;

    @BeforeEach
    void startManager() throws Exception {
        firstManager = new ManagerFixture("m1");
        firstManager.consensus =
                Consensus.bootstrap(firstManager.settings(), firstManager.stateAndListener(), firstManager.port());
        firstManager.links.serve(firstManager.consensus);
        // The listener learns the term, which a submission needs, a moment after `isLeader` returns true.
        await("the first leader's term", () -> firstManager.term > 0);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable closing : closeables) {
            closing.close();
        }
        for (ManagerFixture manager : managers) {
            manager.links.close();
            if (manager.consensus != null) {
                manager.consensus.close();
            }
        }
    }

    /// Adds a node to the swarm's state, and returns a TLS identity for the node.
    private Identity registerNode(String id, NodeRole role) throws IOException {
        nodeRoles.put(id, role);
        return issueIdentity(id, role);
    }

    /// Returns a TLS identity with a valid certificate without adding the node to the swarm's state, as for an
    /// unknown or removed node.
    private Identity issueIdentity(String id, NodeRole role) throws IOException {
        KeyPair key = SigningRequest.newKey();
        var certificate = ca.issue(
                SigningRequest.parse(SigningRequest.createPem(key)).orElseThrow(),
                new NodeName(id, role, CLUSTER),
                Instant.now(),
                CertificateAuthority.NODE_VALIDITY);
        return new Identity(Credentials.of(key.getPrivate(), Pem.text(List.of(certificate)), ca.certificateText()));
    }

    /// A manager with a real link server and Raft log, and with fake services that record events. A follower
    /// redirects every request to the leader.
    private final class ManagerFixture implements Enrollment, ManagerServices, ReplicatedState, ConsensusListener {
        final String id;
        final Identity identity;
        final EncryptionKey diskKey = EncryptionKey.generate();
        final Generations generations;
        final LinkServer links;
        final List<String> events = new CopyOnWriteArrayList<>();
        final List<NodeSession> sessions = new CopyOnWriteArrayList<>();
        final List<String> entries = new CopyOnWriteArrayList<>();
        volatile long term;
        int portNumber;
        Consensus consensus;

        ManagerFixture(String id) throws IOException {
            this.id = id;
            identity = registerNode(id, NodeRole.MANAGER);
            generations = new Generations(
                    identity,
                    () -> Optional.of(ca),
                    Optional::empty,
                    generation -> events.add("outcast by " + generation));
            var calls = new ManagerLinks(identity);
            closeables.add(calls);
            links = new LinkServer(this, this, generations, calls);
            portNumber = freePort();
            managers.add(this);
        }

        String address() {
            return "127.0.0.1:" + portNumber;
        }

        ConsensusSettings settings() {
            return new ConsensusSettings(
                    id,
                    CLUSTER,
                    new InetSocketAddress("127.0.0.1", portNumber),
                    address(),
                    directory.resolve(id),
                    diskKey,
                    Retention.DEFAULT);
        }

        StateAndListener stateAndListener() {
            return new StateAndListener(this, this);
        }

        SecurePort port() {
            return new SecurePort(identity, links);
        }

        @Override
        public List<X509Certificate> roots() {
            return List.of(ca.certificate());
        }

        @Override
        public Optional<Verdict> validateToken(String token) {
            return JoinToken.parse(token).filter(workerToken::sameAs).isPresent()
                    ? Optional.empty()
                    : Optional.of(new Verdict.Refused("A valid join token is necessary to join this cluster"));
        }

        @Override
        public Verdict enroll(Applicant applicant) {
            if (!consensus.isLeader()) {
                return new Verdict.Redirect(consensus.leaderAddress().orElseThrow());
            }
            var name = new NodeName("worker" + admittedCount.incrementAndGet(), NodeRole.WORKER, CLUSTER);
            nodeRoles.put(name.nodeId(), NodeRole.WORKER);
            return new Verdict.Admitted(ca, name, Duration.ofDays(1), roots());
        }

        @Override
        public Verdict renew(NodeName peer) {
            var name = new NodeName(peer.nodeId(), NodeRole.MANAGER, CLUSTER);
            return new Verdict.Admitted(ca, name, Duration.ofDays(2), roots());
        }

        @Override
        public SessionDecision onSessionOpened(NodeSession session) {
            if (!consensus.isLeader()) {
                return consensus
                        .leaderAddress()
                        .<SessionDecision>map(SessionDecision.Redirect::new)
                        .orElse(new SessionDecision.Refused("no leader"));
            }
            sessions.add(session);
            events.add("opened " + session.peer().nodeId());
            return new SessionDecision.Accepted();
        }

        @Override
        public void onSessionMessage(NodeSession session, byte[] message) {
            events.add(text(message));
            session.send(bytes("you said " + text(message)));
        }

        @Override
        public void onSessionClosed(NodeSession session, String reason) {
            sessions.remove(session);
            events.add("closed " + session.peer().nodeId());
        }

        @Override
        public Optional<byte[]> onForwardedRequest(NodeName peer, byte[] request, Duration left) {
            return consensus.isLeader()
                    ? Optional.of(bytes(id + " answers " + text(request) + " of " + peer.nodeId() + " within "
                            + (left.toSeconds() + 1)))
                    : Optional.empty();
        }

        @Override
        public Optional<NodeRole> roleOf(String nodeId) {
            return Optional.ofNullable(nodeRoles.get(nodeId));
        }

        @Override
        public ChangeResult onVoteRequested(Member joiner, int newestKey) throws InterruptedException {
            return consensus.addMember(joiner, newestKey);
        }

        @Override
        public boolean isLeading() {
            return consensus != null && consensus.isLeader();
        }

        @Override
        public void apply(long entryTerm, long index, byte[] entry) {
            entries.add(text(entry));
        }

        @Override
        public Frozen freeze() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream from, long index) {}

        @Override
        public void onLeadershipGained(long gained) {
            term = gained;
        }

        @Override
        public void onLeadershipLost() {}

        @Override
        public void onLeaderChanged(Optional<String> nodeId) {}

        @Override
        public void onMembersChanged(List<Member> members) {}

        @Override
        public void onRemoved() {}

        @Override
        public void onUnknownManagerCall() {}

        @Override
        public void onHalted(String reason) {
            onFailed(reason);
        }

        @Override
        public void onFailed(String reason) {}
    }

    private static final class RecordingAgent implements NodeServices {
        final List<String> events = new CopyOnWriteArrayList<>();

        @Override
        public void onConnected(String manager) {
            events.add("connected " + manager);
        }

        @Override
        public void onMessage(byte[] message) {
            events.add(text(message));
        }

        @Override
        public void onDisconnected(String reason) {
            events.add("disconnected");
        }

        @Override
        public void onStreamOpened(String kind, byte[] request, ByteStream stream) {
            // Sends the requested number of lines and ends, or counts the lines until the manager ends its side and
            // then reports the number.
            try {
                if (kind.equals("lines")) {
                    for (int i = 0; i < Integer.parseInt(text(request)); i++) {
                        stream.send(bytes("line " + i));
                    }
                    stream.end();
                    return;
                }
                stream.send(bytes(kind + " " + text(request)));
                int count = 0;
                while (stream.receive().isPresent()) {
                    count++;
                }
                events.add("input whole");
                stream.send(bytes("read " + count));
                stream.end();
            } catch (IOException e) {
                events.add("stream broke");
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (!condition.getAsBoolean()) {
            if (Instant.now().isAfter(deadline)) {
                throw new AssertionError("still waiting for " + what);
            }
            Thread.sleep(20);
        }
    }

    private Identity joinWorker() throws InterruptedException {
        return switch (CertificateRequests.join(
                firstManager.address(), SigningRequest.newKey(), workerToken, "", TIMEOUT)) {
            case CertificateRequests.CertificateResult.Admitted(Credentials credentials) -> new Identity(credentials);
            case CertificateRequests.CertificateResult.Refused(String reason) -> throw new AssertionError(reason);
            case CertificateRequests.CertificateResult other -> throw new AssertionError(other);
        };
    }

    /// Forwards a request to the leader, and retries while the request was not processed, as every caller must.
    ///
    /// @return the response, or empty after the timeout
    private static Optional<byte[]> forwardWithRetry(ManagerLinks calls, String leader) throws Exception {
        Instant deadline = Instant.now().plus(TIMEOUT);
        Optional<byte[]> response = Optional.empty();
        while (response.isEmpty() && Instant.now().isBefore(deadline)) {
            response = calls.forward(leader, bytes("q"), Duration.ofSeconds(9));
        }
        return response;
    }

    private RecordingAgent connect(Identity identity, List<String> addresses) {
        return connect(identity, addresses, UnaryOperator.identity());
    }

    private RecordingAgent connect(Identity identity, List<String> addresses, UnaryOperator<String> addressMapper) {
        var agent = new RecordingAgent();
        var link = new NodeLink(identity, () -> addresses, addressMapper, agent);
        closeables.add(link);
        link.start();
        links.add(link);
        return agent;
    }

    private final List<NodeLink> links = new ArrayList<>();

    private ManagerFixture joinManager(String id) throws Exception {
        return joinManager(id, () -> {});
    }

    /// Starts a manager and adds the manager to the Raft group of the first manager.
    ///
    /// @param beforeJoin the callback that runs after the introduction and before the request to be added
    private ManagerFixture joinManager(String id, Runnable beforeJoin) throws Exception {
        var manager = new ManagerFixture(id);
        var calls = new ManagerLinks(manager.identity);
        closeables.add(calls);
        JoiningInformation introduction = calls.fetchJoiningInformation(firstManager.address(), TIMEOUT);
        manager.consensus =
                Consensus.join(manager.settings(), introduction, manager.stateAndListener(), manager.port());
        manager.links.serve(manager.consensus);
        beforeJoin.run();
        calls.join(firstManager.address(), manager.consensus, Duration.ofSeconds(30));
        return manager;
    }

    @Test
    void aJoiningDockerdIsRejectedWithAnExplanation() {
        ManagedChannel channel = LinkClient.channel(firstManager.address(), PinnedTrust.trustAnyServer());
        closeables.add(channel::shutdownNow);
        var swarmkitMethod = LinkClient.method(LinkProtocol.ROOTS, MethodDescriptor.MethodType.UNARY).toBuilder()
                .setFullMethodName("docker.swarmkit.v1.CA/GetRootCACertificate")
                .build();

        assertThatThrownBy(
                        () -> ClientCalls.blockingUnaryCall(channel, swarmkitMethod, CallOptions.DEFAULT, new byte[0]))
                .hasMessageContaining("this is a swarm of Panal, which Docker's daemon cannot join");
    }

    @Test
    void onlyAValidJoinTokenObtainsACertificate() throws Exception {
        assertThat(joinWorker().name()).isEqualTo(new NodeName("worker1", NodeRole.WORKER, CLUSTER));

        var otherSecret = JoinToken.create(ca.certificate(), new SecureRandom());
        assertThat(CertificateRequests.join(firstManager.address(), SigningRequest.newKey(), otherSecret, "", TIMEOUT))
                .isEqualTo(new CertificateRequests.CertificateResult.Refused(
                        "A valid join token is necessary to join this cluster"));

        var otherSwarm =
                JoinToken.create(CertificateAuthority.create(Instant.now()).certificate(), new SecureRandom());
        assertThat(CertificateRequests.join(firstManager.address(), SigningRequest.newKey(), otherSwarm, "", TIMEOUT))
                .isEqualTo(new CertificateRequests.CertificateResult.OtherSwarm());

        assertThat(CertificateRequests.join(
                        "127.0.0.1:" + freePort(), SigningRequest.newKey(), workerToken, "", Duration.ofMillis(500)))
                .isInstanceOfSatisfying(
                        CertificateRequests.CertificateResult.TimedOut.class,
                        noResponse -> assertThat(noResponse.isPortClosed()).isTrue());
    }

    @Test
    @RequiresRoot
    void anIdleNodesKernelStillRespondsOverTcp() throws Exception {
        RecordingAgent agent = connect(joinWorker(), List.of(firstManager.address()));
        await("the session", () -> agent.events.contains("connected " + firstManager.address()));
        List<Duration> silences = new ArrayList<>(List.of(Duration.ZERO));

        try (TcpSockets sockets = TcpSockets.open(NetworkNamespace.ofProcess())) {
            assertThat(firstManager.links.connections().peers(sockets))
                    .extracting(NodeConnections.Peer::nodeId)
                    .contains("worker1");
            await("an answer after a second", () -> {
                silences.add(longestPeerSilence(firstManager, sockets));
                return silences.get(silences.size() - 2).toMillis() > 700
                        && silences.getLast().toMillis() < 300;
            });
        }

        assertThat(silences).allMatch(silence -> silence.toMillis() < 2_500);
    }

    private static Duration longestPeerSilence(ManagerFixture manager, TcpSockets sockets) {
        try {
            return manager.links.connections().peers(sockets).stream()
                    .map(NodeConnections.Peer::sinceLastSegment)
                    .max(Duration::compareTo)
                    .orElseThrow();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void aRenewedCertificateMayHaveAnotherRole() throws Exception {
        Identity worker = joinWorker();
        CertificateRequests.CertificateResult renewed =
                CertificateRequests.renew(firstManager.address(), worker, TIMEOUT);
        assertThat(renewed)
                .isInstanceOfSatisfying(
                        CertificateRequests.CertificateResult.Admitted.class,
                        admission -> assertThat(admission.credentials().name())
                                .isEqualTo(new NodeName("worker1", NodeRole.MANAGER, CLUSTER)));
    }

    /// Verifies that a node dials a manager at a mapped address instead of the advertised address. A manager's own
    /// node needs the mapping when the advertised address is not on the manager's host.
    @Test
    void aNodeDialsTheMappedAddressOfAManager() throws Exception {
        String advertised = "203.0.113.9:2377";
        RecordingAgent agent = connect(
                joinWorker(),
                List.of(advertised),
                address -> address.equals(advertised) ? firstManager.address() : address);

        await("the session", () -> agent.events.contains("connected " + advertised));
    }

    @Test
    void aNodeReconnectsToTheSameManagerFirst() throws Exception {
        List<String> known = new CopyOnWriteArrayList<>(List.of(firstManager.address()));
        List<String> dialled = new CopyOnWriteArrayList<>();
        RecordingAgent agent = connect(joinWorker(), known, address -> {
            dialled.add(address);
            return address;
        });
        await("the session", () -> agent.events.contains("connected " + firstManager.address()));
        for (int port = 1; port <= 20; port++) {
            known.add("127.0.0.1:" + port);
        }

        links.getFirst().reconnect("test");

        await("another attempt", () -> dialled.size() >= 2);
        assertThat(dialled.get(1)).isEqualTo(firstManager.address());
    }

    @Test
    void aPortThatCutsTheHandshakeOffIsReachedAndAClosedOneIsNot() throws Exception {
        Identity worker = joinWorker();
        try (var busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> {
                try (var evicted = busy.accept()) {
                    int _ = evicted.getInputStream().read();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });

            assertThat(LinkClient.isUnreachable(failToOpenSession(worker, busy.getLocalPort())))
                    .isFalse();
        }
        assertThat(LinkClient.isUnreachable(failToOpenSession(worker, freePort())))
                .isTrue();
    }

    private static IOException failToOpenSession(Identity node, int port) {
        ManagedChannel channel = LinkClient.channel("127.0.0.1:" + port, node);
        try (ClientStream stream = LinkClient.openStream(channel, LinkProtocol.SESSION)) {
            return assertThatIOException().isThrownBy(stream::receive).actual();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aSessionCarriesMessagesInBothDirectionsAndIsReopened() throws Exception {
        Identity worker = joinWorker();
        RecordingAgent agent = connect(worker, List.of(firstManager.address()));
        await("the session", () -> firstManager.events.contains("opened worker1"));
        await("the news", () -> agent.events.contains("connected " + firstManager.address()));

        links.getFirst().send(bytes("hello"));
        await("the echo", () -> agent.events.contains("you said hello"));

        firstManager.sessions.getFirst().close("test");
        await(
                "the second session",
                () -> firstManager.events.stream()
                                .filter("opened worker1"::equals)
                                .count()
                        == 2);
        worker.replace(((CertificateRequests.CertificateResult.Admitted)
                        CertificateRequests.renew(firstManager.address(), worker, TIMEOUT))
                .credentials());
        await(
                "a session with the new certificate",
                () -> firstManager.sessions.stream()
                        .anyMatch(session -> session.peer().role() == NodeRole.MANAGER));
        assertThat(firstManager.events).contains("closed worker1");
    }

    /// Verifies that a node that does not read cannot consume more of a manager's memory by opening more sessions.
    /// gRPC keeps the unread messages of a session that has ended.
    @Test
    void unreadMessagesAreLimitedAcrossAllSessionsOfANode() throws Exception {
        ManagedChannel channel = LinkClient.channel(firstManager.address(), joinWorker());
        closeables.add(channel::shutdownNow);
        byte[] orders = new byte[4 << 20];
        int taken = 0;
        for (int count = 1; count <= 8; count++) {
            assertThat(LinkClient.openStream(channel, LinkProtocol.SESSION).receive())
                    .isPresent();
        }

        try (ClientStream ninth = LinkClient.openStream(channel, LinkProtocol.SESSION)) {
            assertThatIOException().isThrownBy(ninth::receive).withMessageContaining("8 sessions already");
        }
        for (NodeSession session : firstManager.sessions) {
            for (int i = 0; i < 4; i++) {
                taken += session.send(orders) ? 1 : 0;
            }
        }
        assertThat(taken).isBetween(8, 20);
    }

    @Test
    void aManagerOpensStreamsToANodeOverItsSession() throws Exception {
        connect(joinWorker(), List.of(firstManager.address()));
        await("the session", () -> !firstManager.sessions.isEmpty());
        try (ByteStream stream = firstManager.sessions.getFirst().open("exec", bytes("cat"))) {
            assertThat(stream.receive().map(LinkTest::text)).contains("exec cat");
            for (int i = 0; i < 5000; i++) {
                stream.send(new byte[1000]);
            }
            stream.end();
            assertThat(stream.receive().map(LinkTest::text)).contains("read 5000");
            assertThat(stream.receive()).isEmpty();
        }
    }

    @Test
    void allMessagesBeforeTheEndOfAStreamArrive() throws Exception {
        connect(joinWorker(), List.of(firstManager.address()));
        await("the session", () -> !firstManager.sessions.isEmpty());
        try (ByteStream stream = firstManager.sessions.getFirst().open("lines", bytes("500"))) {
            int count = 0;
            while (stream.receive().isPresent()) {
                count++;
            }
            assertThat(count).isEqualTo(500);
        }
    }

    @Test
    void aClosedStreamEndsOnANodeThatOnlyWrites() throws Exception {
        var agent = connect(joinWorker(), List.of(firstManager.address()));
        await("the session", () -> !firstManager.sessions.isEmpty());

        try (ByteStream stream = firstManager.sessions.getFirst().open("lines", bytes("2000000000"))) {
            // The node never reads this, so the stream's end waits behind it.
            stream.send(new byte[16 << 20]);
        }

        await("the node's writer", () -> agent.events.contains("stream broke"));
    }

    @Test
    void aStreamWhoseSessionEndsIsBrokenForItsSlowReader() throws Exception {
        var agent = connect(joinWorker(), List.of(firstManager.address()));
        await("the session", () -> !firstManager.sessions.isEmpty());
        NodeSession session = firstManager.sessions.getFirst();

        try (ByteStream stream = session.open("lines", bytes("2000000000"))) {
            assertThat(stream.receive()).isPresent();
            session.close("this manager is no longer the leader");
            await("the node's writer", () -> agent.events.contains("stream broke"));

            assertThatThrownBy(() -> drain(stream)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aStreamWhoseWriterFailsIsBroken() throws Exception {
        connect(joinWorker(), List.of(firstManager.address()));
        await("the session", () -> !firstManager.sessions.isEmpty());

        try (ByteStream stream = firstManager.sessions.getFirst().open("lines", bytes("no number"))) {
            stream.end();

            assertThatThrownBy(() -> drain(stream)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aStreamThatAManagerClosesWithoutEndingItIsBroken() throws Exception {
        var agent = connect(joinWorker(), List.of(firstManager.address()));
        await("the session", () -> !firstManager.sessions.isEmpty());

        try (ByteStream stream = firstManager.sessions.getFirst().open("exec", bytes("psql"))) {
            assertThat(stream.receive()).isPresent();
            stream.send(bytes("the first half"));
        }

        await("the node's reader", () -> agent.events.contains("stream broke") || agent.events.contains("input whole"));
        assertThat(agent.events).doesNotContain("input whole");
    }

    private static void drain(ByteStream stream) throws IOException, InterruptedException {
        boolean isOpen = true;
        while (isOpen) {
            isOpen = stream.receive().isPresent();
        }
    }

    @Test
    void aWorkerCannotCallManagerOnlyMethods() throws Exception {
        var calls = new ManagerLinks(joinWorker());
        closeables.add(calls);
        assertThatThrownBy(() -> forwardWithRetry(calls, firstManager.address()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("managers only");
        assertThatThrownBy(() -> calls.fetchJoiningInformation(firstManager.address(), Duration.ofMillis(100)))
                .hasMessageContaining("managers only");
    }

    @Test
    void aSecondManagerJoinsAndRedirectsToTheLeader() throws Exception {
        ManagerFixture second = joinManager("m2");
        assertThat(firstManager.consensus.submit(firstManager.term, bytes("x")))
                .isInstanceOf(Submission.Committed.class);
        await("the entry", () -> second.entries.equals(List.of("x")));

        var calls = new ManagerLinks(second.identity);
        closeables.add(calls);
        String leader = second.consensus.leaderAddress().orElseThrow();
        assertThat(forwardWithRetry(calls, leader).map(LinkTest::text)).contains("m1 answers q of m2 within 9");
        var back = new ManagerLinks(firstManager.identity);
        closeables.add(back);
        assertThat(back.forward(second.address(), bytes("q"), TIMEOUT)).isEmpty();
        assertThat(forwardWithRetry(back, firstManager.consensus.leaderAddress().orElseThrow()))
                .isPresent();

        RecordingAgent agent = connect(joinWorker(), List.of(second.address()));
        await("the session at the leader", () -> !agent.events.isEmpty());
        assertThat(agent.events).containsExactly("connected " + firstManager.address());
        assertThat(second.sessions).isEmpty();
    }

    @Test
    void aNodeIsAdmittedByAFollowerWithoutReachingTheLeader() throws Exception {
        ManagerFixture second = joinManager("m2");
        await("the leader", () -> second.consensus.leaderAddress().isPresent());
        ManagedChannel channel = LinkClient.channel(second.address(), PinnedTrust.trustAnyServer());
        closeables.add(channel::shutdownNow);
        byte[] request = LinkProtocol.serialize(out -> {
            LinkProtocol.writeText(out, workerToken.toString());
            LinkProtocol.writeText(out, SigningRequest.createPem(SigningRequest.newKey()));
            LinkProtocol.writeText(out, "");
        });

        assertThat(AdmissionResponse.decode(LinkClient.call(channel, LinkProtocol.ENROLL, request, TIMEOUT)))
                .isInstanceOf(AdmissionResponse.Granted.class);
    }

    @Test
    void aJoiningManagerObtainsADataKeyCreatedDuringItsJoin() throws Exception {
        assertThat(firstManager.consensus.submit(firstManager.term, bytes("x")))
                .isInstanceOf(Submission.Committed.class);
        List<Integer> keysAtIntroduction = new ArrayList<>();

        ManagerFixture second = joinManager("m2", () -> {
            keysAtIntroduction.add(firstManager.consensus.newestKey());
            firstManager.consensus.requestKeyRotation(1);
            awaitKey(firstManager, 2);
        });

        assertThat(keysAtIntroduction).containsExactly(1);
        assertThat(second.consensus.newestKey()).isEqualTo(2);
        await("the entry", () -> second.entries.equals(List.of("x")));
    }

    private static void awaitKey(ManagerFixture manager, int key) {
        try {
            await("a data key", () -> manager.consensus.newestKey() == key);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void requestsAreForwardedToTheNewLeaderAfterAFailover() throws Exception {
        ManagerFixture second = joinManager("m2");
        ManagerFixture third = joinManager("m3");
        var calls = new ManagerLinks(second.identity);
        closeables.add(calls);
        assertThat(forwardWithRetry(calls, firstManager.address())).isPresent();
        firstManager.consensus.close();
        Instant deadline = Instant.now().plus(TIMEOUT);
        Optional<byte[]> response = Optional.empty();
        while (response.isEmpty() && Instant.now().isBefore(deadline)) {
            Optional<String> leader = second.consensus.leaderAddress();
            if (leader.isPresent()) {
                response = calls.forward(leader.get(), bytes("q"), TIMEOUT);
            }
            Thread.sleep(5);
        }
        assertThat(response).isPresent();
        assertThat(second.consensus.isLeader() || third.consensus.isLeader()).isTrue();
    }

    @Test
    void aRestartedManagerIsReachableImmediately() throws Exception {
        var calls = new ManagerLinks(registerNode("m9", NodeRole.MANAGER));
        closeables.add(calls);
        assertThat(forwardWithRetry(calls, firstManager.address())).isPresent();
        firstManager.consensus.close();
        try {
            var _ = calls.forward(firstManager.address(), bytes("q"), TIMEOUT);
        } catch (IOException sentOnTheOldConnection) {
            assertThat(sentOnTheOldConnection).hasMessageNotContaining("Connection refused");
        }
        for (int i = 0; i < 8; i++) {
            assertThat(calls.forward(firstManager.address(), bytes("q"), TIMEOUT))
                    .isEmpty();
        }
        firstManager.consensus =
                Consensus.restart(firstManager.settings(), firstManager.stateAndListener(), firstManager.port());
        await("the lead", firstManager.consensus::isLeader);
        assertThat(forwardWithRetry(calls, firstManager.address())).isPresent();
    }

    @Test
    void aManagerAnnouncesItsNewAddress() throws Exception {
        ManagerFixture second = joinManager("m2");
        joinManager("m3");
        second.consensus.close();
        second.portNumber = freePort();
        second.entries.clear();
        second.consensus = Consensus.restart(second.settings(), second.stateAndListener(), second.port());
        second.links.serve(second.consensus);
        var calls = new ManagerLinks(second.identity);
        closeables.add(calls);
        calls.announce(second.consensus, second.generations);

        await(
                "the news at the leader",
                () -> firstManager.consensus.members().stream()
                        .anyMatch(member -> member.address().equals(second.address())));
        assertThat(firstManager.consensus.submit(firstManager.term, bytes("moved")))
                .isInstanceOf(Submission.Committed.class);
        await("the entry", () -> second.entries.contains("moved"));
    }
}
