package io.panal.kernel.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the parsing of PEM private keys in the formats PKCS #8, PKCS #1 and SEC 1.
class PemTest {
    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA", "Ed25519"})
    void aKeyInPkcs8IsRead(String algorithm) throws Exception {
        PrivateKey key = newKey(algorithm);

        assertThat(Pem.key(Pem.text(key))).isEqualTo(key);
    }

    /// Verifies that an RSA key in PKCS #1 format is parsed, because docker-machine writes such keys.
    @Test
    void aKeyInPkcs1IsRead() throws Exception {
        PrivateKey key = newKey("RSA");
        byte[] pkcs1 =
                PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets();

        assertThat(Pem.key(Pem.text("RSA PRIVATE KEY", pkcs1))).isEqualTo(key);
    }

    @Test
    void aKeyInSec1IsRead() throws Exception {
        var key = (java.security.interfaces.ECPrivateKey) newKey("EC");
        var curve = PrivateKeyInfo.getInstance(key.getEncoded())
                .getPrivateKeyAlgorithm()
                .getParameters();
        byte[] sec1 = new ECPrivateKey(key.getParams().getOrder().bitLength(), key.getS(), curve).getEncoded();

        var read = (java.security.interfaces.ECPrivateKey) Pem.key(Pem.text("EC PRIVATE KEY", sec1));
        assertThat(read.getS()).isEqualTo(key.getS());
    }

    @ParameterizedTest
    @ValueSource(strings = {"PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ENCRYPTED PRIVATE KEY", "CERTIFICATE"})
    void malformedOrUnsupportedBlocksAreRejected(String label) {
        assertThatIOException().isThrownBy(() -> Pem.key(Pem.text(label, new byte[] {1, 2, 3})));
    }

    private static PrivateKey newKey(String algorithm) throws Exception {
        var generator = KeyPairGenerator.getInstance(algorithm);
        if (algorithm.equals("RSA")) {
            generator.initialize(1024);
        }
        return generator.generateKeyPair().getPrivate();
    }
}
