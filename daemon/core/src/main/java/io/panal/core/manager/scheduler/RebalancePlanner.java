package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Rebalance;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.core.store.Load;
import io.panal.core.store.Reservation;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Finds the fewest moves after which the tasks are spread as the scheduler would spread new tasks.
///
/// The planner first spreads each service over the values of the placement preference labels, and over the nodes.
/// The planner then evens out the task counts of the nodes, with moves that keep each service equally well spread.
///
/// No task moves twice, and no move relies on resources that another move frees, because services move
/// independently.
public final class RebalancePlanner {
    /// Limits the task moves of one rebalance, because the moves of all services form one Raft log entry.
    private static final int MOVES_MAX = 1_000;

    /// Limits the number of services whose tasks one rebalance moves.
    private static final int SERVICES_MAX = 100;

    /// The snapshot of the cluster state before any planned move.
    private final View view;
    /// Each node's task count and reservations after the moves planned so far.
    private final Map<Id<Node>, Load> loads = new TreeMap<>();
    /// The task moves planned so far, by service.
    private final NavigableMap<Id<Service>, List<Rebalance.Move>> moves = new TreeMap<>();
    /// The number of task moves planned so far, over all services.
    private int moveCount;

    /// The planned task moves of a rebalance, by service.
    ///
    /// @param isPartial whether the plan has reached a size limit, so that more tasks may need to move
    public record Moves(NavigableMap<Id<Service>, List<Rebalance.Move>> byService, boolean isPartial) {}

    /// The distribution of one service's tasks over the nodes, after the moves planned so far.
    private final class ServiceLayout {
        /// The reservations and constraints that a target node must meet for one task.
        private final PlacementRequirements need;
        /// Checks whether a target node has the host paths, devices and ports that the service needs.
        private final NodeSuitability suitability;
        /// The labels of the service's `spread` placement preferences, in order of precedence.
        private final List<String> spreadLabels;
        /// Restricts which nodes may receive the volumes of the moving tasks.
        private final CopyNodes copyNodes;
        /// Is true if the movable tasks have node-local volumes that would have to move too. Evening out the
        /// nodes' task counts does not justify copying a volume.
        private final boolean hasVolumes;
        /// The service's tasks that may still be moved, by current node.
        private final Map<Id<Node>, Deque<Task>> movable = new TreeMap<>();

        /// The number of the service's tasks in each group of nodes, keyed by [#branchKey].
        private final Map<String, Integer> replicas = new TreeMap<>();

        ServiceLayout(Service service, List<Task> tasks) {
            need = PlacementRequirements.of(view.revisions().require(service.revision()));
            suitability = new NodeSuitability(view, need);
            List<Volume> volumes = tasks.stream()
                    .flatMap(task -> VolumeClaims.of(task, view).stream())
                    .toList();
            hasVolumes = !volumes.isEmpty();
            copyNodes = hasVolumes ? CopyNodes.of(volumes, view) : new CopyNodes(List.of());
            spreadLabels = Spread.preferenceLabels(need.revision().spec());
            tasks.forEach(task -> movable.computeIfAbsent(task.nodeId().orElseThrow(), _ -> new ArrayDeque<>())
                    .add(task));
            view.loads()
                    .shares(service.id())
                    .forEach(share -> view.nodes().find(share.node()).ifPresent(node -> add(node, share.tasks())));
        }

        /// Identifies the group of nodes, such as a zone or rack, to which a node belongs for `spread`
        /// placement preferences. Nodes share a key if their spread labels up to `level` are equal. Beyond the
        /// last label, each node has its own key.
        String branchKey(Node node, int level) {
            return level == spreadLabels.size()
                    ? node.id().value()
                    : spreadLabels.subList(0, level + 1).stream()
                            .map(label -> "\0" + Spread.labelValue(node, label))
                            .collect(Collectors.joining());
        }

        /// Counts the service's tasks in the node's placement group, such as a zone or a rack. The group has
        /// the nodes with equal label values for the `spread` preferences up to `level`.
        int replicasInBranch(Node node, int level) {
            return replicas.getOrDefault(branchKey(node, level), 0);
        }

        /// Adjusts the service's task count by `delta` for the node, and for each spread label group that
        /// contains the node.
        void add(Node node, int delta) {
            for (int level = 0; level <= spreadLabels.size(); level++) {
                replicas.merge(branchKey(node, level), delta, Integer::sum);
            }
        }

        /// Returns true if the node has a task of the service that may move and has no planned move yet.
        boolean hasMovableTask(Node node) {
            Deque<Task> tasks = movable.get(node.id());
            return tasks != null && !tasks.isEmpty();
        }

        /// Returns true if the node is healthy and suitable, and has room for another task after the moves
        /// planned so far.
        boolean canAcceptTask(Node node) {
            return !node.isImpaired()
                    && !node.isFlapping()
                    && copyNodes.allows(node)
                    && suitability.hostObstacle(node).isEmpty()
                    && new Candidate(node, load(node.id()), 0, replicasInBranch(node, spreadLabels.size()))
                            .refusal(need)
                            .isEmpty();
        }

        /// Orders nodes from least to most loaded, following the service's spread placement preferences. For
        /// each spread label from index `level` on, compares the number of replicas on the nodes that share
        /// the label's value.
        Comparator<Node> emptiestFirst(int level) {
            Comparator<Node> order = Comparator.comparingInt(node -> replicasInBranch(node, level));
            return level < spreadLabels.size()
                    ? order.thenComparing(emptiestFirst(level + 1))
                    : order.thenComparingInt(node -> load(node.id()).tasks());
        }

        /// Returns whether the service's replicas stay at least as evenly spread if a task moves between the
        /// two nodes. Checks each level of the placement preferences.
        boolean staysSpread(Node from, Node to) {
            return IntStream.rangeClosed(0, spreadLabels.size())
                    .allMatch(level -> branchKey(from, level).equals(branchKey(to, level))
                            || replicasInBranch(from, level) > replicasInBranch(to, level));
        }
    }

    private RebalancePlanner(View view) {
        this.view = view;
    }

    /// Plans the moves that spread each service and even out the nodes' task counts.
    ///
    /// @param movable the tasks that may move, by service
    public static Moves plan(NavigableMap<Id<Service>, List<Task>> movable, View view) {
        var balance = new RebalancePlanner(view);
        view.services().all().forEach(balance::includePendingMoves);
        List<Node> nodes =
                view.nodes().all().stream().filter(Filters::acceptsTasks).toList();
        List<ServiceLayout> layouts = new ArrayList<>();
        movable.forEach((id, tasks) ->
                layouts.add(balance.new ServiceLayout(view.services().require(id), tasks)));
        // A service with several tasks keeps serving while one moves, so it is asked first.
        layouts.sort(Comparator.comparingInt(
                layout -> -view.countOf(layout.need.service()).running()));
        layouts.stream()
                .filter(layout -> view.countOf(layout.need.service()).live() > 1)
                .forEach(layout -> balance.spread(layout, nodes, 0));
        balance.equalizeTaskCounts(
                layouts.stream().filter(layout -> !layout.hasVolumes).toList(), nodes);
        return new Moves(balance.moves, balance.isFull());
    }

    /// Plans only the moves that spread one service, without evening out the nodes' total task counts.
    public static List<Rebalance.Move> planSpread(Service service, List<Task> movable, View view) {
        var balance = new RebalancePlanner(view);
        balance.spread(
                balance.new ServiceLayout(service, movable),
                view.nodes().all().stream().filter(Filters::acceptsTasks).toList(),
                0);
        return balance.moves.getOrDefault(service.id(), List.of());
    }

    /// Returns the target node for a pending task whose replica is being moved by a rebalance. Only the first
    /// replacement task gets the planned node; the result is empty for retries and other tasks.
    static Optional<Node> findPlannedNode(Task task, Rebalance rebalance, View view) {
        int slot = task.origin().slot();
        Optional<Rebalance.Move> planned =
                rebalance.moves().stream().filter(move -> move.slot() == slot).findFirst();
        boolean isFirstTry = planned.isPresent()
                && view.tasksIn(task.serviceId(), slot, "").stream()
                        .noneMatch(other -> rebalance.isCreatedSinceStart(other)
                                && !other.id().equals(task.id()));
        return isFirstTry ? view.nodes().find(planned.get().to()) : Optional.empty();
    }

    /// Adjusts the node loads for the moves of the service's running rebalance that have not started yet.
    private void includePendingMoves(Service service) {
        service.rebalanceUnderWay()
                .ifPresent(rebalance -> rebalance.moves().stream()
                        .filter(move -> view.tasksIn(service.id(), move.slot(), "").stream()
                                .noneMatch(rebalance::isCreatedSinceStart))
                        .forEach(move -> applyToLoads(
                                move, Reservation.of(view.revisions().require(service.revision())))));
    }

    /// Returns whether the rebalancing plan has reached the maximum number of task moves or of affected services.
    private boolean isFull() {
        return moveCount >= MOVES_MAX || moves.size() >= SERVICES_MAX;
    }

    /// Returns a node's task count and reservations after the moves planned so far.
    private Load load(Id<Node> node) {
        return loads.computeIfAbsent(node, view.loads()::of);
    }

    /// Plans moves that even out a service's replicas over the values of the spread label at index `level`. Then
    /// recurses into each group of nodes, down to single nodes.
    private void spread(ServiceLayout layout, List<Node> nodes, int level) {
        while (!isFull()) {
            Optional<Node> from = nodes.stream().filter(layout::hasMovableTask).max(layout.emptiestFirst(level));
            Optional<Node> to = nodes.stream().filter(layout::canAcceptTask).min(layout.emptiestFirst(level));
            if (from.isEmpty()
                    || to.isEmpty()
                    || layout.replicasInBranch(from.get(), level) - layout.replicasInBranch(to.get(), level) < 2) {
                break;
            }
            move(layout, from.get(), to.get());
        }
        if (level < layout.spreadLabels.size()) {
            nodes.stream()
                    .collect(Collectors.groupingBy(
                            node -> layout.branchKey(node, level), TreeMap::new, Collectors.toList()))
                    .values()
                    .forEach(part -> spread(layout, part, level + 1));
        }
    }

    /// Plans moves from the fullest to the emptiest nodes, until no permitted move evens out the task counts
    /// further.
    private void equalizeTaskCounts(List<ServiceLayout> layouts, List<Node> nodes) {
        Comparator<Node> byTasks =
                Comparator.comparingInt(node -> load(node.id()).tasks());
        List<Node> sources = new ArrayList<>(nodes);
        List<Node> targets = new ArrayList<>(nodes);
        while (!sources.isEmpty() && !isFull()) {
            sources.sort(byTasks);
            targets.sort(byTasks);
            if (!tryMoveFrom(sources.getLast(), targets, layouts)) {
                sources.removeLast();
            }
        }
    }

    /// Plans moving one task from a node to a node with at least two tasks fewer.
    ///
    /// @param targets the candidate nodes, emptiest first
    /// @return whether a move was planned
    private boolean tryMoveFrom(Node from, List<Node> targets, List<ServiceLayout> layouts) {
        for (Node to : targets) {
            if (load(from.id()).tasks() - load(to.id()).tasks() < 2) {
                break;
            }
            for (ServiceLayout layout : layouts) {
                if (layout.hasMovableTask(from) && layout.staysSpread(from, to) && layout.canAcceptTask(to)) {
                    move(layout, from, to);
                    return true;
                }
            }
        }
        return false;
    }

    /// Adds a move of one of the service's tasks to the plan, and updates the projected counts and loads.
    private void move(ServiceLayout layout, Node from, Node to) {
        Task task = Objects.requireNonNull(layout.movable.get(from.id())).remove();
        var move = new Rebalance.Move(task.origin().slot(), task.id(), from.id(), to.id());
        layout.add(from, -1);
        layout.add(to, 1);
        applyToLoads(move, layout.need.reserved());
        moves.computeIfAbsent(task.serviceId(), _ -> new ArrayList<>()).add(move);
        moveCount++;
    }

    /// Updates both nodes' task counts for a planned move of a task. Reserves the task's resources on the target
    /// node, but does not release the resources on the source node.
    private void applyToLoads(Rebalance.Move move, Reservation reserved) {
        loads.put(move.from(), load(move.from()).adjust(reserved, 0, -1));
        loads.put(move.to(), load(move.to()).adjust(reserved, 1, 1));
    }
}
