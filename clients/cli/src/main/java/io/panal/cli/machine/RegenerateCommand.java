package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Confirmation;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import java.io.IOException;

/// Implements `machine regenerate-certs`, which issues a new TLS server certificate for each machine.
final class RegenerateCommand implements Subcommand.Action {
    /// The option definitions and help of `machine regenerate-certs`.
    private static final String OPTIONS = """
            -f, --force   Force rebuild and do not prompt
            """;

    private RegenerateCommand() {}

    /// Returns the command `machine regenerate-certs`.
    static Subcommand command() {
        return new Subcommand.Leaf(
                Storages.usage(
                        "regenerate-certs",
                        "[OPTIONS] [NAME...]",
                        "Regenerate TLS Certificates for a machine",
                        OPTIONS,
                        Arity.ANY),
                new RegenerateCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        var machines = Storages.open(arguments, session);
        var names = Storages.selectMachines(arguments, machines);
        if (!arguments.isOn("force")
                && !Confirmation.confirm(
                        session, "Regenerate TLS machine certs?  Warning: this is irreversible. (y/n): ")) {
            return 0;
        }
        session.out().println("Regenerating TLS certificates");
        session.out().flush();
        ParallelActions.apply(names, machines::renewCertificate);
        return 0;
    }
}
