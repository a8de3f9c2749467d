package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskStatus.Reason;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.VolumeCheckText;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import io.panal.core.volume.UncarriedVolumes;
import io.panal.core.volume.UnclaimedVolumes;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.VolumeWaits;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Schedules tasks with named local volumes: assigns each task to the node that owns the volumes, and pins new
/// volumes to the chosen node.
final class PinnedTasks {
    /// The current turn, which collects the state changes.
    private final Turn turn;
    /// The nodes' reports about existing local volumes that the swarm has not assigned to a node.
    private final UnclaimedVolumes unclaimed;

    PinnedTasks(Turn turn, UnclaimedVolumes unclaimed) {
        this.turn = turn;
        this.unclaimed = unclaimed;
    }

    /// Returns the names of the volumes that determine a task's node; empty if the task may run anywhere.
    List<String> bindingVolumeNames(Task task, View view) {
        Set<String> names = new LinkedHashSet<>();
        for (VolumeUse use : VolumeClaims.pinningUses(task, view)) {
            if (!names.contains(use.name())
                    && (!unclaimed.isShared(use.name(), view)
                            || view.volumeNamed(use.name()).isPresent())) {
                names.add(use.name());
            }
        }
        return List.copyOf(names);
    }

    /// Returns true if the task's volumes are new and used only by the task's slot, so that the task can be
    /// scheduled like a task without volumes.
    boolean isUnbound(Task task, List<String> names, View view) {
        // The index lists only the first slot for a volume that all replicas share.
        if (VolumeClaims.pinningUses(task, view).stream()
                .anyMatch(use -> !use.isOfSlot() && VolumeUse.allowsManyWriters(use.labels()))) {
            return false;
        }
        for (String name : names) {
            if (view.volumeNamed(name).isPresent()
                    || unclaimed.isKnown(name)
                    || !unclaimed.nodesWithDockerCopy(name, view).isEmpty()
                    || !isOnlyUser(task, view.mounts().usersOf(name))) {
                return false;
            }
        }
        return view.services()
                        .require(task.serviceId())
                        .revision()
                        .equals(task.origin().revision())
                && view.tasksIn(task.serviceId(), task.origin().slot(), "").size() == 1;
    }

    /// Returns whether a volume is mounted only by this task's replica (slot).
    ///
    /// @param users the services and slots that mount the volume
    private static boolean isOnlyUser(Task task, List<Mounts.User> users) {
        return users.size() == 1
                && users.getFirst().service().equals(task.serviceId())
                && users.getFirst().slots().equals(List.of(task.origin().slot()));
    }

    /// Records the chosen node as the owner of a task's new, unshared volumes (see [#isUnbound]). Reads `view`
    /// instead of the pending changes, to avoid reindexing after each change.
    void pinUnbound(Task task, Id<Node> node, View view) {
        for (String name : bindingVolumeNames(task, view)) {
            turn.put(Volume.create(turn.newId(), name, VolumeClaims.labels(name, view))
                    .pinnedTo(view.nodes().require(node)));
        }
    }

    /// Assigns a task to the node of the task's volumes, pinning new volumes first, or records why the task must
    /// wait.
    ///
    /// @param chooseNode the fallback that chooses a node if the volumes have none
    /// @return false if no volume binds the task and no node is suitable
    boolean place(Task task, PlacementRequirements need, Supplier<Optional<Id<Node>>> chooseNode) {
        List<String> names = bindingVolumeNames(task, turn.view());
        Optional<Volume> bound =
                volumes(names).stream().filter(PinnedTasks::hasOwnerOrTransfer).findFirst();
        Optional<String> unsettled =
                checkCarriedFromDocker(task).or(() -> bound.isEmpty() ? checkAmbiguousCopies(names) : Optional.empty());
        if (unsettled.isPresent()) {
            recordWaitReason(task, unsettled.get());
            return true;
        }
        Optional<Node> node = bound.isEmpty()
                ? chooseInitialNode(names, chooseNode)
                : bound.flatMap(Volume::owner).flatMap(turn.view().nodes()::find);
        if (bound.isEmpty() && node.isEmpty()) {
            return false;
        }
        // A new volume waits for a node that is down, because the others may be restored elsewhere.
        node.filter(owner -> bound.isEmpty() || !owner.isDown()).ifPresent(owner -> pin(names, owner));
        List<Volume> volumes =
                volumes(names).stream().filter(PinnedTasks::hasOwnerOrTransfer).toList();
        Optional<String> reason = obstacle(volumes, need, turn.view());
        if (reason.isEmpty()) {
            turn.put(task.assignedTo(volumes.getFirst().owner().orElseThrow(), turn.now()));
            volumes.stream()
                    .filter(volume -> volume.standbys().lastWriteAt().isPresent())
                    .forEach(volume -> turn.put(volume.withLastWriteAt(Optional.empty())));
        } else {
            recordWaitReason(task, reason.get());
        }
        return true;
    }

    /// Writes to a pending task's status why a volume is unavailable, if the message has changed.
    private void recordWaitReason(Task task, String reason) {
        if (!task.status().err().equals(reason)) {
            turn.put(task.withWaitReason(Reason.VOLUME_UNAVAILABLE, reason, turn.now()));
        }
    }

    /// Returns an error message if a volume's data is still in Docker, and not yet handed over to Panal.
    private Optional<String> checkCarriedFromDocker(Task task) {
        View view = turn.view();
        return VolumeClaims.pinningUses(task, view).stream()
                .flatMap(use -> UncarriedVolumes.refusal(use, _ -> true, unclaimed, view).stream())
                .findFirst();
    }

    /// Returns an error message if a volume cannot be assigned to a node, because several nodes have data under
    /// the volume's name. Only a user can decide which copy to use.
    private Optional<String> checkAmbiguousCopies(List<String> names) {
        return names.stream()
                .flatMap(name -> Stream.of(unclaimed.holders(List.of(name), Volume.Content.FILLED, turn.view()))
                        .filter(nodes -> nodes.size() > 1)
                        .map(nodes -> VolumeWaits.explainAmbiguousCopies(name, nodes)))
                .findFirst();
    }

    /// Returns true if the volume's node is already decided: a node owns the volume, or a move or restore is
    /// running.
    private static boolean hasOwnerOrTransfer(Volume volume) {
        return volume.owner().isPresent() || volume.transfer().isPresent();
    }

    /// Looks up volumes by name, skipping the names that are not in the cluster state.
    private List<Volume> volumes(List<String> names) {
        return names.stream()
                .flatMap(name -> turn.view().volumeNamed(name).stream())
                .toList();
    }

    /// Returns why a task cannot start on the node of these volumes: a volume is unreachable or moving, the
    /// volumes are on different nodes, or the node is unsuitable.
    private Optional<String> obstacle(List<Volume> volumes, PlacementRequirements need, View view) {
        for (Volume volume : volumes) {
            Optional<String> lost =
                    VolumeWaits.explainUnreachable(volume, view).or(() -> VolumeWaits.explainFailedDisk(volume, view));
            if (volume.isHeld() || (lost.isPresent() && volume.transfer().isPresent())) {
                return Optional.of(VolumeWaits.describeTransfer(volume, view));
            }
            if (lost.isPresent()) {
                return lost.map(reason -> reason + hintAtOtherCopy(volume, view));
            }
        }
        Volume first = volumes.getFirst();
        Node owner = view.nodes().require(first.owner().orElseThrow());
        return volumes.stream()
                .filter(other -> !other.isOwnedBy(owner.id()))
                .findFirst()
                .map(other -> VolumeWaits.explainDifferentOwners(first, other))
                .or(() -> NodeSuitability.rejectionClause(need, owner, Candidate.of(owner, need, view), view)
                        .map(reason -> VolumeWaits.explainUnsuitableOwner(first, reason, view)));
    }

    /// Returns a message suffix that names another node with data under the same volume name, or an empty string.
    /// Such data exists when a host has left the swarm and rejoined as a new node.
    private String hintAtOtherCopy(Volume volume, View view) {
        return unclaimed.holders(List.of(volume.name()), Volume.Content.FILLED, view).stream()
                .findFirst()
                .map(node -> "; " + VolumeCheckText.TASK_THEN_USES_OTHER_COPY.format(node.hostname()))
                .orElse("");
    }

    /// Chooses the node for volumes that have no owner yet. Prefers a node with existing data of that name, or
    /// with other volumes of the same services, even if the task cannot run there. Otherwise chooses a node that
    /// suits all services that mount the volumes.
    private Optional<Node> chooseInitialNode(List<String> names, Supplier<Optional<Id<Node>>> chooseNode) {
        View view = turn.view();
        VolumeClaims.Group group = VolumeClaims.group(names.getFirst(), view);
        List<Node> filled = unclaimed.holders(names, Volume.Content.FILLED, view);
        if (!filled.isEmpty()) {
            return VolumeDestinations.chooseAmong(filled, group, "", view).or(() -> Optional.of(filled.getFirst()));
        }
        return group.volumes(view).stream()
                .flatMap(volume -> volume.owner().flatMap(view.nodes()::find).stream())
                .findFirst()
                .or(() -> VolumeDestinations.chooseAmong(
                        unclaimed.holders(names, Volume.Content.EMPTY, view), group, "", view))
                .or(() -> group.services().size() > 1 ? VolumeDestinations.forGroup(group, "", view) : Optional.empty())
                .or(() -> chooseNode.get().flatMap(view.nodes()::find));
    }

    /// Pins the unowned volumes to `node`. A volume whose data is on another node is pinned to that node instead,
    /// so that the task does not start with an empty volume.
    private void pin(List<String> names, Node node) {
        View view = turn.view();
        for (String name : names) {
            Volume volume = view.volumeNamed(name)
                    .orElseGet(() -> Volume.create(turn.newId(), name, VolumeClaims.labels(name, view)));
            if (volume.owner().isEmpty() && volume.transfer().isEmpty()) {
                List<Node> filled = unclaimed.holders(List.of(name), Volume.Content.FILLED, view);
                turn.put(volume.pinnedTo(filled.isEmpty() || filled.contains(node) ? node : filled.getFirst()));
            }
        }
    }
}
