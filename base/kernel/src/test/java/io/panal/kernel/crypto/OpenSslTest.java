package io.panal.kernel.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.Security;
import java.util.Arrays;
import java.util.Random;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the security provider that implements AES-GCM and SHA-256 with OpenSSL, by comparison with the JDK's
/// provider.
class OpenSslTest {
    private static final String AES = "AES/GCM/NoPadding";
    private static final Random RANDOM = new Random(1);

    @BeforeAll
    static void installProvider() {
        assertThat(OpenSsl.use()).isTrue();
        assertThat(Security.getProviders()[0]).isInstanceOf(OpenSsl.class);
    }

    @AfterAll
    static void removeProvider() {
        Security.removeProvider(Security.getProviders()[0].getName());
    }

    private static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    private static Cipher cipher(String provider, int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = provider.isEmpty() ? Cipher.getInstance(AES) : Cipher.getInstance(AES, provider);
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
        return cipher;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 16, 1000, 16384, 1_000_000})
    void resultsEqualThoseOfTheJdk(int length) throws GeneralSecurityException {
        byte[] plain = randomBytes(length);
        for (int keyBytes : new int[] {16, 24, 32}) {
            byte[] key = randomBytes(keyBytes);
            byte[] nonce = randomBytes(12);
            Cipher ours = cipher("", Cipher.ENCRYPT_MODE, key, nonce);
            Cipher theirs = cipher("SunJCE", Cipher.ENCRYPT_MODE, key, nonce);
            ours.updateAAD(nonce);
            theirs.updateAAD(nonce);
            byte[] encrypted = theirs.doFinal(plain);
            assertThat(ours.doFinal(plain)).isEqualTo(encrypted);

            Cipher decrypting = cipher("", Cipher.DECRYPT_MODE, key, nonce);
            assertThat(decrypting.getProvider()).isInstanceOf(OpenSsl.class);
            decrypting.updateAAD(nonce);
            assertThat(decrypting.doFinal(encrypted)).isEqualTo(plain);
        }
        assertThat(MessageDigest.getInstance("SHA-256").digest(plain))
                .isEqualTo(MessageDigest.getInstance("SHA-256", provider("SUN")).digest(plain));
    }

    private static Provider provider(String name) {
        return Security.getProvider(name);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void inputAndOutputMayOverlap(int shift) throws GeneralSecurityException {
        byte[] key = randomBytes(16);
        byte[] nonce = randomBytes(12);
        byte[] plain = randomBytes(100);
        for (ByteBuffer memory : new ByteBuffer[] {ByteBuffer.allocate(200), ByteBuffer.allocateDirect(200)}) {
            memory.put(0, plain);
            Cipher encrypting = cipher("", Cipher.ENCRYPT_MODE, key, nonce);
            assertThat(encrypting.doFinal(memory.slice(0, 100), memory.slice(shift, 150)))
                    .isEqualTo(116);
            Cipher decrypting = cipher("", Cipher.DECRYPT_MODE, key, nonce);
            assertThat(decrypting.doFinal(memory.slice(shift, 116), memory.slice(0, 100)))
                    .isEqualTo(100);
            byte[] decrypted = new byte[100];
            memory.get(0, decrypted);
            assertThat(decrypted).isEqualTo(plain);
        }
    }

    @Test
    void encryptsAMessageInParts() throws GeneralSecurityException {
        byte[] key = randomBytes(32);
        byte[] nonce = randomBytes(12);
        byte[] plain = randomBytes(50);
        Cipher encrypting = cipher("", Cipher.ENCRYPT_MODE, key, nonce);
        assertThat(encrypting.update(plain, 0, 20)).isEmpty();
        byte[] encrypted = encrypting.doFinal(plain, 20, 30);
        assertThat(cipher("SunJCE", Cipher.DECRYPT_MODE, key, nonce).doFinal(encrypted))
                .isEqualTo(plain);
    }

    @Test
    void releasesNoPlaintextOfATamperedMessage() throws GeneralSecurityException {
        byte[] key = randomBytes(16);
        byte[] nonce = randomBytes(12);
        byte[] encrypted = cipher("", Cipher.ENCRYPT_MODE, key, nonce).doFinal(randomBytes(100));
        encrypted[50]++;
        byte[] into = new byte[100];
        Arrays.fill(into, (byte) 1);
        Cipher decrypting = cipher("", Cipher.DECRYPT_MODE, key, nonce);
        assertThatThrownBy(() -> decrypting.doFinal(encrypted, 0, encrypted.length, into))
                .isInstanceOf(AEADBadTagException.class);
        assertThat(into).containsOnly(0);
        assertThatThrownBy(() -> cipher("", Cipher.DECRYPT_MODE, key, nonce).doFinal(new byte[5]))
                .isInstanceOf(AEADBadTagException.class);
    }

    @Test
    void refusesToReuseANonce() throws GeneralSecurityException {
        byte[] key = randomBytes(16);
        byte[] nonce = randomBytes(12);
        Cipher encrypting = cipher("", Cipher.ENCRYPT_MODE, key, nonce);
        byte[] _ = encrypting.doFinal(randomBytes(10));
        assertThatThrownBy(() -> encrypting.doFinal(randomBytes(10))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> encrypting.init(
                        Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce)))
                .isInstanceOf(InvalidAlgorithmParameterException.class);
    }

    @Test
    void theJdkHandlesOtherParameters() throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(AES);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                new SecretKeySpec(randomBytes(16), "AES"),
                new GCMParameterSpec(96, randomBytes(16)));
        assertThat(cipher.getProvider().getName()).isEqualTo("SunJCE");
        assertThat(cipher.doFinal(randomBytes(10))).hasSize(22);
    }

    @Test
    void aClonedDigestIsIndependent() throws Exception {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(randomBytes(70));
        MessageDigest copy = (MessageDigest) digest.clone();
        assertThat(copy.digest()).isEqualTo(((MessageDigest) digest.clone()).digest());
        copy.update((byte) 1);
        digest.update(ByteBuffer.allocateDirect(1).put(0, (byte) 1));
        assertThat(copy.digest()).isNotEqualTo(digest.digest());
        assertThat(copy.digest()).isEqualTo(digest.digest());
    }
}
