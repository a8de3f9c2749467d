package io.panal.core.manager.control;

import io.panal.core.manager.scheduler.Destinations;
import io.panal.core.manager.scheduler.Filters;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.BackupRuns;
import io.panal.core.manager.volumes.Transfers;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeUse;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.VolumeSettings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Commands for pinned volumes.
final class VolumeControl {
    private VolumeControl() {}

    static Answer apply(Command.ChangeVolume command, Turn turn) {
        Optional<Volume> found = turn.view().volumeNamed(command.name());
        if (found.isEmpty() && !(command.request() instanceof VolumeRequest.Restore)) {
            return new Answer.Missing(
                    "volume %s not found: `panal volume ls` lists the pinned volumes".formatted(command.name()));
        }
        Volume volume = found.orElseGet(
                () -> Volume.named(turn.newId(), command.name(), VolumeClaims.labels(command.name(), turn.view())));
        return switch (command.request()) {
            case VolumeRequest.Move move -> move(volume, move, turn);
            case VolumeRequest.Restore restore -> restore(volume, restore, turn);
            case VolumeRequest.BackUp backup -> backUp(volume, backup, turn);
            case VolumeRequest.Cancel _ -> cancel(volume, turn);
            case VolumeRequest.Forget(long epoch) -> forget(volume, epoch, turn);
            case VolumeRequest.Remove _ -> remove(volume, turn);
        };
    }

    /// Whether an earlier attempt of the same command has begun this work.
    private static boolean knows(Volume volume, String id) {
        return Stream.of(
                        volume.transfer().map(Volume.Transfer::id),
                        volume.transfers().last().map(Volume.Outcome::id),
                        volume.backups().current().map(Volume.Run::id),
                        volume.backups().last().map(Volume.Outcome::id))
                .anyMatch(Optional.of(id)::equals);
    }

    private static Answer begun(String id) {
        return new Answer.Done(id, 0, List.of());
    }

    private static Answer move(Volume volume, VolumeRequest.Move move, Turn turn) {
        View view = turn.view();
        Optional<Node> target = view.nodes().find(move.target());
        if (knows(volume, move.id())) {
            return begun(move.id());
        }
        if (target.isEmpty()) {
            return Answers.missing("node", move.target());
        }
        VolumeClaims.Group group = VolumeClaims.group(volume.name(), view);
        List<Volume> moving = Transfers.away(group, move.target(), view);
        Optional<String> why = Stream.concat(Stream.of(volume), moving.stream())
                .flatMap(each -> Transfers.obstacle(each, view).stream())
                .findFirst()
                .or(() -> volume.isOwnedBy(move.target())
                        ? Optional.of("volume %s is on %s already"
                                .formatted(volume.name(), target.get().hostname()))
                        : Destinations.refusal(group, target.get(), view));
        if (why.isPresent()) {
            return new Answer.Conflict(why.get());
        }
        Transfers.begin(moving, Volume.Transfer.begun(move.id(), move.target(), Optional.empty()), turn);
        return begun(move.id());
    }

    private static Answer restore(Volume volume, VolumeRequest.Restore restore, Turn turn) {
        View view = turn.view();
        if (knows(volume, restore.id())) {
            return begun(restore.id());
        }
        if (!VolumeUse.isName(volume.name()) || volume.name().length() > VolumeChecks.NAME_CHARACTERS_MAX) {
            return new Answer.Refused(
                    "\"%s\" is no name for a volume: use 2 to 200 of [a-zA-Z0-9_.-]".formatted(volume.name()));
        }
        Volume saved = view.volumeNamed(restore.source()).orElse(volume);
        Optional<Secret> secret = repository(restore.repository(), saved, view);
        if (secret.isEmpty()) {
            return noRepository(restore.repository(), saved, "--from");
        }
        if (volume.transfer().isPresent() || volume.condition().state() == Volume.State.REMOVING) {
            return new Answer.Conflict(Transfers.obstacle(volume, view).orElseThrow());
        }
        VolumeClaims.Group group = VolumeClaims.group(volume.name(), view);
        Optional<Node> target = restore.target().isPresent()
                ? restore.target().flatMap(view.nodes()::find)
                : volume.owner()
                        .flatMap(view.nodes()::find)
                        .filter(Filters::takesTasks)
                        .or(() -> Destinations.forGroup(group, "", view));
        if (target.isEmpty()) {
            return new Answer.Conflict(
                    "no node suits the services of volume %s: add a node, or change their constraints"
                            .formatted(volume.name()));
        }
        // The task that is to be replaced holds the resources that its successor needs.
        boolean isHome = volume.isOwnedBy(target.get().id()) && !target.get().isDown();
        Optional<String> why = isHome ? Optional.empty() : Destinations.refusal(group, target.get(), view);
        if (why.isPresent()) {
            return new Answer.Conflict(why.get());
        }
        var backup = new Volume.Backup(secret.get().id(), restore.source(), restore.snapshot());
        turn.put(volume.withTransfer(
                Volume.Transfer.begun(restore.id(), target.get().id(), Optional.of(backup))));
        return begun(restore.id());
    }

    private static Answer backUp(Volume volume, VolumeRequest.BackUp backup, Turn turn) {
        if (knows(volume, backup.id())) {
            return begun(backup.id());
        }
        Optional<Secret> secret = repository(backup.repository(), volume, turn.view());
        if (secret.isEmpty()) {
            return noRepository(backup.repository(), volume, "--to");
        }
        Optional<String> why = BackupRuns.obstacle(volume, turn.view());
        if (why.isPresent()) {
            return new Answer.Conflict(why.get());
        }
        turn.put(volume.withBackups(volume.backups()
                .running(new Volume.Run(backup.id(), secret.get().id(), turn.now()))));
        return begun(backup.id());
    }

    private static String repositoryName(String asked, Volume volume) {
        return asked.isEmpty() ? VolumeSettings.of(volume).repository() : asked;
    }

    private static Optional<Secret> repository(String asked, Volume volume, View view) {
        return VolumeSettings.secret(repositoryName(asked, volume), volume.labels(), view);
    }

    private static Answer noRepository(String asked, Volume volume, String option) {
        String name = repositoryName(asked, volume);
        return new Answer.Refused(
                name.isEmpty()
                        ? "volume %s names no repository: give its secret with %s, or in the label %sto"
                                .formatted(volume.name(), option, VolumeSettings.BACKUP)
                        : BackupRuns.lacking(name));
    }

    private static Answer cancel(Volume volume, Turn turn) {
        String why = Volume.Outcome.CANCELLED;
        if (volume.transfer().isPresent()) {
            Transfers.abort(volume.transfer().get().id(), why, turn);
        } else if (volume.backups().current().isPresent()) {
            turn.put(volume.withBackups(volume.backups()
                    .ended(new Volume.Outcome(volume.backups().current().get().id(), turn.now(), why, ""))));
        } else {
            return new Answer.Conflict("no move, restore or backup of volume %s is under way".formatted(volume.name()));
        }
        return Answers.done(volume.id());
    }

    private static Answer forget(Volume volume, long epoch, Turn turn) {
        if (volume.transfer().isPresent() || volume.owner().isEmpty()) {
            return new Answer.Conflict(Transfers.obstacle(volume, turn.view()).orElseThrow());
        }
        if (volume.home().epoch() != epoch) {
            return new Answer.Conflict(
                    "volume %s has changed its node meanwhile: look at it again".formatted(volume.name()));
        }
        turn.put(volume.givenUp());
        return Answers.done(volume.id());
    }

    private static Answer remove(Volume volume, Turn turn) {
        View view = turn.view();
        String users = view.servicesMounting(volume.name()).stream()
                .map(service -> service.spec().name())
                .sorted()
                .collect(Collectors.joining(", "));
        if (!users.isEmpty()) {
            return new Answer.Conflict(
                    "volume %s is in use by %s: remove the services first".formatted(volume.name(), users));
        }
        if (volume.transfer().isPresent()) {
            return new Answer.Conflict(Transfers.obstacle(volume, view).orElseThrow());
        }
        if (volume.owner()
                        .flatMap(view.nodes()::find)
                        .filter(node -> !node.isDown())
                        .isEmpty()
                && volume.owner().isPresent()) {
            return new Answer.Conflict(
                    "volume %1$s is on %2$s, which is down or removed, so its files cannot be deleted: wait for the node, or use `panal volume forget %1$s`"
                            .formatted(volume.name(), volume.home().hostname()));
        }
        if (volume.owner().isPresent()) {
            turn.put(volume.withCondition(new Volume.Condition(
                    Volume.State.REMOVING, volume.condition().sizeBytes(), "")));
        }
        return Answers.done(volume.id());
    }
}
