package io.panal.consensus.identity;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// An AES-256-GCM key for encrypting files at rest.
public final class EncryptionKey {
    /// The length of the raw key from [#toBytes], in bytes.
    public static final int BYTES = 32;

    /// The prefix of an autolock key as shown to users, as in swarmkit.
    private static final String UNLOCK_PREFIX = "SWMKEY-1-";
    private static final int NONCE_BYTES = 12;
    /// The length of the AES-GCM authentication tag.
    private static final int TAG_BITS = 128;
    /// The JDK's name of the cipher, mode and padding.
    private static final String TRANSFORMATION = "AES/GCM/NoPadding";
    /// Generates keys and nonces.
    private static final SecureRandom RANDOM = new SecureRandom();

    private final SecretKey key;

    private EncryptionKey(byte[] encoded) {
        key = new SecretKeySpec(encoded, "AES");
    }

    /// Generates a new key from a secure random source.
    public static EncryptionKey generate() {
        var encoded = new byte[BYTES];
        RANDOM.nextBytes(encoded);
        return new EncryptionKey(encoded);
    }

    /// Restores a key from the raw bytes that [#toBytes] returned.
    ///
    /// @throws IOException if the length is wrong
    public static EncryptionKey decode(byte[] encoded) throws IOException {
        if (encoded.length != BYTES) {
            throw new IOException("a key of %d bytes".formatted(encoded.length));
        }
        return new EncryptionKey(encoded);
    }

    /// Parses an unlock key in the format of [#unlockKey]; empty if the string is malformed.
    public static Optional<EncryptionKey> ofUnlockKey(String text) {
        if (!text.startsWith(UNLOCK_PREFIX)) {
            return Optional.empty();
        }
        try {
            byte[] encoded = Base64.getDecoder().decode(text.substring(UNLOCK_PREFIX.length()));
            return encoded.length == BYTES ? Optional.of(new EncryptionKey(encoded)) : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns this key in swarmkit's unlock key format for users: `SWMKEY-1-` and unpadded Base64.
    public String unlockKey() {
        return UNLOCK_PREFIX + Base64.getEncoder().withoutPadding().encodeToString(toBytes());
    }

    /// Returns the raw, unencrypted bytes of the key.
    public byte[] toBytes() {
        return key.getEncoded();
    }

    /// Encrypts and authenticates content with a random nonce, and returns the nonce followed by the ciphertext.
    ///
    /// @param associatedData the associated data, which is not part of the result and must be the same for
    ///     decryption
    public byte[] seal(byte[] content, byte[] associatedData) {
        var nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            Cipher cipher = Cipher.getInstance(TRANSFORMATION);
            cipher.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(TAG_BITS, nonce));
            cipher.updateAAD(associatedData);
            byte[] sealed = cipher.doFinal(content);
            return ByteBuffer.allocate(NONCE_BYTES + sealed.length)
                    .put(nonce)
                    .put(sealed)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
    }

    /// Authenticates and decrypts a result of [#seal].
    ///
    /// @throws IOException if the data was modified, or was encrypted with another key or other associated data
    public byte[] open(byte[] sealed, byte[] associatedData) throws IOException {
        if (sealed.length < NONCE_BYTES) {
            throw new IOException("a sealed record is cut");
        }
        try {
            Cipher cipher = Cipher.getInstance(TRANSFORMATION);
            cipher.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(TAG_BITS, sealed, 0, NONCE_BYTES));
            cipher.updateAAD(associatedData);
            return cipher.doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IOException("a sealed record cannot be opened: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EncryptionKey same && key.equals(same.key);
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }
}
