package io.panal.cli.secret;

import io.panal.api.request.Operation.Verb;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.ObjectRemove;
import io.panal.cli.command.Subcommand;
import io.panal.cli.stack.SecretSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Defines the subcommands of `panal secret` and `panal config`.
public final class SecretCommands {
    private SecretCommands() {}

    /// Returns the command group `panal secret`.
    public static Subcommand secrets() {
        return group(FileKind.SECRET);
    }

    /// Returns the command group `panal config`.
    public static Subcommand configs() {
        return group(FileKind.CONFIG);
    }

    /// Returns the command group `panal secret` or `panal config`.
    private static Subcommand group(FileKind kind) {
        return new Subcommand.Group(
                "panal " + kind.word(),
                "Manage Swarm " + kind.word() + "s",
                kind == FileKind.SECRET
                        ? List.of("create", "inspect", "ls", "rm", "set", "unset")
                        : List.of("create", "inspect", "ls", "rm"),
                name -> find(kind, name));
    }

    /// Returns the subcommand of `panal secret` or `panal config` with this name or alias.
    private static Optional<Subcommand> find(FileKind kind, String name) {
        String path = "panal " + kind.word() + " ";
        return Optional.ofNullable(
                switch (name) {
                    case "create" -> SecretCreate.command(kind);
                    case "set" -> kind == FileKind.SECRET ? SecretSet.set() : null;
                    case "unset" -> kind == FileKind.SECRET ? SecretSet.unset() : null;
                    case "inspect" -> SecretInspect.command(kind);
                    case "ls", "list" -> SecretList.command(kind);
                    case "rm", "remove" ->
                        ObjectRemove.command(
                                new CommandUsage(
                                        path + "rm",
                                        kind.word().toUpperCase(Locale.ROOT) + " ["
                                                + kind.word().toUpperCase(Locale.ROOT) + "...]",
                                        "Remove one or more " + kind.word() + "s",
                                        List.of(path + "rm", path + "remove"),
                                        kind == FileKind.SECRET
                                                ? "-f, --force   Remove it even if it has the password of backups\n"
                                                : "",
                                        CommandUsage.Arity.SOME),
                                Verb.REMOVE.of(kind.word()));
                    default -> null;
                });
    }
}
