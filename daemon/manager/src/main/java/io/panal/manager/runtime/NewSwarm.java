package io.panal.manager.runtime;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.request.ApiRefusal;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.TlsInfos;
import io.panal.consensus.identity.UserRootCas;
import io.panal.core.engine.ExternalCas;
import io.panal.core.engine.InitSettings;
import io.panal.core.engine.SigningCa;
import io.panal.http.HttpRefusal;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/// The initial cluster object of a new swarm with CA and join tokens, and the TLS credentials of the first
/// manager.
public record NewSwarm(Cluster cluster, Credentials credentials) {
    /// Creates the cluster object and the first manager's credentials for `docker swarm init`.
    ///
    /// @param generatedCa the generated CA, used unless the request supplies a CA or names an external CA
    /// @throws HttpRefusal if the CA settings are invalid, or if the external CA does not sign
    public static NewSwarm of(
            Cluster.ClusterSpec defaults,
            InitSettings settings,
            Cluster.Addressing addressing,
            NodeName first,
            CertificateAuthority generatedCa)
            throws IOException {
        Cluster.ClusterSpec spec = settings.applyTo(defaults);
        try {
            SigningCa signingCa = settings.signingCa();
            Optional<X509Certificate> external =
                    ExternalCas.initialRootCertificate(spec, signingCa).map(UserRootCas::parseCertificate);
            CertificateAuthority ca = UserRootCas.parseCa(signingCa.certificate(), signingCa.key())
                    .orElse(generatedCa);
            X509Certificate root = external.orElse(ca.certificate());
            String rootPem = Pem.text(List.of(root));
            var cluster = new Cluster(
                    new Id<>(first.clusterId()),
                    Meta.UNSTAMPED,
                    spec.withExternalCas(spec.caConfig().externalCas().stream()
                            .map(externalCa -> externalCa.withRoot(rootPem))
                            .toList()),
                    new Cluster.RootCa(
                            rootPem,
                            external.isPresent() ? "" : ca.keyText(),
                            SwarmKeys.tokens(root),
                            TlsInfos.of(root),
                            Optional.empty(),
                            external.isPresent() ? SwarmKeys.generationKey() : ""),
                    addressing,
                    spec.encryptionConfig().autoLockManagers()
                            ? Optional.of(EncryptionKey.generate().unlockKey())
                            : Optional.empty());
            return new NewSwarm(
                    cluster.withWireGuardStage(spec.wireGuardGoal()),
                    SwarmKeys.managerCredentials(cluster, first.nodeId(), Optional.empty()));
        } catch (ApiRefusal refusal) {
            throw new HttpRefusal(refusal.status(), refusal.message());
        } catch (IOException failed) {
            throw new HttpRefusal(
                    400,
                    failed.getMessage()
                            + ". The first manager has no certificate yet: if the CA demands one, create the swarm"
                            + " without --external-ca, then run docker swarm ca --rotate --ca-cert FILE --external-ca"
                            + " ...");
        }
    }
}
