package io.panal.cli;

import io.panal.cli.address.AddressCommands;
import io.panal.cli.alert.AlertCommands;
import io.panal.cli.command.CommandLine;
import io.panal.cli.command.Subcommand;
import io.panal.cli.context.ContextCommands;
import io.panal.cli.context.InstallCommand;
import io.panal.cli.context.LoginCommand;
import io.panal.cli.doctor.DoctorCommand;
import io.panal.cli.network.NetworkCommands;
import io.panal.cli.node.NodeCommands;
import io.panal.cli.registry.RegistryCommand;
import io.panal.cli.route.RouteCommands;
import io.panal.cli.secret.SecretCommands;
import io.panal.cli.service.ExecCommand;
import io.panal.cli.service.ServiceCommands;
import io.panal.cli.stack.EnvCommands;
import io.panal.cli.stack.MigrationCommands;
import io.panal.cli.stack.StackCommands;
import io.panal.cli.swarm.SwarmCommands;
import io.panal.cli.system.EventsCommand;
import io.panal.cli.system.InfoCommand;
import io.panal.cli.system.ShellCompletion;
import io.panal.cli.system.VersionCommand;
import io.panal.cli.task.CopyCommand;
import io.panal.cli.task.ForwardCommand;
import io.panal.cli.task.RunCommand;
import io.panal.cli.user.AuditCommand;
import io.panal.cli.user.UserCommands;
import io.panal.cli.volume.VolumeCommands;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Looks up the top-level commands by name, creating each lazily.
final class Commands implements Subcommand.Lookup {
    /// The section headings of the command list in `panal --help`.
    static final List<String> TITLES = List.of("Swarm Commands", "Commands");
    /// The top-level command names in `panal --help`, one list per section heading.
    static final List<List<String>> NAMES = List.of(
            List.of(
                    "address", "alert", "config", "env", "node", "route", "secret", "service", "stack", "swarm", "user",
                    "volume"),
            List.of(
                    "audit",
                    "completion",
                    "context",
                    "cp",
                    "doctor",
                    "events",
                    "exec",
                    "forward",
                    "import",
                    "info",
                    "install",
                    "login",
                    "network",
                    "registry",
                    "run",
                    "version",
                    "whoami"));

    /// The top-level commands that other modules contribute.
    private final List<Subcommand> extraCommands;
    /// The command tree for shell completion; null until [#completeWith] is called.
    private @Nullable CommandLine commandLine;

    Commands(List<Subcommand> extraCommands) {
        this.extraCommands = extraCommands;
    }

    /// Sets the command tree from which shell completion suggests commands and options.
    void completeWith(CommandLine line) {
        commandLine = line;
    }

    @Override
    public Optional<Subcommand> find(String name) {
        Subcommand subcommand = switch (name) {
            case "completion" -> new ShellCompletion(commandLine).group();
            case ShellCompletion.COMMAND -> new ShellCompletion(commandLine).completeCommand();
            case "address" -> AddressCommands.group();
            case "alert" -> AlertCommands.group();
            case "user" -> UserCommands.group();
            case "whoami" -> UserCommands.whoami();
            case "audit" -> AuditCommand.command();
            case "node" -> NodeCommands.group();
            case "route" -> RouteCommands.group();
            case "stack" -> StackCommands.group();
            case "volume" -> VolumeCommands.group();
            case "swarm" -> SwarmCommands.group();
            case "service" -> ServiceCommands.group();
            case "network" -> NetworkCommands.group();
            case "secret" -> SecretCommands.secrets();
            case "config" -> SecretCommands.configs();
            case "registry" -> RegistryCommand.command();
            case "context" -> ContextCommands.group();
            case "env" -> EnvCommands.group();
            case "run" -> RunCommand.command();
            case "forward" -> ForwardCommand.command();
            case "cp" -> CopyCommand.command();
            case "exec" -> ExecCommand.command();
            case "install" -> InstallCommand.command();
            case "login" -> LoginCommand.command();
            case "doctor" -> DoctorCommand.command();
            case "events" -> EventsCommand.command();
            case "import" -> MigrationCommands.importCommand();
            case "info" -> InfoCommand.command();
            case "version" -> VersionCommand.command();
            default -> null;
        };
        if (subcommand != null) {
            return Optional.of(subcommand);
        }
        for (Subcommand command : extraCommands) {
            if (command.name().equals(name)) {
                return Optional.of(command);
            }
        }
        return Optional.empty();
    }
}
