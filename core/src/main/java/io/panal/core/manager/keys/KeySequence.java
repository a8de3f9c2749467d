package io.panal.core.manager.keys;

import io.panal.core.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;

/// Generates keys of 256 bits. The same seed gives the same keys. A generated key, or this object's present state,
/// does not reveal other keys.
public final class KeySequence {
    private static final byte OUTPUT_TAG = 1;
    private static final byte STATE_TAG = 2;

    private byte[] state;

    /// @param seed at least 256 random bits, in any encoding
    public KeySequence(String seed) {
        state = digest(seed.getBytes(StandardCharsets.UTF_8), STATE_TAG);
    }

    /// The next key, in base 64.
    String next() {
        byte[] key = digest(state, OUTPUT_TAG);
        state = digest(state, STATE_TAG);
        return Base64.getEncoder().encodeToString(key);
    }

    private static byte[] digest(byte[] content, byte purpose) {
        MessageDigest digest = Hashes.sha256();
        digest.update(content);
        digest.update(purpose);
        return digest.digest();
    }
}
