package io.panal.consensus.identity;

import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/// The swarm's certificate authority (CA): a root certificate with the private key that signs the nodes'
/// certificates.
///
/// The subject names, validity periods and backdating by one hour follow swarmkit.
public final class CertificateAuthority {
    /// The default validity period of a node's certificate.
    public static final Duration NODE_VALIDITY = Duration.ofDays(90);

    private static final Duration ROOT_VALIDITY = Duration.ofDays(20L * 365);
    /// The number of random bits in a certificate's serial number.
    private static final int SERIAL_BITS = 159;
    /// Generates the certificates' serial numbers.
    private static final SecureRandom RANDOM = new SecureRandom();

    /// The CA's root certificate.
    private final X509Certificate certificate;
    /// The root's private key, which signs the nodes' certificates.
    private final PrivateKey key;
    /// The cross-signed certificates that nodes append to the chain during a root rotation.
    private final List<X509Certificate> intermediates;

    private CertificateAuthority(X509Certificate certificate, PrivateKey key, List<X509Certificate> intermediates) {
        this.certificate = certificate;
        this.key = key;
        this.intermediates = List.copyOf(intermediates);
    }

    /// Creates a CA with a new key and a self-signed root certificate, valid for 20 years.
    public static CertificateAuthority create(Instant now) {
        KeyPair pair = SigningRequest.newKey();
        // A PrintableString, as cfssl writes when it signs this root: Go compares names byte by byte.
        var name = X500Name.getInstance(new X500Principal("CN=swarm-ca").getEncoded());
        try {
            var builder = builder(name, name, pair.getPublic(), now, ROOT_VALIDITY);
            addCaExtensions(builder, new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
            return new CertificateAuthority(buildAndSign(builder, pair.getPrivate()), pair.getPrivate(), List.of());
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("a new root cannot be made", e);
        }
    }

    /// Adds the X.509 extensions of a CA certificate: basic constraints, key usage and subject key identifier.
    private static void addCaExtensions(X509v3CertificateBuilder builder, SubjectKeyIdentifier key) throws IOException {
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(1));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        builder.addExtension(Extension.subjectKeyIdentifier, false, key);
    }

    /// Returns the root's subject key identifier, and computes an identifier only if the certificate has none.
    ///
    /// Tools compute the identifier in different ways, and a node finds a certificate's root by the identifier.
    private static SubjectKeyIdentifier keyId(X509Certificate root) throws IOException, GeneralSecurityException {
        byte[] keyId = root.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        return keyId == null
                ? new JcaX509ExtensionUtils().createSubjectKeyIdentifier(root.getPublicKey())
                : SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(keyId));
    }

    /// Cross-signs the next root for a rotation, so that nodes that trust only this root accept the next root's
    /// certificates.
    public X509Certificate crossSign(X509Certificate next, Instant now) {
        try {
            var builder = builder(
                    subjectOf(certificate),
                    subjectOf(next),
                    next.getPublicKey(),
                    now,
                    capAtRootExpiry(
                            now, Duration.between(now, next.getNotAfter().toInstant())));
            addCaExtensions(builder, keyId(next));
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    new AuthorityKeyIdentifier(keyId(certificate).getKeyIdentifier()));
            return buildAndSign(builder, key);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("the swarm's root cannot sign the next one", e);
        }
    }

    /// Returns a CSR in PEM with which an external CA can cross-sign this root.
    String crossSigningRequest() throws IOException {
        var extensions = new ExtensionsGenerator();
        extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        try {
            var request = new JcaPKCS10CertificationRequestBuilder(subjectOf(certificate), certificate.getPublicKey())
                    .addAttribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, extensions.generate())
                    .build(new JcaContentSignerBuilder(Credentials.signatureAlgorithmFor(key.getAlgorithm()))
                            .build(key));
            return Pem.text("CERTIFICATE REQUEST", request.getEncoded());
        } catch (OperatorCreationException e) {
            throw new IllegalStateException("the next root cannot sign", e);
        }
    }

    /// Returns the same CA with cross-signed certificates, which nodes send after the leaf certificate.
    public CertificateAuthority withIntermediates(List<X509Certificate> others) {
        return new CertificateAuthority(certificate, key, others);
    }

    /// Returns the chain that a node must present: the issued certificate, followed by the intermediates that lead
    /// to the root that other nodes trust.
    public List<X509Certificate> chain(X509Certificate issued) {
        return Stream.concat(Stream.of(issued), intermediates.stream()).toList();
    }

    private static X500Name subjectOf(X509Certificate certificate) {
        return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    }

    /// Parses a CA from the PEM strings of [#certificateText] and [#keyText].
    ///
    /// @throws IOException if a string is malformed, or the key does not match the certificate
    public static CertificateAuthority read(String certificateText, String keyText) throws IOException {
        List<X509Certificate> certificates = Pem.certificates(certificateText);
        if (certificates.isEmpty()) {
            throw new IOException("no CERTIFICATE block");
        }
        var ca = new CertificateAuthority(certificates.getFirst(), Pem.key(keyText), List.of());
        if (!new Credentials(ca.key, List.of(ca.certificate), List.of()).keyMatchesCertificate()) {
            throw new IOException("the key does not belong to the certificate");
        }
        return ca;
    }

    /// Returns the CA's root certificate.
    public X509Certificate certificate() {
        return certificate;
    }

    /// Returns the root certificate in PEM.
    public String certificateText() {
        return Pem.text(List.of(certificate));
    }

    /// Returns the CA's private key as PKCS#8 in PEM. The key must be stored only in the encrypted Raft log.
    public String keyText() {
        return Pem.text(key);
    }

    /// Issues a node's certificate for TLS client and server authentication, with the cluster id, role and node id
    /// as the subject.
    ///
    /// @param validity the validity period from `now`, capped at the root's expiry
    public X509Certificate issue(SigningRequest request, NodeName name, Instant now, Duration validity) {
        var subject = new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.O, name.clusterId())
                .addRDN(BCStyle.OU, name.role().unit())
                .addRDN(BCStyle.CN, name.nodeId())
                .build();
        var issuer = subjectOf(certificate);
        try {
            var builder = builder(issuer, subject, request.publicKey(), now, capAtRootExpiry(now, validity));
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(
                    Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment));
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
                KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
            }));
            builder.addExtension(Extension.subjectAlternativeName, false, alternativeNames(name));
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    new AuthorityKeyIdentifier(keyId(certificate).getKeyIdentifier()));
            return buildAndSign(builder, key);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("the swarm's root cannot sign for " + name, e);
        }
    }

    /// Signs a string with the CA's key, for verification with [Credentials#isSignedByRoot].
    ///
    /// @param statement a string that begins with its topic, so that the signed bytes cannot be mistaken for a
    ///     certificate
    public byte[] sign(String statement) {
        try {
            Signature signature = Signature.getInstance(Credentials.signatureAlgorithmFor(key.getAlgorithm()));
            signature.initSign(key);
            signature.update(statement.getBytes(StandardCharsets.UTF_8));
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the swarm's root cannot sign", e);
        }
    }

    /// Returns whether the bytes are this CA's signature of the statement, as produced by [#sign].
    public boolean hasSigned(String statement, byte[] signature) {
        return Credentials.isValidSignature(certificate.getPublicKey(), statement, signature);
    }

    /// Shortens a validity period so that the certificate does not outlive this root.
    private Duration capAtRootExpiry(Instant now, Duration validity) {
        Duration left = Duration.between(now, certificate.getNotAfter().toInstant());
        return validity.compareTo(left) < 0 ? validity : left;
    }

    /// Returns the DNS subject alternative names of a node's certificate: the role and the node ID.
    private static GeneralNames alternativeNames(NodeName name) {
        return new GeneralNames(new GeneralName[] {
            new GeneralName(GeneralName.dNSName, name.role().unit()),
            new GeneralName(GeneralName.dNSName, name.nodeId())
        });
    }

    /// Starts a certificate with a random serial number, backdated by one hour to tolerate clock skew.
    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey key, Instant now, Duration validity) {
        var serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        Date notBefore = Date.from(now.minus(Credentials.CLOCK_SKEW));
        return new JcaX509v3CertificateBuilder(issuer, serial, notBefore, Date.from(now.plus(validity)), subject, key);
    }

    private static X509Certificate buildAndSign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException {
        String algorithm = Credentials.signatureAlgorithmFor(key.getAlgorithm());
        try {
            var signer = new JcaContentSignerBuilder(algorithm).build(key);
            return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }
}
