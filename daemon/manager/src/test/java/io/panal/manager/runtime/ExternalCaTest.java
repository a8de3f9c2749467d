package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.ExternalCa;
import io.panal.api.request.Query;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.SigningRequest;
import io.panal.consensus.identity.TlsInfos;
import io.panal.consensus.link.CertificateRequests;
import io.panal.consensus.link.CertificateRequests.CertificateResult;
import io.panal.core.engine.ApiRequest;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ClusterApi;
import io.panal.core.engine.InitSettings;
import io.panal.core.engine.SwarmStanding;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a real manager whose certificates are signed by an external CA, a real cfssl server.
@RequiresRoot
class ExternalCaTest {
    @TempDir
    Path directory;

    private final CertificateAuthority externalRoot = CertificateAuthority.create(Instant.now());
    private final List<Cfssl> servers = new ArrayList<>();
    private Managers managers;
    private Managers.Member first;

    @BeforeEach
    void initialize() throws Exception {
        managers = new Managers(directory);
        first = managers.initialize();
    }

    @AfterEach
    void close() {
        servers.forEach(Cfssl::close);
        managers.close();
    }

    private ExternalCa startCfssl(CertificateAuthority root, String profiles, String clients) throws Exception {
        servers.add(new Cfssl(directory, root, profiles, clients));
        return servers.getLast().toExternalCa();
    }

    private ExternalCa startCfssl(CertificateAuthority root, String profiles) throws Exception {
        return startCfssl(root, profiles, managers.ca.certificateText());
    }

    private Cluster cluster() {
        return first.manager().view().cluster().orElseThrow();
    }

    /// Updates the swarm's `CAConfig` through the cluster API.
    ///
    /// @return the rejection as a string; empty if the update succeeded
    private String updateCaConfig(Map<String, Object> settings) throws InterruptedException {
        var request = new ApiRequest(
                "POST",
                "/swarm/update",
                Query.parse("version=" + cluster().meta().version().index()),
                Codec.JSON.tree(Map.of("CAConfig", settings)).toString(),
                "");
        ApiResult result = new ClusterApi(Ids::generate, new SwarmKeys(() -> Optional.of(first.identity)))
                .handle(
                        request,
                        first.manager().view(),
                        new SwarmStanding.Manager(first.id(), Optional.of(first.id())));
        if (result instanceof ApiResult.Submit submit) {
            Managers.submitSuccessfully(first, submit.command());
            return "";
        }
        return result.toString();
    }

    private String rotate(CertificateAuthority root, ExternalCa... externals) throws InterruptedException {
        return updateCaConfig(Map.of("SigningCACert", root.certificateText(), "ExternalCAs", List.of(externals)));
    }

    private void moveRootKeyToExternalCa() throws Exception {
        assertThat(rotate(managers.ca, startCfssl(managers.ca, Cfssl.PROFILES))).isEmpty();
        assertThat(cluster().authority().caKey()).isEmpty();
    }

    @Test
    void nodesJoinAndRenewThroughTheFirstServerThatWorks() throws Exception {
        var down = new ExternalCa("cfssl", "https://localhost:1/", Map.of(), "");
        assertThat(rotate(externalRoot, down, startCfssl(externalRoot, Cfssl.PROFILES)))
                .isEmpty();

        Identity worker = managers.enroll(first, NodeRole.WORKER);
        var renewed = (CertificateResult.Admitted) CertificateRequests.renew(first.address(), worker, Managers.TIMEOUT);

        renewed.credentials().certificate().verify(externalRoot.certificate().getPublicKey());
        assertThat(renewed.credentials().name()).isEqualTo(worker.name());
        assertThat(TlsInfos.of(renewed.credentials()))
                .isEqualTo(cluster().authority().desiredTlsInfo());
    }

    @Test
    void whileTheCaIsDownNoNodeJoinsUntilTheSwarmGetsTheKey() throws Exception {
        moveRootKeyToExternalCa();
        servers.getFirst().close();

        JoinToken token =
                JoinToken.parse(managers.token(first, NodeRole.MANAGER)).orElseThrow();
        assertThat(CertificateRequests.join(first.address(), SigningRequest.newKey(), token, "", Managers.TIMEOUT))
                .isInstanceOfSatisfying(
                        CertificateResult.Refused.class,
                        refused -> assertThat(refused.reason()).contains("/sign: cannot connect"));
        assertThat(first.manager().view().nodes().all()).hasSize(1);
        assertThat(updateCaConfig(Map.of())).as("other settings can change").isEmpty();

        assertThat(updateCaConfig(
                        Map.of("SigningCACert", managers.ca.certificateText(), "SigningCAKey", managers.ca.keyText())))
                .isEmpty();
        assertThat(updateCaConfig(Map.of("ForceRotate", 1))).isEmpty();
        assertThat(managers.enroll(first, NodeRole.WORKER).credentials().chain())
                .hasSize(2);
    }

    @Test
    void theExternalCaSignsTheNextRootWhenTheSwarmRotatesAway() throws Exception {
        moveRootKeyToExternalCa();

        assertThat(updateCaConfig(Map.of("ForceRotate", 1))).isEmpty();

        assertThat(TlsInfos.of(managers.enroll(first, NodeRole.WORKER).credentials()))
                .isEqualTo(cluster().authority().desiredTlsInfo());
        assertThat(cluster().completeCaRotation().spec().caConfig().externalCas())
                .isEmpty();
    }

    @Test
    void aForcedNewSwarmIsProvenWithoutTheRootsKey() throws Exception {
        moveRootKeyToExternalCa();
        Managers.Member second = managers.join(first);
        Managers.await(
                "the state",
                () -> second.manager().view().nodes().find(second.id()).isPresent());

        first.manager().consensus().removeOthers();
        first.manager().close();
        first.start(new ManagerRole.StartMode.Restart());
        Managers.await("its lead", () -> Managers.isLeader(first.manager()));
        first.manager().announceAddress();

        Managers.await("the other's end", () -> second.excludedGenerations.contains(2L));
    }

    @Test
    void unusableCaSettingsAreRejected() throws Exception {
        assertThat(rotate(externalRoot)).contains("needs its key or an external CA");
        assertThat(rotate(externalRoot, startCfssl(externalRoot, Cfssl.PROFILES, externalRoot.certificateText())))
                .contains("accepts this manager's certificate");
        assertThat(rotate(externalRoot, startCfssl(externalRoot, Cfssl.PROFILES.replace("100h", "1h"))))
                .contains("at least 2h");
        assertThat(rotate(externalRoot, startCfssl(externalRoot, Cfssl.PROFILES.replace("\"server auth\",", ""))))
                .contains("needs the usages");
        ExternalCa other = servers.getLast().toExternalCa();
        assertThat(updateCaConfig(Map.of("ExternalCAs", List.of(other)))).contains("is not the swarm's root");
        assertThat(updateCaConfig(Map.of("ExternalCAs", List.of(other.withRoot("")))))
                .contains("its TLS certificate");
        assertThat(rotate(externalRoot, new ExternalCa("acme", other.url(), Map.of(), "")))
                .contains("must be cfssl");
        assertThat(rotate(externalRoot, new ExternalCa("cfssl", "http://ca/", Map.of(), "")))
                .contains("must use https");
        assertThat(rotate(externalRoot, new ExternalCa("cfssl", other.url(), Map.of("label", "a"), "")))
                .contains("remove label");

        moveRootKeyToExternalCa();
        assertThat(rotate(externalRoot, other)).contains("from one external root to another");
        assertThat(updateCaConfig(Map.of("ExternalCAs", List.of()))).contains("needs its key or an external CA");
        assertThat(updateCaConfig(Map.of("NodeCertExpiry", Duration.ofDays(1))))
                .contains("decides when certificates expire");
    }

    @Test
    void aNewSwarmBeginsWithTheExternalRoot() throws Exception {
        ExternalCa open = startCfssl(externalRoot, Cfssl.PROFILES, "");

        var founding = founding(open);

        founding.credentials().certificate().verify(externalRoot.certificate().getPublicKey());
        assertThat(founding.cluster().authority().hasSigningKey()).isFalse();
        assertThatThrownBy(() -> founding(open.withRoot(""))).hasMessageContaining("cacert=FILE");
        assertThatThrownBy(() -> founding(startCfssl(externalRoot, Cfssl.PROFILES)))
                .hasMessageContaining("has no certificate yet");
    }

    @Test
    void theSigningCertificateOfANewSwarmMayNameTheExternalRoot() throws Exception {
        ExternalCa open = startCfssl(externalRoot, Cfssl.PROFILES, "").withRoot("");
        var caConfig = Map.of("SigningCACert", externalRoot.certificateText(), "ExternalCAs", List.of(open));
        var settings =
                new InitSettings(Codec.JSON.tree(Map.of("CAConfig", caConfig)).toString(), Optional.empty());

        var founding = Managers.founding(settings, first.details, CertificateAuthority.create(Instant.now()));

        founding.credentials().certificate().verify(externalRoot.certificate().getPublicKey());
    }

    private NewSwarm founding(ExternalCa external) throws IOException {
        String spec = Codec.JSON
                .tree(Cluster.ClusterSpec.DEFAULT.withExternalCas(List.of(external)))
                .toString();
        return Managers.founding(
                new InitSettings(spec, Optional.empty()), first.details, CertificateAuthority.create(Instant.now()));
    }
}
