package io.panal.core.store;

import io.panal.api.model.Id;
import io.panal.api.model.Stored;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The cluster state plus the uncommitted changes of the current turn (a pass of the leader's reconciliation
/// loop), so that later steps see the changes of earlier steps.
///
/// If a turn changes an object several times, the batch contains only the last version. If a turn creates and
/// deletes an object, the batch omits the object.
public final class Draft {
    /// Identifies a changed object by kind and id.
    private record Key(String kind, String id) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int byKind = kind.compareTo(other.kind);
            return byKind != 0 ? byKind : id.compareTo(other.id);
        }
    }

    /// The cluster state before any of this draft's changes.
    private final View base;
    /// The timestamp that all changes of this draft get.
    private final Instant at;
    /// The latest uncommitted change of each object.
    private final Map<Key, Change> changes = new LinkedHashMap<>();
    /// Caches the values of `changes` in key order; empty until requested, and after each change.
    private Optional<List<Change>> sortedChanges = Optional.empty();
    /// The cluster state with this draft's changes applied, except the changes still in `pending`.
    private View view;
    /// The changes not yet applied to `view`. Applying many changes at once is cheaper, so the work is deferred
    /// until the next read.
    private final List<Change> pending = new ArrayList<>();

    /// Creates an empty draft on top of `base`, whose changes get the timestamp `at`.
    public Draft(View base, Instant at) {
        this.base = base;
        this.view = base;
        this.at = at;
    }

    /// Returns the cluster state without any of this draft's changes.
    public View base() {
        return base;
    }

    /// Returns the cluster state with all changes so far. The versions of the state and of the objects differ from
    /// the versions after the commit.
    public View view() {
        if (!pending.isEmpty()) {
            view = view.after(pending, at);
            pending.clear();
        }
        return view;
    }

    /// Returns the timestamp that all changes of this draft get.
    public Instant at() {
        return at;
    }

    /// Records the creation or replacement of an object.
    public void put(Stored<?> object) {
        add(new Change.Put(object));
    }

    /// Records the deletion of an object.
    public <T extends Stored<T>> void delete(Kind<T> kind, Id<T> id) {
        add(new Change.Delete(kind.name(), id.value()));
    }

    /// Records a change, replacing any earlier change of the same object. Deleting an object created in this draft
    /// cancels the creation.
    public void add(Change change) {
        switch (change) {
            case Change.Put(Stored<?> object) ->
                changes.put(new Key(Kind.of(object).name(), object.id().value()), change);
            case Change.Delete(String kind, String id) -> {
                if (base.find(kind, id).isPresent()) {
                    changes.put(new Key(kind, id), change);
                } else {
                    changes.remove(new Key(kind, id));
                }
            }
        }
        pending.add(change);
        sortedChanges = Optional.empty();
    }

    /// Accepts the tentative changes of another draft, `trial`, into this draft. `trial` must have started from
    /// this draft's current state, because the resulting state is reused, not recomputed.
    public void adopt(Draft trial) {
        trial.changes().forEach(this::add);
        pending.clear();
        view = trial.view();
    }

    /// Returns whether this draft creates, replaces or deletes the object.
    public boolean hasChangeFor(Stored<?> object) {
        return changes.containsKey(new Key(Kind.of(object).name(), object.id().value()));
    }

    /// Returns the net changes, sorted by kind name and then by id.
    public List<Change> changes() {
        if (sortedChanges.isEmpty()) {
            sortedChanges = Optional.of(changes.entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .map(Map.Entry::getValue)
                    .toList());
        }
        return sortedChanges.get();
    }

    /// Returns whether the draft has no changes to commit.
    public boolean isEmpty() {
        return changes.isEmpty();
    }

    /// Returns the number of objects that the draft changes.
    public int size() {
        return changes.size();
    }

    /// Returns the draft's changes as a batch for the Raft log.
    public Batch batch() {
        return new Batch(at, changes());
    }
}
