package io.panal.core.whatif;

import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Label;
import io.panal.api.model.Problem.Subject;
import io.panal.api.model.Service;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.StandbyText;
import io.panal.api.reason.StoredSentences;
import io.panal.api.reason.VolumeForecastText;
import io.panal.api.text.Durations;
import io.panal.core.fence.Fences;
import io.panal.core.manager.scheduler.VolumeDestinations;
import io.panal.core.manager.volumes.Failovers;
import io.panal.core.manager.volumes.Transfers;
import io.panal.core.store.View;
import io.panal.core.volume.BackupDependency;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.whatif.Consequence.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Predicts how a node's failure or drain affects a node-local volume, and how old the recoverable data would be.
record VolumeConsequences(Scenario scenario, Volume volume) {
    /// Predicts the effects on each volume whose data or replica is on the failed or drained node.
    static List<Consequence> of(Scenario scenario) {
        return scenario.before().volumesOn(scenario.node().id()).stream()
                .filter(volume -> volume.condition().state() != Volume.State.REMOVING)
                .flatMap(volume -> new VolumeConsequences(scenario, volume).predict().stream())
                .toList();
    }

    /// Returns the predicted effect on the volume; empty if the lost node has neither the volume nor the volume's
    /// replica.
    private Optional<Consequence> predict() {
        Volume next = scenario.after().volumes().find(volume.id()).orElse(volume);
        if (!volume.isOwnedBy(scenario.node().id())) {
            return volume.standby()
                    .filter(standby -> standby.node().equals(scenario.node().id()))
                    .map(_ -> describeStandbyLoss());
        }
        Optional<String> newOwner =
                next.owner().filter(owner -> !volume.isOwnedBy(owner)).map(scenario::hostname);
        List<Service> users = VolumeClaims.users(volume.name(), scenario.before());
        if (newOwner.isEmpty()
                && next.transfer().isEmpty()
                && volume.standby().isEmpty()
                && !users.isEmpty()
                && users.stream().allMatch(scenario::keepsMembers)) {
            return Optional.of(
                    consequence(Kind.VOLUME_WAITS, Severity.NOTE, VolumeForecastText.MEMBER_VOLUME_STAYS.with()));
        }
        if (scenario.isDrain()) {
            return Optional.of(predictDrain(next, newOwner));
        }
        return Optional.of(StandbyGroup.of(volume, scenario.before())
                .filter(group -> group.copy().isPresent())
                .map(group -> predictFailover(group, newOwner))
                .orElseGet(this::predictLossWithoutStandby));
    }

    /// Describes the loss of the volume's standby replica, which is critical if the standby is the last available
    /// copy.
    private Consequence describeStandbyLoss() {
        boolean isLast = StandbyGroup.of(volume, scenario.before())
                .filter(group -> group.isLost(scenario.before()) && group.copy().isPresent())
                .isPresent();
        if (!isLast) {
            return consequence(Kind.STANDBY_LOST, Severity.NOTE, VolumeForecastText.STANDBY_LOST.with());
        }
        return consequence(
                        Kind.STANDBY_LOST,
                        Severity.CRITICAL,
                        VolumeForecastText.LAST_STANDBY_LOST.with(volume.home().hostname()))
                .withRemedy(VolumeForecastText.BRING_OWNER_BACK.with(volume.name()));
    }

    /// Creates a predicted effect with this volume as the affected object.
    private Consequence consequence(Kind kind, Severity severity, Reason effect) {
        return new Consequence(kind, severity, new Subject("volume", volume.id().value(), volume.name()), effect);
    }

    /// Creates the prediction that the volume stays unavailable after the node's failure or drain.
    ///
    /// The severity is critical if a service that uses the volume stops, a note if no service uses the volume, and
    /// otherwise a warning.
    private Consequence describeUnavailableVolume(Reason effect) {
        List<Service> users = VolumeClaims.users(volume.name(), scenario.before());
        Severity ifUsed = users.stream().anyMatch(scenario::losesAllTasks) ? Severity.CRITICAL : Severity.WARNING;
        return consequence(
                Kind.VOLUME_WAITS,
                users.isEmpty() ? Severity.NOTE : ifUsed,
                effect.and(users.isEmpty() ? VolumeForecastText.VOLUME_UNUSED.with() : Reason.NONE));
    }

    /// Describes whether a drain moves the volume or leaves the volume on the node.
    ///
    /// @param next the volume after the simulated drain
    /// @param newOwner the host name of the new owner, if the owner has changed
    private Consequence predictDrain(Volume next, Optional<String> newOwner) {
        Optional<String> target =
                newOwner.or(() -> next.transfer().map(transfer -> scenario.hostname(transfer.target())));
        if (target.isPresent()) {
            return consequence(
                            Kind.VOLUME_MOVES,
                            Severity.NOTE,
                            (newOwner.isEmpty()
                                            ? VolumeForecastText.VOLUME_MOVES_LATER
                                            : VolumeForecastText.VOLUME_MOVES)
                                    .with(target.get()))
                    .withDestinations(List.of(target.get()));
        }

        return Transfers.movesAtDrain(volume, scenario.before())
                ? describeUnavailableVolume(VolumeForecastText.DRAIN_CANNOT_MOVE.with())
                        .withRemedy(VolumeForecastText.MOVE_OR_LEARN_WHY.with(volume.name()))
                : describeUnavailableVolume(VolumeForecastText.VOLUME_STAYS.with())
                        .withRemedy(VolumeForecastText.MOVE_OR_LABEL.with(volume.name(), Label.VOLUME_MOVE));
    }

    /// Describes whether a volume would fail over to the complete replica on another node, and how much data would
    /// be lost.
    ///
    /// @param newOwner the host name of the new owner, if the simulation failed over automatically
    private Consequence predictFailover(StandbyGroup group, Optional<String> newOwner) {
        Duration age = group.lastWriteAt().isPresent()
                ? group.loss(scenario.now())
                : age(group.copy().orElseThrow().at());
        String standby = scenario.hostname(group.standby().orElseThrow().node());
        if (newOwner.isPresent()) {
            return consequence(
                            Kind.VOLUME_MOVES,
                            Severity.NOTE,
                            VolumeForecastText.STANDBY_TAKES_OVER.with(standby, formatAge(age)))
                    .withDestinations(List.of(newOwner.get()))
                    .withDataAge(age);
        }
        Optional<String> obstacle = scenario.hasQuorum()
                ? Failovers.obstacle(group, scenario.after())
                : Optional.of(VolumeForecastText.NO_QUORUM.format());
        Reason command = CommonText.RUN.with("panal volume takeover " + volume.name());
        Reason effect = group.lastWriteAt().isPresent()
                ? VolumeForecastText.STANDBY_LACKS.with(standby, Standby.explainLoss(age))
                : VolumeForecastText.STANDBY_AGE.with(standby, formatAge(age));
        if (obstacle.isPresent()) {
            return describeUnavailableVolume(VolumeForecastText.CANNOT_TAKE_OVER.with(effect, obstacle.get()))
                    .withDataAge(age)
                    .withRemedy(VolumeForecastText.FIX_AND_AFTERWARDS.with(command));
        }
        if (!group.isAutomatic()) {
            return describeUnavailableVolume(VolumeForecastText.AWAITS_COMMAND.with(effect))
                    .withDataAge(age)
                    .withRemedy(VolumeForecastText.AFTERWARDS_OR_AUTOMATIC.with(command, Label.VOLUME_FAILOVER));
        }
        Optional<String> reason =
                Failovers.obstacleToAuto(group, scenario.after(), scenario.now().plus(Fences.LEASE));
        if (reason.isEmpty()) {
            return describeUnavailableVolume(VolumeForecastText.TAKES_OVER_WHEN_NEEDED.with(effect))
                    .withDataAge(age);
        }
        return describeUnavailableVolume(VolumeForecastText.DOES_NOT_TAKE_OVER.with(effect, reason.get()))
                .withDataAge(age)
                .withRemedy(VolumeForecastText.AFTERWARDS.with(command));
    }

    /// Describes the loss of a volume that has no complete replica on another node, so that at best a backup
    /// remains.
    private Consequence predictLossWithoutStandby() {
        VolumeSettings settings = VolumeSettings.of(volume);
        Reason standby = settings.standbyInterval().isPresent()
                ? explainMissingCopy()
                : VolumeForecastText.GIVE_STANDBY.with(Label.VOLUME_STANDBY);
        Optional<Duration> age = volume.backups().lastGood().map(backup -> age(backup.at()));
        if (age.isEmpty()) {
            return describeUnavailableVolume(VolumeForecastText.DATA_LOST.with())
                    .withRemedy(standby.and(adviseBackup()));
        }
        Reason effect = VolumeForecastText.BACKUP_AGE.with(formatAge(age.get()));
        Optional<BackupDependency> dependency = BackupDependency.of(volume, scenario.before());
        if (dependency.isPresent()) {
            return describeUnavailableVolume(
                            StandbyText.BUT.with(effect, dependency.get().description()))
                    .withRemedy(adviseBackup().and(standby));
        }
        return describeUnavailableVolume(effect)
                .withDataAge(age.get())
                .withRemedy(VolumeForecastText.AFTERWARDS
                        .with(CommonText.RUN.with("panal volume restore " + volume.name()))
                        .and(standby));
    }

    /// Returns advice on how to get a backup of the volume that survives the node's loss.
    private Reason adviseBackup() {
        if (BackupDependency.of(volume, scenario.before()).isPresent()) {
            return VolumeForecastText.NAME_OTHER_REPOSITORY.with(Label.BACKUP_TO);
        }
        return VolumeSettings.of(volume).repository().isEmpty()
                ? VolumeForecastText.BACK_IT_UP.with(Label.BACKUP_TO)
                : CommonText.RUN.with("panal volume backup " + volume.name());
    }

    /// Explains why the volume has no complete replica on another node, although replication is configured.
    private Reason explainMissingCopy() {
        View view = scenario.before();
        Optional<String> lack = volume.standby().isEmpty()
                ? VolumeDestinations.hostObstacleElsewhere(VolumeClaims.group(volume.name(), view), view)
                : Optional.empty();
        return lack.map(VolumeForecastText.PROVIDE_FOR_STANDBY::with)
                .orElse(VolumeForecastText.STANDBY_NOT_WHOLE.with());
    }

    /// Returns the time since `stamp`, or zero for a timestamp in the future, because the leader's clock may be
    /// ahead of this manager's clock.
    private Duration age(Instant stamp) {
        return stamp.isAfter(scenario.now()) ? Duration.ZERO : Duration.between(stamp, scenario.now());
    }

    /// Formats an age in seconds below two minutes, and otherwise in words such as "3 hours".
    private static Reason formatAge(Duration age) {
        return age.toMinutes() < 2
                ? CommonText.SHORT_SECONDS.with(age.toSeconds())
                : StoredSentences.recover(Durations.human(age.toSeconds()).toLowerCase(Locale.ROOT));
    }
}
