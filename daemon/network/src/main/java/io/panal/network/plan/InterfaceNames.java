package io.panal.network.plan;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/// Derives the names of Panal's interfaces in the host's namespace.
///
/// Every name begins with `panal`, so that no name collides with Docker's, and a single firewall rule covers all
/// interfaces. The kernel allows 15 bytes.
public final class InterfaceNames {
    /// The name prefix of the host ends of containers' veth pairs.
    private static final String VETH_PREFIX = "panalv";
    /// The number of hex digits of an ID or hash that fit into an interface name after the prefix.
    private static final int ID_DIGITS = 9;

    private InterfaceNames() {}

    /// Returns the default interface name for a bridge network: `panal-` and the start of the network ID.
    public static String bridge(String networkId) {
        return "panal-" + networkId.substring(0, ID_DIGITS);
    }

    /// Returns the name of the substitute parent interface for a macvlan or ipvlan network that specifies no
    /// parent.
    public static String parent(String networkId) {
        return "panalm" + networkId.substring(0, ID_DIGITS);
    }

    /// Returns the name of the other end of the veth pair that stands in for a [#parent] interface, in a macvlan
    /// or ipvlan network that specifies no parent.
    public static String peer(String parent) {
        return "panalx" + parent.substring("panalm".length());
    }

    /// Returns the name of the host end of a task's veth pair. The name contains a hash, because the task ID and
    /// the device would not fit.
    ///
    /// @param device the interface name inside the task
    public static String port(String taskId, String device) {
        UUID hash = UUID.nameUUIDFromBytes((taskId + " " + device).getBytes(StandardCharsets.UTF_8));
        return VETH_PREFIX + hash.toString().replace("-", "").substring(0, ID_DIGITS);
    }

    /// Returns whether an interface name has the format that [#port] generates for tasks' veth pairs.
    public static boolean isPort(String name) {
        return name.matches(VETH_PREFIX + "[0-9a-f]{" + ID_DIGITS + "}");
    }
}
