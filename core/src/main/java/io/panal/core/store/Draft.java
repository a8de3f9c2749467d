package io.panal.core.store;

import io.panal.core.model.Id;
import io.panal.core.model.Stored;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The state with the changes of the current turn, so that later steps of the turn see the earlier ones.
///
/// If a turn changes an object several times, the batch contains only the last version. If a turn creates and
/// deletes an object, the batch does not contain it.
public final class Draft {
    private record Key(String kind, String id) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int byKind = kind.compareTo(other.kind);
            return byKind != 0 ? byKind : id.compareTo(other.id);
        }
    }

    private final View base;
    private final Instant at;
    private final Map<Key, Change> changes = new LinkedHashMap<>();
    /// The values of `changes` in the order of their keys; empty until somebody asks.
    private Optional<List<Change>> sortedChanges = Optional.empty();
    private View view;
    /// Changes that `view` lacks. Many at once cost less than each by itself, so they wait for the next reader.
    private final List<Change> pending = new ArrayList<>();

    public Draft(View base, Instant at) {
        this.base = base;
        this.view = base;
        this.at = at;
    }

    /// The state at the beginning of the turn.
    public View base() {
        return base;
    }

    /// The state with all changes so far. Its version and its objects' versions differ from those after the
    /// commit.
    public View view() {
        if (!pending.isEmpty()) {
            view = view.after(pending, at);
            pending.clear();
        }
        return view;
    }

    public Instant at() {
        return at;
    }

    public void put(Stored<?> object) {
        add(new Change.Put(object));
    }

    public <T extends Stored<T>> void delete(Kind<T> kind, Id<T> id) {
        add(new Change.Delete(kind.name(), id.value()));
    }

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

    /// Takes over the changes of a draft that began with this one's present view, without applying them again.
    public void adopt(Draft trial) {
        trial.changes().forEach(this::add);
        pending.clear();
        view = trial.view();
    }

    public boolean hasChangeFor(Stored<?> object) {
        return changes.containsKey(new Key(Kind.of(object).name(), object.id().value()));
    }

    /// In the order of their kinds' names, then of their ids.
    public List<Change> changes() {
        if (sortedChanges.isEmpty()) {
            sortedChanges = Optional.of(changes.entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .map(Map.Entry::getValue)
                    .toList());
        }
        return sortedChanges.get();
    }

    public boolean isEmpty() {
        return changes.isEmpty();
    }

    public int size() {
        return changes.size();
    }

    public Batch batch() {
        return new Batch(at, changes());
    }
}
