package io.panal.cli.network;

import io.panal.api.request.Operation;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.ObjectRemove;
import io.panal.cli.command.Subcommand;
import java.util.List;
import java.util.Optional;

/// Defines the subcommands of `panal network`.
public final class NetworkCommands {
    private NetworkCommands() {}

    /// Returns the command group `panal network`.
    public static Subcommand group() {
        return new Subcommand.Group(
                "panal network",
                "Manage networks",
                List.of("connect", "create", "disconnect", "doctor", "inspect", "ls", "prune", "rm"),
                NetworkCommands::find);
    }

    /// Returns the subcommand of `panal network` with this name or alias.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "connect" -> NetworkConnect.command();
                    case "disconnect" -> NetworkDisconnect.command();
                    case "prune" -> NetworkPrune.command();
                    case "create" -> NetworkCreate.command();
                    case "doctor" -> NetworkDoctor.command();
                    case "inspect" -> NetworkInspect.command();
                    case "ls", "list" -> NetworkList.command();
                    case "rm", "remove" -> remove();
                    default -> null;
                });
    }

    /// Returns the command `network rm`.
    private static Subcommand remove() {
        return ObjectRemove.command(
                new CommandUsage(
                        "panal network rm",
                        "NETWORK [NETWORK...]",
                        "Remove one or more networks",
                        List.of("panal network rm", "panal network remove"),
                        "-f, --force   Do not error if the network does not exist\n",
                        CommandUsage.Arity.SOME),
                Operation.NETWORK_REMOVE);
    }
}
