package io.panal.core.manager.volumes;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.VolumeCommandText;
import io.panal.api.request.Constraint;
import io.panal.api.schedule.Cron;
import io.panal.core.access.Stacks;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.AffectedVolumes;
import io.panal.core.volume.BackupSecrets;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Starts volume backups and backup checks, and aborts the runs that the volume's owner node cannot finish.
///
/// A run that falls due while the volume is moving or the node is down is caught up later, once. A failed
/// scheduled backup is retried.
public final class BackupRuns {
    /// The largest backward clock jump that the backup schedule waits out. After a larger jump, the earlier time
    /// is assumed to have been wrong, and the schedule follows the new time. Scheduled jobs use the same rule.
    private static final Duration CLOCK_CORRECTION = Duration.ofHours(3);

    /// The shortest backoff before a failed scheduled backup is retried.
    private static final Duration RETRY_DELAY_MIN = Duration.ofSeconds(20);
    /// The longest backoff before a failed scheduled backup is retried.
    private static final Duration RETRY_DELAY_MAX = Duration.ofHours(1);

    private BackupRuns() {}

    /// A request to start a backup or a backup check.
    ///
    /// @param repository the name of the repository's secret; if empty, the secret in each volume's labels
    /// @param check the check command, where an empty string selects the command in the labels; absent for a
    ///     backup
    public record RunRequest(String id, String repository, Optional<String> check, boolean acceptsSize) {}

    /// Returns the secret that defines the backup repository for a volume.
    ///
    /// @param secretName the secret's name; if empty, the name in the volume's labels
    public static Optional<Secret> findRepository(String secretName, Volume volume, View view) {
        return view.repositoryNamed(
                secretName.isEmpty() ? VolumeSettings.of(volume).repository() : secretName, volume.labels());
    }

    /// Returns the error message for a volume for which [#findRepository] has found no secret.
    ///
    /// @param option the CLI flag to suggest, such as `--to`
    public static String missingRepositoryMessage(String secretName, Volume volume, String option) {
        String name = secretName.isEmpty() ? VolumeSettings.of(volume).repository() : secretName;
        return name.isEmpty()
                ? VolumeCommandText.REPOSITORY_NOT_NAMED.format(volume.name(), option, Label.BACKUP_TO)
                : missingRepositoryMessage(name);
    }

    /// Returns the error message for a backup repository's secret that does not exist or belongs to a deployer.
    public static String missingRepositoryMessage(String secret) {
        return VolumeCommandText.REPOSITORY_SECRET_MISSING.format(secret);
    }

    /// Starts one backup or check for a volume, and for the volumes that are backed up together with that volume.
    ///
    /// @return the reason why nothing was started; empty on success
    public static Optional<String> begin(Volume volume, RunRequest request, Turn turn) {
        return begin(volume, volumesInRun(volume, request, turn.view()), request, turn);
    }

    /// Starts one backup or check for all `volumes`. Returns the reason why nothing was started, or empty on
    /// success.
    private static Optional<String> begin(Volume volume, List<Volume> volumes, RunRequest request, Turn turn) {
        View view = turn.view();
        Optional<Secret> secret = findRepository(request.repository(), volume, view);
        Optional<String> reason = secret.isEmpty()
                ? Optional.of(missingRepositoryMessage(request.repository(), volume, "--to"))
                : volumes.stream()
                        .flatMap(member -> obstacle(member, view).stream())
                        .findFirst()
                        .or(() -> request.check().flatMap(_ -> validateCheck(volume, view)));
        if (reason.isPresent()) {
            return reason;
        }
        Optional<TrialServices> trial = request.check().map(command -> TrialServices.choose(volume, command, view));
        for (Volume member : volumes) {
            Optional<Volume.Check> check = trial.map(services -> services.toCheck(member));
            Id<Secret> repositoryId = findRepository(request.repository(), member, view)
                    .or(() -> secret)
                    .orElseThrow()
                    .id();
            var run = new Volume.Run(
                    request.id(),
                    repositoryId,
                    turn.now(),
                    volume.name(),
                    check,
                    request.acceptsSize(),
                    check.isEmpty() && VolumeDisruptions.hasBudget(member, view));
            turn.put(member.withBackups(
                    (request.repository().isEmpty() ? markScheduleHandled(member, request, turn) : member.backups())
                            .withRun(run)));
        }
        return Optional.empty();
    }

    /// Returns whether a node may run a supporting service for the test restore of a backup. By default a worker
    /// must meet the service's placement constraints, which may be meant to keep secrets and data off that worker.
    public static boolean mayRunPartnerOn(Id<Node> node, Service partner, View view) {
        return partner.spec().settings().value(Label.BACKUP_CHECK_ANYWHERE)
                || view.nodes()
                        .find(node)
                        .filter(found -> found.actsAsManager()
                                || Constraint.allMatch(
                                        Constraint.of(partner.spec().taskTemplate()), found))
                        .isPresent();
    }

    /// Returns the volume and the other volumes that are backed up or checked together with that volume.
    private static List<Volume> volumesInRun(Volume volume, RunRequest request, View view) {
        return (request.check().isEmpty()
                        ? AffectedVolumes.ofBackup(volume, view)
                        : AffectedVolumes.ofCheck(volume, view))
                .volumes(view);
    }

    /// Returns the volumes that a scheduled backup or check covers. A deployer's schedule excludes the volumes of
    /// other stacks.
    private static List<Volume> volumesInScheduledRun(Volume volume, RunRequest request, View view) {
        boolean isOfDeployer = view.servicesMounting(volume.name()).stream().anyMatch(Service::isConfined);
        List<String> stacks = List.of("", Stacks.of(volume, view));
        return volumesInRun(volume, request, view).stream()
                .filter(other -> !isOfDeployer || stacks.contains(Stacks.of(other, view)))
                .toList();
    }

    /// Lets a requested backup or backup check replace a scheduled one that is due. Returns the volume's backup
    /// state, with any due scheduled run marked as handled.
    private static Volume.Backups markScheduleHandled(Volume volume, RunRequest request, Turn turn) {
        Volume.Backups backups = volume.backups();
        VolumeSettings settings = VolumeSettings.of(volume);
        if (request.check().isPresent()) {
            return isDue(settings.verification(), backups.checks().flatMap(Volume.Checks::settledUntil), turn)
                    ? backups.withChecksSettledUntil(Optional.of(turn.wallTime()))
                    : backups;
        }
        return isDue(settings.schedule(), backups.settledUntil(), turn)
                ? backups.withSettledUntil(Optional.of(turn.wallTime()))
                : backups;
    }

    /// Returns why no backup or check of the volume can start now: the node is unreachable, or another operation
    /// is unfinished.
    private static Optional<String> obstacle(Volume volume, View view) {
        return VolumeWaits.explainUnreachable(volume, view)
                .or(() -> Transfers.explainNotReady(volume))
                .or(() -> volume.transfer()
                        .map(_ -> VolumeCommandText.TRY_AGAIN_AFTERWARDS.format(
                                VolumeWaits.describeTransfer(volume, view))))
                .or(() -> volume.backups()
                        .current()
                        .map(run -> (run.check().isEmpty()
                                        ? VolumeCommandText.BACKUP_IS_RUNNING
                                        : VolumeCommandText.BACKUP_IS_BEING_CHECKED)
                                .format(volume.name())));
    }

    /// Returns an error message if no test restore is possible, because the volume has no backup or no service
    /// mounts the volume.
    private static Optional<String> validateCheck(Volume volume, View view) {
        if (volume.backups().lastGood().isEmpty()) {
            return Optional.of(ControlText.NO_BACKUP_YET.format(volume.name()));
        }
        return VolumeClaims.users(volume.name(), view).isEmpty()
                ? Optional.of(ControlText.NO_SERVICE_READS_BACKUP.format(volume.name()))
                : Optional.empty();
    }

    /// Ends the running backup or check of a volume, and of the other volumes in the same run, with `outcome`.
    public static void abort(Volume volume, Volume.Outcome outcome, Turn turn) {
        for (Volume member :
                AffectedVolumes.ofRun(volume, outcome.id(), turn.view()).volumes(turn.view())) {
            turn.put(member.withBackups(member.backups().withRunEnded(outcome)));
        }
    }

    /// Starts a volume's scheduled backup, retry or check if due, and aborts a run whose node is unreachable.
    ///
    /// @param volume the volume's latest version, including uncommitted changes
    static void reconcile(Volume volume, Turn turn) {
        if (volume.backups().current().isPresent()) {
            String id = volume.backups().current().get().id();
            VolumeWaits.explainUnreachable(volume, turn.view())
                    .ifPresent(reason -> abort(volume, new Volume.Outcome(id, turn.now(), reason, ""), turn));
            return;
        }
        // The secret has no mark yet if the last backup was made before all nodes were upgraded.
        volume.backups()
                .lastGood()
                .flatMap(last -> findRepository("", volume, turn.view())
                        .filter(secret -> !secret.meta().equals(Meta.UNSTAMPED)
                                && secret.meta().createdAt().isBefore(last.at())))
                .ifPresent(secret -> markSecret(secret, turn));
        VolumeSettings settings = VolumeSettings.of(volume);
        boolean isUsed = !turn.view().mounts().usersOf(volume.name()).isEmpty();
        Volume.Backups current = volume.backups();
        Volume.Backups next = current.withSettledUntil(normalizeHandledUntil(
                        isUsed ? settings.schedule() : Optional.empty(), current.settledUntil(), turn))
                .withChecksSettledUntil(normalizeHandledUntil(
                        isUsed ? settings.verification() : Optional.empty(),
                        current.checks().flatMap(Volume.Checks::settledUntil),
                        turn));
        if (!next.equals(current)) {
            turn.put(volume.withBackups(next));
        }
        if (isDue(settings.schedule(), next.settledUntil(), turn) || isRetryDue(next, turn)) {
            if (!settings.isDump() || hasRunningTask(volume, turn.view())) {
                startScheduledRun(volume.withBackups(next), Optional.empty(), turn);
            }
        } else if (next.lastGood().isPresent()
                && isDue(settings.verification(), next.checks().flatMap(Volume.Checks::settledUntil), turn)) {
            startScheduledRun(volume.withBackups(next), Optional.of(""), turn);
        }
    }

    /// Records that a backup was made with a secret, so that the secret outlasts the volume.
    static void markSecret(Secret secret, Turn turn) {
        if (!secret.hasBackups()) {
            turn.view()
                    .secrets()
                    .find(secret.id())
                    .flatMap(current -> BackupSecrets.markIfPossible(current, turn.view()))
                    .ifPresent(turn::put);
        }
    }

    /// Returns true if a running task mounts the volume. A backup by dump must wait for such a task, for example
    /// after a restore.
    private static boolean hasRunningTask(Volume volume, View view) {
        return VolumeClaims.tasksMounting(volume, view).stream()
                .anyMatch(task -> task.status().state() == TaskState.RUNNING);
    }

    /// Starts a scheduled backup, or a backup check if `check` is present. Records a failure if the repository's
    /// secret is missing.
    private static void startScheduledRun(Volume volume, Optional<String> check, Turn turn) {
        var request = new RunRequest(turn.newId().value(), "", check, false);
        if (findRepository("", volume, turn.view()).isPresent()) {
            Optional<String> _ = begin(volume, volumesInScheduledRun(volume, request, turn.view()), request, turn);
        } else {
            var failure =
                    new Volume.Outcome(request.id(), turn.now(), missingRepositoryMessage("", volume, "--to"), "");
            Volume.Backups settled = markScheduleHandled(volume, request, turn);
            turn.put(volume.withBackups(
                    check.isEmpty() ? settled.withRunEnded(failure) : settled.withCheckEnded(failure)));
        }
    }

    /// Returns the time after which the next scheduled backup or backup check is due; empty without a schedule.
    /// Normally returns `handledUntil`. Returns the current time if the schedule is new, or if the clock was set
    /// back far behind `handledUntil`.
    private static Optional<Instant> normalizeHandledUntil(
            Optional<Cron> schedule, Optional<Instant> handledUntil, Turn turn) {
        return schedule.map(_ -> handledUntil
                .filter(until -> !until.isAfter(turn.wallTime().plus(CLOCK_CORRECTION)))
                .orElse(turn.wallTime()));
    }

    /// Returns whether a scheduled backup or backup verification is due: the first cron time after `handledUntil`
    /// has been reached.
    private static boolean isDue(Optional<Cron> schedule, Optional<Instant> handledUntil, Turn turn) {
        return schedule.flatMap(cron -> handledUntil.flatMap(cron::next))
                .filter(time -> !time.isAfter(turn.wallTime()))
                .isPresent();
    }

    /// Returns true if a failed scheduled backup should be retried now. Each delay equals the time since the
    /// scheduled attempt, which gives exponential backoff.
    private static boolean isRetryDue(Volume.Backups backups, Turn turn) {
        Optional<Volume.Outcome> failed = backups.last().filter(Volume.Outcome::isFailed);
        if (failed.isEmpty() || backups.settledUntil().isEmpty()) {
            return false;
        }
        Duration age = Duration.between(turn.adjustForClockJumps(failed.get().at()), turn.now());
        long tried = Duration.between(backups.settledUntil().get(), turn.wallTime())
                .minus(age)
                .toSeconds();
        return age.toSeconds() >= Math.clamp(tried, RETRY_DELAY_MIN.toSeconds(), RETRY_DELAY_MAX.toSeconds());
    }
}
