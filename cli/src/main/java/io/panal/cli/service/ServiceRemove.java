package io.panal.cli.service;

import io.panal.cli.client.RequestPath;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandFailure;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OneByOne;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import java.io.IOException;
import java.util.List;

/// `service rm`.
final class ServiceRemove implements Subcommand.Action {
    private static final CommandUsage USAGE = new CommandUsage(
            "panal service rm",
            "SERVICE [SERVICE...]",
            "Remove one or more services",
            List.of("panal service rm", "panal service remove"),
            "",
            CommandUsage.Arity.SOME);

    private ServiceRemove() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new ServiceRemove());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        return OneByOne.run(arguments.operands(), reference -> {
            session.engine().delete(RequestPath.of("/services/", reference).toString());
            session.out().println(reference);
        });
    }
}
