package io.panal.cli.volume;

import io.panal.api.request.Operation;
import io.panal.api.text.Sizes;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.progress.ProgressDisplay;
import io.panal.client.progress.ProgressPoller;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;

/// Implements `volume backup` and `volume verify`, which start a backup or a test restore, and wait for the
/// result.
final class VolumeBackup {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal volume backup",
            "[OPTIONS] VOLUME",
            "Back up a volume with restic, and delete the snapshots that io.panal.backup.keep does not keep",
            """
            --accept-size   Take this backup's size as right, however small
            -q, --quiet   Only display the snapshot's ID
            --to string   Secret with the repository's settings (default: the label io.panal.backup.to)
            """,
            CommandUsage.Arity.ONE);

    private final Session session;
    /// The name of the volume to back up or verify.
    private final String name;
    /// Suppresses progress output, so that only the snapshot's ID is printed.
    private final boolean isQuiet;

    /// Selects a backup (`Backup`) or a test restore (`Check`), spelled as in the API's field names.
    private final String kind;

    private final ProgressDisplay display;
    /// The monotonic clock reading at the manager's last successful response.
    private Duration lastResponseAt;
    /// The progress text last shown, to avoid repeats.
    private String lastStatus = "";

    VolumeBackup(String name, Arguments arguments, Session session, String kind) {
        this.kind = kind;
        this.session = session;
        this.name = name;
        isQuiet = arguments.isOn("quiet");
        display = new ProgressDisplay(session.out(), session.isTerminal(), isQuiet);
        lastResponseAt = session.monotonicTime();
    }

    static Subcommand command() {
        return new Subcommand.Leaf(
                USAGE,
                (arguments, session) ->
                        new VolumeBackup(arguments.operand(0), arguments, session, "Backup").backUp(arguments));
    }

    /// Returns the command `volume verify`, which tests the last backup by running the services on a restored
    /// copy.
    static Subcommand verify() {
        var usage = CommandUsage.of(
                "panal volume verify",
                "[OPTIONS] VOLUME",
                "Restore the last backup beside a volume, and try its services on that in a private network",
                """
            --command string   Command that must succeed in the container (default: the label io.panal.backup.check, or the health check)
            --from string   Secret with the repository's settings (default: the label io.panal.backup.to)
            -q, --quiet   Only display the snapshot's ID
            """,
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            new VolumeBackup(arguments.operand(0), arguments, session, "Check")
                    .run(RequestPath.of(Operation.VOLUME_VERIFY, arguments.operand(0))
                            .with("repository", arguments.text("from"))
                            .with("command", arguments.text("command")));
            return 0;
        });
    }

    /// Returns whether this command verifies a backup instead of creating a backup.
    private boolean isCheck() {
        return kind.equals("Check");
    }

    /// Returns `backup` or `check`, for messages.
    private String operationName() {
        return kind.toLowerCase(Locale.ROOT);
    }

    /// Sends the request that starts a backup or test restore, then waits and prints the result.
    void run(RequestPath request) throws CommandFailure, IOException {
        String id = session.engine().post(request, null).id();
        await(id);
    }

    /// Waits for the backup or test restore with this ID to end, and prints the result.
    void await(String id) throws CommandFailure, IOException {
        ProgressPoller.pollUntil(
                session,
                () -> hasEnded(id),
                TransferWatch.INTERRUPTED_EXIT_CODE,
                () -> session.err()
                        .println(
                                "\nThe %s continues in the background. `panal volume ls` shows it, and `panal volume cancel %s` ends it."
                                        .formatted(operationName(), name)));
    }

    /// Implements `volume backup`, and waits for the result. After the first backup, reminds the user to keep the
    /// password.
    private int backUp(Arguments arguments) throws CommandFailure, IOException {
        boolean isFirst = !VolumeCommands.fetchVolume(session.engine(), name).has("LastGoodBackup");
        run(RequestPath.of(Operation.VOLUME_BACKUP, name)
                .with("repository", arguments.text("to"))
                .with("acceptSize", Boolean.toString(arguments.isOn("accept-size"))));
        if (isFirst) {
            session.err()
                    .println(
                            "Keep a copy of the repository's password outside the swarm: without it, nobody can read the backups.");
        }
        return 0;
    }

    /// Polls a backup or test restore once, prints the progress or result, and returns true on success. Throws on
    /// failure.
    private boolean hasEnded(String id) throws CommandFailure {
        VolumeView volume;
        try {
            volume = new VolumeView(VolumeCommands.fetchVolume(session.engine(), name));
            lastResponseAt = session.monotonicTime();
        } catch (IOException silent) {
            if (session.monotonicTime().minus(lastResponseAt).compareTo(TransferWatch.MANAGERS_TIMEOUT) > 0) {
                throw CommandFailure.because(
                        "the manager does not tell the backup's end (%s): look at `panal volume snapshots %s`"
                                .formatted(silent.getMessage(), name));
            }
            return false;
        }
        if (volume.backupId().equals(id)) {
            String step = volume.hasWaitsFor()
                    ? "waiting for " + volume.waitsFor()
                    : (isCheck() ? "trying its backup" : "saving " + Sizes.decimal(volume.sizeBytes())) + " on "
                            + volume.hostname();
            if (!step.equals(lastStatus)) {
                display.updateLine(name, step);
                lastStatus = step;
            }
            return false;
        }
        VolumeView.Outcome end = new VolumeView.Outcome(
                volume.tree((volume.text("LastGood" + kind + ".ID").equals(id) ? "LastGood" : "Last") + kind));
        if (!end.id().equals(id)) {
            throw CommandFailure.because(
                    "another backup has followed: look at `panal volume snapshots %s`".formatted(name));
        }
        if (!end.error().isEmpty()) {
            throw CommandFailure.because(
                    "the %s failed on %s: %s".formatted(operationName(), volume.hostname(), end.error()));
        }
        String snapshot = end.snapshot();
        session.out()
                .println(
                        isQuiet
                                ? snapshot
                                : (isCheck()
                                                ? "Snapshot %2$s of volume %1$s is proven: its service runs on the restored data."
                                                : "Volume %s is saved as snapshot %s.")
                                        .formatted(name, snapshot));
        if (end.isNearlyEmpty()) {
            session.err()
                    .println(
                            "Warning: the snapshot of %1$s has next to no data. Check that the service keeps its data where the volume is mounted. If it has shrunk on purpose, run `panal volume backup --accept-size %1$s`."
                                    .formatted(name));
        }
        if (!end.warning().isEmpty()) {
            session.err().println("Warning: " + end.warning());
        }
        return true;
    }
}
