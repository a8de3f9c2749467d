package io.panal.node.swarm;

import static java.lang.System.Logger.Level.INFO;

import io.panal.consensus.identity.Authority;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.SigningRequest;
import io.panal.consensus.link.CertificateRequests;
import io.panal.core.codec.Codec;
import io.panal.core.model.Cluster;
import io.panal.core.model.Id;
import io.panal.core.model.Meta;
import io.panal.core.model.Node;
import io.panal.http.HttpRefusal;
import io.panal.kernel.crypto.Pem;
import io.panal.node.manager.SwarmKeys;
import io.panal.node.manager.TlsFacts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Creates what a node needs to enter a swarm: a new swarm's first objects, or a certificate from an existing one.
public final class SwarmEntry {
    private static final System.Logger LOG = System.getLogger(SwarmEntry.class.getName());
    private static final Duration ENROL_TIMEOUT = Duration.ofSeconds(5);
    private static final int VXLAN_PORT = 4789;
    private static final String WRONG_TOKEN =
            "rpc error: code = InvalidArgument desc = A valid join token is necessary to join this cluster";

    private SwarmEntry() {}

    /// Issues the first manager's certificate.
    public static Credentials first(Authority authority, MembershipFile.Details details, Duration validity)
            throws IOException {
        KeyPair key = SigningRequest.newKey();
        NodeName name = new NodeName(details.nodeId(), NodeRole.MANAGER, details.clusterId());
        return new Credentials(
                key.getPrivate(),
                List.of(authority.issue(new SigningRequest(key.getPublic()), name, Instant.now(), validity)),
                List.of(authority.certificate()));
    }

    /// Issues a certificate with the key in a swarm's state, or asks its external CA.
    ///
    /// @param caller what this node shows to an external CA
    static Credentials signed(Cluster cluster, NodeName name, List<X509Certificate> roots, Optional<Identity> caller)
            throws IOException {
        if (!cluster.authority().hasSigningKey()) {
            return SwarmKeys.external(
                            cluster.authority(), cluster.spec().caConfig().externalCas(), caller)
                    .orElseThrow()
                    .credentials(name, roots);
        }
        Authority signer = SwarmKeys.signer(cluster.authority());
        KeyPair key = SigningRequest.newKey();
        X509Certificate next = signer.issue(
                new SigningRequest(key.getPublic()),
                name,
                Instant.now(),
                cluster.spec().caConfig().nodeCertExpiry().orElse(Authority.NODE_VALIDITY));
        return new Credentials(key.getPrivate(), signer.chain(next), roots);
    }

    public static Cluster cluster(Swarm.Init order, MembershipFile.Details details, Authority authority) {
        return cluster(order, details, stored(authority.certificate(), authority.keyText()));
    }

    /// @param key PEM; empty if only an external CA has it
    static Cluster.Authority stored(X509Certificate root, String key) {
        return new Cluster.Authority(
                Pem.text(List.of(root)),
                key,
                SwarmKeys.tokens(root),
                TlsFacts.of(root),
                Optional.empty(),
                key.isEmpty() ? SwarmKeys.generationKey() : "");
    }

    public static Cluster cluster(Swarm.Init order, MembershipFile.Details details, Cluster.Authority authority) {
        Cluster.ClusterSpec asked = order.spec().orElse(Cluster.ClusterSpec.DEFAULT);
        Cluster.ClusterSpec spec = asked.signedBy(asked.caConfig().externalCas().stream()
                .map(external -> external.signingFor(authority.caCertificate()))
                .toList());
        return new Cluster(
                new Id<>(details.clusterId()),
                Meta.UNSTAMPED,
                spec,
                authority,
                new Cluster.Addressing(order.addressPools(), order.subnetSize(), dataPathPort(order)),
                spec.encryptionConfig().autoLockManagers()
                        ? Optional.of(EncryptionKey.fresh().unlockKey())
                        : Optional.empty());
    }

    static int dataPathPort(Swarm.Init order) {
        return order.dataPath().port() == 0 ? VXLAN_PORT : order.dataPath().port();
    }

    public static Node self(MembershipFile.Details details, Node.Description description, String availability) {
        Node admitted = Node.admitted(
                        new Id<>(details.nodeId()), Node.Role.MANAGER, NodeAddresses.hostOf(details.advertiseAddress()))
                .managingAt(details.advertiseAddress());
        return admitted.arrived(
                new Node.Arrival(description, Node.Availability.of(availability), details.dataPathAddress()));
    }

    /// Asks the managers in turn until one of them accepts or refuses this node.
    ///
    /// @param arrival this node's description
    static Credentials enrolled(Swarm.Join order, Node.Arrival arrival) throws IOException, InterruptedException {
        if (order.remotes().isEmpty()) {
            throw new HttpRefusal(400, "at least 1 RemoteAddr is required to join");
        }
        JoinToken token = JoinToken.parse(order.token()).orElseThrow(() -> new HttpRefusal(400, WRONG_TOKEN));
        String said = new String(Codec.JSON.write(arrival), StandardCharsets.UTF_8);
        KeyPair key = SigningRequest.newKey();
        while (true) {
            for (String remote : order.remotes()) {
                Optional<Credentials> given = asked(remote, key, token, said);
                if (given.isPresent()) {
                    return given.get();
                }
            }
        }
    }

    private static Optional<Credentials> asked(String remote, KeyPair key, JoinToken token, String said)
            throws IOException, InterruptedException {
        String address = NodeAddresses.split(remote, NodeAddresses.MANAGER_PORT).toString();
        return switch (CertificateRequests.join(address, key, token, said, ENROL_TIMEOUT)) {
            case CertificateRequests.Joined.Admitted(Credentials credentials) -> Optional.of(credentials);
            case CertificateRequests.Joined.Refused(String why) ->
                throw new HttpRefusal(400, "rpc error: code = InvalidArgument desc = " + why);
            case CertificateRequests.Joined.OtherSwarm _ ->
                throw new HttpRefusal(500, "remote CA does not match fingerprint. Expected: " + token.fingerprint());
            case CertificateRequests.Joined.OtherProgram _ ->
                throw new HttpRefusal(
                        400,
                        "%s is not a manager of Panal; probably it is one of Docker. Panal cannot join a Docker swarm, because their nodes speak different protocols: create a swarm of Panal beside it and move the stacks, as docs/moving.md describes"
                                .formatted(address));
            case CertificateRequests.Joined.Unanswered(String why, boolean isPortClosed) -> {
                LOG.log(INFO, () -> "not admitted yet manager=%s reason=%s".formatted(address, why));
                if (isPortClosed) {
                    throw new HttpRefusal(
                            503,
                            "rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while dialing dial tcp %s: connect: connection refused\""
                                    .formatted(address));
                }
                yield Optional.empty();
            }
        };
    }
}
