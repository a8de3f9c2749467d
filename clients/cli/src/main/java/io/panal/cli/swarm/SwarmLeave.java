package io.panal.cli.swarm;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import java.io.IOException;

/// Implements `swarm leave`, which takes this node out of the swarm.
final class SwarmLeave implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm leave",
            "[OPTIONS]",
            "Leave the swarm",
            "-f, --force   Force this node to leave the swarm, ignoring warnings\n",
            CommandUsage.Arity.NONE);

    private SwarmLeave() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new SwarmLeave());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        RequestPath query = RequestPath.of(Operation.SWARM_LEAVE);
        if (arguments.isOn("force")) {
            query.with("force", 1);
        }
        session.engine().post(query, null);
        session.out().println("Node left the swarm.");
        return 0;
    }
}
