package io.panal.proxy.certificates;

import io.panal.api.model.Certificate;
import io.panal.api.model.Route;
import io.panal.api.text.Printable;
import io.panal.consensus.identity.Credentials;
import io.panal.core.route.CertificatePlan;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;

/// Validates certificate chains, and converts keys and certificates to and from the PEM strings in the cluster
/// state.
final class CertificateChains {
    /// The maximum length of a certificate chain together with the private key, in PEM format. Both are sent to
    /// HAProxy in one command, which must fit into a 16 KB buffer.
    private static final int PEM_CHARACTERS_MAX = 14_000;

    private static final int RSA_BITS_MIN = 2048;

    private CertificateChains() {}

    static String toPem(KeyPair keys) {
        return Pem.text("PUBLIC KEY", keys.getPublic().getEncoded()) + Pem.text(keys.getPrivate());
    }

    /// Parses a key pair from the PEM that [#toPem] produces.
    static KeyPair parseKeyPair(String text) throws IOException {
        PrivateKey key = Pem.key(text);
        try {
            var encoded = new X509EncodedKeySpec(Pem.blocks(text, "PUBLIC KEY").getFirst());
            return new KeyPair(KeyFactory.getInstance(key.getAlgorithm()).generatePublic(encoded), key);
        } catch (GeneralSecurityException damaged) {
            throw new IOException("a stored key is damaged", damaged);
        }
    }

    /// Verifies that a client could use a chain and key for a host, and returns both in the stored form. The dates
    /// and the CA are not checked.
    ///
    /// @param chain the certificates, beginning with the host's certificate
    /// @throws IOException with the reason for the user
    static Certificate.Issued validate(String source, String host, List<X509Certificate> chain, PrivateKey key)
            throws IOException {
        if (chain.isEmpty()) {
            throw new IOException("it has no certificate in PEM; " + UserCertificates.CHAIN_AND_KEY_HINT);
        }
        X509Certificate leaf = chain.getFirst();
        if (!(key instanceof ECKey
                || (key instanceof RSAKey rsa && rsa.getModulus().bitLength() >= RSA_BITS_MIN))) {
            throw new IOException(
                    "browsers need an ECDSA key, or an RSA key of %d bits or more".formatted(RSA_BITS_MIN));
        }
        if (!new Credentials(key, chain, List.of()).keyMatchesCertificate()) {
            throw new IOException("the key does not belong to the first certificate");
        }
        List<String> names = dnsNames(leaf);
        if (names.isEmpty()) {
            throw new IOException("the certificate has no subjectAltName, which clients require: it needs DNS:" + host);
        }
        if (!host.equals(Route.DEFAULT_CERTIFICATE_HOST) && !covers(leaf, host)) {
            throw new IOException("the certificate is for %s, not for %s"
                    .formatted(Printable.line(String.join(", ", names), 200), host));
        }
        String pem = Pem.text(chain) + Pem.text(key);
        if (pem.length() > PEM_CHARACTERS_MAX) {
            throw new IOException("certificates and key have more than %d characters: leave the root out"
                    .formatted(PEM_CHARACTERS_MAX));
        }
        return new Certificate.Issued(
                source, pem, issuerOf(leaf), leaf.getNotAfter().toInstant(), Certificate.Renewal.NEVER);
    }

    /// Returns whether a certificate is valid for a host name, directly or by a wildcard.
    static boolean covers(X509Certificate certificate, String host) throws IOException {
        List<String> names = dnsNames(certificate);
        return names.contains(host) || names.contains(host.replaceFirst("^[^.]+", "*"));
    }

    /// Returns the DNS names among a certificate's subject alternative names. Browsers read only these names, and
    /// the subject may be empty.
    private static List<String> dnsNames(X509Certificate certificate) throws IOException {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> name.getFirst().equals(GeneralName.dNSName))
                    .map(name -> String.valueOf(name.get(1)).toLowerCase(Locale.ROOT))
                    .toList();
        } catch (CertificateParsingException damaged) {
            throw new IOException("the certificate's names cannot be read", damaged);
        }
    }

    /// Returns the issuing CA's organization or common name, for display.
    private static String issuerOf(X509Certificate certificate) {
        var name = X500Name.getInstance(certificate.getIssuerX500Principal().getEncoded());
        return Stream.of(BCStyle.O, BCStyle.CN)
                .flatMap(part -> Stream.of(name.getRDNs(part)))
                .map(part -> Printable.line(part.getFirst().getValue().toString(), 60))
                .findFirst()
                .orElse("unnamed");
    }

    /// Returns a renewal at two thirds of the certificate's validity, for a CA that suggests no time.
    static Certificate.Renewal defaultRenewal(X509Certificate certificate) {
        Instant at = CertificatePlan.defaultRenewalTime(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
        return new Certificate.Renewal(Optional.of(at), Optional.empty());
    }
}
