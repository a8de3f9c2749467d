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

/// Limits the total size of the specs, secrets and configs of deployers' tasks on one node.
///
/// A connecting node receives all orders in one message, and keeps the orders in the heap. Without this limit,
/// stacks that are each within quota could together exhaust a node's memory.
final class OrderBudget implements Predicate<Node> {
    /// Limits a node's orders to the daemon's heap size divided by this number.
    private static final int HEAP_DIVISOR = 12;
    /// Limits a node's orders regardless of the heap size, because the leader ends a session with more than 32 MiB
    /// queued.
    private static final long BYTES_MAX = 28 << 20;
    /// The size up to which a task is exempt from the budget, so that large tasks cannot keep an ordinary task off
    /// a node.
    private static final int EXEMPT_BYTES = 16 << 10;

    private final Service service;
    private final Id<Revision> revision;
    private final View view;
    private final Map<Id<Node>, Boolean> hasRoomByNode = new LinkedHashMap<>();

    private OrderBudget(Service service, Id<Revision> revision, View view) {
        this.service = service;
        this.revision = revision;
        this.view = view;
    }

    /// Returns a filter for the nodes whose orders have room for the revision's tasks. Accepts all nodes for small
    /// tasks and for an administrator's service.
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

    /// Returns the size in bytes of the deployers' part of a node's orders, if the node ran all tasks of the
    /// service.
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
