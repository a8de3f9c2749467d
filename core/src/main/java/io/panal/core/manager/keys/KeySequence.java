package io.panal.core.manager.keys;

import io.panal.core.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;

/// Generates 256-bit keys deterministically from a seed, with a SHA-256 hash chain. A generated key reveals no
/// other key, and the current state reveals no earlier key.
public final class KeySequence {
    /// The domain separation byte for deriving a key from the state.
    private static final byte OUTPUT_TAG = 1;
    /// The byte that is hashed with the key generator's state to derive the next state. The byte separates this
    /// hash from the hash that yields a key.
    private static final byte STATE_TAG = 2;

    /// The current secret value of the hash chain, from which the next key is derived.
    private byte[] state;

    /// Creates a key generator.
    ///
    /// @param seed a string with at least 256 random bits, in any encoding
    public KeySequence(String seed) {
        state = digest(seed.getBytes(StandardCharsets.UTF_8), STATE_TAG);
    }

    /// Generates the next 256-bit key of the hash chain, in Base64.
    String next() {
        byte[] key = digest(state, OUTPUT_TAG);
        state = digest(state, STATE_TAG);
        return Base64.getEncoder().encodeToString(key);
    }

    /// Returns the SHA-256 hash of `content` followed by the domain separation byte `purpose`.
    private static byte[] digest(byte[] content, byte purpose) {
        MessageDigest digest = Hashes.sha256();
        digest.update(content);
        digest.update(purpose);
        return digest.digest();
    }
}
