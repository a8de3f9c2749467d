package io.panal.network.local;

import io.panal.core.Hashes;
import java.security.SecureRandom;
import java.util.HexFormat;

/// The ids of networks and their endpoints: 64 hexadecimal digits.
public final class NetworkIds {
    private static final int ID_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private NetworkIds() {}

    static String random() {
        byte[] bytes = new byte[ID_BYTES];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /// The id that belongs to a name, for example of a built-in network. It is the same on each host.
    public static String fromName(String name) {
        return Hashes.hex("network " + name);
    }
}
