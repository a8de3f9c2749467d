package io.panal.network.plan;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/// Derives the names of interfaces in the host's namespace.
///
/// Each begins with `panal`, so that it is never one of Docker's, and one rule of a firewall covers all. The kernel
/// allows 15 bytes.
public final class InterfaceNames {
    private static final String VETH_PREFIX = "panalv";
    private static final int ID_DIGITS = 9;

    private InterfaceNames() {}

    /// The bridge of a network.
    public static String bridge(String networkId) {
        return "panal-" + networkId.substring(0, ID_DIGITS);
    }

    /// The parent of a macvlan or ipvlan network that has none on the host.
    public static String parent(String networkId) {
        return "panalm" + networkId.substring(0, ID_DIGITS);
    }

    /// The other end of a [#parent].
    public static String peer(String parent) {
        return "panalx" + parent.substring("panalm".length());
    }

    /// The host's end of a task's veth pair. It is a hash, because the name has no room for both parts.
    ///
    /// @param device the task's end
    public static String port(String taskId, String device) {
        UUID hash = UUID.nameUUIDFromBytes((taskId + " " + device).getBytes(StandardCharsets.UTF_8));
        return VETH_PREFIX + hash.toString().replace("-", "").substring(0, ID_DIGITS);
    }

    /// Whether a name is that of a [#port].
    public static boolean isPort(String name) {
        return name.matches(VETH_PREFIX + "[0-9a-f]{" + ID_DIGITS + "}");
    }
}
