package io.panal.core.manager.volumes;

import io.panal.core.access.Stacks;
import io.panal.core.manager.scheduler.Constraint;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import io.panal.core.model.Service;
import io.panal.core.model.TaskState;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
import io.panal.core.schedule.Cron;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.AffectedVolumes;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Starts backups and their checks, and ends those that the owner cannot finish.
///
/// One that falls due while the volume moves or its node is down is made up for, once. A scheduled backup that has
/// failed is tried again.
public final class BackupRuns {
    /// As for jobs: if the clock is set back by more than this, it was wrong, and the new time counts.
    private static final Duration CLOCK_CORRECTION = Duration.ofHours(3);

    private static final Duration RETRY_DELAY_MIN = Duration.ofSeconds(20);
    private static final Duration RETRY_DELAY_MAX = Duration.ofHours(1);

    private BackupRuns() {}

    /// @param repository the secret's name; if empty, that in each volume's labels
    /// @param check empty for a backup; else its command, or an empty text for that in the labels
    public record RunRequest(String id, String repository, Optional<String> check, boolean acceptsSize) {}

    /// @param secretName the secret's name; if empty, that in the volume's labels
    public static Optional<Secret> findRepository(String secretName, Volume volume, View view) {
        return view.repositoryNamed(secretName.isEmpty() ? VolumeSettings.of(volume).repository() : secretName, volume.labels());
    }

    /// Why [#findRepository] has found none.
    public static String missingRepositoryMessage(String secretName, Volume volume, String option) {
        String name = secretName.isEmpty() ? VolumeSettings.of(volume).repository() : secretName;
        return name.isEmpty()
                ? "volume %s names no repository: give its secret with %s, or in the label %s"
                        .formatted(volume.name(), option, Label.BACKUP_TO)
                : missingRepositoryMessage(name);
    }

    public static String missingRepositoryMessage(String secret) {
        return "secret %1$s, the repository for backups, does not exist, or is a deployer's: create it with `docker secret create %1$s FILE`"
                .formatted(secret);
    }

    /// Begins one run for a volume and for those that are saved together with it.
    ///
    /// @return why nothing has begun
    public static Optional<String> begin(Volume volume, RunRequest request, Turn turn) {
        return begin(volume, volumesInRun(volume, request, turn.view()), request, turn);
    }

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
                    (request.repository().isEmpty() ? markScheduleHandled(member, request, turn) : member.backups()).withRun(run)));
        }
        return Optional.empty();
    }

    /// Whether a node may get a service that its check needs. Constraints keep secrets and data from some workers.
    public static boolean mayRunPartnerOn(Id<Node> node, Service partner, View view) {
        return partner.spec().settings().value(Label.BACKUP_CHECK_ANYWHERE)
                || view.nodes()
                        .find(node)
                        .filter(found -> found.actsAsManager()
                                || Constraint.allMatch(
                                        Constraint.of(partner.spec().taskTemplate()), found))
                        .isPresent();
    }

    private static List<Volume> volumesInRun(Volume volume, RunRequest request, View view) {
        return (request.check().isEmpty() ? AffectedVolumes.ofBackup(volume, view) : AffectedVolumes.ofCheck(volume, view))
                .volumes(view);
    }

    /// Returns the volumes of a scheduled run. A deployer's schedule does not reach those of other stacks.
    private static List<Volume> volumesInScheduledRun(Volume volume, RunRequest request, View view) {
        boolean isOfDeployer = view.servicesMounting(volume.name()).stream().anyMatch(Service::isConfined);
        List<String> stacks = List.of("", Stacks.of(volume, view));
        return volumesInRun(volume, request, view).stream()
                .filter(other -> !isOfDeployer || stacks.contains(Stacks.of(other, view)))
                .toList();
    }

    /// The run also stands for one that is due for this volume.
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

    private static Optional<String> obstacle(Volume volume, View view) {
        return VolumeWaits.explainUnreachable(volume, view)
                .or(() -> Transfers.explainNotReady(volume))
                .or(() -> volume.transfer().map(_ -> VolumeWaits.describeTransfer(volume, view) + ": try again afterwards"))
                .or(() -> volume.backups()
                        .current()
                        .map(run ->
                                "a backup of volume %1$s is %2$s: wait for its end, or run `panal volume cancel %1$s`"
                                        .formatted(
                                                volume.name(), run.check().isEmpty() ? "running" : "being checked")));
    }

    private static Optional<String> validateCheck(Volume volume, View view) {
        if (volume.backups().lastGood().isEmpty()) {
            return Optional.of(
                    "volume %1$s has no backup yet: run `panal volume backup %1$s`".formatted(volume.name()));
        }
        return VolumeClaims.users(volume.name(), view).isEmpty()
                ? Optional.of("no service mounts volume %s, so nothing can read its backup: deploy the service first"
                        .formatted(volume.name()))
                : Optional.empty();
    }

    /// Ends the current run of a volume and of its companions.
    public static void abort(Volume volume, Volume.Outcome outcome, Turn turn) {
        for (Volume member : AffectedVolumes.ofRun(volume, outcome.id(), turn.view()).volumes(turn.view())) {
            turn.put(member.withBackups(member.backups().withRunEnded(outcome)));
        }
    }

    /// Follows the schedules of a volume, as the turn has it now.
    static void reconcile(Volume volume, Turn turn) {
        if (volume.backups().current().isPresent()) {
            String id = volume.backups().current().get().id();
            VolumeWaits.explainUnreachable(volume, turn.view())
                    .ifPresent(reason -> abort(volume, new Volume.Outcome(id, turn.now(), reason, ""), turn));
            return;
        }
        VolumeSettings settings = VolumeSettings.of(volume);
        boolean isUsed = !turn.view().mounts().usersOf(volume.name()).isEmpty();
        Volume.Backups current = volume.backups();
        Volume.Backups next = current.withSettledUntil(
                        normalizeHandledUntil(isUsed ? settings.schedule() : Optional.empty(), current.settledUntil(), turn))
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

    /// A dump waits for its task, for example after a restore.
    private static boolean hasRunningTask(Volume volume, View view) {
        return VolumeClaims.tasksMounting(volume, view).stream()
                .anyMatch(task -> task.status().state() == TaskState.RUNNING);
    }

    private static void startScheduledRun(Volume volume, Optional<String> check, Turn turn) {
        var request = new RunRequest(turn.newId().value(), "", check, false);
        if (findRepository("", volume, turn.view()).isPresent()) {
            Optional<String> _ = begin(volume, volumesInScheduledRun(volume, request, turn.view()), request, turn);
        } else {
            var failure = new Volume.Outcome(request.id(), turn.now(), missingRepositoryMessage("", volume, "--to"), "");
            Volume.Backups settled = markScheduleHandled(volume, request, turn);
            turn.put(volume.withBackups(check.isEmpty() ? settled.withRunEnded(failure) : settled.withCheckEnded(failure)));
        }
    }

    private static Optional<Instant> normalizeHandledUntil(Optional<Cron> schedule, Optional<Instant> handledUntil, Turn turn) {
        return schedule.map(
                _ -> handledUntil.filter(until -> !until.isAfter(turn.wallTime().plus(CLOCK_CORRECTION)))
                        .orElse(turn.wallTime()));
    }

    private static boolean isDue(Optional<Cron> schedule, Optional<Instant> handledUntil, Turn turn) {
        return schedule.flatMap(cron -> handledUntil.flatMap(cron::next))
                .filter(time -> !time.isAfter(turn.wallTime()))
                .isPresent();
    }

    /// Each pause is as long as the time since the scheduled attempt, so they double.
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
