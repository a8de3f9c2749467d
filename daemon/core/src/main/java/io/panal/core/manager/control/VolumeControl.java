package io.panal.core.manager.control;

import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Secret;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.VolumeCommandText;
import io.panal.core.access.Deployer;
import io.panal.core.access.Stacks;
import io.panal.core.access.VolumeRights;
import io.panal.core.manager.scheduler.Filters;
import io.panal.core.manager.scheduler.VolumeDestinations;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.BackupRuns;
import io.panal.core.manager.volumes.Failovers;
import io.panal.core.manager.volumes.Transfers;
import io.panal.core.manager.volumes.TrialServices;
import io.panal.core.store.View;
import io.panal.core.volume.AffectedVolumes;
import io.panal.core.volume.AwaitedNodes;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.UncarriedVolumes;
import io.panal.core.volume.UnclaimedVolumes;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.VolumeWaits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Validates and applies the requests for pinned volumes, such as move, backup, restore, failover and removal.
final class VolumeControl {
    private VolumeControl() {}

    /// Validates a user's request for a node-pinned volume, and starts the requested move, backup, restore,
    /// failover or removal.
    static Response apply(Command.ChangeVolume command, Turn turn, UnclaimedVolumes unclaimed) {
        Optional<Volume> found = turn.view().volumeNamed(command.name());
        if (found.isEmpty()
                && !(command.request() instanceof VolumeRequest.Restore
                        || command.request() instanceof VolumeRequest.Copy
                        || command.request() instanceof VolumeRequest.Carried
                        || command.request() instanceof VolumeRequest.Adopt)) {
            return new Response.Missing(VolumeCommandText.VOLUME_IS_NOT_PINNED.format(command.name()));
        }
        Volume volume = findOrCreate(command.name(), turn);
        return switch (command.request()) {
            case VolumeRequest.Move move -> move(volume, move, turn);
            case VolumeRequest.Restore restore -> restore(volume, restore, turn);
            case VolumeRequest.BackUp backup -> backUp(volume, backup, turn);
            case VolumeRequest.Adopt adopt -> adopt(volume, adopt, turn);
            case VolumeRequest.Copy copy -> copy(volume, copy, turn);
            case VolumeRequest.Verify verify -> verifyBackup(volume, verify, turn);
            case VolumeRequest.TakeOver failover -> requestFailover(volume, failover, turn);
            case VolumeRequest.Cancel _ -> cancel(volume, turn);
            case VolumeRequest.Forget(long epoch) -> forget(volume, epoch, turn);
            case VolumeRequest.Carried(Id<Node> node, boolean isBack) ->
                UncarriedVolumes.isInPanalOn(volume.name(), node, unclaimed, turn.view()) != isBack
                        ? startedResponse(volume.name())
                        : new Response.Conflict(VolumeCommandText.VOLUME_NOT_REPORTED.format(volume.name()));
            case VolumeRequest.Remove _ -> remove(volume, turn);
        };
    }

    /// Returns an error message if the request would affect a volume or service that the deployer may not change;
    /// empty if the request is permitted.
    static Optional<String> authorizeAffectedVolumes(String name, VolumeRequest request, Deployer deployer) {
        View view = deployer.view();
        var rights = new VolumeRights(deployer);
        return view.volumeNamed(name).flatMap(volume -> switch (request) {
            case VolumeRequest.Move _ -> rights.refusal(volume, AffectedVolumes.ofMove(VolumeClaims.group(name, view)));
            case VolumeRequest.TakeOver _ -> rights.refusal(volume, AffectedVolumes.ofFailover(volume, view));
            case VolumeRequest.BackUp _ -> rights.refusal(volume, AffectedVolumes.ofBackup(volume, view));
            case VolumeRequest.Cancel _ -> rights.refusal(volume, AffectedVolumes.ofCancel(volume, view));
            case VolumeRequest.Remove _ -> rights.refusal(volume, new AffectedVolumes(List.of(name)));
            case VolumeRequest.Verify verify ->
                rights.refusal(volume, AffectedVolumes.ofCheck(volume, view))
                        .or(() -> rights.refusalToStart(TrialServices.choose(volume, verify.command(), view)
                                .all()));
            case VolumeRequest.Restore _,
                    VolumeRequest.Adopt _,
                    VolumeRequest.Copy _,
                    VolumeRequest.Forget _,
                    VolumeRequest.Carried _ -> Optional.of(AccessText.ADMINISTRATORS_ONLY.format());
        });
    }

    /// Returns the stored volume with this name, or a new volume record that is not yet stored.
    private static Volume findOrCreate(String name, Turn turn) {
        return turn.view()
                .volumeNamed(name)
                .orElseGet(() -> Volume.create(turn.newId(), name, findLabels(name, turn.view())));
    }

    /// Returns the labels for a volume that a restore creates.
    ///
    /// If only an earlier spec of a stack mounts the volume, the volume gets that stack's label. Without the
    /// label, a deployer's task could not mount the volume after a rollback.
    private static Map<String, String> findLabels(String name, View view) {
        if (!view.mounts().usersOf(name).isEmpty()) {
            return VolumeClaims.labels(name, view);
        }
        List<String> stacks = Stream.concat(
                        view.services().all().stream()
                                .flatMap(service -> service.previousSpec().stream())
                                .map(ServiceSpec::taskTemplate),
                        view.revisions().all().stream().map(Revision::spec))
                .flatMap(spec -> spec.mounts().stream())
                .filter(mount -> mount.source().equals(name))
                .map(mount -> Stacks.of(mount.volumeLabels()))
                .distinct()
                .toList();
        boolean isOfOneStack = stacks.size() == 1 && name.startsWith(stacks.getFirst() + "_");
        return isOfOneStack ? Map.of(Deployment.STACK, stacks.getFirst()) : Map.of();
    }

    /// Returns true if an earlier attempt of the same command has already started the operation with this ID.
    private static boolean isAlreadyStarted(Volume volume, String id) {
        return Stream.of(
                        volume.transfer().map(Volume.Transfer::id),
                        volume.transfers().last().map(Volume.Outcome::id),
                        volume.backups().current().map(Volume.Run::id),
                        volume.backups().last().map(Volume.Outcome::id),
                        volume.backups().checks().flatMap(Volume.Checks::last).map(Volume.Outcome::id))
                .anyMatch(Optional.of(id)::equals);
    }

    /// Returns a successful response with the ID of the started transfer or backup.
    private static Response startedResponse(String id) {
        return new Response.Done(id, 0, List.of());
    }

    /// Starts moving a volume, and the volumes that must stay on the same node, to the target node. Returns a
    /// conflict if the move is not possible.
    private static Response move(Volume volume, VolumeRequest.Move move, Turn turn) {
        View view = turn.view();
        Optional<Node> target = view.nodes().find(move.target());
        if (isAlreadyStarted(volume, move.id())) {
            return startedResponse(move.id());
        }
        if (target.isEmpty()) {
            return Responses.notFound("node", move.target());
        }
        VolumeClaims.Group group = VolumeClaims.group(volume.name(), view);
        List<Volume> moving = Transfers.volumesToMove(group, move.target(), view);
        Optional<String> reason = Stream.concat(Stream.of(volume), moving.stream())
                .flatMap(candidate -> Transfers.obstacle(candidate, view).stream())
                .findFirst()
                .or(() -> volume.isOwnedBy(move.target())
                        ? Optional.of(ControlText.VOLUME_ALREADY_THERE.format(
                                volume.name(), target.get().hostname()))
                        : VolumeDestinations.validateTarget(group, target.get(), view))
                .or(() ->
                        move.leavesBinds() ? Optional.empty() : Transfers.checkWritableBindMounts(group, volume, view));
        if (reason.isPresent()) {
            return new Response.Conflict(reason.get());
        }
        Transfers.begin(moving, Volume.Transfer.start(move.id(), move.target(), Optional.empty()), turn);
        return startedResponse(move.id());
    }

    /// Starts restoring all volumes in the request from backups. If the restore of any volume is rejected, cancels
    /// the restores of all these volumes.
    private static Response restore(Volume volume, VolumeRequest.Restore restore, Turn turn) {
        if (restore.others().isEmpty()) {
            return restore(volume, restore, List.of(), turn);
        }
        List<VolumeRequest.Restore> parts =
                Stream.concat(Stream.of(restore), restore.others().stream()).toList();
        List<String> together =
                parts.stream().flatMap(VolumeRequest.Restore::sources).toList();
        for (VolumeRequest.Restore part : parts) {
            Response response = restore(findOrCreate(part.source(), turn), part, together, turn);
            if (!(response instanceof Response.Done)) {
                parts.forEach(
                        begun -> Transfers.abort(Volume.Outcome.ofCancellation(begun.id(), turn.now(), ""), turn));
                return response;
            }
        }
        return startedResponse(restore.id());
    }

    /// Starts restoring one volume, and the volumes that were backed up at the same moment.
    ///
    /// @param together the names of all backups that must be restored together
    private static Response restore(Volume volume, VolumeRequest.Restore restore, List<String> together, Turn turn) {
        View view = turn.view();
        Volume saved = view.volumeNamed(restore.source()).orElse(volume);
        Optional<Secret> secret = BackupRuns.findRepository(restore.repository(), saved, view);
        if (secret.isEmpty()) {
            return new Response.Refused(BackupRuns.missingRepositoryMessage(restore.repository(), saved, "--from"));
        }
        Map<String, Volume.RestoreSource> sources = new TreeMap<>();
        restore.companions()
                .forEach((name, snapshot) -> sources.put(
                        name,
                        new Volume.RestoreSource(
                                BackupRuns.findRepository(restore.repository(), findOrCreate(name, turn), view)
                                        .or(() -> secret)
                                        .map(Secret::id),
                                name,
                                snapshot,
                                false,
                                together)));
        sources.put(
                volume.name(),
                new Volume.RestoreSource(
                        secret.map(Secret::id), restore.source(), restore.snapshot(), restore.isAlone(), together));
        return startReplacement(volume, new Replacement(restore.id(), restore.target(), sources), turn);
    }

    /// Starts replacing the volume's data with a local copy that a node has.
    private static Response adopt(Volume volume, VolumeRequest.Adopt adopt, Turn turn) {
        if (volume.isOwnedBy(adopt.node())
                && volume.name().equals(adopt.copies().get(volume.name()))) {
            if (isAlreadyStarted(volume, adopt.id())) {
                return startedResponse(adopt.id());
            }
            if (!AwaitedNodes.of(volume, turn.view()).isEmpty()) {
                return acceptOwner(adopt, turn);
            }
            return new Response.Conflict(
                    "that copy is volume %1$s already: name another one of `panal volume copies %1$s`"
                            .formatted(volume.name()));
        }
        Map<String, Volume.RestoreSource> sources = new TreeMap<>();
        adopt.copies()
                .forEach((name, copy) ->
                        sources.put(name, new Volume.RestoreSource(Optional.empty(), copy, "", true, List.of())));
        return startReplacement(volume, new Replacement(adopt.id(), Optional.of(adopt.node()), sources), turn);
    }

    /// Starts to fill a volume that has no data yet from another volume.
    private static Response copy(Volume volume, VolumeRequest.Copy copy, Turn turn) {
        View view = turn.view();
        if (isAlreadyStarted(volume, copy.id())) {
            return startedResponse(copy.id());
        }
        Optional<Volume> source =
                view.volumeNamed(copy.source()).filter(found -> found.owner().isPresent());
        if (source.isEmpty()) {
            return new Response.Missing("volume %s not found".formatted(copy.source()));
        }
        if (!VolumeUse.isValidName(volume.name()) || volume.name().length() > VolumeChecks.NAME_CHARACTERS_MAX) {
            return new Response.Refused("a volume's name has 2 to 200 of [a-zA-Z0-9_.-]");
        }
        Optional<String> obstacle = volume.nodes().isEmpty()
                ? VolumeWaits.explainUnreachable(source.get(), view)
                        .or(() -> Transfers.explainNotReady(source.get()))
                        .or(() -> source.get().transfer().map(_ -> VolumeWaits.describeTransfer(source.get(), view)))
                : Optional.of(VolumeCommandText.VOLUME_NAME_TAKEN.format(volume.name()));
        if (obstacle.isPresent()) {
            return new Response.Conflict(obstacle.get());
        }
        var from =
                new Volume.RestoreSource(Optional.empty(), copy.source(), Volume.RestoreSource.IN_USE, true, List.of());
        turn.put(volume.withLabels(Map.of(Deployment.STACK, copy.stack()))
                .withTransfer(
                        Volume.Transfer.start(copy.id(), source.get().owner().orElseThrow(), Optional.of(from))));
        return startedResponse(copy.id());
    }

    /// Ends the volumes' wait for nodes that may have newer files, because the user accepts those of the owner.
    private static Response acceptOwner(VolumeRequest.Adopt adopt, Turn turn) {
        var done = new Volume.Outcome(adopt.id(), turn.now(), "", adopt.node().value());
        List<Volume> accepted = adopt.copies().keySet().stream()
                .flatMap(name -> turn.view().volumeNamed(name).stream())
                .filter(volume ->
                        volume.isOwnedBy(adopt.node()) && volume.transfer().isEmpty())
                .toList();
        accepted.forEach(volume -> turn.put(volume.markOwnerAccepted().withTransferEnded(done)));
        return startedResponse(adopt.id());
    }

    /// A request to replace the data of volumes with backups or local copies.
    ///
    /// @param sources the backup for each volume name; all these volumes change in one Raft log entry
    private record Replacement(String id, Optional<Id<Node>> target, Map<String, Volume.RestoreSource> sources) {}

    /// Starts replacing the data of volumes, for a restore or adopt request. Validates the request, chooses the
    /// target node, and starts a transfer for each volume.
    private static Response startReplacement(Volume volume, Replacement replacement, Turn turn) {
        View view = turn.view();
        if (isAlreadyStarted(volume, replacement.id())) {
            return startedResponse(replacement.id());
        }
        for (var entry : replacement.sources().entrySet()) {
            String name = entry.getKey();
            if (!VolumeUse.isValidName(name)
                    || !VolumeUse.isValidName(entry.getValue().volume())
                    || name.length() > VolumeChecks.NAME_CHARACTERS_MAX) {
                return new Response.Refused(VolumeCommandText.INVALID_NEW_VOLUME_NAME.format(name));
            }
            Optional<Volume> busy = view.volumeNamed(name)
                    .filter(stored ->
                            stored.transfer().isPresent() || stored.condition().state() == Volume.State.REMOVING);
            if (busy.isPresent()) {
                return new Response.Conflict(
                        Transfers.obstacle(busy.get(), view).orElseThrow());
            }
        }
        VolumeClaims.Group group = VolumeClaims.group(volume.name(), view);
        Optional<Node> target = replacement.target().isPresent()
                ? replacement.target().flatMap(view.nodes()::find)
                : volume.owner()
                        .flatMap(view.nodes()::find)
                        .filter(Filters::acceptsTasks)
                        .or(() -> VolumeDestinations.forGroup(group, "", view));
        if (target.isEmpty()) {
            return new Response.Conflict(VolumeCommandText.NO_NODE_SUITS_VOLUME.format(
                    volume.name(),
                    VolumeDestinations.hostObstacleElsewhere(group, view)
                            .map(VolumeCommandText.PROVIDE_THAT_FIRST::format)
                            .orElse(VolumeCommandText.ADD_NODE_OR_CHANGE_CONSTRAINTS.format())));
        }
        // The task that is to be replaced holds the resources that its successor needs.
        boolean isHome = volume.isOwnedBy(target.get().id()) && !target.get().isDown();
        Optional<String> reason =
                isHome ? Optional.empty() : VolumeDestinations.validateTarget(group, target.get(), view);
        if (reason.isPresent()) {
            return new Response.Conflict(reason.get());
        }
        replacement
                .sources()
                .forEach((name, source) -> turn.put(findOrCreate(name, turn)
                        .withTransfer(Volume.Transfer.start(
                                replacement.id(), target.get().id(), Optional.of(source)))));
        return startedResponse(replacement.id());
    }

    /// Starts a backup of the volume at a user's request.
    private static Response backUp(Volume volume, VolumeRequest.BackUp backup, Turn turn) {
        var request =
                new BackupRuns.RunRequest(backup.id(), backup.repository(), Optional.empty(), backup.acceptsSize());
        return startBackupRun(volume, request, turn);
    }

    /// Starts a test restore of the volume's last backup, with the request's check command.
    private static Response verifyBackup(Volume volume, VolumeRequest.Verify verify, Turn turn) {
        var request = new BackupRuns.RunRequest(verify.id(), verify.repository(), Optional.of(verify.command()), false);
        return startBackupRun(volume, request, turn);
    }

    /// Starts a backup or a backup check, unless an earlier attempt has started the same run.
    private static Response startBackupRun(Volume volume, BackupRuns.RunRequest request, Turn turn) {
        if (isAlreadyStarted(volume, request.id())) {
            return startedResponse(request.id());
        }
        if (BackupRuns.findRepository(request.repository(), volume, turn.view()).isEmpty()) {
            return new Response.Refused(BackupRuns.missingRepositoryMessage(
                    request.repository(), volume, request.check().isEmpty() ? "--to" : "--from"));
        }
        return BackupRuns.begin(volume, request, turn)
                .<Response>map(Response.Conflict::new)
                .orElseGet(() -> startedResponse(request.id()));
    }

    /// Aborts the volume's running move, restore or backup. Returns a conflict if nothing is running.
    private static Response cancel(Volume volume, Turn turn) {
        if (volume.transfer().isPresent()) {
            Volume.Transfer transfer = volume.transfer().get();
            Transfers.abort(
                    Volume.Outcome.ofCancellation(
                            transfer.id(), turn.now(), transfer.target().value()),
                    turn);
        } else if (volume.backups().current().isPresent()) {
            String id = volume.backups().current().get().id();
            BackupRuns.abort(volume, Volume.Outcome.ofCancellation(id, turn.now(), ""), turn);
        } else {
            return new Response.Conflict(VolumeCommandText.NOTHING_TO_CANCEL.format(volume.name()));
        }
        return Responses.success(volume.id());
    }

    /// Validates and starts a manual failover to the volume's standby replica on another node.
    private static Response requestFailover(Volume volume, VolumeRequest.TakeOver failover, Turn turn) {
        if (isAlreadyStarted(volume, failover.id())) {
            return startedResponse(failover.id());
        }
        if (volume.home().epoch() != failover.epoch()) {
            return staleEpochResponse(volume);
        }
        Optional<String> reason = Failovers.validateManualFailover(volume, turn.view());
        if (reason.isPresent()) {
            return new Response.Conflict(reason.get());
        }
        Failovers.startManualFailover(StandbyGroup.of(volume, turn.view()).orElseThrow(), failover.id(), turn);
        return startedResponse(failover.id());
    }

    /// Returns the conflict response for a volume that has changed nodes since the user read the volume's state.
    private static Response staleEpochResponse(Volume volume) {
        return new Response.Conflict(VolumeCommandText.VOLUME_CHANGED_NODE.format(volume.name()));
    }

    /// Unpins a volume from the owner node and abandons the data, so that tasks can start on another node. Fails
    /// if a transfer is running, or if `epoch` is not the volume's current ownership epoch.
    private static Response forget(Volume volume, long epoch, Turn turn) {
        if (volume.transfer().isPresent() || volume.owner().isEmpty()) {
            return new Response.Conflict(Transfers.obstacle(volume, turn.view()).orElseThrow());
        }
        if (volume.home().epoch() != epoch) {
            return staleEpochResponse(volume);
        }
        turn.put(volume.withoutOwner());
        return Responses.success(volume.id());
    }

    /// Marks a volume for deletion by the owning node. Returns a conflict if the volume is in use or in transfer,
    /// or if the node is down.
    private static Response remove(Volume volume, Turn turn) {
        View view = turn.view();
        String users = view.servicesMounting(volume.name()).stream()
                .map(service -> service.spec().name())
                .sorted()
                .collect(Collectors.joining(", "));
        if (!users.isEmpty()) {
            return new Response.Conflict(ControlText.VOLUME_HAS_USERS.format(volume.name(), users));
        }
        Optional<Task> outdated = VolumeClaims.tasksMounting(volume, view).stream()
                .filter(Task::isDesired)
                .findFirst();
        if (outdated.isPresent()) {
            return new Response.Conflict(VolumeCommandText.VOLUME_USED_BY_OLD_TASK.format(
                    volume.name(),
                    view.services().require(outdated.get().serviceId()).spec().name()));
        }
        if (volume.transfer().isPresent()) {
            return new Response.Conflict(Transfers.obstacle(volume, view).orElseThrow());
        }
        if (volume.owner()
                        .flatMap(view.nodes()::find)
                        .filter(node -> !node.isDown())
                        .isEmpty()
                && volume.owner().isPresent()) {
            return new Response.Conflict(VolumeCommandText.FILES_CANNOT_BE_DELETED.format(
                    volume.name(), volume.home().hostname()));
        }
        if (volume.owner().isPresent()) {
            turn.put(volume.withCondition(new Volume.Condition(
                    Volume.State.REMOVING, volume.condition().sizeBytes(), "")));
        }
        return Responses.success(volume.id());
    }
}
