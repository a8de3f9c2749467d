package io.panal.cli.swarm;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.NodeView;
import io.panal.client.view.SwarmView;
import java.io.IOException;

/// Implements `swarm join-token`, which prints or rotates the join token for workers or managers.
final class JoinTokenCommand implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm join-token", "[OPTIONS] (worker|manager)", "Manage join tokens", """
            -q, --quiet   Only display token
            --rotate   Rotate join token
            """, CommandUsage.Arity.ONE);

    private JoinTokenCommand() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new JoinTokenCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String role = arguments.operand(0);
        if (!role.equals("worker") && !role.equals("manager")) {
            throw CommandFailure.because("unknown role " + role);
        }
        boolean quiet = arguments.isOn("quiet");
        SwarmView swarm = session.engine().swarm();
        if (arguments.isOn("rotate")) {
            boolean manager = role.equals("manager");
            SwarmOptions.send(
                    session.engine(),
                    swarm,
                    manager ? SwarmOptions.Rotation.MANAGER_TOKEN : SwarmOptions.Rotation.WORKER_TOKEN);
            if (!quiet) {
                session.out().print("Successfully rotated " + role + " join token.\n\n");
            }
            swarm = session.engine().swarm();
        }
        if (quiet) {
            session.out().println(swarm.text("JoinTokens." + Text.capitalize(role)));
        } else {
            printCommand(session, session.engine().info().swarm().nodeId(), role);
        }
        return 0;
    }

    /// Prints the command with which another node joins.
    ///
    /// @param node the ID of the manager whose address the command uses
    static void printCommand(Session session, String node, String role) throws CommandFailure, IOException {
        NodeView manager = new NodeView(session.engine().get(Operation.NODE_INSPECT, node));
        SwarmView swarm = session.engine().swarm();
        if (manager.hasManagerStatus()) {
            session.out()
                    .print("To add a " + role
                            + " to this swarm, run the following command:\n\n    panal swarm join --token "
                            + swarm.text("JoinTokens." + Text.capitalize(role)) + " "
                            + manager.managerAddress() + "\n\n");
        }
    }
}
