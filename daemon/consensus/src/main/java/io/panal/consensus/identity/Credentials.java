package io.panal.consensus.identity;

import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// A node's private key, certificate chain and trusted roots, which are always replaced together.
///
/// @param chain the certificates, beginning with the node's own certificate
/// @param roots the trusted roots; several during a root rotation
public record Credentials(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> roots) {
    /// The time by which certificates are backdated, to tolerate nodes with slow clocks.
    static final Duration CLOCK_SKEW = Duration.ofHours(1);

    /// The earliest time of renewal, as a fraction of the certificate's lifetime.
    private static final double RENEWAL_FRACTION_MIN = 0.5;
    /// The latest time of renewal, as a fraction of the certificate's lifetime.
    private static final double RENEWAL_FRACTION_MAX = 0.8;

    public Credentials {
        chain = List.copyOf(chain);
        roots = List.copyOf(roots);
    }

    /// Parses and validates the PEM certificates that a node has received for a key at enrollment.
    ///
    /// @throws IOException if the certificate does not match the key, is not signed by a root, or names no node
    public static Credentials of(PrivateKey key, String chainText, String rootsText) throws IOException {
        var credentials = new Credentials(key, Pem.certificates(chainText), Pem.certificates(rootsText));
        if (credentials.chain.isEmpty()
                || NodeName.of(credentials.chain.getFirst()).isEmpty()) {
            throw new IOException("the certificate names no node");
        }
        if (!credentials.keyMatchesCertificate()) {
            throw new IOException("the certificate is for another key");
        }
        if (!new TrustedRoots(credentials.roots).isTrusted(credentials.chain)) {
            throw new IOException("no trusted CA has signed the certificate");
        }
        return credentials;
    }

    /// Returns whether each certificate is signed by the next, which must be a CA, and any certificate of the
    /// chain is signed by a root. Ignores validity dates.
    public static boolean chainsToRoot(List<X509Certificate> chain, List<X509Certificate> roots) {
        for (int i = 1; i < chain.size(); i++) {
            if (chain.get(i).getBasicConstraints() < 0
                    || !CertificateFiles.isIssuedBy(chain.get(i - 1), chain.get(i))) {
                return false;
            }
        }
        // After a rotation, the chain may end with the current root, cross-signed by the previous root.
        return chain.stream()
                .anyMatch(
                        certificate -> roots.stream().anyMatch(root -> CertificateFiles.isIssuedBy(certificate, root)));
    }

    /// Returns the node's own certificate, the first of the chain.
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /// Returns the node id, role and cluster id from the certificate's subject.
    public NodeName name() {
        return NodeName.of(certificate())
                .orElseThrow(() -> new IllegalStateException("no node's certificate: " + certificate()));
    }

    /// Returns a copy with the same key and chain, and other trusted roots.
    public Credentials withRoots(List<X509Certificate> others) {
        return new Credentials(key, chain, others);
    }

    /// Returns the trusted root certificates in PEM.
    public String rootsText() {
        return Pem.text(roots);
    }

    /// Returns the certificate chain in PEM, with the node's certificate first.
    public String chainText() {
        return Pem.text(chain);
    }

    /// Returns the node's unencrypted private key in PEM.
    public String keyText() {
        return Pem.text(key);
    }

    /// Returns whether the node's certificate has expired at `now`.
    public boolean isExpired(Instant now) {
        return now.isAfter(certificate().getNotAfter().toInstant());
    }

    /// Returns the time at which to renew the certificate: between 50% and 80% of the lifetime, as in swarmkit.
    ///
    /// @param jitter a random number from 0 to 1, so that not all nodes renew at the same time
    public Instant renewAt(double jitter) {
        Instant from = certificate().getNotBefore().toInstant().plus(CLOCK_SKEW);
        Duration life = Duration.between(from, certificate().getNotAfter().toInstant());
        double part = RENEWAL_FRACTION_MIN + (RENEWAL_FRACTION_MAX - RENEWAL_FRACTION_MIN) * jitter;
        return from.plusMillis((long) (life.toMillis() * part));
    }

    /// Returns whether a trusted root has produced this signature of the statement with
    /// [CertificateAuthority#sign].
    public boolean isSignedByRoot(String statement, byte[] signature) {
        return roots.stream().anyMatch(root -> isValidSignature(root.getPublicKey(), statement, signature));
    }

    /// Returns whether the bytes are a signature of `statement` by the owner of the key `root`.
    static boolean isValidSignature(PublicKey root, String statement, byte[] signatureBytes) {
        try {
            Signature signature = Signature.getInstance(signatureAlgorithmFor(root.getAlgorithm()));
            signature.initVerify(root);
            signature.update(statement.getBytes(StandardCharsets.UTF_8));
            return signature.verify(signatureBytes);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /// Returns the JDK's name of the SHA-256 signature algorithm for a key type.
    ///
    /// @param keyAlgorithm the JDK's name of the key type, `EC` or `RSA`
    static String signatureAlgorithmFor(String keyAlgorithm) {
        return keyAlgorithm.equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    }

    /// Returns whether the private key matches the certificate's public key, by verifying a test signature.
    public boolean keyMatchesCertificate() {
        try {
            var signature = Signature.getInstance(signatureAlgorithmFor(key.getAlgorithm()));
            signature.initSign(key);
            signature.update(certificate().getSerialNumber().toByteArray());
            byte[] signed = signature.sign();
            // Verifies with the bare public key, because a CA certificate's key usage does not allow signing data.
            signature.initVerify(certificate().getPublicKey());
            signature.update(certificate().getSerialNumber().toByteArray());
            return signature.verify(signed);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }
}
