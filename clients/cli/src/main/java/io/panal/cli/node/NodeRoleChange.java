package io.panal.cli.node;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.NodeView;
import java.io.IOException;

/// Implements `node promote` and `node demote`.
///
/// @param role the nodes' new role
/// @param messagePrefix the part of the success message before the node's name
/// @param messageSuffix the part after the name
record NodeRoleChange(String role, String messagePrefix, String messageSuffix) implements Subcommand.Action {
    static Subcommand promote() {
        CommandUsage usage = CommandUsage.of(
                "panal node promote",
                "NODE [NODE...]",
                "Promote one or more nodes to manager in the swarm",
                "",
                CommandUsage.Arity.SOME);
        return new Subcommand.Leaf(
                usage, new NodeRoleChange("manager", "Node ", " promoted to a manager in the swarm."));
    }

    static Subcommand demote() {
        CommandUsage usage = CommandUsage.of(
                "panal node demote",
                "NODE [NODE...]",
                "Demote one or more nodes from manager in the swarm",
                "",
                CommandUsage.Arity.SOME);
        return new Subcommand.Leaf(usage, new NodeRoleChange("worker", "Manager ", " demoted in the swarm."));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        for (String reference : arguments.operands()) {
            NodeView node = NodeCommands.inspect(session.engine(), reference);
            if (node.role().equals(role)) {
                session.out().println("Node " + node.id() + " is already a " + role + ".");
                continue;
            }
            node.spec().put("Role", role);
            NodeUpdate.send(session.engine(), node);
            session.out().println(messagePrefix + reference + messageSuffix);
        }
        return 0;
    }
}
