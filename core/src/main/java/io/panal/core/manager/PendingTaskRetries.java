package io.panal.core.manager;

import io.panal.core.manager.allocator.Allocator;
import io.panal.core.manager.scheduler.Scheduler;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.Stored;
import io.panal.core.model.Task;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Decides which pending tasks, which lack an IP address or a node, are retried in a turn.
///
/// Retrying all pending tasks in each turn would slow down every request. All tasks of a revision have the same
/// requirements, so only the task with the highest ID is checked. That task is left over whenever a turn had no
/// room to update all tasks.
final class PendingTaskRetries {
    private final Turn turn;
    private final View view;
    private final Allocator allocator;
    private final NavigableSet<Id<Revision>> due = new TreeSet<>();

    private PendingTaskRetries(Turn turn, Allocator allocator) {
        this.turn = turn;
        this.view = turn.view();
        this.allocator = allocator;
    }

    /// Returns the revisions whose pending tasks may now get an IP address or a node, or a different reason for
    /// waiting.
    ///
    /// @param examined the services that this turn has reconciled; the sweep includes each service once a minute
    @SuppressWarnings("ReferenceEquality") // unchanged leases are the same object
    static Set<Id<Revision>> findDue(Turn turn, List<Id<Service>> examined, Allocator allocator) {
        View view = turn.view();
        if (view.revisionsUnaddressed().findAny().isEmpty()
                && view.revisionsUnplaced().findAny().isEmpty()) {
            return Set.of();
        }
        View before = turn.draft().base();
        List<Stored<?>> changed = turn.draft().changes().stream()
                .<Stored<?>>flatMap(change -> objectOf(change, before).stream())
                .toList();
        var retries = new PendingTaskRetries(turn, allocator);
        if (view.leases() != before.leases() || changed.stream().anyMatch(Network.class::isInstance)) {
            view.revisionsUnaddressed().forEach(retries::checkAllocation);
        }
        if (changed.stream().anyMatch(Node.class::isInstance)) {
            view.revisionsUnplaced().forEach(retries::checkPlacement);
        } else {
            retries.checkPlacementOn(findNodesWithFreedCapacity(changed, view));
        }
        for (Id<Service> service : examined) {
            for (Revision revision : view.revisionsOf(service)) {
                retries.checkAllocation(revision.id());
                retries.checkPlacement(revision.id());
            }
        }
        return retries.due;
    }

    /// Returns the object that a change stores or deletes.
    private static Optional<? extends Stored<?>> objectOf(Change change, View before) {
        return switch (change) {
            case Change.Put(Stored<?> put) -> Optional.of(put);
            case Change.Delete(String kind, String id) -> before.find(kind, id);
        };
    }

    /// Returns the nodes on which a changed task has ended, should stop, or was deleted.
    private static List<Node> findNodesWithFreedCapacity(List<Stored<?>> changed, View after) {
        return changed.stream()
                .flatMap(object -> object instanceof Task task ? Stream.of(task) : Stream.empty())
                .filter(task ->
                        after.tasks().find(task.id()).filter(Task::isLive).isEmpty())
                .flatMap(task -> task.nodeId().stream())
                .distinct()
                .flatMap(node -> after.nodes().find(node).stream())
                .toList();
    }

    /// Marks the revision for a retry if allocating addresses for a pending task would now have a different
    /// result.
    private void checkAllocation(Id<Revision> revision) {
        if (view.lastUnaddressed(revision)
                .filter(task -> turn.tryWorkOn(task.serviceId()) && allocator.wouldRetryDiffer(task))
                .isPresent()) {
            due.add(revision);
        }
    }

    /// Marks the revision for a retry if scheduling a pending task would now have a different result.
    private void checkPlacement(Id<Revision> revision) {
        if (!due.contains(revision)
                && view.lastUnplaced(revision)
                        .filter(task -> turn.tryWorkOn(task.serviceId()) && Scheduler.wouldRetryDiffer(task, view))
                        .isPresent()) {
            due.add(revision);
        }
    }

    /// Marks for a retry each revision whose unscheduled tasks fit on any of these nodes.
    private void checkPlacementOn(Collection<Node> nodes) {
        if (!nodes.isEmpty()) {
            view.revisionsUnplaced()
                    .map(view.revisions()::require)
                    .filter(revision -> turn.tryWorkOn(revision.serviceId()) && Scheduler.fitsOn(nodes, revision, view))
                    .forEach(revision -> due.add(revision.id()));
        }
    }
}
