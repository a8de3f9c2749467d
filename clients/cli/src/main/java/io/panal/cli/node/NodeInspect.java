package io.panal.cli.node;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.Inspection;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.NodeView;
import java.io.IOException;
import java.util.List;

/// Implements `node inspect`, which prints nodes as JSON, through a template, or in the `--pretty` format.
final class NodeInspect implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal node inspect",
            "[OPTIONS] self|NODE [NODE...]",
            "Display detailed information on one or more nodes",
            CommandUsage.INSPECT_FORMAT + "--pretty   Print the information in a human friendly format\n",
            CommandUsage.Arity.SOME);

    /// Describes Docker's Go type for a node, so that `--format` templates behave as in the docker client.
    private static final Inspection.Kind KIND = new Inspection.Kind("swarm.Node", List.of("ManagerStatus"));

    private NodeInspect() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NodeInspect());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String format = arguments.isOn("pretty") ? "pretty" : arguments.text("format");
        if (arguments.isOn("pretty") && arguments.has("format")) {
            throw CommandFailure.because("--format is incompatible with human friendly format");
        }
        Inspection.Lookup lookup = reference ->
                NodeCommands.inspect(session.engine(), NodeCommands.resolveSelf(session.engine(), reference));
        return format.equals("pretty")
                ? Inspection.run(arguments.operands(), node -> NodePretty.show(new NodeView(node)), lookup, session)
                : Inspection.run(arguments.operands(), format, KIND, lookup, session);
    }
}
