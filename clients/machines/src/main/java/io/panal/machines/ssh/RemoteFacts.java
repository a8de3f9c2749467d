package io.panal.machines.ssh;

import io.panal.machines.model.MachineFailure;
import java.util.HashMap;
import java.util.Map;

/// The properties of a remote server that are queried before provisioning changes anything.
///
/// @param system the operating system's display name, such as `Debian GNU/Linux 12 (bookworm)`
/// @param architecture the Debian architecture name, such as `amd64`; empty on other systems
/// @param hasSystemd whether systemd is running
/// @param hasRootAccess whether the user is root, or can use sudo without a password
/// @param panalVersion the installed version of Panal; empty if Panal is not installed
record RemoteFacts(String system, String architecture, boolean hasSystemd, boolean hasRootAccess, String panalVersion) {
    /// The shell script that prints the server's properties as `panal:NAME=VALUE` lines. The prefix is needed
    /// because the login may print other lines.
    static final String PROBE_SCRIPT = """
            system=$(. /etc/os-release 2>/dev/null && echo "$PRETTY_NAME") || system=$(uname -sr)
            echo "panal:system=$system"
            ! command -v apt-get >/dev/null 2>&1 || echo "panal:architecture=$(dpkg --print-architecture)"
            [ ! -d /run/systemd/system ] || echo "panal:booted=yes"
            if [ "$(id -u)" -eq 0 ] || sudo -n true >/dev/null 2>&1; then echo "panal:allowed=yes"; fi
            case $(dpkg-query -W -f '${db:Status-Abbrev}' panal 2>/dev/null) in
                ii*) echo "panal:panal=$(dpkg-query -W -f '${Version}' panal)" ;;
            esac
            """;
    /// Marks the probe script's output lines, as opposed to messages of the SSH login.
    private static final String LINE_PREFIX = "panal:";

    /// Parses the output of the probe script, ignoring lines without the `panal:` prefix.
    static RemoteFacts parse(String output) {
        Map<String, String> facts = new HashMap<>();
        for (String line : output.lines().toList()) {
            int equals = line.indexOf('=');
            if (line.startsWith(LINE_PREFIX) && equals > 0) {
                facts.put(line.substring(LINE_PREFIX.length(), equals), line.substring(equals + 1));
            }
        }
        return new RemoteFacts(
                facts.getOrDefault("system", "an unknown system"),
                facts.getOrDefault("architecture", ""),
                facts.containsKey("booted"),
                facts.containsKey("allowed"),
                facts.getOrDefault("panal", ""));
    }

    /// Verifies that the server has Debian packaging and systemd, and that the SSH user has root access.
    ///
    /// @throws MachineFailure if Panal cannot be installed on the server; the message gives the remedy
    void requireInstallable(Ssh ssh) throws MachineFailure {
        if (architecture.isEmpty() || !hasSystemd) {
            throw new MachineFailure(
                    ("%s runs %s%s: Panal's package needs Debian, Ubuntu or a derivative, with systemd."
                                    + " On other systems unpack the archive from \"panal package\" and start \"panal daemon\"")
                            .formatted(ssh.address(), system, architecture.isEmpty() ? "" : " without systemd"));
        }
        if (!hasRootAccess) {
            throw new MachineFailure("""
                    the user "%1$s" at %2$s may not run sudo without a password. Allow it there, as root:
                      echo '%1$s ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/%1$s
                    or log in as root: --generic-ssh-user root""".formatted(ssh.login().user(), ssh.address()));
        }
    }
}
