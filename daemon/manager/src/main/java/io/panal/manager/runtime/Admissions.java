package io.panal.manager.runtime;

import io.panal.api.codec.Codec;
import io.panal.api.codec.Feature;
import io.panal.api.codec.Release;
import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.WireGuardStage;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.ExternalCaSigner;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.link.Enrollment;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Admits nodes that present a valid join token into the swarm, and approves the renewal of node certificates.
final class Admissions implements Enrollment {
    /// The longest wait for the command that adds a joining node to the cluster state.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /// Limits the concurrent signing requests to an external CA.
    private static final int EXTERNAL_CALLS_MAX = 8;
    /// The error message for a node that tries to join with an invalid token.
    private static final String WRONG_TOKEN = "A valid join token is necessary to join this cluster";
    /// The reason given to a node that must retry a join or renewal after the election.
    private static final String NO_LEADER = "the swarm has no leader at the moment";

    /// The replicated state, which supplies the join tokens, the CA and the known nodes.
    private final ClusterState state;
    /// Supplies the swarm's root CA certificate for joining nodes.
    private final RootCaCache root;
    /// Executes the command that adds a joining node, while this manager leads.
    private final ManagerRuntime runtime;
    /// Supplies the leader's address for redirecting nodes; empty unless another manager leads.
    private final Supplier<Optional<String>> leaderAddress;
    /// The client certificate that this manager presents to an external CA.
    private final Optional<Identity> identity;
    /// Limits the concurrent signing requests to an external CA.
    private final Semaphore externalCalls = new Semaphore(EXTERNAL_CALLS_MAX);

    /// Creates the handler of join and certificate renewal requests.
    ///
    /// @param identity the client certificate that this manager presents to an external CA
    Admissions(
            ClusterState state,
            Optional<Identity> identity,
            ManagerRuntime runtime,
            Supplier<Optional<String>> leaderAddress) {
        this.state = state;
        this.identity = identity;
        root = new RootCaCache(state);
        this.runtime = runtime;
        this.leaderAddress = leaderAddress;
    }

    /// Returns the root CA certificate that all nodes trust. During a rotation this is still the previous root,
    /// which has cross-signed the next root.
    @Override
    public List<X509Certificate> roots() {
        return root.certificate().stream().toList();
    }

    /// Returns the rejection of an invalid join token; empty for a valid token.
    ///
    /// Every manager can validate tokens, so a caller without a valid token is never redirected to the leader and
    /// never learns the leader's address.
    @Override
    public Optional<Verdict> validateToken(String token) {
        Optional<Cluster> cluster = state.view().cluster();
        if (cluster.isEmpty()) {
            return Optional.of(new Verdict.RetryLater("this manager has not received the swarm's tokens yet"));
        }
        if (roleOfToken(token, cluster.get().authority().joinTokens()).isPresent()) {
            return Optional.empty();
        }
        // Without a leader the state, and its tokens, may be old.
        return Optional.of(
                runtime.isLeading() || leaderAddress.get().isPresent()
                        ? new Verdict.Refused(WRONG_TOKEN)
                        : new Verdict.RetryLater(NO_LEADER));
    }

    @Override
    public Verdict enroll(Applicant applicant) {
        if (!runtime.isLeading()) {
            return redirectToLeader();
        }
        Optional<Cluster> cluster = state.view().cluster();
        if (cluster.isEmpty()) {
            return new Verdict.RetryLater("the swarm is being created");
        }
        Optional<NodeRole> role =
                roleOfToken(applicant.token(), cluster.get().authority().joinTokens());
        if (role.isEmpty()) {
            return new Verdict.Refused(WRONG_TOKEN);
        }
        if (!applicant.previous().isEmpty()) {
            return readmit(applicant, role.get(), cluster.get());
        }
        Optional<Node.JoinInfo> arrival;
        try {
            arrival = parseArrival(applicant);
        } catch (Codec.Malformed malformed) {
            return new Verdict.Refused("cannot read the node's description: " + malformed.getMessage());
        }
        if (arrival.filter(description -> !NodeSessions.isValidNodeAddress(description.address()))
                .isPresent()) {
            return new Verdict.Refused("the node's address is not an IP address");
        }
        String release =
                arrival.map(info -> info.description().engine().engineVersion()).orElse("");
        if (Release.isUnsupported(release)) {
            return new Verdict.Refused(
                    "the joining host runs Panal %s, and this swarm needs %s or later: upgrade the host first"
                            .formatted(release, Release.OLDEST_SUPPORTED));
        }
        if (cluster.get().wireGuardStage() != WireGuardStage.OFF
                && !release.isEmpty()
                && !Feature.WIREGUARD.isIn(release)) {
            return new Verdict.Refused(
                    "the joining host runs Panal %s, and this swarm encrypts its traffic with WireGuard, which needs %s: upgrade the host first"
                            .formatted(release, Feature.WIREGUARD.release()));
        }
        int dataPathPort = cluster.get().addressing().dataPathPort();
        Optional<Node.UsedPort> taken = arrival.stream()
                .flatMap(description -> description.udpPorts().stream())
                .filter(port -> port.number() == dataPathPort)
                .findFirst();
        if (taken.isPresent()) {
            return new Verdict.Refused(
                    "port %d/udp, which this swarm uses for overlay networks, is in use on the joining host by %s: free it, or create the swarm with another --data-path-port"
                            .formatted(dataPathPort, taken.get().owner()));
        }
        // The id comes from the key, so a node that repeats its request gets the same id.
        Id<Node> id = new Id<>(Ids.of(applicant.key()));
        return admitAndCertify(
                () -> submit(new Command.AdmitNode(id, toModelRole(role.get()), applicant.remoteAddress(), arrival)),
                cluster.get(),
                new NodeName(id.value(), role.get(), cluster.get().id().value()));
    }

    /// Approves a new certificate for a known node that joins again. The token never changes the node's role, and
    /// a worker token never yields a manager's certificate.
    private Verdict readmit(Applicant applicant, NodeRole tokenRole, Cluster cluster) {
        Optional<Node> node = applicant
                .previousName(roots())
                .filter(name -> name.clusterId().equals(cluster.id().value()))
                .flatMap(name -> state.view().nodes().find(new Id<>(name.nodeId())));
        if (node.isEmpty()) {
            return new Verdict.Refused(
                    "the swarm does not know this node any more: run \"docker swarm leave --force\" here, and join as"
                            + " a new node");
        }
        return node.get().actsAsManager() && tokenRole != NodeRole.MANAGER
                ? new Verdict.Refused("this node is a manager: use the token of \"docker swarm join-token manager\"")
                : certifyExistingNode(node.get(), cluster);
    }

    /// Parses a joining node's self-description, such as the address and used UDP ports; empty if none was sent.
    private static Optional<Node.JoinInfo> parseArrival(Applicant applicant) {
        return Optional.of(applicant.arrival())
                .filter(json -> !json.isEmpty())
                .map(json -> Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), Node.JoinInfo.class));
    }

    /// Returns the role that a join token grants; empty if the token is invalid.
    private static Optional<NodeRole> roleOfToken(String token, Cluster.JoinTokens tokens) {
        Optional<JoinToken> presented = JoinToken.parse(token);
        if (presented.isEmpty()) {
            return Optional.empty();
        }
        boolean isManager = JoinToken.parse(tokens.manager())
                .filter(presented.get()::sameAs)
                .isPresent();
        boolean isWorker =
                JoinToken.parse(tokens.worker()).filter(presented.get()::sameAs).isPresent();
        return isManager ? Optional.of(NodeRole.MANAGER) : isWorker ? Optional.of(NodeRole.WORKER) : Optional.empty();
    }

    /// Converts the role in a node's certificate to the cluster state's role type.
    private static Node.Role toModelRole(NodeRole role) {
        return switch (role) {
            case MANAGER -> Node.Role.MANAGER;
            case WORKER -> Node.Role.WORKER;
        };
    }

    @Override
    public Verdict renew(NodeName peer) {
        if (!runtime.isLeading()) {
            return redirectToLeader();
        }
        Optional<Cluster> cluster = state.view().cluster();
        Optional<Node> node = state.view().nodes().find(new Id<>(peer.nodeId()));
        if (cluster.isEmpty()) {
            return new Verdict.RetryLater("the swarm is being created");
        }
        if (node.isEmpty()) {
            return new Verdict.Refused("node %s no longer belongs to this swarm".formatted(peer.nodeId()));
        }
        return certifyExistingNode(node.get(), cluster.get());
    }

    /// Approves a new certificate for a node of the swarm, with the node's current role.
    private Verdict certifyExistingNode(Node node, Cluster cluster) {
        String id = node.id().value();
        NodeRole role = node.actsAsManager() ? NodeRole.MANAGER : NodeRole.WORKER;
        return admitAndCertify(
                () -> new Response.Done(id, 0, List.of()),
                cluster,
                new NodeName(id, role, cluster.id().value()));
    }

    /// Admits a node to the swarm by calling `admission`, and returns the decision on the node's certificate
    /// request.
    ///
    /// An external CA signs before the admission, so that a failure of the CA leaves no node in the cluster state.
    private Verdict admitAndCertify(Supplier<Response> admission, Cluster cluster, NodeName name) {
        Optional<ExternalCaSigner> external = SwarmKeys.externalCa(
                cluster.authority(), cluster.spec().caConfig().externalCas(), identity);
        if (external.isEmpty()) {
            Duration validity = cluster.spec().caConfig().nodeCertExpiry().orElse(CertificateAuthority.NODE_VALIDITY);
            return toVerdict(
                    admission.get(),
                    new Verdict.Admitted(SwarmKeys.signer(cluster.authority()), name, validity, roots()));
        }
        return new Verdict.Delegated((request, key) -> {
            if (!externalCalls.tryAcquire()) {
                return new Verdict.RetryLater("too many nodes are waiting for the external CA");
            }
            try {
                var signed = new Verdict.Signed(external.get().issue(request, key, name), roots());
                return state.view().cluster().map(Cluster::authority).equals(Optional.of(cluster.authority()))
                        ? toVerdict(admission.get(), signed)
                        : new Verdict.RetryLater("the swarm's root or tokens have just changed");
            } catch (IOException failed) {
                return new Verdict.Refused(String.valueOf(failed.getMessage()));
            } finally {
                externalCalls.release();
            }
        });
    }

    /// Converts the result of adding a node into the join response: `granted`, a refusal, or "retry later".
    private static Verdict toVerdict(Response response, Verdict granted) {
        return switch (response) {
            case Response.Done _ -> granted;
            case Response.Refused(String reason) -> new Verdict.Refused(reason);
            case Response.Denied(String reason) -> new Verdict.Refused(reason);
            case Response.Conflict(String reason) -> new Verdict.Refused(reason);
            case Response.NameTaken(String reason) -> new Verdict.Refused(reason);
            case Response.Missing(String reason) -> new Verdict.Refused(reason);
            case Response.Unsupported(String reason) -> new Verdict.Refused(reason);
            case Response.OutOfSequence(String reason) -> new Verdict.RetryLater(reason);
            case Response.Unavailable(String reason) -> new Verdict.RetryLater(reason);
        };
    }

    /// Returns a redirect to the leader for a joining or renewing node, or "retry later" without a leader.
    private Verdict redirectToLeader() {
        return leaderAddress
                .get()
                .<Verdict>map(Verdict.Redirect::new)
                .orElseGet(() -> new Verdict.RetryLater(NO_LEADER));
    }

    /// Executes a command on this manager as the leader, and waits up to ten seconds for the result.
    private Response submit(Command command) {
        try {
            return runtime.execute(command, TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new Response.Unavailable("interrupted");
        }
    }
}
