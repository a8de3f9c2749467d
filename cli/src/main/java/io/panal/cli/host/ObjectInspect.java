package io.panal.cli.host;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.shown.Inspection;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import java.io.IOException;

/// An `inspect` that prints the daemon's answer unchanged.
///
/// @param path the request's path before the name
/// @param rest the request's path after the name
public record ObjectInspect(String path, String rest) implements Subcommand.Action {
    /// @param operand the object's name in the help, such as `NETWORK`
    /// @param many its plural in the help
    public static Subcommand command(String words, String operand, String many, String path, String rest) {
        CommandUsage usage = CommandUsage.of(
                words,
                "[OPTIONS] " + operand + " [" + operand + "...]",
                "Display detailed information on one or more " + many,
                CommandUsage.INSPECT_FORMAT,
                CommandUsage.Arity.SOME);
        return new Subcommand.Leaf(usage, new ObjectInspect(path, rest));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        return Inspection.run(
                arguments.operands(),
                arguments.text("format"),
                Inspection.Kind.ANY,
                reference -> session.engine()
                        .get(RequestPath.of(path, reference, rest).toString()),
                session);
    }
}
