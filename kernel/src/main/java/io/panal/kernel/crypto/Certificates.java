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

/// Makes X.509 certificates with new keys of P-256.
public final class Certificates {
    /// Before this program existed, so that no wrong clock makes a certificate of the future.
    private static final Instant NOT_BEFORE = Instant.parse("2025-01-01T00:00:00Z");

    /// RFC 5280, 4.1.2.5: no expiry.
    public static final Instant NO_EXPIRY = Instant.parse("9999-12-31T23:59:59Z");
    private static final SecureRandom RANDOM = new SecureRandom();

    private Certificates() {}

    public static TlsContexts.CertifiedKey createCa(String name) throws IOException {
        return issue(
                name,
                Optional.empty(),
                NO_EXPIRY,
                List.of(
                        Extension.create(Extension.basicConstraints, true, new BasicConstraints(0)),
                        Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign))));
    }

    /// Signed by itself.
    public static TlsContexts.CertifiedKey client(String name, Instant end) throws IOException {
        var usage = new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
        return issue(name, Optional.empty(), end, List.of(Extension.create(Extension.extendedKeyUsage, false, usage)));
    }

    /// @param hosts names and IP addresses
    public static TlsContexts.CertifiedKey server(
            Collection<String> hosts, TlsContexts.CertifiedKey ca, Instant end) throws IOException {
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

    /// SHA-256 of the public key, in hex.
    public static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest(certificate.getPublicKey().getEncoded()));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java has SHA-256", impossible);
        }
    }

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
                            issuerCertificate.map(X509Certificate::getSubjectX500Principal).orElse(subject),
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
                            identifiers.createAuthorityKeyIdentifier(
                                    issuerCertificate.map(X509Certificate::getPublicKey).orElse(keys.getPublic())));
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
