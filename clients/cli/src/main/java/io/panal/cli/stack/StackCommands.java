package io.panal.cli.stack;

import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.volume.StackBackups;
import io.panal.client.session.CommandFailure;
import io.panal.compose.tree.Mapping;
import java.util.List;
import java.util.Optional;

/// Defines the subcommands of `panal stack`.
public final class StackCommands {
    /// The key of the label that names the stack to which an object belongs.
    static final String LABEL = "com.docker.stack.namespace";

    private StackCommands() {}

    /// Returns the command group `panal stack`.
    public static Subcommand group() {
        return new Subcommand.Group(
                "panal stack",
                "Manage Swarm stacks",
                List.of(
                        "backup",
                        "config",
                        "deploy",
                        "diff",
                        "export",
                        "history",
                        "logs",
                        "ls",
                        "move",
                        "promote",
                        "ps",
                        "restore",
                        "rm",
                        "rollback",
                        "services",
                        "stats",
                        "verify"),
                StackCommands::find);
    }

    /// Returns the subcommand of `panal stack` with this name or alias.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "backup" -> StackBackups.backup();
                    case "restore" -> StackBackups.restore();
                    case "verify" -> StackBackups.verify();
                    case "config" -> StackConfig.command();
                    case "deploy", "up" -> StackDeploy.command();
                    case "diff" -> StackDiff.command();
                    case "export" -> StackExport.command();
                    case "history" -> StackReleases.command();
                    case "logs" -> StackLogs.command();
                    case "ls", "list" -> StackList.command();
                    case "move" -> MigrationCommands.moveCommand();
                    case "promote" -> StackPromote.command();
                    case "stats" -> StackStats.command();
                    case "ps" -> StackPs.command();
                    case "rm", "remove", "down" -> StackRemove.command();
                    case "rollback" -> StackRollback.command();
                    case "services" -> StackServices.command();
                    default -> null;
                });
    }

    /// Reads a compose file into the normalized long syntax, for commands outside `panal stack`.
    public static Mapping readProject(String file, Optional<String> stack, Session session) throws CommandFailure {
        return StackFile.read(file, stack, session).project();
    }
}
