package io.panal.cli.volume;

import io.panal.cli.client.RequestPath;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandFailure;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.shown.SnapshotRows;
import java.io.IOException;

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
                .with("snapshot", arguments.operands().size() > 1 ? arguments.operand(1) : "")
                .with("repository", arguments.text("from"))
                .with("node", arguments.text("node"));
        String id = session.engine().post(path.toString(), null).text("ID");
        new TransferWatch(session, name, id, "restore", arguments.isOn("quiet")).await();
        return 0;
    }

    static Subcommand snapshots() {
        var usage = CommandUsage.of(
                "panal volume snapshots",
                "[OPTIONS] VOLUME",
                "List the backups of a volume",
                FROM,
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            RequestPath path = RequestPath.of(VolumeCommands.PATH, arguments.operand(0), "/snapshots")
                    .with("repository", arguments.text("from"));
            session.out().print(SnapshotRows.table(session.engine().get(path.toString())));
            return 0;
        });
    }
}
