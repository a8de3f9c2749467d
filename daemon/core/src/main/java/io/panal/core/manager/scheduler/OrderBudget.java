package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.core.agent.Assignments;
import io.panal.core.store.Footprints;
import io.panal.core.store.TaskFileSizes;
import io.panal.core.store.View;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Limits the total size of the specs, secrets and configs of the tasks on one node.
///
/// A connecting node receives the whole desired state (orders) in one message, and keeps that state in the heap.
/// If that message were too large for the link, the node would get no orders for any service. Deployers' tasks
/// have a lower limit, or stacks that are each within quota could together exhaust a node's memory.
public final class OrderBudget implements Predicate<Node> {
    /// Limits the specs, secrets and configs of deployers' tasks on a node to a twelfth of the daemon's heap.
    private static final int HEAP_DIVISOR = 12;
    /// The maximum total size of the task specs, secrets and configs that deployers may have on one node,
    /// regardless of the heap size. Stays below 32 MiB, because the leader disconnects a node with more queued
    /// data than that.
    private static final long BYTES_MAX = 28 << 20;
    /// The maximum total size of all task specs, secrets and configs on one node. Leaves room in the message for
    /// networks, volumes and small tasks.
    private static final long ALL_BYTES_MAX = Assignments.MESSAGE_BYTES_MAX - (4 << 20);
    /// The largest task size that is exempt from the per-node memory limit, counting the task's spec, secrets and
    /// configs. The exemption prevents large tasks from keeping ordinary tasks off a node.
    private static final int EXEMPT_BYTES = 16 << 10;

    /// The service whose tasks are being scheduled.
    private final Service service;
    /// The task template of the tasks being scheduled.
    private final Id<Revision> revision;
    /// The snapshot of the cluster state from which the nodes' tasks and sizes are read.
    private final View view;
    /// Caches whether each node's daemon has memory for the service's spec, secrets and configs.
    private final Map<Id<Node>, Boolean> hasRoomByNode = new LinkedHashMap<>();

    private OrderBudget(Service service, Id<Revision> revision, View view) {
        this.service = service;
        this.revision = revision;
        this.view = view;
    }

    /// Returns a filter for the nodes whose daemons have memory for the revision's spec, secrets and configs.
    /// Accepts all nodes for small tasks.
    static Predicate<Node> of(Revision revision, View view) {
        Optional<Service> service = view.services().find(revision.serviceId());
        TaskFileSizes files = view.footprints().filesOf(revision.id());
        long bytes = view.footprints().specBytesOf(revision.id()) + files.copiedBytes() + files.templateBytes();
        return service.isEmpty() || bytes <= EXEMPT_BYTES
                ? _ -> true
                : new OrderBudget(service.get(), revision.id(), view);
    }

    @Override
    public boolean test(Node node) {
        return hasRoomByNode.computeIfAbsent(
                node.id(),
                _ -> hasRoom(node, ALL_BYTES_MAX, _ -> true)
                        && (!service.isConfined()
                                || hasRoom(
                                        node,
                                        Math.min(BYTES_MAX, node.heapBytes() / HEAP_DIVISOR),
                                        Service::isConfined)));
    }

    /// Returns whether the tasks of the counted services would stay within `bytesMax` on a node. Assumes that the
    /// node also runs all tasks of the service being scheduled.
    private boolean hasRoom(Node node, long bytesMax, Predicate<Service> isCounted) {
        Footprints footprints = view.footprints();
        if (measureSwarm(view) <= bytesMax) {
            return true;
        }
        List<Id<Revision>> others = listRevisions(node.id(), isCounted, view)
                .filter(other -> !other.equals(revision))
                .toList();
        long templateBytes = footprints.of(service).templateBytesOn(1) + measureTemplates(others, view);
        return templateBytes + measureShared(Stream.concat(others.stream(), Stream.of(revision)), view) <= bytesMax;
    }

    /// Returns the service with the largest orders on a node whose orders do not fit into a message, so that the
    /// node gets none when it connects. An earlier release may have put these tasks there.
    public static Optional<Service> findOverload(Id<Node> node, View view) {
        if (measureSwarm(view) <= Assignments.MESSAGE_BYTES_MAX) {
            return Optional.empty();
        }
        List<Id<Revision>> tasks = listRevisions(node, _ -> true, view).toList();
        if (measureTemplates(tasks, view) + measureShared(tasks.stream(), view) <= Assignments.MESSAGE_BYTES_MAX) {
            return Optional.empty();
        }
        return tasks.stream()
                .distinct()
                .max(Comparator.comparingLong(id -> measureShared(Stream.of(id), view)))
                .flatMap(id -> view.services().find(view.revisions().require(id).serviceId()));
    }

    /// Returns an upper bound for the orders of any node.
    private static long measureSwarm(View view) {
        return view.footprints().total().objectBytes()
                + view.footprints().total().templateBytesOn(1);
    }

    /// Returns the revision of each live task of the counted services on a node.
    private static Stream<Id<Revision>> listRevisions(Id<Node> node, Predicate<Service> isCounted, View view) {
        return view.tasksOn(node).stream()
                .filter(task -> task.isAssigned() && task.isLive())
                .filter(task ->
                        view.services().find(task.serviceId()).filter(isCounted).isPresent())
                .map(task -> task.origin().revision());
    }

    /// Estimates the size of the filled-in templates, which each task has for itself.
    private static long measureTemplates(List<Id<Revision>> tasks, View view) {
        return tasks.stream()
                .mapToLong(id -> view.footprints().filesOf(id).templateBytes())
                .sum();
    }

    /// Estimates the size of the specs, secrets and configs, which the tasks of a node share.
    private static long measureShared(Stream<Id<Revision>> tasks, View view) {
        long bytes = 0;
        Map<String, Integer> files = new LinkedHashMap<>();
        for (Id<Revision> id : tasks.distinct().toList()) {
            bytes += view.footprints().specBytesOf(id);
            files.putAll(view.footprints().filesOf(id).files());
        }
        return bytes + files.values().stream().mapToLong(Integer::longValue).sum();
    }
}
