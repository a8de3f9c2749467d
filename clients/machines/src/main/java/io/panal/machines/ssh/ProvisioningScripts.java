package io.panal.machines.ssh;

import static io.panal.machines.host.HostCommand.shellQuote;

import io.panal.machines.model.Machine;
import io.panal.machines.store.MachineFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates the shell scripts that provision a server as a machine. The scripts run as root and are idempotent.
///
/// As with docker-machine, the server's host name is set to the machine's name, and the daemon also listens with
/// TLS.
record ProvisioningScripts(Machine machine, MachineFolder folder) {
    /// The directory on the server that receives the daemon's TLS files.
    private static final String CERTIFICATE_DIRECTORY = "/etc/panal/machine";
    /// The systemd override file on the server, which adds TLS and engine options to the daemon's command.
    private static final String SYSTEMD_DROP_IN = "/etc/systemd/system/panal.service.d/10-machine.conf";

    /// Returns the script that sets the host name, writes the TLS certificates and the systemd drop-in, installs
    /// Panal and starts the daemon.
    ///
    /// @param packageFile the path of the Debian package on the server; empty if Panal is already installed
    String installScript(String packageFile) throws IOException {
        return """
                set -eu
                invocation() { systemctl show --property InvocationID panal.service 2>/dev/null || :; }
                before=$(invocation)
                """ + hostNameCommands() + certificateCommands() + systemdDropInCommands()
                + packageInstallCommands(packageFile) + """
                systemctl daemon-reload
                systemctl enable --quiet panal.service
                # Installing it has started it, unless it was there in this version already.
                [ "$(invocation)" != "$before" ] || systemctl restart panal.service
                """;
    }

    /// Returns the script that replaces the server's TLS certificates with the certificates in the machine's
    /// folder, and restarts the daemon.
    String renewalScript() throws IOException {
        return "set -eu\n" + certificateCommands() + "systemctl restart panal.service\n";
    }

    /// Returns the shell commands that set the server's host name to the machine's name.
    private String hostNameCommands() {
        return """
                if [ "$(uname -n)" != {NAME} ]; then
                    hostname {NAME}
                    echo {NAME} >/etc/hostname
                    if grep -q '^127\\.0\\.1\\.1' /etc/hosts; then sed -i 's/^127\\.0\\.1\\.1.*/127.0.1.1 {NAME}/' /etc/hosts
                    else echo 127.0.1.1 {NAME} >>/etc/hosts; fi
                fi
                """.replace("{NAME}", machine.name().text());
    }

    /// Returns the shell commands that write the CA certificate and the server's certificate and key, readable
    /// only by root.
    private String certificateCommands() throws IOException {
        var script = new StringBuilder("(\numask 077\nmkdir -p %s\n".formatted(CERTIFICATE_DIRECTORY));
        for (var file : List.of("ca.pem", "server.pem", "server-key.pem")) {
            script.append("cat >%s/%s <<'PEM'\n".formatted(CERTIFICATE_DIRECTORY, file))
                    .append(Files.readString(folder.path().resolve(file)))
                    .append("PEM\n");
        }
        return script.append(")\n").toString();
    }

    /// Returns the shell commands that write a systemd drop-in, which starts the daemon with TLS and the machine's
    /// engine options.
    private String systemdDropInCommands() {
        var engine = machine.plan().engine();
        var arguments = Stream.concat(
                        Stream.of(
                                "--host",
                                "fd://",
                                "--host",
                                "tcp://0.0.0.0:" + Machine.ENGINE_PORT,
                                "--tlsverify",
                                "--tlscacert",
                                CERTIFICATE_DIRECTORY + "/ca.pem",
                                "--tlscert",
                                CERTIFICATE_DIRECTORY + "/server.pem",
                                "--tlskey",
                                CERTIFICATE_DIRECTORY + "/server-key.pem"),
                        engine.arguments().stream())
                .map(argument -> quoteForSystemd(argument).replace("$", "$$"))
                .collect(Collectors.joining(" "));
        var environment = engine.environment().stream()
                .map(variable -> "Environment=" + quoteForSystemd(variable) + "\n")
                .collect(Collectors.joining());
        return """
                mkdir -p {DIRECTORY}
                cat >{UNIT} <<'UNIT'
                # Written by "panal machine", which speaks to this daemon by TLS.
                [Service]
                {ENVIRONMENT}ExecStart=
                ExecStart=/usr/lib/panal/panal daemon {ARGUMENTS} $PANAL_OPTIONS
                UNIT
                """.replace("{DIRECTORY}", SYSTEMD_DROP_IN.substring(0, SYSTEMD_DROP_IN.lastIndexOf('/')))
                .replace("{UNIT}", SYSTEMD_DROP_IN)
                .replace("{ENVIRONMENT}", environment)
                .replace("{ARGUMENTS}", arguments);
    }

    /// Quotes and escapes an argument for a unit file, according to systemd.syntax(7) and systemd.unit(5).
    private static String quoteForSystemd(String text) {
        var escaped = text.replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%");
        return escaped.matches("[A-Za-z0-9_./:=@,+-]+") ? escaped : "\"" + escaped + "\"";
    }

    /// Returns the shell commands that install an uploaded Debian package with apt and delete the upload, or an
    /// empty string if `file` is empty.
    private static String packageInstallCommands(String file) {
        if (file.isEmpty()) {
            return "";
        }
        return """
                export DEBIAN_FRONTEND=noninteractive
                trap 'rm -rf "$(dirname {FILE})"' EXIT
                # Where nothing was installed for long, apt does not know what there is.
                apt-get -qq --simulate install {FILE} >/dev/null 2>&1 || apt-get -qq update
                apt-get -qq -y -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold install {FILE} </dev/null
                """.replace("{FILE}", shellQuote(file));
    }
}
