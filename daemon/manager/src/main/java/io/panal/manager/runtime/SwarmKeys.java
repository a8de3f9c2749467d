package io.panal.manager.runtime;

import io.panal.api.model.Cluster;
import io.panal.api.model.ExternalCa;
import io.panal.api.request.ApiRefusal;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.identity.ExternalCaSigner;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.identity.SigningRequest;
import io.panal.consensus.identity.TlsInfos;
import io.panal.consensus.identity.UserRootCas;
import io.panal.core.engine.KeyMaker;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Generates and parses the swarm's root CA certificates, join tokens and keys, using the host's secure random
/// numbers.
public final class SwarmKeys implements KeyMaker {
    private static final SecureRandom RANDOM = new SecureRandom();

    /// Supplies the client certificate that this manager presents to an external CA.
    private final Supplier<Optional<Identity>> identity;

    /// Creates a key generator for a manager.
    ///
    /// @param identity the client certificate that this manager presents to an external CA
    public SwarmKeys(Supplier<Optional<Identity>> identity) {
        this.identity = identity;
    }

    @Override
    public Cluster.Rotation prepareRotation(
            Cluster.RootCa present, String certificate, String key, List<ExternalCa> externals) {
        Optional<CertificateAuthority> signer = certificate.isEmpty()
                ? Optional.of(CertificateAuthority.create(Instant.now()))
                : UserRootCas.parseCa(certificate, key);
        X509Certificate next = signer.map(CertificateAuthority::certificate)
                .orElseGet(() -> UserRootCas.parseCertificate(certificate));
        String text = Pem.text(List.of(next));
        return new Cluster.Rotation(
                text,
                signer.map(CertificateAuthority::keyText).orElse(""),
                text.equals(present.caCertificate())
                        ? ""
                        : Pem.text(List.of(crossSign(present, next, signer, externals))),
                tokens(next),
                TlsInfos.of(next),
                signer.isPresent() ? "" : generationKey());
    }

    /// Signs the next root certificate with the current root for a CA rotation, locally or through the external
    /// CA.
    private X509Certificate crossSign(
            Cluster.RootCa present,
            X509Certificate next,
            Optional<CertificateAuthority> signer,
            List<ExternalCa> externals) {
        Optional<CertificateAuthority> root = root(present);
        if (root.isPresent()) {
            return root.get().crossSign(next, Instant.now());
        }
        // cfssl signs only requests, and a request needs the next root's key.
        if (signer.isEmpty()) {
            throw ApiRefusal.invalid(
                    "cannot rotate from one external root to another: run docker swarm ca --rotate without options first");
        }
        List<String> urls = ExternalCa.urls(externals, present.caCertificate());
        if (urls.isEmpty()) {
            throw ApiRefusal.invalid(
                    "no external CA signs for the present root: wait until the rotation in progress has ended");
        }
        try {
            return new ExternalCaSigner(
                            certificates(present.caCertificate()).getFirst(), List.of(), urls, identity.get())
                    .crossSign(signer.get());
        } catch (IOException failed) {
            throw ApiRefusal.invalid("the external CA must sign the next root, with a signing profile named CA, but "
                    + failed.getMessage());
        }
    }

    /// Verifies that the external CA works, by requesting a throwaway certificate. That certificate belongs to no
    /// swarm, and the private key is discarded.
    @Override
    public void testExternalCas(Cluster.RootCa ca, List<ExternalCa> externals) {
        try {
            Credentials _ = externalCa(ca, externals, identity.get())
                    .orElseThrow()
                    .issueCredentials(
                            new NodeName("trial", NodeRole.WORKER, "trial"), certificates(ca.caCertificate()));
        } catch (IOException failed) {
            throw ApiRefusal.invalid("the swarm is unchanged, because " + failed.getMessage());
        }
    }

    /// Creates the PEM key with which managers prove that the swarm was recreated by `--force-new-cluster`. Only a
    /// swarm with an external root CA needs this key. No node accepts certificates signed by this key.
    public static String generationKey() {
        CertificateAuthority key = CertificateAuthority.create(Instant.now());
        return key.certificateText() + key.keyText();
    }

    @Override
    public String unlockKey() {
        return EncryptionKey.generate().unlockKey();
    }

    /// Creates new join tokens for workers and managers. Both tokens contain the root certificate's digest.
    public static Cluster.JoinTokens tokens(X509Certificate root) {
        return new Cluster.JoinTokens(
                JoinToken.create(root, RANDOM).toString(),
                JoinToken.create(root, RANDOM).toString());
    }

    /// Returns the root CA that every node trusts; empty if the swarm lacks the CA's key.
    static Optional<CertificateAuthority> root(Cluster.RootCa ca) {
        return Optional.of(ca.caKey()).filter(key -> !key.isEmpty()).map(key -> parseCa(ca.caCertificate(), key));
    }

    /// Returns the CA that certifies a recreated Raft log when the swarm lacks the root CA's key. Parses the
    /// stored [#generationKey]. The result is empty if the swarm has the root CA's key.
    static Optional<CertificateAuthority> generationSigner(Cluster.RootCa ca) {
        return Optional.of(ca.generationKey()).filter(text -> !text.isEmpty()).map(text -> parseCa(text, text));
    }

    /// Returns a client for the external CA servers that currently sign certificates; empty if the swarm's own CA
    /// signs.
    public static Optional<ExternalCaSigner> externalCa(
            Cluster.RootCa ca, List<ExternalCa> externals, Optional<Identity> caller) {
        List<String> urls = ExternalCa.urls(externals, ca.signingRoot());
        if (urls.isEmpty()) {
            return Optional.empty();
        }
        String crossSigned = ca.rotation().map(Cluster.Rotation::crossSigned).orElse("");
        return Optional.of(new ExternalCaSigner(
                certificates(ca.signingRoot()).getFirst(), certificates(crossSigned), urls, caller));
    }

    /// Returns the CA that currently signs certificates. During a rotation this is the next root, cross-signed by
    /// the trusted root.
    ///
    /// The swarm must have that CA's key.
    public static CertificateAuthority signer(Cluster.RootCa ca) {
        return ca.rotation()
                .map(next ->
                        parseCa(next.caCertificate(), next.caKey()).withIntermediates(certificates(next.crossSigned())))
                .orElseGet(() -> root(ca).orElseThrow());
    }

    /// Creates a manager's key and certificate, signed with the CA key in the swarm's state or by the external CA.
    ///
    /// @param caller the client certificate that this node presents to an external CA
    public static Credentials managerCredentials(Cluster cluster, String node, Optional<Identity> caller)
            throws IOException {
        var name = new NodeName(node, NodeRole.MANAGER, cluster.id().value());
        List<X509Certificate> roots = certificates(cluster.authority().caCertificate());
        if (!cluster.authority().hasSigningKey()) {
            return externalCa(cluster.authority(), cluster.spec().caConfig().externalCas(), caller)
                    .orElseThrow()
                    .issueCredentials(name, roots);
        }
        CertificateAuthority signer = signer(cluster.authority());
        KeyPair key = SigningRequest.newKey();
        Duration validity = cluster.spec().caConfig().nodeCertExpiry().orElse(CertificateAuthority.NODE_VALIDITY);
        return new Credentials(
                key.getPrivate(),
                signer.chain(signer.issue(new SigningRequest(key.getPublic()), name, Instant.now(), validity)),
                roots);
    }

    /// Parses PEM certificates from the swarm's state.
    ///
    /// @throws IllegalStateException if the text is invalid
    public static List<X509Certificate> certificates(String text) {
        try {
            return Pem.certificates(text);
        } catch (IOException unreadable) {
            throw new IllegalStateException("cannot read a certificate of the swarm's CA", unreadable);
        }
    }

    private static CertificateAuthority parseCa(String certificate, String key) {
        try {
            return CertificateAuthority.read(certificate, key);
        } catch (IOException unreadable) {
            throw new IllegalStateException("cannot read the swarm's CA", unreadable);
        }
    }
}
