package io.panal.machines.host;

/// The host's setting to forward packets. The first network of machines, in any storage, turns it on. The last one
/// restores it, unless something else on the host needs it by then.
final class Forwarding {
    /// The setting's previous value. Other programs may read the file. It disappears at a reboot, like the setting
    /// itself.
    private static final String PREVIOUS_VALUE_FILE = "/run/panal-ip-forward";

    private static final String IP_FORWARD_FILE = "/proc/sys/net/ipv4/ip_forward";

    private Forwarding() {}

    /// Shell lines for the start of a script. They hold a lock until the script ends, so that it notices networks
    /// that are created at the same time.
    static String lockScript() {
        return """
                exec 8</run
                flock -w 60 8
                """;
    }

    /// Shell lines that turn forwarding on.
    static String enableScript() {
        return """
                if [ "$(cat SETTING)" != 1 ]; then
                    cat SETTING >FOUND
                    echo 1 >SETTING
                fi
                """.replace("SETTING", IP_FORWARD_FILE).replace("FOUND", PREVIOUS_VALUE_FILE);
    }

    /// Shell lines that restore the previous value, unless there is another bridge, tunnel or veth interface, which
    /// also needs forwarding. The interface of a default route does not count: it connects this host itself if the
    /// host is a container.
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
