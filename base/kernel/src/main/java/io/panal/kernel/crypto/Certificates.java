package io.panal.kernel.crypto;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/// Issues X.509 certificates for newly generated ECDSA keys on the curve P-256.
public final class Certificates {
    /// The start of every certificate's validity. The date precedes Panal's existence, so that no wrong clock
    /// produces a certificate that is not yet valid.
    private static final Instant NOT_BEFORE = Instant.parse("2025-01-01T00:00:00Z");

    /// The end date that marks a certificate without expiry (RFC 5280, 4.1.2.5).
    public static final Instant NO_EXPIRY = Instant.parse("9999-12-31T23:59:59Z");
    /// The source of randomness for keys and serial numbers.
    private static final SecureRandom RANDOM = new SecureRandom();

    private Certificates() {}

    /// Creates a key and a self-signed CA certificate that never expires and cannot sign intermediate CAs.
    public static TlsContexts.CertifiedKey createCa(String name) throws IOException {
        return issue(
                name,
                Optional.empty(),
                NO_EXPIRY,
                List.of(
                        Extension.create(Extension.basicConstraints, true, new BasicConstraints(0)),
                        Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign))));
    }

    /// Creates a key and a self-signed TLS client certificate that is valid until `end`.
    public static TlsContexts.CertifiedKey client(String name, Instant end) throws IOException {
        var usage = new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
        return issue(name, Optional.empty(), end, List.of(Extension.create(Extension.extendedKeyUsage, false, usage)));
    }

    /// Creates a key and a TLS server certificate that `ca` signs and that is valid until `end`.
    ///
    /// @param hosts the DNS names and IP addresses for the subject alternative names
    public static TlsContexts.CertifiedKey server(Collection<String> hosts, TlsContexts.CertifiedKey ca, Instant end)
            throws IOException {
        var names = new GeneralNames(hosts.stream()
                .map(host ->
                        new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new));
        return issue(
                "server",
                Optional.of(ca),
                end,
                List.of(
                        Extension.create(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth)),
                        Extension.create(Extension.subjectAlternativeName, false, names)));
    }

    /// Returns the SHA-256 hash of a certificate's public key, in hexadecimal digits.
    public static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest(certificate.getPublicKey().getEncoded()));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java has SHA-256", impossible);
        }
    }

    /// Generates a key pair and a certificate, which is self-signed if `issuer` is empty.
    private static TlsContexts.CertifiedKey issue(
            String name, Optional<TlsContexts.CertifiedKey> issuer, Instant end, List<Extension> extensions)
            throws IOException {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
            KeyPair keys = generator.generateKeyPair();
            var subject = new X500Principal("CN=" + name.replaceAll("[^\\w .-]", "_"));
            Optional<X509Certificate> issuerCertificate =
                    issuer.map(signer -> signer.chain().getFirst());
            var identifiers = new JcaX509ExtensionUtils();
            var builder = new JcaX509v3CertificateBuilder(
                            issuerCertificate
                                    .map(X509Certificate::getSubjectX500Principal)
                                    .orElse(subject),
                            new BigInteger(127, RANDOM).setBit(126),
                            Date.from(NOT_BEFORE),
                            Date.from(end),
                            subject,
                            keys.getPublic())
                    .addExtension(
                            Extension.subjectKeyIdentifier,
                            false,
                            identifiers.createSubjectKeyIdentifier(keys.getPublic()))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            identifiers.createAuthorityKeyIdentifier(issuerCertificate
                                    .map(X509Certificate::getPublicKey)
                                    .orElse(keys.getPublic())));
            for (Extension extension : extensions) {
                builder.addExtension(extension);
            }
            var signer = new JcaContentSignerBuilder("SHA256withECDSA")
                    .build(issuer.map(TlsContexts.CertifiedKey::key).orElse(keys.getPrivate()));
            return new TlsContexts.CertifiedKey(
                    List.of(new JcaX509CertificateConverter().getCertificate(builder.build(signer))),
                    keys.getPrivate());
        } catch (GeneralSecurityException | OperatorCreationException refused) {
            throw new IOException("cannot make a certificate: " + refused.getMessage(), refused);
        }
    }
}
