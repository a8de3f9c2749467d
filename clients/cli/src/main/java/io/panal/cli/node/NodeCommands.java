package io.panal.cli.node;

import io.panal.api.request.Operation;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.EngineClient;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.InfoView;
import io.panal.client.view.NodeView;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Defines the subcommands of `panal node`, and the node lookups that the subcommands share.
public final class NodeCommands {
    /// The subcommands of `panal node`, in the order of the help.
    private static final List<String> NAMES =
            List.of("demote", "inspect", "ls", "promote", "ps", "rebalance", "rm", "update", "what-if");

    private NodeCommands() {}

    /// Returns the command group `panal node`.
    public static Subcommand group() {
        return new Subcommand.Group("panal node", "Manage Swarm nodes", NAMES, NodeCommands::find);
    }

    /// Returns the subcommand of `panal node` with this name or alias.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "demote" -> NodeRoleChange.demote();
                    case "inspect" -> NodeInspect.command();
                    case "ls", "list" -> NodeList.command();
                    case "promote" -> NodeRoleChange.promote();
                    case "ps" -> NodePs.command();
                    case "rebalance" -> NodeRebalance.command();
                    case "rm", "remove" -> NodeRemove.command();
                    case "update" -> NodeUpdate.command();
                    case "what-if" -> NodeWhatIf.command();
                    default -> null;
                });
    }

    /// Replaces the reference `self` with the ID of the daemon's node; returns other references unchanged.
    ///
    /// @throws CommandFailure if the daemon is in no swarm
    static String resolveSelf(EngineClient engine, String reference) throws CommandFailure, IOException {
        if (!reference.equals("self")) {
            return reference;
        }
        InfoView info = engine.info();
        String id = info.swarm().nodeId();
        if (id.isEmpty()) {
            // The daemon's refusal to list nodes contains the reason.
            NodeView.listOf(engine.list(Operation.NODE_LIST));
            throw CommandFailure.because("node ID not found in /info");
        }
        return id;
    }

    static NodeView inspect(EngineClient engine, String reference) throws IOException {
        return new NodeView(engine.get(Operation.NODE_INSPECT, reference));
    }
}
