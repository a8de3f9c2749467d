package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.core.manager.allocator.Allocator;
import io.panal.core.manager.scheduler.Scheduler;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Selects the pending tasks for which the leader retries IP address allocation or scheduling.
///
/// Retrying all pending tasks in each turn would slow down every request. All tasks of a service revision have the
/// same requirements, so one task is checked on behalf of all. The task with the highest ID is chosen, because
/// that task is left over whenever a turn cannot update all tasks.
final class PendingTaskRetries {
    /// The leader's current turn.
    private final Turn turn;
    /// The cluster state, including the changes made so far in this turn.
    private final View view;
    /// Tests whether a pending task could get IP addresses now.
    private final Allocator allocator;
    /// The service revisions whose pending tasks are worth retrying.
    private final NavigableSet<Id<Revision>> due = new TreeSet<>();

    private PendingTaskRetries(Turn turn, Allocator allocator) {
        this.turn = turn;
        this.view = turn.view();
        this.allocator = allocator;
    }

    /// Returns the service revisions whose pending tasks should be retried, because an IP address or a node may
    /// have become available, or the reason for waiting may have changed.
    ///
    /// @param examined the services that this turn has processed; every service is processed at least once a
    ///     minute
    @SuppressWarnings("ReferenceEquality") // unchanged leases are the same object
    static Set<Id<Revision>> findDue(Turn turn, List<Id<Service>> examined, Allocator allocator) {
        View view = turn.view();
        if (view.queues().revisionsUnaddressed().findAny().isEmpty()
                && view.queues().revisionsUnplaced().findAny().isEmpty()) {
            return Set.of();
        }
        View before = turn.draft().base();
        List<Stored<?>> changed = turn.draft().changes().stream()
                .<Stored<?>>flatMap(change -> objectOf(change, before).stream())
                .toList();
        var retries = new PendingTaskRetries(turn, allocator);
        if (view.leases() != before.leases() || changed.stream().anyMatch(Network.class::isInstance)) {
            view.queues().revisionsUnaddressed().forEach(retries::checkAllocation);
        }
        if (changed.stream().anyMatch(Node.class::isInstance)) {
            view.queues().revisionsUnplaced().forEach(retries::checkPlacement);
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

    /// Schedules a retry of IP address allocation for a service revision's pending tasks, if the retry could have
    /// a different result.
    private void checkAllocation(Id<Revision> revision) {
        if (view.queues()
                .lastUnaddressed(revision)
                .filter(task -> turn.tryWorkOn(task.serviceId()) && allocator.wouldRetryDiffer(task))
                .isPresent()) {
            due.add(revision);
        }
    }

    /// Queues the pending tasks of a service revision for another scheduling attempt, if the outcome would now
    /// differ from the last attempt.
    private void checkPlacement(Id<Revision> revision) {
        if (!due.contains(revision)
                && view.queues()
                        .lastUnplaced(revision)
                        .filter(task -> turn.tryWorkOn(task.serviceId()) && Scheduler.wouldRetryDiffer(task, view))
                        .isPresent()) {
            due.add(revision);
        }
    }

    /// Requests another scheduling attempt for the pending tasks that now fit on any of these nodes. Tasks with
    /// the same template (revision) are retried together.
    private void checkPlacementOn(Collection<Node> nodes) {
        if (!nodes.isEmpty()) {
            view.queues()
                    .revisionsUnplaced()
                    .map(view.revisions()::require)
                    .filter(revision -> turn.tryWorkOn(revision.serviceId()) && Scheduler.fitsOn(nodes, revision, view))
                    .forEach(revision -> due.add(revision.id()));
        }
    }
}
