package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeRole;
import io.panal.core.engine.InitSettings;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.testing.RequiresRoot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests real managers of a swarm that is initialized with a root CA created by OpenSSL.
@RequiresRoot
class CustomCaTest {
    @TempDir
    Path directory;

    /// Verifies that joining nodes get certificates signed by the user's root CA. The root's key identifier
    /// differs from the hash that Panal would compute, as with newer releases of Go.
    @ParameterizedTest
    @ValueSource(strings = {"genrsa -traditional 2048", "ecparam -genkey -name secp384r1"})
    void nodesJoinWithCertificatesOfTheGivenRoot(String key) throws Exception {
        Process openssl = new ProcessBuilder("sh", "-ec", """
                openssl %s >key.pem
                openssl req -x509 -key key.pem -subj /O=Shop/CN=own -addext subjectKeyIdentifier=0102030405 \\
                  -addext authorityKeyIdentifier=none >root.pem
                """.formatted(key))
                .directory(directory.toFile())
                .start();
        assertThat(openssl.waitFor()).isZero();
        String root = Files.readString(directory.resolve("root.pem"));
        var caConfig = Map.of("SigningCACert", root, "SigningCAKey", Files.readString(directory.resolve("key.pem")));

        try (var managers = new Managers(directory)) {
            Managers.Member first = managers.initialize(new InitSettings(
                    Codec.JSON.tree(Map.of("CAConfig", caConfig)).toString(), Optional.empty()));
            Managers.Member second = managers.join(first);
            Managers.await(
                    "the second manager's copy",
                    () -> second.manager().view().cluster().isPresent());

            for (Identity node : List.of(first.identity, second.identity, managers.enroll(second, NodeRole.WORKER))) {
                assertThat(node.credentials().roots()).isEqualTo(Pem.certificates(root));
                node.credentials()
                        .certificate()
                        .verify(Pem.certificates(root).getFirst().getPublicKey());
            }
        }
    }
}
