package io.panal.cli.swarm;

import io.panal.cli.command.Subcommand;
import io.panal.cli.volume.SwarmRecover;
import java.util.List;
import java.util.Optional;

/// Defines the subcommands of `panal swarm`.
public final class SwarmCommands {
    /// The subcommands of `panal swarm`, in the order of the help.
    private static final List<String> NAMES = List.of(
            "backup",
            "ca",
            "init",
            "invite",
            "join",
            "join-token",
            "leave",
            "recover",
            "restore",
            "unlock",
            "unlock-key",
            "update");

    private SwarmCommands() {}

    /// Returns the command group `panal swarm`.
    public static Subcommand group() {
        return new Subcommand.Group("panal swarm", "Manage Swarm", NAMES, SwarmCommands::find);
    }

    /// Returns the subcommand of `panal swarm` with this name.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "backup" -> SwarmBackup.command();
                    case "ca" -> SwarmCa.command();
                    case "init" -> SwarmInit.command();
                    case "invite" -> SwarmInvite.command();
                    case "join" -> SwarmJoin.command();
                    case "join-token" -> JoinTokenCommand.command();
                    case "leave" -> SwarmLeave.command();
                    case "recover" -> SwarmRecover.command();
                    case "restore" -> SwarmRestore.command();
                    case "unlock" -> SwarmUnlock.command();
                    case "unlock-key" -> UnlockKey.command();
                    case "update" -> SwarmUpdate.command();
                    default -> null;
                });
    }
}
