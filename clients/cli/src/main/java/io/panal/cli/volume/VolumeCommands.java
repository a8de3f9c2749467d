package io.panal.cli.volume;

import io.panal.api.request.Operation;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.Inspection;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Defines the subcommands of `panal volume`, and implements `inspect` and `cancel`.
public final class VolumeCommands {

    /// The subcommands of `panal volume`, in the order of the help.
    private static final List<String> NAMES = List.of(
            "adopt",
            "backup",
            "cancel",
            "carry",
            "copies",
            "forget",
            "inspect",
            "ls",
            "move",
            "repository",
            "restore",
            "rm",
            "snapshots",
            "takeover",
            "verify");

    private VolumeCommands() {}

    /// Returns the command group `panal volume`.
    public static Subcommand group() {
        return new Subcommand.Group("panal volume", "Manage the swarm's volumes", NAMES, VolumeCommands::find);
    }

    /// Returns the subcommand of `panal volume` with this name or alias.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "adopt" -> VolumeAdopt.adoptCommand();
                    case "copies" -> VolumeAdopt.copiesCommand();
                    case "repository" -> VolumeRestore.repositoryCommand();
                    case "verify" -> VolumeBackup.verify();
                    case "backup" -> VolumeBackup.command();
                    case "cancel" -> cancel();
                    case "carry" -> VolumeCarry.command();
                    case "forget" -> VolumeRemove.forget();
                    case "inspect" -> inspect();
                    case "ls", "list" -> VolumeList.command();
                    case "move" -> VolumeMove.command();
                    case "restore" -> VolumeRestore.restore();
                    case "rm", "remove" -> VolumeRemove.remove();
                    case "snapshots" -> VolumeRestore.snapshotsCommand();
                    case "takeover" -> VolumeFailover.command();
                    default -> null;
                });
    }

    /// Returns the command `volume inspect`.
    private static Subcommand inspect() {
        var usage = CommandUsage.of(
                "panal volume inspect",
                "[OPTIONS] VOLUME [VOLUME...]",
                "Display detailed information on one or more volumes",
                CommandUsage.INSPECT_FORMAT,
                CommandUsage.Arity.SOME);
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            EngineClient engine = session.engine();
            return Inspection.run(
                    arguments.operands(),
                    arguments.text("format"),
                    Inspection.Kind.ANY,
                    name -> fetchVolume(engine, name),
                    session);
        });
    }

    /// Returns the command `volume cancel`, which aborts a running move, restore or backup.
    private static Subcommand cancel() {
        var usage = CommandUsage.of(
                "panal volume cancel",
                "VOLUME",
                "End a move, a restore or a backup that is under way",
                "",
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            session.engine().post(RequestPath.of(Operation.VOLUME_CANCEL, arguments.operand(0)), null);
            session.out().println("Cancelled. Volume %s stays as it was.".formatted(arguments.operand(0)));
            return 0;
        });
    }

    static JsonObject fetchVolume(EngineClient engine, String name) throws IOException {
        return engine.get(Operation.VOLUME_INSPECT, name);
    }
}
