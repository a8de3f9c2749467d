package io.panal.core.store;

import io.panal.api.model.Id;
import io.panal.api.model.Revision;
import io.panal.api.model.Task;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists the tasks that wait for addresses or for a node, for the allocator and the scheduler.
public record TaskQueues(View view) {

    /// Returns the tasks that should run but are not assigned to a node yet, sorted by id.
    ///
    /// @param retried the revisions for which to include tasks whose allocation or scheduling has already failed
    public Collection<Task> tasksWaiting(Collection<Id<Revision>> retried) {
        Collection<Task> untried = view.tasks().lookUp(Indexes.BY_PROPERTY, Indexes.WAITING);
        if (retried.isEmpty()) {
            return untried;
        }
        List<Task> all = new ArrayList<>(untried);
        for (Id<Revision> revision : retried) {
            all.addAll(view.tasks().lookUp(Indexes.BY_UNADDRESSED, revision.value()));
            all.addAll(view.tasks().lookUp(Indexes.BY_UNPLACED, revision.value()));
        }
        all.sort(Comparator.comparing(Task::id));
        return all;
    }

    /// Returns the revisions with tasks for which no address could be allocated.
    public Stream<Id<Revision>> revisionsUnaddressed() {
        return view.tasks().keys(Indexes.BY_UNADDRESSED).map(Id::new);
    }

    /// Returns the revisions with tasks for which the scheduler has found no suitable node.
    public Stream<Id<Revision>> revisionsUnplaced() {
        return view.tasks().keys(Indexes.BY_UNPLACED).map(Id::new);
    }

    /// Returns one task of a spec revision that is waiting because no IP address could be allocated: the task with
    /// the highest id.
    public Optional<Task> lastUnaddressed(Id<Revision> revision) {
        return view.tasks().last(Indexes.BY_UNADDRESSED, revision.value());
    }

    /// Returns the task with the highest id among a revision's tasks that have no suitable node.
    public Optional<Task> lastUnplaced(Id<Revision> revision) {
        return view.tasks().last(Indexes.BY_UNPLACED, revision.value());
    }
}
