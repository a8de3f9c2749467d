package io.panal.cli.service;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.deploy.DataGuard;
import io.panal.client.progress.Convergence;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import java.io.IOException;

/// Implements `service rollback`, which reverts a service to the previous spec.
final class ServiceRollback implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal service rollback",
            "[OPTIONS] SERVICE",
            "Revert changes to a service's configuration",
            """
            -d, --detach   Exit immediately instead of waiting for the service to converge
            """ + DataGuard.OPTION_HELP + """
            -q, --quiet   Suppress progress output
            """,
            CommandUsage.Arity.ONE);

    private ServiceRollback() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new ServiceRollback());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String reference = arguments.operand(0);
        ServiceView service = ServiceCommands.inspect(session.engine(), reference);
        Updates.guard(session, arguments).checkRollback(service).require();
        Updates.warn(
                session, Updates.send(session, Updates.requestFor(service).with("rollback", "previous"), service, ""));
        session.out().println(reference);
        if (!arguments.isOn("detach")) {
            Convergence.await(session, reference, arguments.isOn("quiet"));
        }
        return 0;
    }
}
