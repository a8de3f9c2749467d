package io.panal.cli.context;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.DockerContexts;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.session.CommandFailure;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// Implements `panal install`, which installs the Debian package on a server over SSH, and creates its context.
///
/// Unlike `panal machine create`, the command opens no port and keeps the server's host name.
public final class InstallCommand {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal install",
            "[OPTIONS] [USER@]HOST[:PORT] PACKAGE.deb",
            "Install Panal on a server over SSH, and create a context for it\n\nA user other than root needs sudo without a password, and is added to the group docker.",
            "--name string   Name of the context (default HOST)\n" + ContextCommands.USE_OPTION,
            CommandUsage.Arity.TWO);

    /// The idempotent script that installs the package on its stdin. The script must not contain a single quote.
    private static final String SCRIPT = """
            set -eu
            fail() { echo "$1" >&2; exit 1; }
            command -v apt-get >/dev/null || fail "this server has no apt: use Debian 12 or later"
            sudo=
            [ "$(id -u)" -eq 0 ] || sudo="sudo -n"
            $sudo true || fail "log in as root, or as a user who has sudo without a password"
            work=$(mktemp -d /var/tmp/panal-install.XXXXXX)
            trap "rm -rf $work" EXIT
            trap "exit 1" HUP PIPE TERM
            cat >"$work/panal.deb"
            [ "$(dpkg-deb -f "$work/panal.deb" Package)" = panal ] || fail "this file is not the package panal"
            cpu=$(dpkg --print-architecture)
            [ "$(dpkg-deb -f "$work/panal.deb" Architecture)" = "$cpu" ] || fail "this server needs the package for $cpu"
            echo "Installing the package and its dependencies"
            apt="$sudo env DEBIAN_FRONTEND=noninteractive apt-get -qy -o DPkg::Lock::Timeout=300"
            { $apt update || :; $apt -o Dpkg::Options::=--force-confold install "$work/panal.deb"; } >"$work/log" 2>&1 ||
                fail "$(tail -n 20 "$work/log")"
            [ -z "$sudo" ] || $sudo usermod -aG docker "$(id -un)"
            """;

    private InstallCommand() {}

    /// Returns the definition of `panal install` for the command line.
    public static Subcommand command() {
        return new Subcommand.Leaf(USAGE, InstallCommand::run);
    }

    /// Installs the package, and stores the context once the daemon responds.
    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String server = arguments.operand(0).replaceFirst("^ssh://", "");
        Path file = ContextCommands.requireReadable(arguments.operand(1));
        // The default socket may belong to a Docker on the same server.
        var daemon = DaemonAddress.parse("ssh://" + server + "/run/panal/docker.sock", Optional.empty());
        String name = arguments.text(
                "name", server.replaceAll("^.*@|:\\d+$|[\\[\\]]", "").replace(':', '-'));
        var store = new DockerContexts(session.configuration());
        boolean isKnown = store.has(name) && store.address(name).name().equals(daemon.name());
        if (!isKnown) {
            ContextCommands.requireFreeName(name, store);
        }
        session.out().printf("Copying %s to %s%n", file.getFileName(), server);
        session.out().flush();
        if (runScript((DaemonAddress.Transport.Program) daemon.place(), file) != 0) {
            throw CommandFailure.because(
                    "could not install Panal on %s: fix the error above, and repeat this command".formatted(server));
        }
        try (var engine = new EngineClient(() -> new HttpConnection(daemon), "")) {
            session.out().printf("Panal runs on %s.%n", engine.info().name());
        } catch (IOException failure) {
            throw CommandFailure.because(
                    "Panal is installed, but does not respond (%s): run `panal doctor` on the server"
                            .formatted(failure.getMessage()));
        }
        if (!isKnown) {
            store.store(name, new DockerContexts.Definition(daemon.name(), "", false, Map.of()));
        }
        ContextCommands.selectIfRequested(name, arguments, session);
        return 0;
    }

    /// Runs the installation script on the server, and returns the exit code.
    private static int runScript(DaemonAddress.Transport.Program ssh, Path file) throws IOException {
        try {
            return new ProcessBuilder(ssh.commandFor("sh -c '" + SCRIPT + "'"))
                    .inheritIO()
                    .redirectInput(file.toFile())
                    .start()
                    .waitFor();
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted during the installation");
        }
    }
}
