package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.template.FormatTemplates;
import io.panal.client.json.Json;
import io.panal.client.session.CommandFailure;
import java.io.IOException;

/// Implements `machine inspect`, which prints a machine's configuration in docker-machine's format.
final class InspectCommand implements Subcommand.Action {
    /// The option definitions and help of `machine inspect`.
    private static final String OPTIONS = """
            -f, --format string   Format the output using the given go template
            """;

    private InspectCommand() {}

    /// Returns the command `machine inspect`.
    static Subcommand command() {
        return new Subcommand.Leaf(
                Storages.usage(
                        "inspect", "[OPTIONS] [NAME]", "Inspect information about a machine", OPTIONS, Arity.ANY),
                new InspectCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        var machines = Storages.open(arguments, session);
        var record = machines.inspect(Storages.selectMachine(arguments, machines));
        var format = arguments.text("format");
        session.out()
                .println(
                        format.isEmpty()
                                ? Json.prettyPrint(record, "    ")
                                : FormatTemplates.parse(format).render(record));
        return 0;
    }
}
