package io.panal.core.store;

import io.panal.api.model.Id;
import io.panal.api.model.Stored;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The stored objects of a single kind, sorted by id, with secondary indexes. Immutable.
///
/// @param <T> the kind of object
public final class Table<T extends Stored<T>> {
    /// The definition of a secondary index, in which an object may have any number of keys.
    ///
    /// @param order the order of the objects with the same key
    /// @param <T> the kind of object
    record Index<T extends Stored<T>>(
            String name, Function<T, Collection<String>> keys, PersistentSortedSet.Order<T> order) {
        Index(String name, Function<T, Collection<String>> keys) {
            this(name, keys, byId());
        }
    }

    /// The number of leading characters of an id that are packed into a numeric sort key.
    private static final int SORT_KEY_CHARACTERS = 9;
    /// The threshold for switching from a linear search to a hash set, when an object's secondary index keys are
    /// compared.
    private static final int SEARCHED_KEYS_MAX = 8;

    /// Returns the sort order of stored objects by id.
    private static <T extends Stored<T>> PersistentSortedSet.Order<T> byId() {
        return new PersistentSortedSet.Order<>(
                object -> PersistentSortedSet.sortKey(object.id().value(), SORT_KEY_CHARACTERS),
                (one, other) -> one.id().compareTo(other.id()));
    }

    /// The definitions of the table's secondary indexes.
    private final List<Index<T>> indexes;
    /// All objects in the table, sorted by id.
    private final PersistentSortedSet<T> rows;
    /// The objects by key for each secondary index, in the order of `indexes`.
    private final List<PersistentStringMap<PersistentSortedSet<T>>> indexContents;

    private Table(
            List<Index<T>> indexes,
            PersistentSortedSet<T> rows,
            List<PersistentStringMap<PersistentSortedSet<T>>> entries) {
        this.indexes = indexes;
        this.rows = rows;
        this.indexContents = entries;
    }

    /// Creates a table with these secondary indexes and no objects.
    static <T extends Stored<T>> Table<T> empty(List<Index<T>> indexes) {
        List<PersistentStringMap<PersistentSortedSet<T>>> entries = new ArrayList<>();
        indexes.forEach(_ -> entries.add(PersistentStringMap.empty()));
        return new Table<>(indexes, PersistentSortedSet.empty(Table.<T>byId()), List.copyOf(entries));
    }

    /// Returns the object with this id; empty if there is none.
    public Optional<T> find(Id<T> id) {
        long number = PersistentSortedSet.sortKey(id.value(), SORT_KEY_CHARACTERS);
        return rows.find(new PersistentSortedSet.KeyRange<>(
                number, number, row -> row.id().compareTo(id)));
    }

    /// Returns the object with this id, which must exist.
    ///
    /// @throws IllegalStateException if there is no such object, which only a bug can cause
    public T require(Id<T> id) {
        return find(id).orElseThrow(() -> new IllegalStateException("there is no object " + id));
    }

    /// Returns all objects, sorted by id.
    public Collection<T> all() {
        return rows.all();
    }

    /// Returns the objects whose id starts with `prefix`, sorted by id.
    public Collection<T> findByIdPrefix(String prefix) {
        return rows.inRange(new PersistentSortedSet.KeyRange<>(
                Long.MIN_VALUE,
                Long.MAX_VALUE,
                row -> row.id().value().startsWith(prefix)
                        ? 0
                        : row.id().value().compareTo(prefix)));
    }

    /// Returns the object with the highest id; empty if the table is empty.
    Optional<T> last() {
        return rows.last();
    }

    /// Returns the number of objects in the table.
    public int size() {
        return rows.size();
    }

    /// Returns the objects with this key in a secondary index, in the index's order.
    Collection<T> lookUp(String index, String key) {
        return rowsWithKey(index, key).all();
    }

    /// Returns the objects with this key in a secondary index, limited to a range of the index's order; see
    /// [PersistentSortedSet#inRange].
    Collection<T> lookUp(String index, String key, PersistentSortedSet.KeyRange<T> place) {
        return rowsWithKey(index, key).inRange(place);
    }

    /// Returns the last object with this key in a secondary index, by the index's order.
    Optional<T> last(String index, String key) {
        return rowsWithKey(index, key).last();
    }

    /// Returns all keys that have objects in a secondary index.
    Stream<String> keys(String index) {
        return indexContents.get(position(index)).keys();
    }

    /// Returns the objects listed under `key` in the named secondary index.
    private PersistentSortedSet<T> rowsWithKey(String index, String key) {
        return rowsWithKey(position(index), key);
    }

    /// Returns the position of the named secondary index in `indexes`; throws for an unknown name.
    private int position(String index) {
        for (int i = 0; i < indexes.size(); i++) {
            if (indexes.get(i).name().equals(index)) {
                return i;
            }
        }
        throw new IllegalStateException("no index is called " + index);
    }

    /// Returns the objects listed under `key` in the secondary index at position `index`.
    private PersistentSortedSet<T> rowsWithKey(int index, String key) {
        return indexContents
                .get(index)
                .find(key)
                .orElseGet(() -> PersistentSortedSet.empty(indexes.get(index).order()));
    }

    /// Returns the table with the changes applied to the rows and indexes. Each object appears at most once in
    /// `moves`.
    Table<T> after(List<ObjectChange<T>> moves) {
        PersistentSortedSet.Editor<T> moved = rows.edit();
        for (ObjectChange<T> move : moves) {
            if (move.next().isPresent()) {
                moved.put(move.object());
            } else {
                moved.remove(move.object());
            }
        }
        List<PersistentStringMap<PersistentSortedSet<T>>> reindexed = new ArrayList<>(indexes.size());
        for (int i = 0; i < indexes.size(); i++) {
            reindexed.add(updateIndex(i, moves));
        }
        return new Table<>(indexes, moved.build(), reindexed);
    }

    /// Returns the contents of the secondary index at position `index` after the object changes.
    private PersistentStringMap<PersistentSortedSet<T>> updateIndex(int index, List<ObjectChange<T>> moves) {
        Function<T, Collection<String>> keysOf = indexes.get(index).keys();
        Map<String, PersistentSortedSet.Editor<T>> editors = new LinkedHashMap<>();
        Function<String, PersistentSortedSet.Editor<T>> begin =
                key -> rowsWithKey(index, key).edit();
        for (ObjectChange<T> move : moves) {
            Collection<String> newKeys = move.next().map(keysOf).orElse(List.of());
            newKeys = newKeys.size() > SEARCHED_KEYS_MAX ? new LinkedHashSet<>(newKeys) : newKeys;
            for (String key : move.previous().map(keysOf).orElse(List.of())) {
                if (!newKeys.contains(key)) {
                    editors.computeIfAbsent(key, begin).remove(move.previous().orElseThrow());
                }
            }
            for (String key : newKeys) {
                editors.computeIfAbsent(key, begin).put(move.object());
            }
        }
        return indexContents.get(index).with(editors, editor -> {
            PersistentSortedSet<T> left = editor.build();
            return left.isEmpty() ? Optional.empty() : Optional.of(left);
        });
    }
}
