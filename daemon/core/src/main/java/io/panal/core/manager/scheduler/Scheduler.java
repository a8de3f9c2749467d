package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Rebalance;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus.Reason;
import io.panal.api.model.VolumeUse;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.core.volume.LocalData;
import io.panal.core.volume.PremadeVolumes;
import io.panal.core.volume.UnclaimedVolumes;
import io.panal.core.volume.VolumeClaims;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Assigns each pending task to a node, or records why no node is suitable.
///
/// Each turn needs a new instance. The nodes' loads are part of the cluster state ([io.panal.core.store.Loads]),
/// and each assignment updates the loads.
public final class Scheduler {
    /// The current turn, which collects the task assignments.
    private final Turn turn;

    /// Schedules the tasks that must run on the node of a local volume.
    private final PinnedTasks pinned;

    private Scheduler(Turn turn, UnclaimedVolumes unclaimed) {
        this.turn = turn;
        this.pinned = new PinnedTasks(turn, unclaimed);
    }

    /// Assigns pending tasks to nodes, until the Raft batch of this turn is full.
    ///
    /// @param held the tasks that must not be scheduled yet
    public static void reconcile(Turn turn, NavigableSet<Id<Task>> held, UnclaimedVolumes unclaimed) {
        NavigableMap<Id<Revision>, List<Task>> waiting = new TreeMap<>();
        for (Task task : turn.pendingTasks()) {
            if (!turn.tryWorkOn(task.serviceId())) {
                continue;
            }
            if (task.status().state() == TaskState.PENDING && !held.contains(task.id()) && turn.hasRoomFor(task)) {
                waiting.computeIfAbsent(task.origin().revision(), _ -> new ArrayList<>())
                        .add(task);
            }
        }
        if (!waiting.isEmpty()) {
            new Scheduler(turn, unclaimed).schedule(waiting);
        }
    }

    /// Returns true if an unschedulable task would get a node now, or would fail for different reasons.
    public static boolean wouldRetryDiffer(Task task, View view) {
        NavigableMap<NodeRejection, Integer> counts = countRejections(
                PlacementRequirements.forScheduling(view.revisionOf(task), view),
                view.nodes().all(),
                view);
        return counts.values().stream().mapToInt(Integer::intValue).sum()
                        < view.nodes().size()
                || !NodeRejection.summarize(counts).equals(task.status().err());
    }

    /// Returns true if at least one of the nodes can accept a task of the revision.
    public static boolean fitsOn(Collection<Node> nodes, Revision revision, View view) {
        PlacementRequirements need = PlacementRequirements.forScheduling(revision, view);
        return nodes.stream()
                .anyMatch(node -> Candidate.of(node, need, view).refusal(need).isEmpty());
    }

    /// Assigns the pending tasks of each revision. Tasks whose node is fixed by global mode, a volume or a
    /// rebalance come first, and the rest are spread.
    private void schedule(NavigableMap<Id<Revision>, List<Task>> waiting) {
        for (var group : waiting.entrySet()) {
            turn.setSuspect(
                    new Turn.Suspect.OfService(group.getValue().getFirst().serviceId()));
            PlacementRequirements need =
                    PlacementRequirements.forScheduling(turn.view().revisions().require(group.getKey()), turn.view());
            group.getValue().stream()
                    .filter(task -> task.nodeId().isPresent())
                    .forEach(task -> assignToFixedNode(task, task.nodeId(), need));
            List<Task> withoutNode = group.getValue().stream()
                    .filter(task -> task.nodeId().isEmpty())
                    .toList();
            List<Task> free = placeRebalancedTasks(placeTasksWithVolumes(withoutNode, need), need);
            if (!free.isEmpty() && !(free.size() == 1 && tryPlaceOnPrePulledNode(free.getFirst(), need))) {
                place(free, need, (_, _) -> {});
            }
        }
    }

    /// Places a service's only task on the node that has pre-pulled the image, because the service would be down
    /// during another pull. Returns false if no such node is suitable.
    private boolean tryPlaceOnPrePulledNode(Task task, PlacementRequirements need) {
        if (findHomeNode(task, need).isPresent()) {
            return false;
        }
        View view = turn.view();
        Optional<Node> node = PredecessorPlacement.findPrePullingPredecessor(task, need, view)
                .filter(predecessor -> PredecessorPlacement.fitsAfter(predecessor, need, view))
                .flatMap(Task::nodeId)
                .flatMap(view.nodes()::find)
                .filter(found -> !found.isImpaired())
                .filter(found ->
                        new NodeSuitability(view, need).hostObstacle(found).isEmpty());
        node.ifPresent(found -> assignToFixedNode(task, Optional.of(found.id()), need));
        return node.isPresent();
    }

    /// Places the tasks whose volumes determine the node, and returns the remaining tasks.
    private List<Task> placeTasksWithVolumes(List<Task> tasks, PlacementRequirements need) {
        if (need.revision().spec().mounts().isEmpty()) {
            return tasks;
        }
        View view = turn.view();
        List<Task> free = new ArrayList<>();
        List<Task> unbound = new ArrayList<>();
        for (Task task : tasks) {
            List<String> names = pinned.bindingVolumeNames(task, view);
            Optional<LocalData> data = LocalData.of(task, view);
            Optional<Id<Node>> preferred =
                    data.map(found -> found.node().id()).or(() -> findNodeWithVolumes(task, need, view));
            if (names.isEmpty() && data.isPresent()) {
                placeOnDataNode(data.get(), task, need);
            } else if (names.isEmpty() && preferred.isPresent()) {
                assignToFixedNode(task, preferred, need);
            } else if (names.isEmpty()) {
                free.add(task);
            } else if (preferred.isEmpty() && pinned.isUnbound(task, names, view)) {
                unbound.add(task);
            } else if (turn.hasRoomFor(task)
                    && !pinned.place(
                            task,
                            need,
                            () -> preferred.or(() -> findHomeNode(task, need)).or(() -> findBestNode(need)))) {
                recordUnschedulable(
                        task,
                        NodeRejection.summarize(
                                countRejections(need, turn.view().nodes().all(), turn.view())));
            }
        }
        if (!unbound.isEmpty()) {
            place(unbound, need, (task, node) -> pinned.pinUnbound(task, node, view));
        }
        return free;
    }

    /// Returns the best of the nodes that have the volumes with driver options that only this task uses. Spreading
    /// sees to the volumes that all tasks of the service need.
    private Optional<Id<Node>> findNodeWithVolumes(Task task, PlacementRequirements need, View view) {
        List<VolumeUse> ofSlot = VolumeClaims.uses(task, view).stream()
                .filter(VolumeUse::isOfSlot)
                .toList();
        List<String> premade = ofSlot.isEmpty()
                ? List.of()
                : PremadeVolumes.among(ofSlot, view.services().require(task.serviceId()), view);
        Collection<Node> holders = premade.isEmpty()
                ? LocalData.findLikelyNodes(task, view)
                : view.nodesWithBackedVolume(premade.getFirst());
        if (holders.isEmpty()) {
            return Optional.empty();
        }
        var suitability = new NodeSuitability(view, need);
        Set<Id<Node>> failing = recentFailuresByNode(need.revision().id()).keySet();
        Optional<Id<Node>> home = findHomeNode(task, need);
        return holders.stream()
                .filter(node -> node.storage().volumes().keySet().containsAll(premade)
                        && (!premade.isEmpty() || !failing.contains(node.id()))
                        && suitability.hostObstacle(node).isEmpty())
                .map(node -> Candidate.of(node, need, turn.view()))
                .filter(candidate -> candidate.refusal(need).isEmpty())
                .min(Comparator.<Candidate, Boolean>comparing(candidate -> !home.equals(Optional.of(candidate.id())))
                        .thenComparing(Candidate.BEST_FIRST))
                .map(Candidate::id);
    }

    /// Assigns a task to the node whose disk holds the task's volume, or records why the task must wait.
    private void placeOnDataNode(LocalData data, Task task, PlacementRequirements need) {
        if (!turn.hasRoomFor(task)) {
            return;
        }
        if (Candidate.of(data.node(), need, turn.view()).refusal(need).isEmpty()) {
            turn.put(task.assignedTo(data.node().id(), turn.now()));
        } else {
            recordUnschedulable(task, data.unschedulableMessage());
        }
    }

    /// Returns the node that has the task's anonymous volumes, if the task should and can run there.
    private Optional<Id<Node>> findHomeNode(Task task, PlacementRequirements need) {
        return AnonymousVolumes.findHome(task, turn.view())
                .flatMap(home -> HomePlacement.findNode(
                        home, need, recentFailuresByNode(need.revision().id()).keySet(), turn.view()))
                .map(Node::id);
    }

    /// Returns the node that the spread strategy would choose for one task; empty if no node fits.
    private Optional<Id<Node>> findBestNode(PlacementRequirements need) {
        return new Spread(
                        need, turn.view(), recentFailuresByNode(need.revision().id()))
                .placeTask()
                .map(Candidate::id);
    }

    /// Returns the failure counts of the nodes on which a revision has recently failed too often, or is expected
    /// to fail again.
    private NavigableMap<Id<Node>, Integer> recentFailuresByNode(Id<Revision> revision) {
        Instant recent = turn.now().minus(turn.limits().failureWindow());
        NavigableMap<Id<Node>, Integer> failures = new TreeMap<>();
        for (Task task : turn.view().failuresOf(revision)) {
            if (turn.adjustForClockJumps(task.status().timestamp()).isAfter(recent)) {
                // A node that lacks the source of a bind mount would reject the next task too.
                int weight = isRejectedWithBind(task) ? turn.limits().failuresTolerated() : 1;
                task.nodeId().ifPresent(node -> failures.merge(node, weight, Integer::sum));
            }
        }

        for (Node manager : turn.view().managers()) {
            if (isSilentSinceLeaseEnded(manager, revision)) {
                failures.merge(manager.id(), turn.limits().failuresTolerated(), Integer::sum);
            }
        }
        failures.values().removeIf(count -> count < turn.limits().failuresTolerated());
        return failures;
    }

    /// Returns whether a manager has lost a task of the revision to its fence, and is still away. A new leader
    /// waits for a manager longer than a lease lasts, and a task on that node would cost another whole lease.
    private boolean isSilentSinceLeaseEnded(Node manager, Id<Revision> revision) {
        return !manager.isDown()
                && !turn.isReachable(manager.id())
                && turn.view().tasksOn(manager.id()).stream()
                        .anyMatch(task -> task.origin().revision().equals(revision)
                                && task.status().hasReason(Reason.LEASE_ENDED));
    }

    /// Returns true if a node has rejected a task with a bind mount, which suggests a missing host path.
    private boolean isRejectedWithBind(Task task) {
        return task.status().state() == TaskState.REJECTED
                && turn.view().revisionOf(task).spec().mounts().stream()
                        .anyMatch(mount -> mount.type().equals("bind"));
    }

    /// Assigns a task whose node is predetermined, as in a global service, or records why that node has no room
    /// yet.
    private void assignToFixedNode(Task task, Optional<Id<Node>> nodeId, PlacementRequirements need) {
        Optional<Candidate> assigned =
                nodeId.flatMap(at -> turn.view().nodes().find(at)).map(node -> Candidate.of(node, need, turn.view()));
        if (assigned.isEmpty() || !turn.hasRoomFor(task)) {
            return;
        }
        Optional<NodeRejection> refusal = assigned.get().refusal(need);
        if (refusal.isEmpty()) {
            turn.put(task.assignedTo(assigned.get().id(), turn.now()));
        } else {
            NavigableMap<NodeRejection, Integer> counts = new TreeMap<>();
            counts.put(refusal.get(), 1);
            recordUnschedulable(task, NodeRejection.summarize(counts));
        }
    }

    /// Assigns tasks to the nodes that a running rebalance has planned, if these nodes still have room.
    ///
    /// @return the remaining tasks
    private List<Task> placeRebalancedTasks(List<Task> tasks, PlacementRequirements need) {
        Optional<Rebalance> rebalance =
                turn.view().services().find(need.service()).flatMap(Service::rebalanceUnderWay);
        if (rebalance.isEmpty()) {
            return tasks;
        }
        List<Task> others = new ArrayList<>();
        for (Task task : tasks) {
            Optional<Node> planned = RebalancePlanner.findPlannedNode(task, rebalance.get(), turn.view())
                    .filter(node ->
                            Candidate.of(node, need, turn.view()).refusal(need).isEmpty());
            if (planned.isPresent() && turn.hasRoomFor(task)) {
                turn.put(task.assignedTo(planned.get().id(), turn.now()));
            } else {
                others.add(task);
            }
        }
        return others;
    }

    /// Returns a task to the node with its anonymous volumes, and spreads the other tasks.
    private void place(List<Task> tasks, PlacementRequirements need, BiConsumer<Task, Id<Node>> onPlaced) {
        if (AnonymousVolumes.findHome(need.service(), turn.view()).isEmpty()) {
            spread(tasks, need, onPlaced);
            return;
        }
        List<Task> others = new ArrayList<>();
        for (Task task : tasks) {
            Optional<Id<Node>> home = findHomeNode(task, need);
            if (home.isEmpty()) {
                others.add(task);
            } else if (turn.hasRoomFor(task)) {
                turn.put(task.assignedTo(home.get(), turn.now()));
                onPlaced.accept(task, home.get());
            }
        }
        spread(others, need, onPlaced);
    }

    /// Assigns tasks by the spread strategy, and records the reason for each task that fits on no node.
    private void spread(List<Task> tasks, PlacementRequirements need, BiConsumer<Task, Id<Node>> onPlaced) {
        Spread spread = new Spread(
                need, turn.view(), recentFailuresByNode(need.revision().id()));
        Optional<String> reason = Optional.empty();
        for (Task task : tasks) {
            if (!turn.hasRoomFor(task)) {
                continue;
            }
            Optional<Candidate> taken = reason.isEmpty() ? spread.placeTask() : Optional.empty();
            if (taken.isPresent()) {
                turn.put(task.assignedTo(taken.get().id(), turn.now()));
                onPlaced.accept(task, taken.get().id());
            } else {
                reason = reason.or(() -> Optional.of(NodeRejection.summarize(
                        countRejections(need, turn.view().nodes().all(), turn.view()))));
                recordUnschedulable(task, reason.get());
            }
        }
    }

    /// Counts the nodes that cannot accept a task, by reason.
    private static NavigableMap<NodeRejection, Integer> countRejections(
            PlacementRequirements need, Collection<Node> nodes, View view) {
        NavigableMap<NodeRejection, Integer> counts = new TreeMap<>();
        for (Node node : nodes) {
            Candidate.of(node, need, view).refusal(need).ifPresent(refusal -> counts.merge(refusal, 1, Integer::sum));
        }
        return counts;
    }

    /// Writes to a pending task's status why no node is suitable, if the message has changed.
    private void recordUnschedulable(Task task, String reason) {
        if (!task.status().err().equals(reason)) {
            turn.put(task.withWaitReason(Reason.NO_SUITABLE_NODE, reason, turn.now()));
        }
    }
}
