package io.panal.machines.tls;

import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.machines.store.MachineStorage;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// The CA (EC P-256) that issues the client and server certificates of a machine storage, under docker-machine's
/// file names.
public final class MachineCa {
    /// The lifetime of the CA certificate and of all issued certificates.
    private static final Duration VALIDITY = Duration.ofDays(3650);
    /// The time by which new certificates are backdated, to tolerate slow clocks.
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);
    private static final SecureRandom RANDOM = new SecureRandom();

    /// The directory with the PEM files of the CA and of the shared client certificate.
    private final Path directory;
    /// The CA's self-signed root certificate.
    private final X509Certificate certificate;
    /// The CA's private key, which signs the client and server certificates.
    private final PrivateKey key;

    private MachineCa(Path directory, X509Certificate certificate, PrivateKey key) {
        this.directory = directory;
        this.certificate = certificate;
        this.key = key;
    }

    /// Loads the CA from a directory, and creates the CA and the client certificate if missing.
    ///
    /// The caller must hold the storage lock.
    public static MachineCa openOrCreate(Path directory) throws IOException {
        try {
            if (!Files.exists(directory.resolve("ca.pem"))) {
                createCa(directory);
            }
            var ca = new MachineCa(
                    directory,
                    Pem.certificates(directory.resolve("ca.pem")).getFirst(),
                    Pem.key(Files.readString(directory.resolve("ca-key.pem"))));
            if (!Files.exists(directory.resolve("cert.pem"))) {
                ca.issue(
                        new CertificateRequest("client", KeyPurposeId.id_kp_clientAuth, Optional.empty()),
                        directory.resolve("cert.pem"),
                        directory.resolve("key.pem"));
            }
            return ca;
        } catch (GeneralSecurityException | OperatorCreationException broken) {
            throw new IOException(
                    "the certificates in %s cannot be used: %s".formatted(directory, broken.getMessage()), broken);
        }
    }

    /// Issues a machine's server certificate, and copies the Docker client's TLS files into the same directory.
    ///
    /// @param machine the machine's directory
    /// @param names the host names and IPv4 addresses of the machine
    public void issueServerCertificate(Path machine, String commonName, List<String> names) throws IOException {
        var alternatives = new GeneralNames(names.stream()
                .map(name ->
                        new GeneralName(name.matches("[0-9.]+") ? GeneralName.iPAddress : GeneralName.dNSName, name))
                .toArray(GeneralName[]::new));
        try {
            issue(
                    new CertificateRequest(commonName, KeyPurposeId.id_kp_serverAuth, Optional.of(alternatives)),
                    machine.resolve("server.pem"),
                    machine.resolve("server-key.pem"));
        } catch (GeneralSecurityException | OperatorCreationException broken) {
            throw new IOException("no certificate for %s: %s".formatted(commonName, broken.getMessage()), broken);
        }
        for (var file : List.of("ca.pem", "cert.pem", "key.pem")) {
            Files.copy(
                    directory.resolve(file),
                    machine.resolve(file),
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    /// The subject, extended key usage and subject alternative names of a certificate to issue.
    private record CertificateRequest(String commonName, KeyPurposeId purpose, Optional<GeneralNames> alternatives) {}

    /// Generates a key pair and a certificate signed by this CA, and writes both as PEM files.
    private void issue(CertificateRequest request, Path certificateFile, Path keyFile)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        var pair = newKeys();
        var builder = certificateBuilder(
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()), request.commonName(), pair);
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(request.purpose()));
        if (request.alternatives().isPresent()) {
            builder.addExtension(
                    Extension.subjectAlternativeName,
                    false,
                    request.alternatives().orElseThrow());
        }
        writePem(keyFile, "PRIVATE KEY", pair.getPrivate().getEncoded());
        writePem(certificateFile, "CERTIFICATE", sign(builder, key));
    }

    /// Generates the CA's key and self-signed certificate in a directory.
    private static void createCa(Path directory)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        var pair = newKeys();
        var name = "Panal machines " + "%08x".formatted(RANDOM.nextInt());
        var builder = certificateBuilder(new X500Name("CN=" + name), name, pair);
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        writePem(
                directory.resolve("ca-key.pem"),
                "PRIVATE KEY",
                pair.getPrivate().getEncoded());
        writePem(directory.resolve("ca.pem"), "CERTIFICATE", sign(builder, pair.getPrivate()));
    }

    /// Prepares an unsigned certificate with a random serial number and ten years of validity.
    private static X509v3CertificateBuilder certificateBuilder(X500Name issuer, String commonName, KeyPair pair) {
        var now = Instant.now();
        return new X509v3CertificateBuilder(
                issuer,
                new BigInteger(127, RANDOM).setBit(126),
                Date.from(now.minus(CLOCK_SKEW)),
                Date.from(now.plus(VALIDITY)),
                new X500Name("CN=" + commonName),
                SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()));
    }

    /// Signs a certificate with ECDSA, and returns the DER encoding.
    private static byte[] sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws IOException, OperatorCreationException {
        return builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key))
                .getEncoded();
    }

    /// Generates an EC P-256 key pair.
    private static KeyPair newKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    private static void writePem(Path file, String label, byte[] content) throws IOException {
        MachineStorage.writeAtomically(file, Pem.text(label, content));
    }

    /// Creates a TLS context that trusts only `ca.pem` and presents the given certificate.
    ///
    /// @param directory the directory that contains `ca.pem` and the two named files
    static SSLContext tlsContext(Path directory, String certificate, String key) throws IOException {
        return TlsContexts.of(
                Optional.of(TlsContexts.keys(directory.resolve(certificate), directory.resolve(key))),
                TlsContexts.trusting(Pem.certificates(directory.resolve("ca.pem"))));
    }
}
