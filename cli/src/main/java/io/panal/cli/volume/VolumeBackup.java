package io.panal.cli.volume;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.Display;
import io.panal.client.progress.Watch;
import io.panal.client.session.CommandFailure;
import io.panal.core.text.Sizes;
import java.io.IOException;
import java.time.Duration;

/// `volume backup`: begins a backup, and waits for its end.
final class VolumeBackup {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal volume backup",
            "[OPTIONS] VOLUME",
            "Back up a volume with restic, and delete the snapshots that io.panal.backup.keep does not keep",
            """
            -q, --quiet   Only display the snapshot's ID
            --to string   Secret with the repository's settings (default: the label io.panal.backup.to)
            """,
            CommandUsage.Arity.ONE);

    private final Session session;
    private final String name;
    private final boolean isQuiet;
    private final Display display;
    private Duration answeredAt;
    private String told = "";

    private VolumeBackup(Arguments arguments, Session session) {
        this.session = session;
        name = arguments.operand(0);
        isQuiet = arguments.isOn("quiet");
        display = new Display(session.out(), session.isTerminal(), isQuiet);
        answeredAt = session.elapsed();
    }

    static Subcommand command() {
        return new Subcommand.Leaf(
                USAGE, (arguments, session) -> new VolumeBackup(arguments, session).run(arguments.text("to")));
    }

    private int run(String secret) throws CommandFailure, IOException {
        boolean isFirst = !VolumeCommands.volume(session.engine(), name).has("LastGoodBackup");
        String id = session.engine()
                .post(
                        RequestPath.of(VolumeCommands.PATH, name, "/backup")
                                .with("repository", secret)
                                .toString(),
                        null)
                .text("ID");
        Watch.until(
                session,
                () -> hasEnded(id),
                TransferWatch.INTERRUPTED,
                () -> session.err()
                        .println(
                                "\nThe backup continues in the background. `panal volume ls` shows it, and `panal volume cancel %s` ends it."
                                        .formatted(name)));
        if (isFirst) {
            session.err()
                    .println(
                            "Keep a copy of the repository's password outside the swarm: without it, nobody can read the backups.");
        }
        return 0;
    }

    private boolean hasEnded(String id) throws CommandFailure {
        JsonObject volume;
        try {
            volume = VolumeCommands.volume(session.engine(), name);
            answeredAt = session.elapsed();
        } catch (IOException silent) {
            if (session.elapsed().minus(answeredAt).compareTo(TransferWatch.MANAGERS_TIMEOUT) > 0) {
                throw CommandFailure.because(
                        "the manager does not tell the backup's end (%s): look at `panal volume snapshots %s`"
                                .formatted(silent.getMessage(), name));
            }
            return false;
        }
        if (volume.text("Backup.ID").equals(id)) {
            String step =
                    "saving %s on %s".formatted(Sizes.decimal(volume.number("SizeBytes")), volume.text("Hostname"));
            if (!step.equals(told)) {
                display.line(name, step);
                told = step;
            }
            return false;
        }
        JsonObject end = volume.tree(volume.text("LastGoodBackup.ID").equals(id) ? "LastGoodBackup" : "LastBackup");
        if (!end.text("ID").equals(id)) {
            throw CommandFailure.because(
                    "another backup has followed: look at `panal volume snapshots %s`".formatted(name));
        }
        if (!end.text("Error").isEmpty()) {
            throw CommandFailure.because(
                    "the backup failed on %s: %s".formatted(volume.text("Hostname"), end.text("Error")));
        }
        String snapshot = end.text("Snapshot");
        session.out().println(isQuiet ? snapshot : "Volume %s is saved as snapshot %s.".formatted(name, snapshot));
        if (!end.text("Warning").isEmpty()) {
            session.err().println("Warning: " + end.text("Warning"));
        }
        return true;
    }
}
