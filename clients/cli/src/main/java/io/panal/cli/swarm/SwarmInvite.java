package io.panal.cli.swarm;

import io.panal.api.request.Operation;
import io.panal.api.text.Durations;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;

/// Implements `swarm invite`, which prints a shell command that installs Panal on a new host and joins the swarm.
/// The command is printed to stdout, and the explanations to stderr.
final class SwarmInvite implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm invite",
            "[OPTIONS]",
            "Print a command that installs Panal on a fresh host and joins it",
            """
            --expires duration   Time until the command expires (s|m|h) (default 1h)
            --manager   Join hosts as managers instead of workers
            --port uint32   Port of this manager for new hosts (default 2378)
            --revoke   End all invitations of this manager
            """,
            CommandUsage.Arity.NONE);
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private SwarmInvite() {}

    /// Returns the command `swarm invite`, which prints a shell line that installs Panal on a new host and joins
    /// the swarm.
    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new SwarmInvite());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (arguments.isOn("revoke")) {
            session.engine().delete(Operation.INVITATIONS_REMOVE);
            session.err().println("All invitations of this manager have ended.");
            return 0;
        }
        long validity =
                Durations.parse(arguments.text("expires", "1h")).orElseThrow().toNanos();
        boolean isManager = arguments.isOn("manager");
        JsonObject invitation = session.engine()
                .post(
                        Operation.INVITATIONS,
                        JsonObject.empty()
                                .put("Manager", isManager)
                                .put("Seconds", validity / NANOS_PER_SECOND)
                                .put("Port", Long.parseLong(arguments.text("port", "0")))
                                .map());
        String url = invitation.text("URL");
        String key = invitation.text("PublicKey");
        session.err().print("""
                To add a %s to this swarm, run this line on a fresh Debian or Ubuntu host:

                """.formatted(isManager ? "manager" : "worker"));
        session.err().flush();
        // A pipeline has the status of its last command, and a shell without input succeeds. Debian may have no sudo.
        session.out()
                .println("(curl -sSk --noproxy '*' --pinnedpubkey '%s' '%s' || echo exit 1) | $(command -v sudo) sh"
                        .formatted(key, url));
        session.out().flush();
        session.err().print("""

                It is valid for %s, on any number of hosts, for everybody who has it. The hosts need access to
                port %s (tcp) of this one, and to its port for managers. On a host without curl, use wget:

                (wget -qO- --no-proxy --no-check-certificate --content-on-error --pinnedpubkey='%s' '%s' || echo exit 1) | $(command -v sudo) sh

                To end it earlier, run `panal swarm invite --revoke`.
                """.formatted(formatDuration(validity), port(url), key, url));
        return 0;
    }

    /// Formats a duration without trailing zero units: `1h` instead of Go's `1h0m0s`.
    private static String formatDuration(long nanoseconds) {
        return Durations.format(nanoseconds).replaceFirst("(?<=m)0s$", "").replaceFirst("(?<=h)0m$", "");
    }

    /// Extracts the port number from an HTTPS URL.
    private static String port(String url) {
        return url.replaceFirst("^https://.*:([0-9]+)/.*$", "$1");
    }
}
