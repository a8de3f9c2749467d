package io.panal.proxy.certificates;

import io.panal.api.model.Certificate;
import io.panal.api.model.Issuer;
import io.panal.api.model.Meta;
import io.panal.api.model.Route;
import io.panal.api.route.CertificateSource;
import io.panal.consensus.identity.SigningRequest;
import io.panal.core.route.CertificatePlan;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.shredzone.acme4j.toolbox.AcmeUtils;
import org.shredzone.acme4j.toolbox.JoseUtils;

/// The swarm's own CA for the certificates of routes below `.test`, `.localhost` and `.internal`.
///
/// Users import the root into browsers, so name constraints (RFC 5280, 4.2.1.10) limit the CA to these domains.
final class LocalCa {
    private static final Duration ROOT_VALIDITY = Duration.ofDays(20 * 365);

    /// The start of the root certificate's validity, fixed so that a wrong clock cannot produce a root that is not
    /// valid yet. Such a root could not be replaced, because users import the root.
    private static final Instant ROOT_NOT_BEFORE = Instant.parse("2025-01-01T00:00:00Z");

    /// The number of random bits in a certificate's serial number.
    private static final int SERIAL_BITS = 127;
    private static final SecureRandom RANDOM = new SecureRandom();

    /// The root certificate of the swarm's CA for private HTTPS hostnames.
    private final X509Certificate root;
    /// The root CA's signing key.
    private final PrivateKey key;

    LocalCa(Issuer issuer) throws IOException {
        root = Pem.certificates(issuer.rootCertificate()).getFirst();
        key = Pem.key(issuer.rootKey());
    }

    /// Creates a new root CA for routes, and the key of the swarm's ACME account.
    static Issuer create(Instant now) throws IOException {
        KeyPair keys = SigningRequest.newKey();
        // Browsers confuse two roots that have one name.
        var name = new X500Name("O=Panal,CN=Panal local authority %08x".formatted(RANDOM.nextInt()));
        GeneralSubtree[] domains = Route.privateDomains().stream()
                .map(domain -> new GeneralSubtree(new GeneralName(GeneralName.dNSName, domain)))
                .toArray(GeneralSubtree[]::new);
        // An address and a mask of zeros are all addresses of a family.
        GeneralSubtree[] addresses = Stream.of(4, 16)
                .map(bytes -> new GeneralSubtree(
                        new GeneralName(GeneralName.iPAddress, new DEROctetString(new byte[2 * bytes]))))
                .toArray(GeneralSubtree[]::new);
        var builder = builder(name, name, keys.getPublic(), ROOT_NOT_BEFORE, now.plus(ROOT_VALIDITY))
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign))
                .addExtension(Extension.nameConstraints, true, new NameConstraints(domains, addresses))
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        identifiers().createSubjectKeyIdentifier(keys.getPublic()));
        KeyPair account = SigningRequest.newKey();
        return new Issuer(
                Issuer.ID,
                Meta.UNSTAMPED,
                Pem.text(List.of(sign(builder, keys.getPrivate()))),
                Pem.text(keys.getPrivate()),
                CertificateChains.toPem(account),
                AcmeUtils.base64UrlEncode(JoseUtils.thumbprint(account.getPublic())));
    }

    /// Creates a key and a TLS server certificate for a hostname, signed by the swarm's private CA.
    Certificate.Issued issue(String host, Instant now) throws IOException {
        KeyPair keys = SigningRequest.newKey();
        var issuer = X500Name.getInstance(root.getSubjectX500Principal().getEncoded());
        var builder = builder(
                        issuer,
                        new X500Name("O=Panal route"),
                        keys.getPublic(),
                        now.minus(CertificatePlan.BACKDATING),
                        now.plus(CertificatePlan.LOCAL_VALIDITY))
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
                .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.dNSName, host)))
                .addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        identifiers().createAuthorityKeyIdentifier(root.getPublicKey()));
        X509Certificate leaf = sign(builder, key);
        return new Certificate.Issued(
                new CertificateSource.PrivateCa().key(),
                Pem.text(List.of(leaf)) + Pem.text(keys.getPrivate()),
                "this swarm",
                leaf.getNotAfter().toInstant(),
                CertificateChains.defaultRenewal(leaf));
    }

    /// Starts an X.509 certificate with a random serial number.
    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey key, Instant begin, Instant end) {
        var serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        return new JcaX509v3CertificateBuilder(issuer, serial, Date.from(begin), Date.from(end), subject, key);
    }

    /// Returns the factory for X.509 subject and authority key identifiers.
    private static JcaX509ExtensionUtils identifiers() {
        try {
            return new JcaX509ExtensionUtils();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every Java has SHA-1", impossible);
        }
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key) {
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
        } catch (GeneralSecurityException | OperatorCreationException impossible) {
            throw new IllegalStateException("the swarm's CA for routes cannot sign", impossible);
        }
    }
}
