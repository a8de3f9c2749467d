package io.panal.core.whatif;

import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Label;
import io.panal.api.model.Problem.Subject;
import io.panal.api.model.Service;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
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
            return Optional.of(consequence(
                    Kind.VOLUME_WAITS,
                    Severity.NOTE,
                    "it stays on the node; the other members of its service have their own"));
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
            return consequence(
                    Kind.STANDBY_LOST,
                    Severity.NOTE,
                    "its standby is on this node, so it has none to take over until a new one is whole");
        }
        return consequence(
                        Kind.STANDBY_LOST,
                        Severity.CRITICAL,
                        "%s cannot serve it, and its only standby is on this node"
                                .formatted(volume.home().hostname()))
                .withRemedy("first bring that node back, or run `panal volume takeover %s`".formatted(volume.name()));
    }

    /// Creates a predicted effect with this volume as the affected object.
    private Consequence consequence(Kind kind, Severity severity, String effect) {
        return new Consequence(kind, severity, new Subject("volume", volume.id().value(), volume.name()), effect);
    }

    /// Creates the prediction that the volume stays unavailable after the node's failure or drain.
    ///
    /// The severity is critical if a service that uses the volume stops, a note if no service uses the volume, and
    /// otherwise a warning.
    private Consequence describeUnavailableVolume(String effect) {
        List<Service> users = VolumeClaims.users(volume.name(), scenario.before());
        Severity ifUsed = users.stream().anyMatch(scenario::losesAllTasks) ? Severity.CRITICAL : Severity.WARNING;
        return consequence(
                Kind.VOLUME_WAITS,
                users.isEmpty() ? Severity.NOTE : ifUsed,
                effect + (users.isEmpty() ? "; no service needs it" : ""));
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
                            "it moves to %s with all its data%s"
                                    .formatted(target.get(), newOwner.isEmpty() ? ", when its task may stop" : ""))
                    .withDestinations(List.of(target.get()));
        }
        String move = "`panal volume move %s NODE`".formatted(volume.name());
        return Transfers.movesAtDrain(volume, scenario.before())
                ? describeUnavailableVolume("it stays on the node with its data, because the drain cannot move it")
                        .withRemedy(move + " moves it, or says why not")
                : describeUnavailableVolume("it stays on the node with its data")
                        .withRemedy("run %s, or give it the label `%s=drain`".formatted(move, Label.VOLUME_MOVE));
    }

    /// Describes whether a volume would fail over to the complete replica on another node, and how much data would
    /// be lost.
    ///
    /// @param newOwner the host name of the new owner, if the simulation failed over automatically
    private Consequence predictFailover(StandbyGroup group, Optional<String> newOwner) {
        Duration age = group.lastWriteAt().isPresent()
                ? group.loss(scenario.now())
                : age(group.copy().orElseThrow().at());
        String standby = "its standby on "
                + scenario.hostname(group.standby().orElseThrow().node());
        if (newOwner.isPresent()) {
            return consequence(
                            Kind.VOLUME_MOVES,
                            Severity.NOTE,
                            "%s takes over by itself, and the changes of the last %s are lost"
                                    .formatted(standby, formatAge(age)))
                    .withDestinations(List.of(newOwner.get()))
                    .withDataAge(age);
        }
        Optional<String> obstacle =
                scenario.hasQuorum() ? Failovers.obstacle(group, scenario.after()) : Optional.of("the quorum is lost");
        String command = "run `panal volume takeover %s`".formatted(volume.name());
        String effect = group.lastWriteAt().isPresent()
                ? "%s lacks %s, ".formatted(standby, Standby.describeLoss(age))
                : "%s is %s old, ".formatted(standby, formatAge(age));
        if (obstacle.isPresent()) {
            return describeUnavailableVolume(effect + "but cannot take over: " + obstacle.get())
                    .withDataAge(age)
                    .withRemedy("remove that cause; afterwards, " + command);
        }
        if (!group.isAutomatic()) {
            return describeUnavailableVolume(effect + "and waits for a command")
                    .withDataAge(age)
                    .withRemedy("afterwards, %s; with the label `%s=auto` the leader does that"
                            .formatted(command, Label.VOLUME_FAILOVER));
        }
        Optional<String> reason =
                Failovers.obstacleToAuto(group, scenario.after(), scenario.now().plus(Fences.LEASE));
        if (reason.isEmpty()) {
            return describeUnavailableVolume(effect + "and takes over by itself once a task needs it")
                    .withDataAge(age);
        }
        return describeUnavailableVolume(effect + "and does not take over by itself: " + reason.get())
                .withDataAge(age)
                .withRemedy("afterwards, " + command);
    }

    /// Describes the loss of a volume that has no complete replica on another node, so that at best a backup
    /// remains.
    private Consequence predictLossWithoutStandby() {
        VolumeSettings settings = VolumeSettings.of(volume);
        String standby = settings.standbyInterval().isPresent()
                ? explainMissingCopy()
                : "give it a standby with the label `%s=5s`".formatted(Label.VOLUME_STANDBY);
        Optional<Duration> age = volume.backups().lastGood().map(backup -> age(backup.at()));
        if (age.isEmpty()) {
            return describeUnavailableVolume("it has no copy, so its data is lost unless the node returns")
                    .withRemedy(standby + "; " + adviseBackup());
        }
        String effect = "its last backup is %s old".formatted(formatAge(age.get()));
        Optional<BackupDependency> dependency = BackupDependency.of(volume, scenario.before());
        if (dependency.isPresent()) {
            return describeUnavailableVolume(
                            effect + ", but " + dependency.get().description())
                    .withRemedy(adviseBackup() + "; " + standby);
        }
        return describeUnavailableVolume(effect)
                .withDataAge(age.get())
                .withRemedy("afterwards, run `panal volume restore %s`; %s".formatted(volume.name(), standby));
    }

    /// Returns advice on how to get a backup of the volume that survives the node's loss.
    private String adviseBackup() {
        if (BackupDependency.of(volume, scenario.before()).isPresent()) {
            return "name a repository that does not depend on this node in the label `%s`".formatted(Label.BACKUP_TO);
        }
        return VolumeSettings.of(volume).repository().isEmpty()
                ? "back it up with the label `%s`".formatted(Label.BACKUP_TO)
                : "run `panal volume backup %s`".formatted(volume.name());
    }

    /// Explains why the volume has no complete replica on another node, although replication is configured.
    private String explainMissingCopy() {
        View view = scenario.before();
        Optional<String> lack = volume.standby().isEmpty()
                ? VolumeDestinations.hostObstacleElsewhere(VolumeClaims.group(volume.name(), view), view)
                : Optional.empty();
        return lack.map("it has no standby, because %s: provide that"::formatted)
                .orElse("its standby has no whole copy yet: see `panal volume ls`");
    }

    /// Returns the time since `stamp`, or zero for a timestamp in the future, because the leader's clock may be
    /// ahead of this manager's clock.
    private Duration age(Instant stamp) {
        return stamp.isAfter(scenario.now()) ? Duration.ZERO : Duration.between(stamp, scenario.now());
    }

    /// Formats an age in seconds below two minutes, and otherwise in words such as "3 hours".
    private static String formatAge(Duration age) {
        return age.toMinutes() < 2
                ? age.toSeconds() + " s"
                : Durations.human(age.toSeconds()).toLowerCase(Locale.ROOT);
    }
}
