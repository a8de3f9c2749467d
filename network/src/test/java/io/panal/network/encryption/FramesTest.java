package io.panal.network.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the daemon's encryption of overlay frames: key derivation, replay protection, tamper detection and the
/// handshake between peers.
class FramesTest {
    private static final byte[] SECRET = new byte[32];
    private static final byte[] FRAME = "secret frame of a task".getBytes(StandardCharsets.UTF_8);
    private static final byte[] ADDRESS = {10, 0, 0, 1};

    private final byte[] packet = new byte[2000];
    private final byte[] decrypted = new byte[2000];
    private final byte[] key = KeyDerivation.frameKey(SECRET, "net", 1, 2);
    private final Frames.Decryptor decryptor = new Frames.Decryptor(key);

    private int encrypt(long number) {
        return new Frames.Encryptor(key).encrypt(new Frames.Header(4097, 3, 1, number), FRAME, FRAME.length, packet);
    }

    private int decrypt(int length) {
        return decryptor.decrypt(Frames.Header.read(packet, length).orElseThrow(), packet, length, decrypted);
    }

    @Test
    void aFrameIsDecryptedOnceAndItsReplayIsRejected() {
        int length = encrypt(7);

        assertThat(Frames.Header.read(packet, length)).contains(new Frames.Header(4097, 3, 1, 7));
        assertThat(new String(packet, 0, length, StandardCharsets.ISO_8859_1)).doesNotContain("secret");
        assertThat(decrypt(length)).isEqualTo(FRAME.length);
        assertThat(decrypted).startsWith(FRAME);
        assertThat(decrypt(length)).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4, 7, 8, 15, 16, 23, 24, 30, 50, 61})
    void rejectsAModifiedPacket(int at) {
        int length = encrypt(7);
        packet[at] ^= 1;
        assertThat(Frames.Header.read(packet, length)
                        .map(header -> decryptor.decrypt(header, packet, length, decrypted))
                        .orElse(-1))
                .isEqualTo(-1);

        packet[at] ^= 1;
        assertThat(decrypt(length)).isEqualTo(FRAME.length);
    }

    @Test
    void networksDirectionsRunsAndSecretsHaveDifferentKeys() {
        byte[] other = new byte[32];
        other[0] = 1;
        Set<String> keys = new HashSet<>();
        for (byte[] derivedKey : new byte[][] {
            key,
            KeyDerivation.frameKey(SECRET, "net", 2, 1),
            KeyDerivation.frameKey(SECRET, "net", 1, 3),
            KeyDerivation.frameKey(SECRET, "net", 3, 2),
            KeyDerivation.frameKey(SECRET, "other", 1, 2),
            KeyDerivation.frameKey(other, "net", 1, 2),
            KeyDerivation.handshakeKey(SECRET, "net"),
            KeyDerivation.ipsecKeyMaterial(SECRET, "net", 1, 2),
            KeyDerivation.ipsecKeyMaterial(SECRET, "net", 2, 1),
            KeyDerivation.ipsecKeyMaterial(SECRET, "net", 1, 3),
            KeyDerivation.ipsecKeyMaterial(SECRET, "other", 1, 2),
            KeyDerivation.ipsecKeyMaterial(other, "net", 1, 2)
        }) {
            keys.add(HexFormat.of().formatHex(derivedKey, 0, 32));
        }
        assertThat(keys).hasSize(12);
    }

    /// Verifies the HKDF implementation against the first 32 bytes of the test vector in RFC 5869, A.1.
    @Test
    void hkdfMatchesTheRfcTestVector() {
        byte[] secret = HexFormat.of().parseHex("0b".repeat(22));
        byte[] salt = HexFormat.of().parseHex("000102030405060708090a0b0c");
        byte[] info = HexFormat.of().parseHex("f0f1f2f3f4f5f6f7f8f9");

        assertThat(KeyDerivation.derive(secret, salt, info, 32))
                .isEqualTo(HexFormat.of().parseHex("3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf"));
    }

    @Test
    void frameNumbersNeverRepeatWhateverKeysAndRunsChange() throws Exception {
        Peer peer = new Peer(ADDRESS, new Peer.Context("net", 4097, 99), 0);
        Set<Long> numbers = new HashSet<>();
        for (int round = 0; round < 4; round++) {
            long challenge = peer.challenge(() -> 5);
            assertThat(peer.acceptResponse(handshake(7 + round % 2, challenge))).isTrue();
            OverlayKeys keys = new OverlayKeys(1 + round % 2, new TreeMap<>(Map.of(1, SECRET, 2, SECRET)));
            for (int i = 0; i < 10; i++) {
                assertThat(numbers.add(peer.nextHeader(keys).number())).isTrue();
            }
        }
    }

    private static PeerHandshake handshake(long runId, long response) throws Exception {
        return new PeerHandshake(4097, 1, runId, 0, response, 0, false, InetAddress.getByAddress(ADDRESS));
    }

    @Test
    void trustsARunIdOnlyWithTheResponseToTheLastChallenge() throws Exception {
        Peer peer = new Peer(ADDRESS, new Peer.Context("net", 4097, 99), 0);
        long first = peer.challenge(() -> 5);
        assertThat(peer.acceptResponse(handshake(7, 0))).isFalse();
        assertThat(peer.acceptResponse(handshake(7, 6))).isFalse();
        assertThat(peer.acceptResponse(handshake(7, first))).isTrue();
        assertThat(peer.isCurrentRun(7)).isTrue();
        assertThat(peer.acceptResponse(handshake(8, first))).isFalse();
        assertThat(peer.isCurrentRun(7)).isTrue();
    }

    @Test
    void aHandshakeAuthenticatesOnlyUnmodifiedAndForItsReceiver() throws Exception {
        byte[] key = KeyDerivation.handshakeKey(SECRET, "net");
        byte[] receiver = {10, 0, 0, 2};
        byte[] written = handshake(7, 5).encode(key, receiver);
        assertThat(PeerHandshake.read(written, written.length)).contains(handshake(7, 5));
        assertThat(PeerHandshake.isAuthentic(written, key, receiver)).isTrue();
        assertThat(PeerHandshake.isAuthentic(written, key, ADDRESS)).isFalse();
        assertThat(PeerHandshake.isAuthentic(written, SECRET, receiver)).isFalse();
        written[20] ^= 1;
        assertThat(PeerHandshake.isAuthentic(written, key, receiver)).isFalse();
    }
}
