package io.panal.manager.runtime;

import io.panal.api.Hashes;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.SecureRandom;

/// Generates object IDs in swarmkit's format: 128 random bits in base 36, 25 characters.
public final class Ids {
    private static final SecureRandom RANDOM = new SecureRandom();
    /// The number of characters in an object ID.
    private static final int LENGTH = 25;
    /// The number of random or hashed bits in an object ID.
    private static final int BITS = 128;
    /// The radix of an object ID, which uses digits and lower-case letters.
    private static final int BASE = 36;

    private Ids() {}

    /// Returns a new random ID.
    public static String generate() {
        return format(new BigInteger(BITS, RANDOM));
    }

    /// Derives a stable ID from a public key: the first 128 bits of the key's SHA-256.
    public static String of(PublicKey key) {
        byte[] digest = Hashes.sha256().digest(key.getEncoded());
        return format(new BigInteger(1, digest, 0, BITS / Byte.SIZE));
    }

    /// Formats a number as an ID: base 36, padded with zeros to 25 characters.
    private static String format(BigInteger number) {
        String digits = number.toString(BASE);
        return "0".repeat(Math.max(0, LENGTH - digits.length())) + digits;
    }
}
