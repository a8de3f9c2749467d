package io.panal.core.health;

import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Finding;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.VolumeText;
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
                    VolumeText.VOLUME_NODE_REMOVED.with(
                            volume.name(), volume.home().hostname()),
                    dataLossRemedy(),
                    findDataLossAction());
        }
        if (owner.get().isDown()) {
            return unusableProblem(
                    VolumeClaims.tasksMounting(volume, observation.view()).stream()
                                    .anyMatch(task -> task.isDesired() && task.hasExtendedLease())
                            ? VolumeText.VOLUME_DAEMON_STOPPED.with(
                                    volume.name(), volume.home().hostname())
                            : VolumeText.VOLUME_NODE_DOWN.with(
                                    volume.name(), volume.home().hostname()),
                    StandbyProblems.failoverRemedy(volume, observation)
                            .map(VolumeText.START_NODE_OR::with)
                            .or(() -> BackupDependency.obstacleToRestore(volume, observation.view())
                                    .map(VolumeText.START_NODE_BECAUSE::with))
                            .orElse(VolumeText.START_NODE_OR_RECOVER.with()),
                    findFailoverAction());
        }
        Optional<String> doubt = AwaitedNodes.explain(volume, observation.view());
        if (doubt.isPresent()) {
            return unusableProblem(
                    VolumeText.VOLUME_IN_DOUBT.with(volume.name(), volume.home().hostname(), doubt.get()),
                    AwaitedNodes.remedy(volume),
                    Optional.empty());
        }
        if (VolumeWaits.findDiskFault(volume, observation.view()).isPresent()
                && (volume.standby().isPresent() || owner.get().diskFault().isPresent())) {
            return unusableProblem(
                    VolumeText.VOLUME_DISK_FAILED.with(
                            volume.name(), volume.home().hostname()),
                    VolumeText.REPAIR_DISK_OR.with(StandbyProblems.failoverRemedy(volume, observation)
                            .orElse(VolumeText.MOVE_IF_READABLE.with(volume.name()))),
                    findFailoverAction()
                            .or(() -> hasStandbyCopy() ? Optional.empty() : Optional.of(RemedyAction.MOVE_VOLUME)));
        }
        if (volume.condition().state() == Volume.State.MISSING) {
            return unusableProblem(
                    VolumeText.VOLUME_MISSING.with(volume.name(), volume.home().hostname()),
                    VolumeText.MOUNT_DISK_OR.with(dataLossRemedy()),
                    findDataLossAction());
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
        Reason remedy = isMember
                ? VolumeText.ACTIVATE_OR_MOVE.with(volume.name())
                : CommonText.RUN.with("panal volume move %s NODE".formatted(volume.name()));
        return isStuck
                ? unusableProblem(
                        VolumeText.VOLUME_NODE_DRAINED.with(
                                volume.name(), volume.home().hostname()),
                        remedy,
                        Optional.of(RemedyAction.MOVE_VOLUME))
                : Optional.empty();
    }

    /// Returns advice for a volume whose data is lost: fail over to a replica if possible, else restore or give up
    /// the data.
    private Reason dataLossRemedy() {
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
    private Reason remedyWithoutStandby() {
        Optional<String> obstacle = BackupDependency.obstacleToRestore(volume, observation.view());
        if (obstacle.isPresent()) {
            return CommonText.AND.with(obstacle.get(), VolumeText.FORGET_VOLUME.with(volume.name()));
        }
        return volume.backups()
                .lastGood()
                .map(good -> VolumeText.RESTORE_BACKUP.with(volume.name(), displayTime(good.at())))
                .orElse(VolumeText.FORGET_WITHOUT_BACKUP.with(volume.name()));
    }

    /// Builds the problem for a volume that tasks cannot use.
    private Optional<Problem> unusableProblem(Reason cause, Reason remedy, Optional<RemedyAction> action) {
        Instant stamp = owner.isPresent() && volume.condition().state() != Volume.State.MISSING
                ? owner.get().meta().updatedAt()
                : volume.meta().updatedAt();

        Problem problem =
                toProblem(new Finding(Kind.VOLUMES, "", severity(), observation.toWallClock(stamp), cause, remedy));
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
                                    VolumeText.TRANSFER_STALLED.with(
                                            VolumeWaits.describeTransfer(volume, observation.view()),
                                            transfer.phase().name().toLowerCase(Locale.ROOT)),
                                    VolumeText.WAIT_OR_CANCEL.with(name))
                            .withActions(RemedyAction.CANCEL_TRANSFER));
        }
        return volume.transfers()
                .last()
                .filter(last -> last.isFailed() && !observation.hasLasted(last.at(), FAILED_TRANSFER_RETENTION))
                .map(last -> warning(
                        "transfer",
                        last.at(),
                        VolumeText.TRANSFER_FAILED.with(name, last.error()),
                        VolumeText.FIX_AND_REPEAT.with()));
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
        Reason good = volume.backups()
                .lastGood()
                .map(last -> VolumeText.LAST_GOOD_BACKUP.with(displayTime(last.at())))
                .orElse(VolumeText.NO_GOOD_BACKUP.with());
        Reason again = CommonText.RUN.with("panal volume backup " + name);
        return failed.map(last -> warning(
                        "backup",
                        last.at(),
                        VolumeText.BACKUP_FAILED.with(name, good, last.error()),
                        VolumeText.FIX_AND.with(again)))
                .or(() -> overdue.map(due -> warning("backup", due, VolumeText.BACKUP_OVERDUE.with(name, good), again)))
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

        Optional<Volume.Size> small = good.size().filter(Volume.Size::isSuspiciouslySmall);
        if (small.isEmpty()) {
            Reason cause = VolumeText.BACKUP_SAVED_BUT.with(volume.name(), good.warning());
            return good.warning().isEmpty()
                    ? Optional.empty()
                    : Optional.of(warning("retention", good.at(), cause, VolumeText.FIX_AND_BACK_UP.with())
                            .withActions(RemedyAction.BACK_UP_VOLUME));
        }
        Reason cause = VolumeText.BACKUP_SMALL.with(volume.name(), small.get().bytes());
        Reason remedy = VolumeText.CHECK_DATA_PATH.with();
        if (small.get().formerBytes() > 0) {
            cause = VolumeText.BACKUP_SHRUNK.with(
                    volume.name(), small.get().bytes(), small.get().formerBytes());
            remedy = remedy.and(VolumeText.ACCEPT_SIZE.with(volume.name()));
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
                                VolumeText.VERIFICATION_OVERDUE.with(volume.name()),
                                CommonText.RUN.with("panal volume verify " + volume.name()))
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
                                VolumeText.VERIFICATION_FAILED.with(volume.name(), last.error()),
                                VolumeText.FIX_AND_VERIFY.with(volume.name()))
                        .withActions(RemedyAction.BACK_UP_VOLUME, RemedyAction.VERIFY_VOLUME));
    }

    /// Creates a warning about the volume.
    ///
    /// @param stamp the time at which the problem began
    private Problem warning(String subject, Instant stamp, Reason cause, Reason remedy) {
        return toProblem(Finding.warning(Kind.VOLUMES, cause, remedy)
                .withSubject(subject)
                .withSince(observation.toWallClock(stamp)));
    }

    private Problem toProblem(Finding condition) {
        return Problem.of(new Problem.Subject("volume", volume.id().value(), volume.name()), condition);
    }

    /// Converts a timestamp of the cluster state to wall clock time in whole seconds, for messages.
    private Instant displayTime(Instant stamp) {
        return observation.toWallClock(stamp).truncatedTo(ChronoUnit.SECONDS);
    }
}
