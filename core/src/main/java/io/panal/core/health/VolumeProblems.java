package io.panal.core.health;

import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Node;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Pinned volumes that cannot be used, moved or backed up.
final class VolumeProblems {
    /// How long after its scheduled time a backup may still be in the making.
    private static final Duration BACKUP_TIMEOUT = Duration.ofHours(1);
    /// A failed move has left the volume where it was, and its user may be content with that.
    private static final Duration REMEMBERED = Duration.ofDays(1);

    private static final Duration STANDSTILL = Duration.ofMinutes(5);

    private final Volume volume;
    private final Observation seen;
    private final Optional<Node> owner;

    private VolumeProblems(Volume volume, Observation seen) {
        this.volume = volume;
        this.seen = seen;
        owner = volume.owner().flatMap(seen.view().nodes()::find);
    }

    static List<Problem> of(Observation seen) {
        return seen.view().volumes().all().stream()
                .flatMap(volume -> new VolumeProblems(volume, seen).all())
                .toList();
    }

    private Stream<Problem> all() {
        var object = new Problem.Subject("volume", volume.id().value(), volume.name());
        return Stream.of(place(), transfer(), backup(), shrunk(), check())
                .flatMap(Optional::stream)
                .map(what -> Problem.of(object, what).following(owner.filter(NodeProblems::isMissed)));
    }

    /// A restore loses all that is newer than its backup, so only data that is known to be gone gets that cure.
    private Optional<Condition> place() {
        if (volume.owner().isEmpty() || volume.transfer().isPresent()) {
            return Optional.empty();
        }
        if (owner.isEmpty()) {
            return unusable("is on %s, which was removed from the swarm", cureOfLoss());
        }
        if (owner.get().isDown()) {
            return unusable(
                    "is on %s, which is down",
                    "start the node; if it is lost for good, see \"Recover from a lost node\" in the manual");
        }
        if (volume.condition().state() == Volume.State.MISSING) {
            return unusable(
                    "is missing on %s, or has become empty",
                    "mount its disk or bring its directory back; otherwise " + cureOfLoss());
        }
        boolean isStuck = owner.get().spec().availability() == Node.Availability.DRAIN
                && !VolumeClaims.users(volume.name(), seen.view()).isEmpty();
        return isStuck
                ? unusable("is on %s, which is drained", "run `panal volume move %s NODE`".formatted(volume.name()))
                : Optional.empty();
    }

    private String cureOfLoss() {
        return volume.backups()
                .lastGood()
                .map(good -> "`panal volume restore %s` returns to its backup of %s"
                        .formatted(volume.name(), shown(good.at())))
                .orElse("`panal volume forget %s` gives the data up, of which no backup is known"
                        .formatted(volume.name()));
    }

    /// @param what a format for its node's name
    private Optional<Condition> unusable(String what, String cure) {
        Instant stamp = owner.filter(_ -> volume.condition().state() != Volume.State.MISSING)
                .map(Node::meta)
                .orElse(volume.meta())
                .updatedAt();
        return Optional.of(Condition.critical(
                        Kind.VOLUMES,
                        "volume %s %s"
                                .formatted(
                                        volume.name(),
                                        what.formatted(volume.home().hostname())),
                        cure)
                .withSince(seen.dated(stamp)));
    }

    private Optional<Condition> transfer() {
        String name = volume.name();
        if (volume.transfer().isPresent()) {
            return volume.transfer()
                    .filter(own -> !own.progress().isDone()
                            && seen.hasLasted(volume.meta().updatedAt(), STANDSTILL))
                    .map(own -> warning(
                            "transfer",
                            volume.meta().updatedAt(),
                            "%s, and has made no progress in %s"
                                    .formatted(
                                            VolumeWaits.underWay(volume, seen.view()),
                                            own.phase().name().toLowerCase(Locale.ROOT)),
                            "wait, or end it with `panal volume cancel %s`".formatted(name)));
        }
        return volume.transfers()
                .last()
                .filter(last -> !last.isGood()
                        && !last.error().equals(Volume.Outcome.CANCELLED)
                        && !seen.hasLasted(last.at(), REMEMBERED))
                .map(last -> warning(
                        "transfer",
                        last.at(),
                        "the last move or restore of volume %s failed: %s".formatted(name, last.error()),
                        "remove that cause, and repeat it"));
    }

    private Optional<Condition> backup() {
        Optional<Volume.Outcome> failed = volume.backups().last().filter(last -> !last.isGood());
        Optional<Instant> overdue = VolumeSettings.backupDueAt(volume)
                .filter(due -> volume.backups().settledUntil().isPresent()
                        && due.plus(BACKUP_TIMEOUT).isBefore(seen.now()));
        if (failed.isEmpty() && overdue.isEmpty()) {
            return Optional.empty();
        }
        String name = volume.name();
        String good = volume.backups()
                .lastGood()
                .map(last -> "the last good one is from " + shown(last.at()))
                .orElse("there is no good one");
        String again = "run `panal volume backup %s`".formatted(name);
        return failed.map(last -> warning(
                        "backup",
                        last.at(),
                        "the last backup of volume %s failed, and %s: %s".formatted(name, good, last.error()),
                        "remove that cause, and " + again))
                .or(() -> overdue.map(due ->
                        warning("backup", due, "the backup of volume %s is overdue: %s".formatted(name, good), again)));
    }

    private Optional<Condition> shrunk() {
        return volume.backups()
                .lastGood()
                .flatMap(last -> last.size()
                        .filter(Volume.Size::isNearlyNothing)
                        .map(size -> warning(
                                "size",
                                last.at(),
                                "the last backup of volume %s has %d bytes%s"
                                        .formatted(
                                                volume.name(),
                                                size.bytes(),
                                                size.formerBytes() == 0
                                                        ? ""
                                                        : ", and the one before had " + size.formerBytes()),
                                "check that its service keeps its data where the volume is mounted; `panal volume snapshots %s` lists the older backups"
                                        .formatted(volume.name()))));
    }

    private Optional<Condition> check() {
        return volume.backups()
                .checks()
                .flatMap(Volume.Checks::last)
                .filter(last -> !last.isGood() && !last.error().equals(Volume.Outcome.CANCELLED))
                .map(last -> warning(
                        "check",
                        last.at(),
                        "the backup of volume %s has failed its check: %s".formatted(volume.name(), last.error()),
                        "remove that cause, make a new backup, and run `panal volume verify %s`"
                                .formatted(volume.name())));
    }

    private Condition warning(String subject, Instant stamp, String cause, String cure) {
        return Condition.warning(Kind.VOLUMES, cause, cure).withSubject(subject).withSince(seen.dated(stamp));
    }

    private Instant shown(Instant stamp) {
        return seen.dated(stamp).truncatedTo(ChronoUnit.SECONDS);
    }
}
