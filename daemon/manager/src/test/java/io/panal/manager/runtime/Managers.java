package io.panal.manager.runtime;

import io.panal.api.codec.Release;
import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.SigningRequest;
import io.panal.consensus.identity.TlsInfos;
import io.panal.consensus.link.CertificateRequests;
import io.panal.consensus.link.ManagerLinks;
import io.panal.consensus.log.ConsensusSettings;
import io.panal.consensus.log.Retention;
import io.panal.core.engine.InitSettings;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/// Runs the managers of a test swarm in this process, without agents. Each manager has a separate Raft log and
/// loopback port.
final class Managers implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Path directory;
    private final String host;
    final CertificateAuthority ca = CertificateAuthority.create(Instant.now());
    final String cluster = Ids.generate();
    private final List<Member> members = new ArrayList<>();

    /// The IDs and addresses of one manager.
    record Details(String clusterId, String nodeId, InetSocketAddress listenAddress, String advertiseAddress) {}

    /// A manager of the test swarm, with the manager's identity, files and running [ManagerRole].
    final class Member {
        final Details details;
        final Identity identity;
        final EncryptionKey diskKey = EncryptionKey.generate();
        final ManagerLinks links;
        /// The swarm generations, created by forcing a new cluster, that were reported as excluding this
        /// manager.
        final List<Long> excludedGenerations = new CopyOnWriteArrayList<>();

        private ManagerRole manager;

        private Member(Details details, Identity identity) {
            this.details = details;
            this.identity = identity;
            links = new ManagerLinks(identity);
            members.add(this);
        }

        Path logDirectory() {
            return directory.resolve(details.nodeId());
        }

        ConsensusSettings settings() throws IOException {
            return new ConsensusSettings(
                    details.nodeId(),
                    cluster,
                    details.listenAddress(),
                    details.advertiseAddress(),
                    logDirectory(),
                    diskKey,
                    Retention.DEFAULT);
        }

        ManagerRole manager() {
            return manager;
        }

        ManagerRole start(ManagerRole.StartMode beginning) throws IOException {
            manager = new ManagerRole(
                    settings(),
                    identity,
                    beginning,
                    links,
                    new ManagerRole.ExitCallbacks(() -> {}, () -> {}, excludedGenerations::add, _ -> {}));
            return manager;
        }

        Id<Node> id() {
            return new Id<>(details.nodeId());
        }

        String address() {
            return details.advertiseAddress();
        }
    }

    Managers(Path directory) {
        this(directory, "127.0.0.1");
    }

    /// Creates a test swarm that has no managers yet.
    ///
    /// @param host the loopback address on which the managers listen
    Managers(Path directory, String host) {
        this.directory = directory;
        this.host = host;
    }

    private Details details(String cluster, String node) throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.ofLiteral(host))) {
            String address = (host.contains(":") ? "[%s]:%d" : "%s:%d").formatted(host, socket.getLocalPort());
            return new Details(cluster, node, (InetSocketAddress) socket.getLocalSocketAddress(), address);
        }
    }

    static Node.Description description() {
        return new Node.Description(
                "host",
                new TaskSpec.Platform("x86_64", "linux"),
                new TaskSpec.Resources(2_000_000_000L, 4L << 30, List.of()),
                new Node.Engine(Release.CURRENT, Map.of(), List.of()),
                TlsInfos.NONE,
                List.of());
    }

    /// Creates the swarm's first manager, and waits until the manager is the leader.
    Member initialize() throws Exception {
        return initialize(InitSettings.NONE);
    }

    Member initialize(InitSettings settings) throws Exception {
        Details details = details(cluster, Ids.generate());
        var founding = founding(settings, details, ca);
        Member first = new Member(details, new Identity(founding.credentials()));
        ManagerRole manager = first.start(new ManagerRole.StartMode.Bootstrap());
        await("the first leader", () -> isLeader(manager));
        var create = new Command.CreateCluster(
                founding.cluster(),
                Node.create(new Id<>(details.nodeId()), Node.Role.MANAGER, host)
                        .withManagerAddress(details.advertiseAddress())
                        .withJoinInfo(new Node.JoinInfo(description(), Node.Availability.ACTIVE, host)));
        // On a busy host the first leadership may be lost and regained at once.
        await("the swarm", () -> tryCreateCluster(first, create));
        return first;
    }

    static NewSwarm founding(InitSettings settings, Details first, CertificateAuthority ca) throws IOException {
        return NewSwarm.of(
                Cluster.ClusterSpec.DEFAULT,
                settings,
                new Cluster.Addressing(List.of(), 0, 4789),
                new NodeName(first.nodeId(), NodeRole.MANAGER, first.clusterId()),
                ca);
    }

    static boolean isLeader(ManagerRole manager) {
        try {
            return manager.awaitLeadership(Duration.ZERO);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean tryCreateCluster(Member member, Command command) {
        try {
            return member.manager().submit(command, TIMEOUT) instanceof Response.Done
                    || member.manager().view().cluster().isPresent();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    static void submitSuccessfully(Member member, Command command) throws InterruptedException {
        Response response = member.manager().submit(command, TIMEOUT);
        if (!(response instanceof Response.Done)) {
            throw new AssertionError(command + ": " + response);
        }
    }

    String token(Member at, NodeRole role) {
        Cluster.JoinTokens tokens =
                at.manager().view().cluster().orElseThrow().authority().joinTokens();
        return role == NodeRole.MANAGER ? tokens.manager() : tokens.worker();
    }

    /// Obtains a certificate for a new node from the specified manager, without starting the node.
    Identity enroll(Member member, NodeRole role) throws InterruptedException {
        var joined = CertificateRequests.join(
                member.address(),
                SigningRequest.newKey(),
                JoinToken.parse(token(member, role)).orElseThrow(),
                "",
                TIMEOUT);
        if (joined instanceof CertificateRequests.CertificateResult.Admitted(Credentials credentials)) {
            return new Identity(credentials);
        }
        throw new AssertionError("not admitted: " + joined);
    }

    Member join(Member at) throws Exception {
        Identity identity = enroll(at, NodeRole.MANAGER);
        Member joined = new Member(details(cluster, identity.name().nodeId()), identity);
        var introduction = joined.links.fetchJoiningInformation(at.address(), TIMEOUT);
        ManagerRole manager = joined.start(new ManagerRole.StartMode.Join(introduction));
        joined.links.join(at.address(), manager.consensus(), TIMEOUT);

        return joined;
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("still waiting for " + what);
            }
            Thread.sleep(20);
        }
    }

    @Override
    public void close() {
        for (Member member : members) {
            member.links.close();
            member.manager().close();
        }
    }
}
