package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The position of one replica in a service, with the current and earlier tasks in that position. Replicated
/// services have numbered slots, global services have a slot per node, and jobs have new slots in each iteration.
///
/// @param tasks the tasks, oldest first, without tasks marked for removal; never empty
/// @param desired the tasks that should run: normally 1, 2 during a start-first update, and none if the slot is
///     finished
record Slot(Key key, List<Task> tasks, List<Task> desired) {
    /// Sorts tasks oldest first, and then by ID.
    private static final Comparator<Task> BY_AGE = Comparator.<Task, java.time.Instant>comparing(
                    task -> task.meta().createdAt())
            .thenComparing(Task::id);

    /// Identifies a slot within a service.
    ///
    /// @param number the slot number; [Task.Origin#GLOBAL] for a global service
    /// @param node the node ID; empty for a replicated service
    /// @param iteration the iteration of a job; 0 for other services
    record Key(int number, String node, long iteration) implements Comparable<Key> {
        /// Returns the key of the replica slot to which a task belongs.
        static Key of(Task task) {
            return task.isGlobal()
                    ? new Key(
                            Task.Origin.GLOBAL,
                            task.nodeId().map(Id<Node>::value).orElse(""),
                            task.origin().jobIteration())
                    : new Key(task.origin().slot(), "", task.origin().jobIteration());
        }

        /// Returns true if the slot belongs to a global service, and so is identified by a node.
        boolean isGlobal() {
            return number == Task.Origin.GLOBAL;
        }

        /// Returns the key of a numbered slot of a replicated service that is not a job.
        static Key of(int number) {
            return new Key(number, "", 0);
        }

        /// Returns the key of a global service's slot on this node.
        static Key on(Node node) {
            return on(node, 0);
        }

        /// Returns the key of a global job's slot on this node, for one run of the job.
        static Key on(Node node, long iteration) {
            return new Key(Task.Origin.GLOBAL, node.id().value(), iteration);
        }

        @Override
        public int compareTo(Key other) {
            int order = Long.compare(iteration, other.iteration);
            order = order != 0 ? order : Integer.compare(number, other.number);
            return order != 0 ? order : node.compareTo(other.node);
        }
    }

    /// Creates a slot from the slot's tasks. Sorts `tasks` in place, oldest first.
    private static Slot of(Key key, List<Task> tasks) {
        if (tasks.size() == 1) {
            return new Slot(key, tasks, tasks.getFirst().isDesired() ? tasks : List.of());
        }
        tasks.sort(BY_AGE);
        return new Slot(key, tasks, tasks.stream().filter(Task::isDesired).toList());
    }

    /// Groups tasks into slots, leaving out the tasks that are marked for removal.
    static NavigableMap<Key, Slot> of(Collection<Task> tasks) {
        NavigableMap<Key, List<Task>> grouped = new TreeMap<>();
        for (Task task : tasks) {
            if (task.desiredState().compareTo(TaskState.REMOVE) < 0) {
                grouped.computeIfAbsent(Key.of(task), _ -> new ArrayList<>()).add(task);
            }
        }
        NavigableMap<Key, Slot> slots = new TreeMap<>();
        for (var entry : grouped.entrySet()) {
            slots.put(entry.getKey(), of(entry.getKey(), entry.getValue()));
        }
        return slots;
    }

    /// Returns the slot's most recently created task, even if that task has ended.
    Task newest() {
        return tasks.getLast();
    }

    /// Returns true if a task of the slot both should run and has the state `RUNNING`.
    boolean isRunning() {
        return tasks.stream().anyMatch(task -> task.isDesired() && task.status().state() == TaskState.RUNNING);
    }

    /// Returns the node of the slot's oldest desired task; empty if there is no such task or no assigned node.
    Optional<Id<Node>> nodeId() {
        return desired.stream().findFirst().flatMap(Task::nodeId);
    }
}
