package io.panal.cli.machine;

import io.panal.cli.command.CommandLine;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Subcommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The subcommands of `panal machine`.
public final class MachineCommand {
    /// The one-line description of `panal machine` in the help.
    private static final String SUMMARY = "Create and manage machines to run nodes on";
    /// The subcommands of `panal machine`, in the order of the help.
    private static final List<String> NAMES = List.of(
            "active",
            "config",
            "create",
            "env",
            "help",
            "inspect",
            "ip",
            "kill",
            "ls",
            "regenerate-certs",
            "restart",
            "rm",
            "scp",
            "ssh",
            "start",
            "status",
            "stop",
            "url",
            "version");

    /// The global options of docker-machine, accepted and ignored so that old commands work.
    private static final String UNUSED_OPTIONS = """
            -D, --debug                   Enable debug mode (accepted, not used)
            --bugsnag-api-token string    BugSnag API token for crash reporting (accepted, not used)
            --github-api-token string     Token to use for requests to the Github API (accepted, not used)
            --native-ssh                  Use the native (Go-based) SSH implementation (accepted, not used)
            --tls-ca-cert string          CA to verify remotes against (accepted, not used)
            --tls-ca-key string           Private key to generate certificates (accepted, not used)
            --tls-client-cert string      Client cert to use for TLS (accepted, not used)
            --tls-client-key string       Private key used in client TLS auth (accepted, not used)
            """;

    private MachineCommand() {}

    /// Returns the command group `panal machine`, whose subcommands are created lazily.
    public static Subcommand command() {
        return new Subcommand.Group(
                "panal machine", SUMMARY, NAMES, MachineCommand::find, Storages.STORAGE_PATH_OPTION + UNUSED_OPTIONS);
    }

    /// Returns the subcommand of `panal machine` with this name.
    private static Optional<Subcommand> find(String name) {
        @Nullable
        Subcommand found = switch (name) {
            case "active" -> ActiveCommand.command();
            case "config" -> ConfigCommand.command();
            case "create" -> CreateCommand.command();
            case "env" -> EnvCommand.command();
            case "help" -> help();
            case "inspect" -> InspectCommand.command();
            case "ip" -> PropertyCommand.address();
            case "kill" -> PowerCommand.kill();
            case "ls" -> ListCommand.command();
            case "regenerate-certs" -> RegenerateCommand.command();
            case "restart" -> PowerCommand.restart();
            case "rm" -> RemoveCommand.command();
            case "scp" -> CopyCommand.command();
            case "ssh" -> ShellCommand.command();
            case "start" -> PowerCommand.start();
            case "status" -> PropertyCommand.status();
            case "stop" -> PowerCommand.stop();
            case "url" -> PropertyCommand.url();
            case "version" -> PropertyCommand.version();
            default -> null;
        };
        return Optional.ofNullable(found);
    }

    /// Returns the command `machine help`.
    private static Subcommand help() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal machine help",
                        "[COMMAND]",
                        "Shows a list of commands or help for one command",
                        "",
                        Arity.ANY),
                (arguments, session) -> {
                    var words = new ArrayList<>(List.of("help"));
                    words.addAll(arguments.operands());
                    var root = CommandUsage.of(
                            "panal machine",
                            "[OPTIONS] COMMAND",
                            SUMMARY,
                            Storages.STORAGE_PATH_OPTION + UNUSED_OPTIONS,
                            Arity.ANY);
                    var sections = new CommandLine.Sections(List.of("Commands"), List.of(NAMES));
                    return new CommandLine(root, sections, MachineCommand::find).run(words, session);
                });
    }
}
