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

/// A node's key, its certificate and the roots that it trusts; always replaced together.
///
/// @param key the node's private key
/// @param chain certificates, beginning with the node's own
/// @param roots trusted roots; several during a rotation
public record Credentials(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> roots) {
    /// How far back certificates are dated, for nodes whose clocks are slow.
    static final Duration CLOCK_SKEW = Duration.ofHours(1);

    private static final double RENEWAL_FRACTION_MIN = 0.5;
    private static final double RENEWAL_FRACTION_MAX = 0.8;

    public Credentials {
        chain = List.copyOf(chain);
        roots = List.copyOf(roots);
    }

    /// Combines the results of an enrollment and checks them.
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

    /// Whether each certificate is signed by the next, which is an authority, and one by a root. Ignores dates.
    public static boolean chainsToRoot(List<X509Certificate> chain, List<X509Certificate> roots) {
        for (int i = 1; i < chain.size(); i++) {
            if (chain.get(i).getBasicConstraints() < 0 || !CertificateFiles.isIssuedBy(chain.get(i - 1), chain.get(i))) {
                return false;
            }
        }
        // After a rotation, the chain may end with the former root's signature of the present one.
        return chain.stream()
                .anyMatch(certificate -> roots.stream().anyMatch(root -> CertificateFiles.isIssuedBy(certificate, root)));
    }

    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /// The node's id, role and swarm in its certificate.
    public NodeName name() {
        return NodeName.of(certificate())
                .orElseThrow(() -> new IllegalStateException("no node's certificate: " + certificate()));
    }

    /// The same credentials with other trusted roots.
    public Credentials withRoots(List<X509Certificate> others) {
        return new Credentials(key, chain, others);
    }

    public String rootsText() {
        return Pem.text(roots);
    }

    public String chainText() {
        return Pem.text(chain);
    }

    public String keyText() {
        return Pem.text(key);
    }

    public boolean isExpired(Instant now) {
        return now.isAfter(certificate().getNotAfter().toInstant());
    }

    /// When to request a new certificate: between half and four fifths of its validity, as in swarmkit.
    ///
    /// @param jitter random number from 0 to 1, so that not all nodes ask at the same time
    public Instant renewAt(double jitter) {
        Instant from = certificate().getNotBefore().toInstant().plus(CLOCK_SKEW);
        Duration life = Duration.between(from, certificate().getNotAfter().toInstant());
        double part = RENEWAL_FRACTION_MIN + (RENEWAL_FRACTION_MAX - RENEWAL_FRACTION_MIN) * jitter;
        return from.plusMillis((long) (life.toMillis() * part));
    }

    /// Checks that a trusted root has signed a statement with [CertificateAuthority#sign].
    public boolean isSignedByRoot(String statement, byte[] signature) {
        return roots.stream().anyMatch(root -> isValidSignature(root.getPublicKey(), statement, signature));
    }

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

    /// @param keyAlgorithm the JDK's name, `EC` or `RSA`
    static String signatureAlgorithmFor(String keyAlgorithm) {
        return keyAlgorithm.equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    }

    /// Whether key and certificate belong together.
    public boolean keyMatchesCertificate() {
        try {
            var signature = Signature.getInstance(signatureAlgorithmFor(key.getAlgorithm()));
            signature.initSign(key);
            signature.update(certificate().getSerialNumber().toByteArray());
            byte[] signed = signature.sign();
            // Uses only the key, because an authority's certificate does not allow signing data.
            signature.initVerify(certificate().getPublicKey());
            signature.update(certificate().getSerialNumber().toByteArray());
            return signature.verify(signed);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }
}
