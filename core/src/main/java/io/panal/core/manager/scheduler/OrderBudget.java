package io.panal.core.manager.scheduler;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.store.Footprints;
import io.panal.core.store.TaskFileSizes;
import io.panal.core.store.View;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Limits the total size of the specs, secrets and configs of non-admin users' tasks on one node.
///
/// A connecting node receives the whole desired state (orders) in one message, and keeps that state in the heap.
/// Without this limit, stacks that are each within quota could together exhaust a node's memory.
final class OrderBudget implements Predicate<Node> {
    /// Limits the specs, secrets and configs of non-admin users' tasks on a node to a twelfth of the daemon's
    /// heap.
    private static final int HEAP_DIVISOR = 12;
    /// The maximum total size of the task specs, secrets and configs that non-admin users may have on one node,
    /// regardless of the heap size. Stays below 32 MiB, because the leader disconnects a node with more queued
    /// data than that.
    private static final long BYTES_MAX = 28 << 20;
    /// The largest task size that is exempt from the per-node memory limit, counting the task's spec, secrets and
    /// configs. The exemption prevents large tasks from keeping ordinary tasks off a node.
    private static final int EXEMPT_BYTES = 16 << 10;

    /// The non-admin user's service whose tasks are being scheduled.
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
    /// Accepts all nodes for small tasks and for an administrator's service.
    static Predicate<Node> of(Revision revision, View view) {
        Optional<Service> service = view.services().find(revision.serviceId()).filter(Service::isConfined);
        TaskFileSizes files = view.footprints().filesOf(revision.id());
        long bytes = view.footprints().specBytesOf(revision.id()) + files.copiedBytes() + files.templateBytes();
        return service.isEmpty() || bytes <= EXEMPT_BYTES
                ? _ -> true
                : new OrderBudget(service.get(), revision.id(), view);
    }

    @Override
    public boolean test(Node node) {
        long bytesMax = Math.min(BYTES_MAX, node.heapBytes() / HEAP_DIVISOR);
        return view.footprints().total().objectBytes() <= bytesMax
                || hasRoomByNode.computeIfAbsent(node.id(), id -> measureOrders(id) <= bytesMax);
    }

    /// Estimates how many bytes non-admin users' specs, secrets and configs would occupy on a node, for enforcing
    /// the per-node limit. Assumes that the node also runs all tasks of the service being scheduled.
    private long measureOrders(Id<Node> node) {
        Footprints footprints = view.footprints();
        long bytes = footprints.of(service).templateBytesOn(1);
        Set<Id<Revision>> revisions = new LinkedHashSet<>(List.of(revision));
        for (Task task : view.tasksOn(node)) {
            if (task.isAssigned()
                    && task.isLive()
                    && view.services()
                            .find(task.serviceId())
                            .filter(Service::isConfined)
                            .isPresent()) {
                Id<Revision> other = task.origin().revision();
                revisions.add(other);
                bytes += other.equals(revision) ? 0 : footprints.filesOf(other).templateBytes();
            }
        }
        Map<String, Integer> files = new LinkedHashMap<>();
        for (Id<Revision> id : revisions) {
            bytes += footprints.specBytesOf(id);
            files.putAll(footprints.filesOf(id).files());
        }
        return bytes + files.values().stream().mapToLong(Integer::longValue).sum();
    }
}
