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

/// Limits the specs, secrets and configs of deployers' tasks on one node.
///
/// A node gets all of its orders in one message when it connects, and keeps them in its heap. Without this limit,
/// stacks that are within their shares could together send a node more than it can take.
final class OrderBudget implements Predicate<Node> {
    /// The orders may take one part in so many of the node's heap.
    private static final int HEAP_DIVISOR = 12;
    /// The leader ends a session for which more than 32 MiB wait.
    private static final long BYTES_MAX = 28 << 20;
    /// An ordinary task fits everywhere, so that large ones cannot keep it off a node.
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

    /// Returns a test of whether a node has room for tasks of the revision.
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

    /// Returns the size of the node's orders if it got all tasks of the service.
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
