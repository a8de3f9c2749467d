package io.panal.cli.volume;

import io.panal.api.model.Standby;
import io.panal.api.request.Operation;
import io.panal.api.text.Durations;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Confirmation;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.StandbyView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Set;

/// Implements `volume takeover`, which fails a lost node's volume over to the standby, the replica on another
/// node.
final class VolumeFailover {
    private VolumeFailover() {}

    /// Returns the command `volume takeover`, which promotes a volume's standby replica after the loss of the
    /// volume's node.
    static Subcommand command() {
        var usage = CommandUsage.of(
                "panal volume takeover",
                "[OPTIONS] VOLUME",
                "Start the services of a lost node's volume on its standby",
                """
                -f, --force   Do not prompt for confirmation
                -q, --quiet   Suppress progress output
                """,
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, VolumeFailover::run);
    }

    /// Promotes a volume's standby replica once the user accepts the possible data loss, and waits until the
    /// services run.
    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String name = arguments.operand(0);
        VolumeView volume = new VolumeView(VolumeCommands.fetchVolume(session.engine(), name));
        if (!volume.standby().refusal().isEmpty()) {
            throw CommandFailure.because(volume.standby().refusal());
        }
        // Without a standby, send the request anyway: the leader's error explains the reason.
        if (volume.hasStandby()) {
            session.out().print(formatLossWarning(volume, session.now()));
            if (!arguments.isOn("force")
                    && !Confirmation.confirm(session, "Are you sure you want to continue? [y/N] ")) {
                throw CommandFailure.because("volume %s stays as it was: answer y, or use --force".formatted(name));
            }
        }
        new TransferWatch(
                        session,
                        name,
                        Set.of(begin(volume, session)),
                        TransferWatch.FAILOVER_KIND,
                        arguments.isOn("quiet"))
                .await();
        return 0;
    }

    /// Returns whether the volume has a standby replica that can be promoted now.
    static boolean isPossible(VolumeView volume) {
        return volume.hasStandby() && volume.standby().refusal().isEmpty();
    }

    /// Requests the promotion of a volume's standby replica, and returns the ID for tracking the failover. The
    /// volume's epoch is sent for optimistic locking.
    static String begin(VolumeView volume, Session session) throws CommandFailure, IOException {
        RequestPath path =
                RequestPath.of(Operation.VOLUME_TAKEOVER, volume.name()).with("version", volume.epoch());
        return session.engine().post(path, null).id();
    }

    /// Returns a warning about the writes that a failover to the volume's standby replica would lose.
    static String formatLossWarning(VolumeView volume, Instant now) {
        StandbyView standby = volume.standby();
        String owner = volume.hostname();
        Instant copiedAt = Instant.parse(standby.copiedAt());
        String span = standby.hasLostAt() && !standby.hasExtendedLease()
                ? ": %s until it was found down, and what it may have written afterwards"
                        .formatted(age(standby, Instant.parse(standby.lostAt())))
                : "";
        String loss = "What %s has written since then will be lost%s.".formatted(owner, span);
        if (standby.hasLossSeconds()) {
            loss = standby.lossSeconds() == 0
                    ? "No task has written since then, so nothing is lost."
                    : "What %s has written since then will be lost: %s.".formatted(owner, describeLoss(standby));
        }
        if (volume.isUnwritable()) {
            loss = "A last round first tries to read the newer writes from the disk of %s. If that fails:\n%s"
                    .formatted(owner, loss);
        }
        if (standby.hasExtendedLease()) {
            loss +=
                    "\nOnly the daemon of %s was stopped: start it, and nothing is lost. Otherwise the services wait up to 4 minutes for its lease."
                            .formatted(owner);
        } else if (standby.isStopPlanned()) {
            loss += "\n%s was stopped in order: if you wait for it, nothing is lost.".formatted(owner);
        }
        String lines = """
                The standby on %s has %s as of %s (%s ago).
                %s
                """.formatted(
                        standby.hostname(),
                        String.join(", ", standby.volumes()),
                        copiedAt.truncatedTo(ChronoUnit.SECONDS),
                        age(standby, now),
                        loss);
        return standby.isFenced() || !standby.hasLostAt()
                ? lines
                : lines
                        + "WARNING! If %s is only cut off, its tasks still run: switch it off first.\n"
                                .formatted(owner);
    }

    /// Describes the writes missing from a volume's standby replica, such as `no write` or `up to 36s of writes`.
    ///
    /// @param standby a volume's `Standby` or `LastTakeover`, with `LossSeconds`
    static String describeLoss(StandbyView standby) {
        return Standby.describeLoss(Duration.ofSeconds(standby.lossSeconds()));
    }

    /// Formats the age of the data in a volume's standby replica, such as `14 s` or `3 hours`.
    static String age(StandbyView standby, Instant now) {
        long seconds = Math.max(
                0, Duration.between(Instant.parse(standby.copiedAt()), now).toSeconds());
        return seconds < 180 ? seconds + " s" : Durations.human(seconds).toLowerCase(Locale.ROOT);
    }
}
