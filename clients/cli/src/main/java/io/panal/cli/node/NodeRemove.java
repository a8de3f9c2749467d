package io.panal.cli.node;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OneByOne;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;

/// Implements `node rm`, which removes nodes from the swarm.
final class NodeRemove implements Subcommand.Action {
    private static final CommandUsage USAGE = new CommandUsage(
            "panal node rm",
            "[OPTIONS] NODE [NODE...]",
            "Remove one or more nodes from the swarm",
            List.of("panal node rm", "panal node remove"),
            "-f, --force   Force remove a node from the swarm\n",
            CommandUsage.Arity.SOME);

    private NodeRemove() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NodeRemove());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        return OneByOne.run(arguments.operands(), reference -> {
            RequestPath query = RequestPath.of(Operation.NODE_REMOVE, reference);
            session.engine().delete((arguments.isOn("force") ? query.with("force", 1) : query));
            session.out().println(reference);
        });
    }
}
