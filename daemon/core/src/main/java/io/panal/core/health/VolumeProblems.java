package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.schedule.Cron;
import io.panal.core.manager.volumes.Failovers;
import io.panal.core.volume.AwaitedNodes;
import io.panal.core.volume.BackupDependency;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports node-bound (pinned) volumes that cannot be used, moved or backed up.
final class VolumeProblems {
    /// The time for which a failed volume move or restore is reported as a problem. The report expires because the
    /// volume is unchanged, and the user may accept that outcome.
    private static final Duration FAILED_TRANSFER_RETENTION = Duration.ofDays(1);

    /// The time without progress after which a volume's move or restore is reported.
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);

    /// The volume being diagnosed.
    private final Volume volume;
    /// The leader's cluster state and clock, from which the volume is diagnosed.
    private final Observation observation;
    /// The node that stores the volume; empty if unassigned, or if the node was removed.
    private final Optional<Node> owner;

    private VolumeProblems(Volume volume, Observation observation) {
        this.volume = volume;
        this.observation = observation;
        owner = volume.owner().flatMap(observation.view().nodes()::find);
    }

    /// Returns the availability, transfer and backup problems of all the swarm's volumes.
    static List<Problem> of(Observation observation) {
        return observation.view().volumes().all().stream()
                .flatMap(volume -> new VolumeProblems(volume, observation).findAll())
                .toList();
    }

    /// Returns this volume's problems. An unexpected outage of the volume's node is marked as the root cause.
    private Stream<Problem> findAll() {
        Optional<Problem> flaw = volume.backups().lastGood().flatMap(this::findRetentionProblem);
        return Stream.of(
                        findUnavailability(),
                        findTransferProblem(),
                        findBackupProblem(),
                        flaw,
                        findFailedVerification().or(this::findOverdueVerification))
                .flatMap(Optional::stream)
                .map(problem -> problem.withRootCause(owner.filter(NodeProblems::isUnexpectedlyDown)));
    }

    /// Reports that a volume is unusable, because the data is missing or the volume's node is removed, down,
    /// drained or unwritable.
    ///
    /// The report suggests a restore only for data that is known to be lost, because a restore loses all writes
    /// since the backup.
    private Optional<Problem> findUnavailability() {
        if (volume.owner().isEmpty() || volume.transfer().isPresent()) {
            return Optional.empty();
        }
        if (owner.isEmpty()) {
            return unusableProblem(
                    "is on %s, which was removed from the swarm", dataLossRemedy(), findDataLossAction());
        }
        if (owner.get().isDown()) {
            return unusableProblem(
                    VolumeClaims.tasksMounting(volume, observation.view()).stream()
                                    .anyMatch(task -> task.isDesired() && task.hasExtendedLease())
                            ? "is on %s, whose daemon is stopped: its tasks run on for three minutes, and no standby gets their writes"
                            : "is on %s, which is down",
                    StandbyProblems.failoverRemedy(volume, observation)
                            .map("start the node or its daemon; or %s"::formatted)
                            .or(() -> BackupDependency.obstacleToRestore(volume, observation.view())
                                    .map("start the node: %s"::formatted))
                            .orElse(
                                    "start the node; if it is lost for good, see \"Recover from a lost node\" in the manual"),
                    findFailoverAction());
        }
        Optional<String> doubt = AwaitedNodes.explain(volume, observation.view());
        if (doubt.isPresent()) {
            return unusableProblem(
                    "on %s starts no task and no backup, because " + doubt.get().replace("%", "%%"),
                    AwaitedNodes.remedy(volume),
                    Optional.empty());
        }
        if (VolumeWaits.findDiskFault(volume, observation.view()).isPresent()
                && (volume.standby().isPresent() || owner.get().diskFault().isPresent())) {
            return unusableProblem(
                    "is on %s, whose disk takes no writes",
                    "repair the disk; or "
                            + StandbyProblems.failoverRemedy(volume, observation)
                                    .orElse("`panal volume move %s NODE` moves it, if it can be read"
                                            .formatted(volume.name())),
                    findFailoverAction()
                            .or(() -> hasStandbyCopy() ? Optional.empty() : Optional.of(RemedyAction.MOVE_VOLUME)));
        }
        if (volume.condition().state() == Volume.State.MISSING) {
            return unusableProblem(
                    "is missing on %s, or has become empty",
                    "mount its disk or bring its directory back; otherwise " + dataLossRemedy(), findDataLossAction());
        }
        boolean isStuck = owner.get().spec().availability() == Node.Availability.DRAIN
                && !VolumeClaims.users(volume.name(), observation.view()).isEmpty();
        boolean isMember = isStuck
                && VolumeClaims.users(volume.name(), observation.view()).stream()
                        .anyMatch(user -> user.spec().maxUnavailable().isPresent());
        if (isMember
                && VolumeClaims.tasksMounting(volume, observation.view()).stream()
                        .anyMatch(Task::isDesired)) {
            return Optional.empty();
        }
        String remedy = isMember
                ? "make the node active again; if it goes for good, run `panal volume move %s NODE`"
                : "run `panal volume move %s NODE`";
        return isStuck
                ? unusableProblem(
                        "is on %s, which is drained",
                        remedy.formatted(volume.name()), Optional.of(RemedyAction.MOVE_VOLUME))
                : Optional.empty();
    }

    /// Returns advice for a volume whose data is lost: fail over to a replica if possible, else restore or give up
    /// the data.
    private String dataLossRemedy() {
        return StandbyProblems.failoverRemedy(volume, observation).orElseGet(this::remedyWithoutStandby);
    }

    /// Returns the action of [#dataLossRemedy]. Giving the data up is never an action.
    private Optional<RemedyAction> findDataLossAction() {
        if (hasStandbyCopy()) {
            return findFailoverAction();
        }
        boolean isRestorable = volume.backups().lastGood().isPresent()
                && BackupDependency.obstacleToRestore(volume, observation.view())
                        .isEmpty();
        return isRestorable ? Optional.of(RemedyAction.RESTORE_VOLUME) : Optional.empty();
    }

    private boolean hasStandbyCopy() {
        return StandbyGroup.of(volume, observation.view())
                .flatMap(StandbyGroup::copy)
                .isPresent();
    }

    /// Returns the failover if the volume has a standby that could start now.
    private Optional<RemedyAction> findFailoverAction() {
        return StandbyGroup.of(volume, observation.view())
                .filter(group -> group.copy().isPresent()
                        && Failovers.obstacle(group, observation.view()).isEmpty())
                .map(_ -> RemedyAction.FAIL_OVER_VOLUME);
    }

    /// Returns advice for a lost volume without a replica: restore the last backup, or give up the data.
    private String remedyWithoutStandby() {
        Optional<String> obstacle = BackupDependency.obstacleToRestore(volume, observation.view());
        if (obstacle.isPresent()) {
            return "%s; `panal volume forget %s` gives the data up".formatted(obstacle.get(), volume.name());
        }
        return volume.backups()
                .lastGood()
                .map(good -> "`panal volume restore %s` returns to its backup of %s"
                        .formatted(volume.name(), displayTime(good.at())))
                .orElse("`panal volume forget %s` gives the data up, of which no backup is known"
                        .formatted(volume.name()));
    }

    /// Builds the problem for a volume that tasks cannot use.
    ///
    /// @param causeFormat a format string whose argument is the hostname of the volume's node
    private Optional<Problem> unusableProblem(String causeFormat, String remedy, Optional<RemedyAction> action) {
        Instant stamp = owner.isPresent() && volume.condition().state() != Volume.State.MISSING
                ? owner.get().meta().updatedAt()
                : volume.meta().updatedAt();
        String cause = "volume %s %s"
                .formatted(volume.name(), causeFormat.formatted(volume.home().hostname()));
        Problem problem =
                toProblem(new Condition(Kind.VOLUMES, "", severity(), observation.toWallClock(stamp), cause, remedy));
        return Optional.of(action.map(problem::withActions).orElse(problem));
    }

    /// Rates how severe an unusable volume is, by the impact on the services' clients. A volume that no service
    /// mounts rates a note while the volume's node is down, and otherwise a warning.
    private Severity severity() {
        List<Service> users = VolumeClaims.users(volume.name(), observation.view());
        if (users.isEmpty()) {
            return owner.filter(Node::isDown).isPresent() ? Severity.NOTE : Severity.WARNING;
        }
        boolean isReplicated = volume.condition().state() != Volume.State.MISSING
                && users.stream().allMatch(user -> Outages.hasReadyTask(user, observation.view()));
        return isReplicated ? Severity.WARNING : Severity.CRITICAL;
    }

    /// Warns about a move or restore of the volume that has stalled or recently failed.
    private Optional<Problem> findTransferProblem() {
        String name = volume.name();
        if (volume.transfer().isPresent()) {
            return volume.transfer()
                    .filter(transfer -> !transfer.progress().isDone()
                            && observation.hasLasted(volume.meta().updatedAt(), STALL_TIMEOUT))
                    .map(transfer -> warning(
                                    "transfer",
                                    volume.meta().updatedAt(),
                                    "%s, and has made no progress in %s"
                                            .formatted(
                                                    VolumeWaits.describeTransfer(volume, observation.view()),
                                                    transfer.phase().name().toLowerCase(Locale.ROOT)),
                                    "wait, or end it with `panal volume cancel %s`".formatted(name))
                            .withActions(RemedyAction.CANCEL_TRANSFER));
        }
        return volume.transfers()
                .last()
                .filter(last -> last.isFailed() && !observation.hasLasted(last.at(), FAILED_TRANSFER_RETENTION))
                .map(last -> warning(
                        "transfer",
                        last.at(),
                        "the last move or restore of volume %s failed: %s".formatted(name, last.error()),
                        "remove that cause, and repeat it"));
    }

    /// Warns if the volume's last backup has failed, or the next backup is overdue.
    private Optional<Problem> findBackupProblem() {
        Optional<Volume.Outcome> failed = volume.backups().last().filter(last -> !last.isGood());
        Optional<Instant> overdue = volume.backups()
                .settledUntil()
                .flatMap(_ -> findOverdueSince(VolumeSettings.backupDueAt(volume), false));
        if (failed.isEmpty() && overdue.isEmpty()) {
            return Optional.empty();
        }
        String name = volume.name();
        String good = volume.backups()
                .lastGood()
                .map(last -> "the last good one is from " + displayTime(last.at()))
                .orElse("there is no good one");
        String again = "run `panal volume backup %s`".formatted(name);
        return failed.map(last -> warning(
                        "backup",
                        last.at(),
                        "the last backup of volume %s failed, and %s: %s".formatted(name, good, last.error()),
                        "remove that cause, and " + again))
                .or(() -> overdue.map(due ->
                        warning("backup", due, "the backup of volume %s is overdue: %s".formatted(name, good), again)))
                .map(problem -> problem.withActions(RemedyAction.BACK_UP_VOLUME));
    }

    /// Returns the time since which a backup or verification is overdue, if at all. A hung run counts as overdue
    /// from its start.
    ///
    /// @param isCheck whether to examine verifications instead of backups
    private Optional<Instant> findOverdueSince(Optional<Instant> dueAt, boolean isCheck) {
        Optional<Instant> startedAt = volume.backups()
                .current()
                .filter(run -> run.check().isPresent() == isCheck)
                .map(run -> observation.toWallClock(run.startedAt()));
        return dueAt.filter(observation::isOverdue).or(() -> startedAt.filter(observation::isOverdue));
    }

    /// Returns a warning if the last successful backup is suspiciously small or has a warning, which prevents the
    /// deletion of older snapshots.
    private Optional<Problem> findRetentionProblem(Volume.Outcome good) {
        String backup = "the last backup of volume " + volume.name();
        Optional<Volume.Size> small = good.size().filter(Volume.Size::isSuspiciouslySmall);
        if (small.isEmpty()) {
            String cause = backup + " is saved, but " + good.warning();
            return good.warning().isEmpty()
                    ? Optional.empty()
                    : Optional.of(warning("retention", good.at(), cause, "remove that cause, and make a new backup")
                            .withActions(RemedyAction.BACK_UP_VOLUME));
        }
        String cause = "%s has %d bytes".formatted(backup, small.get().bytes());
        String remedy = "check that its service keeps its data where the volume is mounted";
        if (small.get().formerBytes() > 0) {
            cause += " instead of %d, so all older ones stay"
                    .formatted(small.get().formerBytes());
            remedy +=
                    "; `panal volume snapshots %1$s` lists them. If the size is right and they may go, run `panal volume backup --accept-size %1$s`"
                            .formatted(volume.name());
        }
        return Optional.of(warning("size", good.at(), cause, remedy));
    }

    /// Warns if the scheduled test restore of the volume's backup is overdue.
    private Optional<Problem> findOverdueVerification() {
        Optional<Cron> schedule = VolumeSettings.of(volume).verification();
        return volume.backups()
                .checks()
                .flatMap(Volume.Checks::settledUntil)
                .flatMap(until -> findOverdueSince(schedule.flatMap(cron -> cron.next(until)), true))
                .map(due -> warning(
                                "check",
                                due,
                                "the check of the backup of volume %s is overdue".formatted(volume.name()),
                                "run `panal volume verify %s`".formatted(volume.name()))
                        .withActions(RemedyAction.VERIFY_VOLUME));
    }

    /// Warns if the last test restore of the volume's backup has failed.
    private Optional<Problem> findFailedVerification() {
        return volume.backups()
                .checks()
                .flatMap(Volume.Checks::last)
                .filter(Volume.Outcome::isFailed)
                .map(last -> warning(
                                "check",
                                last.at(),
                                "the backup of volume %s has failed its check: %s"
                                        .formatted(volume.name(), last.error()),
                                "remove that cause, or make a new backup if the data is at fault, and run `panal volume verify %s`"
                                        .formatted(volume.name()))
                        .withActions(RemedyAction.BACK_UP_VOLUME, RemedyAction.VERIFY_VOLUME));
    }

    /// Creates a warning about the volume.
    ///
    /// @param stamp the time at which the problem began
    private Problem warning(String subject, Instant stamp, String cause, String remedy) {
        return toProblem(Condition.warning(Kind.VOLUMES, cause, remedy)
                .withSubject(subject)
                .withSince(observation.toWallClock(stamp)));
    }

    private Problem toProblem(Condition condition) {
        return Problem.of(new Problem.Subject("volume", volume.id().value(), volume.name()), condition);
    }

    /// Converts a timestamp of the cluster state to wall clock time in whole seconds, for messages.
    private Instant displayTime(Instant stamp) {
        return observation.toWallClock(stamp).truncatedTo(ChronoUnit.SECONDS);
    }
}
