package io.panal.core.manager.scheduler;

import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.VolumeHome;
import io.panal.api.reason.VolumeCheckText;
import io.panal.api.request.Constraint;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/// Returns a task to the node that has its anonymous volumes. Unlike a pinned volume, these never keep a service
/// waiting for a node that is lost, drained or excluded.
public final class HomePlacement {
    /// The interval at which a waiting task is checked again.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// How long a new leader waits for a node with data. After a power failure, servers differ by about this much
    /// in boot time.
    private static final Duration BOOT_GRACE = Duration.ofMinutes(1);

    private HomePlacement() {}

    /// Returns the node with the task's anonymous volumes, if that node can take the task now. A node that is
    /// likely to fail the task is chosen only for the sake of data.
    ///
    /// @param failing the nodes on which the task's revision has failed too often
    static Optional<Node> findNode(VolumeHome home, PlacementRequirements need, Set<Id<Node>> failing, View view) {
        return view.nodes()
                .find(home.holder().node())
                .filter(node -> Candidate.of(node, need, view).refusal(need).isEmpty())
                .filter(node -> home.hasData()
                        || !(node.isImpaired()
                                || failing.contains(node.id())
                                || new NodeSuitability(view, need)
                                        .hostObstacle(node)
                                        .isPresent()));
    }

    /// Returns the pending tasks that wait for the node with their data, because that node will soon take them.
    ///
    /// @param askAgain the callback that schedules a service's next reconciliation
    public static List<Id<Task>> findHeldTasks(Turn turn, BiConsumer<Id<Service>, Instant> askAgain) {
        View view = turn.view();
        if (view.table(Kind.VOLUME_HOME).size() == 0) {
            return List.of();
        }
        List<Id<Task>> held = new ArrayList<>();
        for (Task task : turn.pendingTasks()) {
            if (!turn.tryWorkOn(task.serviceId()) || task.status().state() != TaskState.PENDING) {
                continue;
            }
            Optional<VolumeHome> home = AnonymousVolumes.findHome(task, view).filter(VolumeHome::hasData);
            Optional<Node> node =
                    home.flatMap(known -> view.nodes().find(known.holder().node()));
            // A pinned volume decides alone where its task runs.
            if (node.isEmpty() || !VolumeClaims.of(task, view).isEmpty()) {
                continue;
            }
            PlacementRequirements need = PlacementRequirements.forScheduling(view.revisionOf(task), view);
            boolean isReturning = isReturning(node.get(), need, turn);
            if (isReturning || awaitsPredecessor(task, node.get(), need, view)) {
                held.add(task.id());
                askAgain.accept(task.serviceId(), turn.now().plus(POLL_INTERVAL));
            }
            if (isReturning) {
                recordWait(task, home.orElseThrow(), node.get(), turn);
            }
        }
        return held;
    }

    /// Returns whether a node would take the task, but is restarting, or has not yet reached a new leader.
    private static boolean isReturning(Node node, PlacementRequirements need, Turn turn) {
        boolean mayBeBooting = turn.activeSince().plus(BOOT_GRACE).isAfter(turn.now());
        return node.status().state() != Node.State.READY
                && (node.isInPlannedStop() || !node.isDown() || mayBeBooting)
                && node.spec().availability() == Node.Availability.ACTIVE
                && Constraint.allMatch(need.constraints(), node);
    }

    /// Returns whether a node has room for the task only once a stopping task of the slot has ended.
    private static boolean awaitsPredecessor(Task task, Node node, PlacementRequirements need, View view) {
        return Candidate.of(node, need, view).refusal(need).isPresent()
                && view.tasksIn(task.serviceId(), task.origin().slot(), "").stream()
                        .anyMatch(old -> !old.isDesired()
                                && !old.isReleased()
                                && old.nodeId().equals(Optional.of(node.id()))
                                && PredecessorPlacement.fitsAfter(old, need, view));
    }

    /// Writes to a task's status which node it waits for, unless the status says so already.
    private static void recordWait(Task task, VolumeHome home, Node node, Turn turn) {
        String path = home.volumes().stream()
                .filter(AnonymousVolume::hasData)
                .findFirst()
                .orElseThrow()
                .path();
        String reason = VolumeCheckText.ANONYMOUS_VOLUME_AWAITS_NODE.format(path, node.hostname());
        if (!task.status().err().equals(reason) && turn.hasRoomFor(task)) {
            turn.put(task.withWaitReason(TaskStatus.Reason.VOLUME_UNAVAILABLE, reason, turn.now()));
        }
    }
}
