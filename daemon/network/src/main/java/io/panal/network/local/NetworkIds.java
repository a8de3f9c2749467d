package io.panal.network.local;

import io.panal.api.Hashes;
import java.security.SecureRandom;
import java.util.HexFormat;

/// Generates the IDs of networks and endpoints, which have 64 hexadecimal digits.
public final class NetworkIds {
    private static final int ID_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private NetworkIds() {}

    /// Returns a new random ID of 64 hexadecimal digits.
    static String random() {
        byte[] bytes = new byte[ID_BYTES];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /// Returns a deterministic ID for a name, such as the name of a built-in network. The ID is the same on every
    /// host.
    public static String fromName(String name) {
        return Hashes.hex("network " + name);
    }
}
