package io.panal.cli.stack;

import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.volume.StackBackups;
import io.panal.client.session.CommandFailure;
import io.panal.compose.tree.Mapping;
import java.util.List;
import java.util.Optional;

/// The commands behind `stack`.
public final class StackCommands {
    static final String LABEL = "com.docker.stack.namespace";

    private StackCommands() {}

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
                        "ps",
                        "restore",
                        "rm",
                        "rollback",
                        "services",
                        "verify"),
                StackCommands::find);
    }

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
                    case "ps" -> StackPs.command();
                    case "rm", "remove", "down" -> StackRemove.command();
                    case "rollback" -> StackRollback.command();
                    case "services" -> StackServices.command();
                    default -> null;
                });
    }

    /// A compose file in its long form, for the commands of other groups.
    public static Mapping readProject(String file, Optional<String> stack, Session session) throws CommandFailure {
        return StackFile.read(file, stack, session).project();
    }
}
