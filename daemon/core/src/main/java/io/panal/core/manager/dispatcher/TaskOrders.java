package io.panal.core.manager.dispatcher;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.Difference;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Caches the task assignments that the leader sends to one node. Recomputes only the tasks that have changed, and
/// the tasks that are draining connections before a stop.
final class TaskOrders {
    /// Sorts assignments by task ID, for binary search.
    private static final Comparator<Assignment> BY_TASK = Comparator.comparing(Assignment::task);

    /// The node whose task assignments are cached.
    private final Id<Node> node;
    /// The tasks whose assignments the next [#update] must recompute.
    private final NavigableSet<Id<Task>> staleTasks = new TreeSet<>();
    /// The tasks that should stop, but keep running until other tasks receive the new connections.
    private final NavigableSet<Id<Task>> drainingTasks = new TreeSet<>();

    /// The network attachments of the tasks that have networks and have not ended.
    private final NavigableMap<Id<Task>, List<Task.Attachment>> attachmentsByTask = new TreeMap<>();

    /// The networks of the node's tasks that have not ended.
    private final NavigableSet<Id<Network>> networks = new TreeSet<>();
    /// The node's cached task assignments, sorted by task ID.
    private List<Assignment> assignments = List.of();
    /// The earliest time at which a task that is draining connections must stop; empty if there is no such task.
    private Optional<Instant> nextStop = Optional.empty();
    /// Is true if the cached assignments can be updated incrementally; false forces a full recomputation.
    private boolean isCacheValid;

    TaskOrders(Id<Node> node) {
        this.node = node;
    }

    /// Invalidates the cached assignments of these tasks. Called when a task is deleted, or when the task,
    /// service, revision or node changes.
    void invalidate(Collection<Id<Task>> tasks) {
        if (isCacheValid) {
            staleTasks.addAll(tasks);
        }
    }

    /// Marks all of the node's tasks for recomputation.
    void invalidateAll() {
        isCacheValid = false;
    }

    /// Recomputes the assignments of the invalidated and the draining tasks.
    ///
    /// @param stopTime the function that returns until when a draining task keeps running
    void update(Orders.SharedInputs common, Instant now, Function<Task, Instant> stopTime) {
        View view = common.view();
        if (isCacheValid && staleTasks.isEmpty() && drainingTasks.isEmpty()) {
            return;
        }
        List<Task> present = new ArrayList<>();
        List<Id<Task>> gone = new ArrayList<>();
        if (isCacheValid) {
            staleTasks.addAll(drainingTasks);
            for (Id<Task> id : staleTasks) {
                attachmentsByTask.remove(id);
                view.tasks()
                        .find(id)
                        .filter(TaskOrders::belongsInOrders)
                        .ifPresentOrElse(present::add, () -> gone.add(id));
            }
        } else {
            assignments = List.of();
            attachmentsByTask.clear();
            present.addAll(view.tasksOn(node).stream()
                    .filter(TaskOrders::belongsInOrders)
                    .toList());
        }
        isCacheValid = true;
        staleTasks.clear();
        drainingTasks.clear();
        nextStop = Optional.empty();
        List<Assignment> put = new ArrayList<>();
        for (Task task : present) {
            if (!task.isEnded() && !task.networksAttachments().isEmpty()) {
                attachmentsByTask.put(task.id(), task.networksAttachments());
            }
            boolean stays = needsDraining(task, view) && trackDraining(task, stopTime.apply(task), now);
            Optional<Assignment> next =
                    Orders.assignment(task, stays ? TaskState.RUNNING : Orders.desiredStateForNode(task), common);
            // If an order cannot be computed, the previous order stays, so the task keeps running.
            next.filter(order -> !contains(order)).ifPresent(put::add);
            if (next.isEmpty() && !task.isDesired()) {
                gone.add(task.id());
            }
        }
        networks.clear();
        attachmentsByTask.values().forEach(all -> all.forEach(attachment -> networks.add(attachment.network())));
        if (!put.isEmpty() || !gone.isEmpty()) {
            assignments = List.copyOf(new Difference<>(put, gone).applyTo(assignments, Assignment::task));
        }
    }

    /// Returns true if an equal assignment is already cached. Most task changes are the node's own reports, which
    /// leave the assignment unchanged.
    private boolean contains(Assignment order) {
        int at = Collections.binarySearch(assignments, order, BY_TASK);
        return at >= 0 && assignments.get(at).equals(order);
    }

    /// Returns true if the task must be sent to the task's node: the task is assigned and not orphaned.
    private static boolean belongsInOrders(Task task) {
        return task.isAssigned() && task.status().state() != TaskState.ORPHANED;
    }

    /// Returns whether a task needs connection draining before being stopped, so that the service's other tasks
    /// can take over new connections.
    private static boolean needsDraining(Task task, View view) {
        return !task.isDesired()
                && task.status().state() == TaskState.RUNNING
                && task.networksAttachments().stream()
                        .anyMatch(attachment -> !attachment.addresses().isEmpty())
                && view.services().find(task.serviceId()).isPresent()
                && !isAloneAndMoving(task, view);
    }

    /// Returns true if the task is the service's only task, and is being stopped for a volume move. No successor
    /// can start before the move, so draining would only lengthen the downtime.
    private static boolean isAloneAndMoving(Task task, View view) {
        return VolumeClaims.of(task, view).stream().anyMatch(Volume::isHeld)
                && VolumeClaims.pinningUses(task, view).stream().noneMatch(VolumeUse::isOfSlot);
    }

    /// Schedules the stop of a task that may drain connections until `end`.
    ///
    /// @return whether the task keeps running for now
    private boolean trackDraining(Task task, Instant end, Instant now) {
        drainingTasks.add(task.id());
        if (end.isAfter(now)) {
            nextStop = nextStop.filter(known -> known.isBefore(end)).or(() -> Optional.of(end));
        }
        return end.isAfter(now);
    }

    /// Returns the node's task assignments, sorted by task ID.
    List<Assignment> assignments() {
        return assignments;
    }

    /// Returns the node's tasks that are draining connections before a stop. Such a task stops once new
    /// connections go to other tasks.
    Set<Id<Task>> drainingTasks() {
        return drainingTasks;
    }

    /// Returns when the next draining task must stop, assuming no further event.
    Optional<Instant> nextStop() {
        return nextStop;
    }

    /// Returns the networks of the node's tasks that have not ended.
    NavigableSet<Id<Network>> networks() {
        return networks;
    }
}
