package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.codec.Release;
import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Stored;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.SigningRequest;
import io.panal.consensus.link.Enrollment;
import io.panal.consensus.link.Enrollment.Verdict;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Submission;
import io.panal.core.engine.InitSettings;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests which certificate the leader issues to a node that renews a certificate or rejoins with an expired
/// certificate.
class AdmissionsTest {
    private static final NodeName DEMOTED = new NodeName("demoted", NodeRole.MANAGER, "cluster");

    private final ClusterState state = new ClusterState();
    private final CertificateAuthority ca = CertificateAuthority.create(Instant.now());
    private final KeyPair key = SigningRequest.newKey();
    private final ManagerRuntime runtime = new ManagerRuntime(new Id<>("self"), state, new SilentLog(), _ -> {});
    private final Admissions admissions = new Admissions(state, Optional.empty(), runtime, Optional::empty);

    private final class SilentLog implements ManagerRuntime.Log {
        @Override
        public Optional<String> storageProblem() {
            return Optional.empty();
        }

        @Override
        public void submit(long term, byte[] entry, Consumer<Submission> outcome) {}

        @Override
        public Optional<Consensus> member() {
            return Optional.empty();
        }
    }

    @BeforeEach
    void becomeLeader() throws IOException {
        var details = new Managers.Details("cluster", "self", new InetSocketAddress(0), "");
        put(Managers.founding(InitSettings.NONE, details, ca).cluster());
        setMembershipPhase(Membership.Phase.WORKER);
        runtime.onLeadershipGained(1, Duration.ZERO);
    }

    private void put(Stored<?> object) {
        state.apply(1, 1, Codec.BINARY.write(new Batch(Instant.EPOCH, List.of(new Change.Put(object)))));
    }

    private void setMembershipPhase(Membership.Phase phase) {
        put(Node.create(new Id<>(DEMOTED.nodeId()), Node.Role.WORKER, "10.0.0.2")
                .withMembership(new Membership(phase, Optional.empty(), false, Optional.empty(), Optional.empty())));
    }

    @AfterEach
    void close() {
        runtime.close();
    }

    private static NodeName name(Verdict verdict) {
        return ((Verdict.Admitted) verdict).name();
    }

    @Test
    void aHostOfAnUnsupportedReleaseCannotJoin() {
        byte[] info = Codec.JSON.write(new Node.JoinInfo(Managers.description(), Node.Availability.ACTIVE, "10.0.0.3"));
        String arrival = new String(info, StandardCharsets.UTF_8).replace(Release.CURRENT, "0.3.0");
        String token =
                state.view().cluster().orElseThrow().authority().joinTokens().worker();

        assertThat(admissions.enroll(new Enrollment.Applicant(key.getPublic(), token, arrival, "10.0.0.3", List.of())))
                .isEqualTo(
                        new Verdict.Refused(
                                "the joining host runs Panal 0.3.0, and this swarm needs 0.4.0 or later: upgrade the host first"));
    }

    /// Verifies that a demoted node keeps a manager certificate while the node is still leaving the Raft group. A
    /// worker certificate cuts the node off from Raft, so the other of two managers would lose quorum.
    @Test
    void aDemotedNodeGetsAWorkerCertificateOnlyAfterLeavingRaft() {
        assertThat(name(admissions.renew(DEMOTED)).role()).isEqualTo(NodeRole.WORKER);
        setMembershipPhase(Membership.Phase.LEAVING);
        assertThat(name(admissions.renew(DEMOTED)).role()).isEqualTo(NodeRole.MANAGER);
    }

    private X509Certificate issueExpiredCertificate(CertificateAuthority issuer, NodeName name) {
        return issuer.issue(
                new SigningRequest(key.getPublic()),
                name,
                Instant.now().minus(Duration.ofDays(100)),
                CertificateAuthority.NODE_VALIDITY);
    }

    private Cluster.JoinTokens tokens() {
        return state.view().cluster().orElseThrow().authority().joinTokens();
    }

    private Verdict rejoin(KeyPair keyPair, String token, X509Certificate... chain) {
        return admissions.enroll(new Enrollment.Applicant(keyPair.getPublic(), token, "", "10.0.0.2", List.of(chain)));
    }

    @Test
    void aRejoiningNodeKeepsItsIdAndGetsTheStoredRole() {
        assertThat(name(rejoin(key, tokens().manager(), issueExpiredCertificate(ca, DEMOTED))))
                .isEqualTo(new NodeName("demoted", NodeRole.WORKER, "cluster"));
    }

    @Test
    void rejoiningRequiresTheNodesKeyCertificateAndATokenOfItsRole() {
        X509Certificate certificate = issueExpiredCertificate(ca, DEMOTED);
        X509Certificate foreign = issueExpiredCertificate(CertificateAuthority.create(Instant.now()), DEMOTED);
        String token = tokens().worker();

        assertThat(List.of(
                        rejoin(SigningRequest.newKey(), token, certificate),
                        rejoin(key, "", certificate),
                        rejoin(key, token, foreign),
                        rejoin(key, token, foreign, certificate),
                        rejoin(key, token, foreign, ca.certificate()),
                        rejoin(
                                key,
                                token,
                                issueExpiredCertificate(ca, new NodeName("removed", NodeRole.WORKER, "cluster")))))
                .hasOnlyElementsOfType(Verdict.Refused.class);
        setMembershipPhase(Membership.Phase.LEAVING);
        assertThat(rejoin(key, token, certificate)).isInstanceOf(Verdict.Refused.class);
    }
}
