package io.panal.consensus.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPrivateKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the swarm's CA: issuing and validating node certificates, root rotation, and storing and locking a
/// node's credentials.
class CertificateAuthorityTest {
    private final Instant now = Instant.now();
    private final CertificateAuthority ca = CertificateAuthority.create(now);

    private Credentials credentials(CertificateAuthority signer, String node, NodeRole role, String cluster)
            throws IOException {
        KeyPair key = SigningRequest.newKey();
        SigningRequest request =
                SigningRequest.parse(SigningRequest.createPem(key)).orElseThrow();
        X509Certificate certificate =
                signer.issue(request, new NodeName(node, role, cluster), now, CertificateAuthority.NODE_VALIDITY);
        return Credentials.of(key.getPrivate(), Pem.text(List.of(certificate)), signer.certificateText());
    }

    @Test
    void aCertificateNamesNodeRoleAndCluster() throws IOException {
        Credentials credentials = credentials(ca, "node1", NodeRole.WORKER, "cluster1");
        assertThat(credentials.name()).isEqualTo(new NodeName("node1", NodeRole.WORKER, "cluster1"));
        assertThat(Duration.between(now, credentials.certificate().getNotAfter().toInstant()))
                .isBetween(Duration.ofDays(89), Duration.ofDays(90));
    }

    @Test
    void aCaCanBeRestoredFromPem() throws Exception {
        CertificateAuthority again = CertificateAuthority.read(ca.certificateText(), ca.keyText());
        Credentials credentials = credentials(again, "n", NodeRole.MANAGER, "c").withRoots(List.of(ca.certificate()));
        var chain = credentials.chain().toArray(X509Certificate[]::new);
        new Identity(credentials).trustManagersOnly().checkServerTrusted(chain, "UNKNOWN");
    }

    @Test
    void aTamperedSigningRequestIsRejected() {
        String text = SigningRequest.createPem(SigningRequest.newKey());
        char last = text.charAt(120);
        String changed = text.substring(0, 120) + (last == 'A' ? 'B' : 'A') + text.substring(121);
        assertThat(SigningRequest.parse(text)).isPresent();
        assertThat(SigningRequest.parse(changed)).isEmpty();
        assertThat(SigningRequest.parse("nothing")).isEmpty();
    }

    @ParameterizedTest(name = "{0} {1}: {3}")
    @CsvSource({
        "EC, secp256r1, SHA256withECDSA, true",
        "EC, secp384r1, SHA384withECDSA, true",
        "EC, secp521r1, SHA256withECDSA, false",
        "RSA, 2048, SHA256withRSA, true",
        "RSA, 2048, SHA1withRSA, false",
        "RSA, 1024, SHA256withRSA, false",
        "RSA, 4104, SHA256withRSA, false"
    })
    void keysThatAreExpensiveToVerifyAreRejected(String kind, String size, String signature, boolean isTaken)
            throws Exception {
        KeyPair key = kind.equals("EC") ? ecKey(size) : rsaKey(Integer.parseInt(size));
        var signer = new JcaContentSignerBuilder(signature).build(key.getPrivate());
        byte[] request = new JcaPKCS10CertificationRequestBuilder(new X500Name("CN=x"), key.getPublic())
                .build(signer)
                .getEncoded();

        assertThat(SigningRequest.parse(Pem.text("CERTIFICATE REQUEST", request))
                        .isPresent())
                .isEqualTo(isTaken);
    }

    private static KeyPair ecKey(String curve) throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(curve));
        return generator.generateKeyPair();
    }

    /// Returns an RSA key pair with a modulus of `bits` bits. The modulus is the product of eight primes, because
    /// the search for two large primes can take a minute.
    private static KeyPair rsaKey(int bits) throws GeneralSecurityException {
        BigInteger prime = BigInteger.valueOf(255).shiftLeft(bits / 8 - 8);
        BigInteger modulus = BigInteger.ONE;
        BigInteger totient = BigInteger.ONE;
        for (int i = 0; i < 8; i++) {
            prime = prime.nextProbablePrime();
            modulus = modulus.multiply(prime);
            totient = totient.multiply(prime.subtract(BigInteger.ONE));
        }
        assertThat(modulus.bitLength()).isEqualTo(bits);
        BigInteger exponent = RSAKeyGenParameterSpec.F4;
        var keys = KeyFactory.getInstance("RSA");
        return new KeyPair(
                keys.generatePublic(new RSAPublicKeySpec(modulus, exponent)),
                keys.generatePrivate(new RSAPrivateKeySpec(modulus, exponent.modInverse(totient))));
    }

    @Test
    void onlyStatementsOfATrustedRootAreAccepted() throws IOException {
        Credentials node = credentials(ca, "n", NodeRole.MANAGER, "c");
        assertThat(node.isSignedByRoot("it is so", ca.sign("it is so"))).isTrue();
        assertThat(node.isSignedByRoot("it is not so", ca.sign("it is so"))).isFalse();
        assertThat(node.isSignedByRoot(
                        "it is so", CertificateAuthority.create(now).sign("it is so")))
                .isFalse();
        assertThat(node.isSignedByRoot("it is so", new byte[0])).isFalse();
    }

    @Test
    void workersAreNotManagersAndNodesOfOtherSwarmsAreRejected() throws Exception {
        var identity = new Identity(credentials(ca, "me", NodeRole.MANAGER, "c"));
        var worker = credentials(ca, "w", NodeRole.WORKER, "c").chain().toArray(X509Certificate[]::new);
        var foreign = credentials(CertificateAuthority.create(now), "f", NodeRole.MANAGER, "c")
                .chain()
                .toArray(X509Certificate[]::new);
        var other = credentials(ca, "o", NodeRole.MANAGER, "d").chain().toArray(X509Certificate[]::new);

        identity.trustAnyNode().checkClientTrusted(worker, "UNKNOWN");
        assertThatThrownBy(() -> identity.trustManagersOnly().checkServerTrusted(worker, "UNKNOWN"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("not a manager");
        assertThatThrownBy(() -> identity.trustAnyNode().checkClientTrusted(foreign, "UNKNOWN"))
                .isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> identity.trustAnyNode().checkClientTrusted(other, "UNKNOWN"))
                .hasMessageContaining("another swarm");
    }

    @Test
    void bothCasAreTrustedDuringARotation() throws Exception {
        CertificateAuthority next = CertificateAuthority.create(now);
        Credentials old = credentials(ca, "a", NodeRole.MANAGER, "c");
        var identity = new Identity(old);
        var renewed = credentials(next, "b", NodeRole.MANAGER, "c").chain().toArray(X509Certificate[]::new);
        assertThatThrownBy(() -> identity.trustAnyNode().checkClientTrusted(renewed, "UNKNOWN"))
                .isInstanceOf(CertificateException.class);

        identity.replace(old.withRoots(List.of(ca.certificate(), next.certificate())));

        identity.trustAnyNode().checkClientTrusted(renewed, "UNKNOWN");
        identity.trustAnyNode().checkClientTrusted(old.chain().toArray(X509Certificate[]::new), "UNKNOWN");
    }

    @Test
    void certificatesOfTheNextRootAreAcceptedWithEitherRoot() throws Exception {
        CertificateAuthority next = CertificateAuthority.create(now);
        CertificateAuthority signer = next.withIntermediates(List.of(ca.crossSign(next.certificate(), now)));
        KeyPair key = SigningRequest.newKey();
        var name = new NodeName("b", NodeRole.MANAGER, "c");
        var leaf = signer.issue(new SigningRequest(key.getPublic()), name, now, CertificateAuthority.NODE_VALIDITY);
        X509Certificate[] renewed = signer.chain(leaf).toArray(X509Certificate[]::new);
        assertThat(renewed).hasSize(2);

        var present = new Identity(credentials(ca, "a", NodeRole.MANAGER, "c"));
        present.trustAnyNode().checkClientTrusted(renewed, "UNKNOWN");
        present.trustManagersOnly().checkServerTrusted(renewed, "UNKNOWN");

        var rotated =
                new Identity(Credentials.of(key.getPrivate(), Pem.text(List.of(renewed)), next.certificateText()));
        rotated.trustManagersOnly().checkServerTrusted(renewed, "UNKNOWN");
        assertThatThrownBy(() -> rotated.trustAnyNode()
                        .checkClientTrusted(
                                credentials(ca, "a", NodeRole.MANAGER, "c")
                                        .chain()
                                        .toArray(X509Certificate[]::new),
                                "UNKNOWN"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void lockedKeysAreEncryptedOnDiskAndNeedTheUnlockKey(@TempDir Path directory) throws IOException {
        var files = new CertificateFiles(directory);
        Credentials credentials = credentials(ca, "n", NodeRole.MANAGER, "c");
        files.save(credentials);
        EncryptionKey diskKey = files.diskKey();
        EncryptionKey unlockKey = EncryptionKey.generate();
        String secret = credentials.keyText().lines().skip(1).findFirst().orElseThrow();
        assertThat(Files.readString(directory.resolve("swarm-node.key"))).contains(secret);

        files.lockWith(Optional.of(unlockKey), credentials);
        assertThat(Files.readString(directory.resolve("swarm-node.key")))
                .doesNotContain(secret)
                .doesNotContain("PRIVATE KEY")
                .doesNotContain("DISK KEY");

        var restarted = new CertificateFiles(directory);
        assertThat(restarted.isLocked()).isTrue();
        assertThatThrownBy(restarted::load).isInstanceOf(IOException.class);
        assertThat(restarted.unlock(EncryptionKey.generate())).isFalse();
        assertThat(restarted.isLocked()).isTrue();
        String unlockKeyText = unlockKey.unlockKey();
        assertThat(unlockKeyText).matches("SWMKEY-1-[A-Za-z0-9+/]{43}");
        assertThat(restarted.unlock(EncryptionKey.ofUnlockKey(unlockKeyText).orElseThrow()))
                .isTrue();
        assertThat(restarted.load()).contains(credentials);
        assertThat(restarted.diskKey()).isEqualTo(diskKey);

        restarted.lockWith(Optional.empty(), credentials);
        assertThat(new CertificateFiles(directory).load()).contains(credentials);
    }

    @Test
    void aMalformedUnlockKeyIsRejected() {
        for (String text : List.of("", "foo", "SWMKEY-1-", "SWMKEY-1-AAAA", "SWMKEY-2-" + "A".repeat(43))) {
            assertThat(EncryptionKey.ofUnlockKey(text)).isEmpty();
        }
    }

    @Test
    void aNodeRenewsBetweenHalfAndFourFifthsOfItsCertificatesLife() throws IOException {
        Credentials credentials = credentials(ca, "n", NodeRole.WORKER, "c");
        assertThat(credentials.renewAt(0)).isBetween(now.plus(Duration.ofDays(44)), now.plus(Duration.ofDays(46)));
        assertThat(credentials.renewAt(1)).isBetween(now.plus(Duration.ofDays(71)), now.plus(Duration.ofDays(73)));
    }

    @Test
    void credentialsAreSavedWithOwnerOnlyPermissions(@TempDir Path directory) throws IOException {
        var files = new CertificateFiles(directory.resolve("swarm/certificates"));
        assertThat(files.load()).isEmpty();
        Credentials credentials = credentials(ca, "n", NodeRole.WORKER, "c");

        files.save(credentials);

        assertThat(files.load()).contains(credentials);
        for (String name : List.of("swarm-root-ca.crt", "swarm-node.crt", "swarm-node.key")) {
            Path file = directory.resolve("swarm/certificates").resolve(name);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
        files.remove();
        assertThat(files.load()).isEmpty();
    }

    @Test
    void aCertificateForAnotherKeyIsRefused() throws IOException {
        Credentials one = credentials(ca, "n", NodeRole.WORKER, "c");
        Credentials two = credentials(ca, "n", NodeRole.WORKER, "c");
        assertThatThrownBy(() -> Credentials.of(one.key(), two.chainText(), two.rootsText()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("another key");
    }
}
