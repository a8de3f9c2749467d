package io.panal.machines.host;

/// Generates the shell code that manages the host's sysctl `net.ipv4.ip_forward`.
///
/// The first network of machines, in any storage, enables forwarding. Removing the last network restores the
/// previous value, unless something else on the host needs forwarding by then.
final class Forwarding {
    /// The file that saves the previous value of `ip_forward`. Other programs may read the file, which disappears
    /// at a reboot, like the setting itself.
    private static final String PREVIOUS_VALUE_FILE = "/run/panal-ip-forward";

    private static final String IP_FORWARD_FILE = "/proc/sys/net/ipv4/ip_forward";

    private Forwarding() {}

    /// Returns the first shell lines of a script, which take a host-wide lock until the script ends. The script
    /// then cannot miss a network that is being created concurrently.
    static String lockScript() {
        return """
                exec 8</run
                flock -w 60 8
                """;
    }

    /// Returns the shell lines that save the previous value and enable IP forwarding.
    static String enableScript() {
        return """
                if [ "$(cat SETTING)" != 1 ]; then
                    cat SETTING >FOUND
                    echo 1 >SETTING
                fi
                """.replace("SETTING", IP_FORWARD_FILE).replace("FOUND", PREVIOUS_VALUE_FILE);
    }

    /// Returns the shell lines that restore the previous value of `ip_forward`, unless another bridge, tunnel or
    /// veth interface still needs forwarding.
    ///
    /// The interface of a default route does not count, because that veth is the uplink of a host that is itself a
    /// container.
    static String restoreScript() {
        return """
                if [ -e FOUND ]; then
                    out=$(ip -o route show default | sed -n 's/.* dev \\([^ ]*\\).*/ \\1[@:]/p' | tr '\\n' '|')
                    others=$({
                        for kind in bridge tun wireguard vxlan; do ip -o link show type $kind 2>/dev/null; done
                        ip -o link show type veth | grep -v -E "${out}^[0-9]+: panal[0-9a-f]{8}@"
                    } || :)
                    if [ -z "$others" ]; then
                        cat FOUND >SETTING
                        rm -f FOUND
                    fi
                fi
                """.replace("SETTING", IP_FORWARD_FILE).replace("FOUND", PREVIOUS_VALUE_FILE);
    }
}
