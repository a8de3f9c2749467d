package io.panal.program;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.dashboard.DashboardCommands;
import io.panal.client.session.CommandFailure;
import io.panal.program.web.DashboardProgram;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Declares `panal dashboard`, which shows a cluster in the browser. The dashboard's classes are loaded only when
/// the command runs.
final class DashboardCommand implements Subcommand.Action {
    /// The help text that also declares the flags of `panal dashboard`.
    private static final String OPTIONS = """
            -H, --host list      A manager's engine, of Panal or Docker; repeat it to name several, of which any may respond (default the engine of other commands)
            --listen string      Address of the page; with TLS if other hosts can reach it (default "127.0.0.1:8881")
            --read-only          Refuse all changes to the cluster
            --tls                Use TLS to the engine; implied by --tlsverify
            --tlscacert string   Trust engines with certificates signed only by this CA
            --tlscert string     Path to TLS certificate file, for the engine
            --tlskey string      Path to TLS key file, for the engine
            --tlsverify          Use TLS and verify the engine
            """;

    private DashboardCommand() {}

    /// Returns the definition of `panal dashboard` for the command line.
    static Subcommand command() {
        var plain = new Subcommand.Leaf(
                CommandUsage.of(
                        "panal dashboard",
                        "[OPTIONS | COMMAND]",
                        "Show a cluster in the browser, live",
                        OPTIONS,
                        CommandUsage.Arity.NONE),
                new DashboardCommand());
        return new Subcommand.Group(
                "panal dashboard",
                plain.usage().summary(),
                List.of("serve", "status", "stop"),
                new DashboardCommands(),
                "",
                Optional.of(plain));
    }

    /// Starts the dashboard. Do not replace this method by a method reference, or every command would load the
    /// dashboard's class.
    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        return DashboardProgram.run(arguments, session);
    }
}
