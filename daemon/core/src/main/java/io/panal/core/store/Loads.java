package io.panal.core.store;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Tracks the number of tasks per service and the reserved resources on each node, for the scheduler. Immutable.
public final class Loads implements DerivedIndex<Loads> {
    /// The number of a service's tasks on a node.
    ///
    /// @param tasks the number of tasks that should run and have not ended
    public record Share(Id<Node> node, int tasks) {}

    /// Tracks how many tasks use a revision of a service's spec, and which resources each of these tasks reserves.
    ///
    /// @param tasks the number of tasks of the revision, including ended tasks
    /// @param isStored whether the cluster state still contains the revision. A Raft batch may delete the revision
    ///     before deleting the last task
    private record RevisionUsage(Reservation reserved, int tasks, boolean isStored) {
        /// The empty resource usage, for a service spec revision that is not stored and has no tasks.
        static final RevisionUsage NONE = new RevisionUsage(Reservation.NOTHING, 0, false);

        /// Returns a copy with the revision's task count changed by `delta`.
        RevisionUsage addTasks(int delta) {
            return new RevisionUsage(reserved, tasks + delta, isStored);
        }

        /// Returns a copy that marks the task template (revision) as stored, with the template's resource
        /// reservation. While the revision has tasks, the previous reservation is kept, so that tasks release
        /// exactly the reserved amounts.
        RevisionUsage withRevisionStored(Revision revision) {
            return new RevisionUsage(tasks == 0 ? Reservation.of(revision) : reserved, tasks, true);
        }

        /// Returns a copy that marks the revision as deleted, but keeps the resource reservation for the
        /// remaining tasks.
        RevisionUsage withRevisionDeleted() {
            return new RevisionUsage(reserved, tasks, false);
        }
    }

    /// A task's contribution to the load of a node, from assignment until the task ends.
    private record Contribution(Id<Node> node, boolean isDesired) {
        /// Returns how a task counts toward its node's task count and resource reservations; empty if the task
        /// is unassigned or has ended.
        static Optional<Contribution> of(Task task) {
            return task.isAssigned() && !task.isEnded()
                    ? task.nodeId().map(node -> new Contribution(node, task.isDesired()))
                    : Optional.empty();
        }

        /// Returns 1 if the task should run, and otherwise 0.
        int desiredTaskCount() {
            return isDesired ? 1 : 0;
        }
    }

    /// The number of leading characters of a node id that are packed into a numeric sort key.
    private static final int SORT_KEY_CHARACTERS = 9;
    /// Orders node loads by ascending task count, then by node id.
    private static final PersistentSortedSet.Order<Load> BY_TASKS = new PersistentSortedSet.Order<>(
            load -> (long) load.tasks() << Integer.SIZE
                    | PersistentSortedSet.sortKey(load.node().value(), 4),
            (one, other) -> one.tasks() != other.tasks()
                    ? Integer.compare(one.tasks(), other.tasks())
                    : one.node().compareTo(other.node()));
    /// Orders a service's per-node task counts by node id.
    private static final PersistentSortedSet.Order<Share> SHARES = new PersistentSortedSet.Order<>(
            share -> PersistentSortedSet.sortKey(share.node().value(), SORT_KEY_CHARACTERS),
            (one, other) -> one.node().compareTo(other.node()));

    /// The empty per-node task counts of a service without assigned tasks.
    private static final PersistentSortedSet<Share> NO_SHARES = PersistentSortedSet.empty(SHARES);

    /// The per-node task counts and resource reservations of a cluster without nodes or tasks.
    static final Loads NONE = new Loads(
            PersistentStringMap.empty(),
            PersistentStringMap.empty(),
            PersistentSortedSet.empty(BY_TASKS),
            PersistentStringMap.empty());

    /// The task count and reservation of each revision, by revision id.
    private final PersistentStringMap<RevisionUsage> usageByRevision;
    /// The load of each node that has tasks, by node id.
    private final PersistentStringMap<Load> loadByNode;
    /// Ranks the nodes by task count, for the scheduler. Has one entry for each node in the cluster state, and no
    /// other entries.
    private final PersistentSortedSet<Load> ranking;
    /// The per-node task counts of each service, by service id.
    private final PersistentStringMap<PersistentSortedSet<Share>> sharesByService;

    private Loads(
            PersistentStringMap<RevisionUsage> uses,
            PersistentStringMap<Load> nodes,
            PersistentSortedSet<Load> ranking,
            PersistentStringMap<PersistentSortedSet<Share>> shares) {
        this.usageByRevision = uses;
        this.loadByNode = nodes;
        this.ranking = ranking;
        this.sharesByService = shares;
    }

    /// Returns a node's task count and reserved resources; zero for a node without tasks.
    public Load of(Id<Node> node) {
        return loadByNode.find(node.value()).orElseGet(() -> Load.none(node));
    }

    /// Returns the loads of all nodes in the cluster state, sorted by ascending task count and then by node id.
    public Collection<Load> ranking() {
        return ranking.all();
    }

    /// Returns a service's task count on each node that has any, sorted by node id.
    public Collection<Share> shares(Id<Service> service) {
        return sharesOf(service).all();
    }

    /// Returns the number of a service's tasks on a node that should run and have not ended.
    public int taskCount(Id<Service> service, Id<Node> node) {
        return tasksOn(node, sharesOf(service));
    }

    /// Looks up a node in a service's per-node task counts; 0 if the node is absent.
    private static int tasksOn(Id<Node> node, PersistentSortedSet<Share> shares) {
        return shares.find(SHARES.rangeOf(new Share(node, 0))).map(Share::tasks).orElse(0);
    }

    /// Returns a service's task count on each node that has any.
    private PersistentSortedSet<Share> sharesOf(Id<Service> service) {
        return sharesByService.find(service.value()).orElse(NO_SHARES);
    }

    /// Returns whether the cluster state contains any task of this revision, even an ended task.
    public boolean isUsed(Id<Revision> revision) {
        return useOf(revision).tasks() > 0;
    }

    /// Returns a service revision's task count and per-task resource reservation; zero for an unknown revision.
    private RevisionUsage useOf(Id<Revision> revision) {
        return usageByRevision.find(revision.value()).orElse(RevisionUsage.NONE);
    }

    @Override
    public <T extends Stored<T>> Loads after(List<ObjectChange<T>> moves) {
        var next = new Changes();
        for (ObjectChange<T> move : moves) {
            switch (move.object()) {
                case Task task ->
                    next.onTaskChanged(
                            task,
                            move.previous().map(Task.class::cast),
                            move.next().map(Task.class::cast));
                case Node node when move.countDelta() > 0 -> next.rankingEditor.put(of(node.id()));
                case Node node when move.countDelta() < 0 -> next.rankingEditor.remove(of(node.id()));
                case Revision revision
                when move.countDelta() > 0 ->
                    next.changedUsages.put(
                            revision.id().value(), useOf(revision.id()).withRevisionStored(revision));
                case Revision revision
                when move.countDelta() < 0 ->
                    next.changedUsages.put(
                            revision.id().value(), useOf(revision.id()).withRevisionDeleted());
                case Stored<?> _ -> {}
            }
        }
        return next.build();
    }

    /// Accumulates a Raft batch's changes to task counts and reserved resources, so that the totals of each node
    /// and service are updated only once.
    private final class Changes {
        /// The new task counts and reservations of the affected revisions, by revision id.
        private final Map<String, RevisionUsage> changedUsages = new LinkedHashMap<>();
        /// The updated task counts and resource reservations of the affected nodes, by node ID.
        private final Map<String, Load> changedLoads = new LinkedHashMap<>();
        /// Collects the updates to the list of nodes sorted by task count.
        private final PersistentSortedSet.Editor<Load> rankingEditor = ranking.edit();
        /// The change in each node's task count, by service id.
        private final Map<String, TaskDeltas> deltasByService = new LinkedHashMap<>();

        /// The change in the number of a service's tasks on each node.
        private record TaskDeltas(Id<Service> service, Map<Id<Node>, Integer> tasks) {}

        /// Updates the revision's task count and the node's load for a created, changed or deleted task.
        void onTaskChanged(Task task, Optional<Task> previous, Optional<Task> next) {
            Optional<Contribution> before = previous.flatMap(Contribution::of);
            Optional<Contribution> after = next.flatMap(Contribution::of);
            int taskDelta = (next.isPresent() ? 1 : 0) - (previous.isPresent() ? 1 : 0);
            boolean isMoved = !before.equals(after);
            if (!isMoved && taskDelta == 0) {
                return;
            }
            Id<Revision> revision = task.origin().revision();
            RevisionUsage use = changedUsages.computeIfAbsent(revision.value(), _ -> useOf(revision));
            changedUsages.put(revision.value(), use.addTasks(taskDelta));
            if (isMoved) {
                before.ifPresent(part -> adjustLoad(task.serviceId(), part, use.reserved(), -1));
                after.ifPresent(part -> adjustLoad(task.serviceId(), part, use.reserved(), 1));
            }
        }

        /// Adds a task to, or removes a task from, the node's load and the service's count on that node.
        ///
        /// @param sign the direction: 1 to add, -1 to remove
        private void adjustLoad(Id<Service> service, Contribution part, Reservation reserved, int sign) {
            Load known = changedLoads.get(part.node().value());
            Load load = known == null ? of(part.node()) : known;
            changedLoads.put(part.node().value(), load.adjust(reserved, sign, sign * part.desiredTaskCount()));
            if (part.isDesired()) {
                deltasByService
                        .computeIfAbsent(service.value(), _ -> new TaskDeltas(service, new LinkedHashMap<>()))
                        .tasks()
                        .merge(part.node(), sign, Integer::sum);
            }
        }

        /// Returns the node loads with all accumulated changes applied.
        Loads build() {
            for (Load next : changedLoads.values()) {
                ranking.find(BY_TASKS.rangeOf(of(next.node()))).ifPresent(previous -> {
                    rankingEditor.remove(previous);
                    rankingEditor.put(next);
                });
            }
            return new Loads(
                    usageByRevision.with(
                            changedUsages,
                            use -> use.tasks() == 0 && !use.isStored() ? Optional.empty() : Optional.of(use)),
                    loadByNode.with(changedLoads, load -> load.isNone() ? Optional.empty() : Optional.of(load)),
                    rankingEditor.build(),
                    sharesByService.with(deltasByService, this::applyDeltas));
        }

        /// Returns a service's per-node task counts after the changes in `growth`; empty if no task is left.
        private Optional<PersistentSortedSet<Share>> applyDeltas(TaskDeltas growth) {
            PersistentSortedSet<Share> known = sharesOf(growth.service());
            PersistentSortedSet.Editor<Share> editor = known.edit();
            growth.tasks().forEach((node, more) -> {
                Share next = new Share(node, more + tasksOn(node, known));
                if (next.tasks() == 0) {
                    editor.remove(next);
                } else {
                    editor.put(next);
                }
            });
            PersistentSortedSet<Share> next = editor.build();
            return next.isEmpty() ? Optional.empty() : Optional.of(next);
        }
    }
}
