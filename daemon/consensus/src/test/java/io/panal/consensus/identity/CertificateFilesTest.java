package io.panal.consensus.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that [CertificateFiles] detects corruption of the node's key file and of the root CA certificate.
class CertificateFilesTest {
    @TempDir
    private Path directory;

    /// Returns the parts of the credentials that affect TLS: the private key, the chain, and only the subject and
    /// public key of the trusted root.
    private static List<Object> partsUsedByTls(Credentials credentials) {
        var root = credentials.roots().getFirst();
        return List.of(
                credentials.keyText(), credentials.chainText(), root.getSubjectX500Principal(), root.getPublicKey());
    }

    @ParameterizedTest
    @ValueSource(strings = {"swarm-node.key", "swarm-root-ca.crt"})
    void fourCorruptBytesAreDetectedOrHarmless(String name) throws IOException {
        CertificateAuthority ca = CertificateAuthority.create(Instant.now());
        KeyPair key = SigningRequest.newKey();
        var certificate = ca.issue(
                new SigningRequest(key.getPublic()),
                new NodeName("node", NodeRole.WORKER, "cluster"),
                Instant.now(),
                CertificateAuthority.NODE_VALIDITY);
        var saved = new Credentials(key.getPrivate(), List.of(certificate), List.of(ca.certificate()));
        new CertificateFiles(directory).save(saved);
        Path file = directory.resolve(name);
        String intact = Files.readString(file);

        for (int at = 0; at < intact.length() - 4; at += 3) {
            Files.writeString(file, intact.substring(0, at) + "XXXX" + intact.substring(at + 4));
            try {
                Credentials loaded = new CertificateFiles(directory).load().orElseThrow();
                assertThat(partsUsedByTls(loaded)).as("damage at %d", at).isEqualTo(partsUsedByTls(saved));
            } catch (IOException found) {
                assertThat(found).hasMessageContaining(file + " is damaged");
            }
        }
    }
}
