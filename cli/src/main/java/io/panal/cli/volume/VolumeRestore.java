package io.panal.cli.volume;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.shown.SnapshotRows;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;

/// `volume restore` and `volume snapshots`. The volume need not exist for either.
final class VolumeRestore {
    private static final String FROM =
            "--from string   Secret with the repository's settings (default: the label io.panal.backup.to)\n";

    private VolumeRestore() {}

    static Subcommand restore() {
        var usage = CommandUsage.of(
                "panal volume restore",
                "[OPTIONS] VOLUME [SNAPSHOT]",
                "Replace a volume by its newest backup, or by SNAPSHOT; its former files are set aside",
                "--as string   Restore into this other volume\n" + FROM + """
                --node string   Node that gets the volume (default: its own, if that is up)
                -q, --quiet   Suppress progress output
                """,
                new CommandUsage.Arity(1, 2, false));
        return new Subcommand.Leaf(usage, VolumeRestore::restore);
    }

    private static int restore(Arguments arguments, Session session) throws CommandFailure, IOException {
        String name = arguments.text("as", arguments.operand(0));
        RequestPath path = RequestPath.of(VolumeCommands.PATH, name, "/restore")
                .with("source", arguments.operand(0))
                .with("snapshot", arguments.operands().size() > 1 ? arguments.operand(1) : newest(arguments, session))
                .with("repository", arguments.text("from"))
                .with("node", arguments.text("node"));
        String id = session.engine().post(path.toString(), null).text("ID");
        new TransferWatch(session, name, id, "restore", arguments.isOn("quiet")).await();
        return 0;
    }

    /// The client chooses, because the target may see another directory under the repository's path, with older
    /// snapshots.
    private static String newest(Arguments arguments, Session session) throws CommandFailure, IOException {
        String name = arguments.operand(0);
        String lastGood = arguments.has("from")
                ? ""
                : session.engine().list("/panal/volumes").stream()
                        .filter(volume -> volume.text("Name").equals(name))
                        .map(volume -> volume.text("LastGoodBackup.Snapshot"))
                        .findFirst()
                        .orElse("");
        List<JsonObject> snapshots =
                session.engine().get(snapshotsPath(arguments)).trees("Snapshots");
        if (!lastGood.isEmpty() && snapshots.stream().noneMatch(snapshot -> lastGood.startsWith(snapshot.text("ID")))) {
            throw CommandFailure.because(
                    "the repository lacks snapshot %1$s, the last good backup of volume %2$s; a directory stays on the node that made the backup. Name a snapshot: `panal volume restore %2$s %1$s --node NODE` for that node, or one of `panal volume snapshots %2$s`"
                            .formatted(lastGood, name));
        }
        if (snapshots.isEmpty()) {
            throw CommandFailure.because(
                    "the repository has no snapshot of volume %s: check its name, and the secret".formatted(name));
        }
        JsonObject newest = snapshots.getLast();
        session.out().println("Restoring snapshot %s of %s.".formatted(newest.text("ID"), SnapshotRows.time(newest)));
        return newest.text("ID");
    }

    private static String snapshotsPath(Arguments arguments) {
        return RequestPath.of(VolumeCommands.PATH, arguments.operand(0), "/snapshots")
                .with("repository", arguments.text("from"))
                .toString();
    }

    static Subcommand snapshots() {
        var usage = CommandUsage.of(
                "panal volume snapshots",
                "[OPTIONS] VOLUME",
                "List the backups of a volume",
                FROM,
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            session.out().print(SnapshotRows.table(session.engine().get(snapshotsPath(arguments))));
            return 0;
        });
    }
}
