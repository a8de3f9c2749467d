package io.panal.cli.volume;

import io.panal.api.request.Operation;
import io.panal.api.volume.Repositories;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OptionFiles;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.SnapshotRows;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.SnapshotView;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// Implements `volume restore`, `volume snapshots` and `volume repository`. None of these commands requires the
/// volume to exist.
final class VolumeRestore {
    /// The definition and help of `--from`, which selects the backup repository.
    private static final String FROM_OPTION =
            "--from string   Secret with the repository's settings (default: the label io.panal.backup.to)\n";

    private VolumeRestore() {}

    /// Returns the command `volume restore`.
    static Subcommand restore() {
        var usage = CommandUsage.of(
                "panal volume restore",
                "[OPTIONS] VOLUME [SNAPSHOT|latest]",
                "Replace a volume by its last good backup, or by SNAPSHOT; its previous files are set aside",
                "--as string   Restore into this other volume\n" + FROM_OPTION + """
                --node string   Node that gets the volume (default: its own, if that is up)
                --only   Leave the other volumes of its service as they are
                -q, --quiet   Suppress progress output
                """,
                new CommandUsage.Arity(1, 2, false));
        return new Subcommand.Leaf(usage, VolumeRestore::restore);
    }

    /// Restores a volume from a backup snapshot, and waits until the volume's services run.
    private static int restore(Arguments arguments, Session session) throws CommandFailure, IOException {
        String name = arguments.text("as", arguments.operand(0));
        RequestPath path = RequestPath.of(Operation.VOLUME_RESTORE, name)
                .with("source", arguments.operand(0))
                .with("snapshot", arguments.operands().size() > 1 ? arguments.operand(1) : "")
                .with("only", arguments.isOn("only"))
                .with("repository", arguments.text("from"))
                .with("node", arguments.text("node"));
        new TransferWatch(session, name, Set.of(begin(name, path, session)), "restore", arguments.isOn("quiet"))
                .await();
        return 0;
    }

    /// Starts a restore, and prints which snapshot the manager has chosen.
    ///
    /// @return the transfer's ID
    static String begin(String name, RequestPath path, Session session) throws CommandFailure, IOException {
        return announce(name, new SnapshotView.Restore(session.engine().post(path, null)), session);
    }

    /// Prints the snapshot of a started restore, with warnings about a newer snapshot, a failed check or changed
    /// secrets.
    ///
    /// @return the transfer's ID
    static String announce(String name, SnapshotView.Restore response, Session session)
            throws CommandFailure, IOException {
        List<String> others = response.companions();
        session.out()
                .println("Restoring snapshot %s of %s into %s%s."
                        .formatted(
                                response.snapshot().id(),
                                SnapshotRows.time(response.snapshot()),
                                name,
                                others.isEmpty() ? "" : ", together with " + String.join(", ", others)));
        SnapshotRows.printWarning(response.warning(), session);
        if (response.hasNewer()) {
            session.out().flush();
            session.err()
                    .println(
                            "Warning: the repository also has the newer snapshot %s of %s, of which the swarm has no record. If you trust it: `panal volume restore %s %1$s`"
                                    .formatted(response.newer().id(), SnapshotRows.time(response.newer()), name));
        }
        if (response.snapshot().check().equals("failed")) {
            session.out().flush();
            session.err()
                    .println("Warning: snapshot %s has failed its check."
                            .formatted(response.snapshot().id()));
        }
        for (String secret : response.changedSecrets()) {
            session.out().flush();
            session.err()
                    .println(
                            "Warning: secret %s has changed since this snapshot of %s. If the data has the previous password or key, the application is locked out: give its services the previous secret again, or change it in the data."
                                    .formatted(secret, name));
        }
        return response.id();
    }

    /// Returns the command `volume repository`, which prints the environment variables for opening a backup
    /// directly with restic.
    static Subcommand repositoryCommand() {
        var usage = CommandUsage.of(
                "panal volume repository",
                "FILE [VOLUME]",
                "Print the variables with which restic opens the backups of a volume or of the state; FILE is that of the secret",
                "",
                new CommandUsage.Arity(1, 2, false));
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            String path =
                    arguments.operands().size() > 1 ? Repositories.pathOf(arguments.operand(1)) : Repositories.STATE;
            String file = OptionFiles.read(arguments.operand(0));
            List<String> lines = Repositories.deriveSettings(file, path)
                    .lines()
                    .filter(line -> line.matches("(RESTIC|AWS)_\\w+=.+"))
                    .toList();
            if (lines.stream().filter(line -> line.startsWith("RESTIC_")).count() < 2) {
                throw CommandFailure.because(
                        "%s lacks RESTIC_REPOSITORY or RESTIC_PASSWORD: name the file from which the secret was made"
                                .formatted(arguments.operand(0)));
            }
            if (file.lines().anyMatch(line -> line.matches("(CA_CERTIFICATE|SFTP_PRIVATE_KEY)=.+"))) {
                session.err()
                        .println(
                                "restic also needs the file's CA_CERTIFICATE or SFTP_PRIVATE_KEY: decode it with base64 -d, and give it to --cacert or to ssh.");
            }
            lines.forEach(line ->
                    session.out().println("export " + line.replace("'", "'\\''").replaceFirst("=", "='") + "'"));
            return 0;
        });
    }

    /// Returns the API request that lists a volume's backup snapshots.
    private static RequestPath snapshotsPath(Arguments arguments) {
        return RequestPath.of(Operation.VOLUME_SNAPSHOTS, arguments.operand(0))
                .with("repository", arguments.text("from"))
                .with("node", arguments.text("node"));
    }

    /// Returns the command `volume snapshots`, which lists a volume's backups.
    static Subcommand snapshotsCommand() {
        var usage = CommandUsage.of(
                "panal volume snapshots",
                "[OPTIONS] VOLUME",
                "List the backups of a volume",
                FROM_OPTION + "--node string   Node to ask, if the repository is a directory (default: the volume's)\n",
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            return SnapshotRows.print(
                    new SnapshotView.Listing(session.engine().get(snapshotsPath(arguments))), session);
        });
    }
}
