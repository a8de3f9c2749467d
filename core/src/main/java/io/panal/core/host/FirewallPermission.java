package io.panal.core.host;

/// The administrator's permission for the daemon to open the host's firewalls for Panal's own packets.
public final class FirewallPermission {
    /// Only its existence counts. The package and `panal doctor --fix` create it.
    public static final String FILE = "/etc/panal/open-firewall";

    private FirewallPermission() {}
}
