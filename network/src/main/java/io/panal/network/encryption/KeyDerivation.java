package io.panal.network.encryption;

import io.panal.kernel.netlink.Xfrm;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;

/// Derives a separate key for each purpose from an overlay's secret, using HKDF with SHA-256 (RFC 5869).
final class KeyDerivation {
    private static final int KEY_BYTES = 32;
    /// The length of the derived material for one IPsec association: the key and a four-byte SPI.
    private static final int ASSOCIATION_BYTES = Xfrm.KEY_BYTES + Integer.BYTES;

    private KeyDerivation() {}

    /// Derives the key for an overlay's frames from one node to another. `sender` and `receiver` are random run
    /// IDs that change at each daemon start, so no nonce repeats under a key.
    static byte[] frameKey(byte[] secret, String network, long sender, long receiver) {
        return derive(secret, runIdSalt(sender, receiver), utf8("panal frames " + network), KEY_BYTES);
    }

    /// Derives the key of an IPsec security association between two nodes, followed by four bytes for the
    /// receiver's SPI. `sender` and `receiver` are the session IDs of the two running daemons.
    static byte[] ipsecKeyMaterial(byte[] secret, String network, long sender, long receiver) {
        return derive(secret, runIdSalt(sender, receiver), utf8("panal associations " + network), ASSOCIATION_BYTES);
    }

    /// Concatenates both nodes' random session IDs into the HKDF salt.
    private static byte[] runIdSalt(long sender, long receiver) {
        return ByteBuffer.allocate(16).putLong(sender).putLong(receiver).array();
    }

    /// Derives the HMAC key with which the nodes of a network authenticate handshake messages.
    static byte[] handshakeKey(byte[] secret, String network) {
        return derive(secret, new byte[0], utf8("panal greetings " + network), KEY_BYTES);
    }

    private static byte[] utf8(String purpose) {
        return purpose.getBytes(StandardCharsets.UTF_8);
    }

    /// Derives key material of the given length with HKDF-SHA256; `purpose` is HKDF's info string.
    static byte[] derive(byte[] secret, byte[] salt, byte[] purpose, int bytes) {
        try {
            return KDF.getInstance("HKDF-SHA256")
                    .deriveData(HKDFParameterSpec.ofExtract()
                            .addIKM(secret)
                            .addSalt(salt)
                            .thenExpand(purpose, bytes));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java from 25 on has HKDF with SHA-256", missing);
        }
    }
}
