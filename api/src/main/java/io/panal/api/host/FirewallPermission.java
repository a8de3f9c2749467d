package io.panal.api.host;

/// The administrator's permission for the daemon to open the host's firewalls for Panal's own packets.
public final class FirewallPermission {
    /// The marker file whose existence allows the daemon to open the host's firewalls. The installation package
    /// and `panal doctor --fix` create the file.
    public static final String FILE = "/etc/panal/open-firewall";

    private FirewallPermission() {}
}
