package io.panal.core.store;

import io.panal.core.model.Id;
import io.panal.core.model.Stored;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The objects of one kind in the order of their ids, with their indexes. Immutable.
///
/// @param <T> the kind
public final class Table<T extends Stored<T>> {
    /// An index. An object may have several keys.
    ///
    /// @param order the order of the objects with the same key
    /// @param <T> the kind
    record Index<T extends Stored<T>>(String name, Function<T, Collection<String>> keys, Sorted.Order<T> order) {
        Index(String name, Function<T, Collection<String>> keys) {
            this(name, keys, byId());
        }
    }

    private static final int NUMBERED = 9;
    /// An object with more keys gets a set for them.
    private static final int SEARCHED_KEYS_MAX = 8;

    private static <T extends Stored<T>> Sorted.Order<T> byId() {
        return new Sorted.Order<>(
                object -> Sorted.number(object.id().value(), NUMBERED),
                (one, other) -> one.id().compareTo(other.id()));
    }

    private final List<Index<T>> indexes;
    private final Sorted<T> rows;
    private final List<Keyed<Sorted<T>>> entries;

    private Table(List<Index<T>> indexes, Sorted<T> rows, List<Keyed<Sorted<T>>> entries) {
        this.indexes = indexes;
        this.rows = rows;
        this.entries = entries;
    }

    static <T extends Stored<T>> Table<T> empty(List<Index<T>> indexes) {
        List<Keyed<Sorted<T>>> entries = new ArrayList<>();
        indexes.forEach(_ -> entries.add(Keyed.empty()));
        return new Table<>(indexes, Sorted.by(Table.<T>byId()), List.copyOf(entries));
    }

    public Optional<T> find(Id<T> id) {
        long number = Sorted.number(id.value(), NUMBERED);
        return rows.find(new Sorted.Place<>(number, number, row -> row.id().compareTo(id)));
    }

    /// @throws IllegalStateException if there is no such object, which only a bug can cause
    public T require(Id<T> id) {
        return find(id).orElseThrow(() -> new IllegalStateException("there is no object " + id));
    }

    /// All objects, in the order of their ids.
    public Collection<T> all() {
        return rows.all();
    }

    /// The objects whose ids have this prefix, in the order of their ids.
    public Collection<T> beginningWith(String beginning) {
        return rows.in(new Sorted.Place<>(
                Long.MIN_VALUE,
                Long.MAX_VALUE,
                row -> row.id().value().startsWith(beginning)
                        ? 0
                        : row.id().value().compareTo(beginning)));
    }

    /// The object with the highest id.
    Optional<T> last() {
        return rows.last();
    }

    public int size() {
        return rows.size();
    }

    /// The objects with this key, in the index's order.
    Collection<T> under(String index, String key) {
        return entry(index, key).all();
    }

    /// The objects with this key in a range of the index's order; see [Sorted#in].
    Collection<T> under(String index, String key, Sorted.Place<T> place) {
        return entry(index, key).in(place);
    }

    /// The last object with this key, in the index's order.
    Optional<T> last(String index, String key) {
        return entry(index, key).last();
    }

    /// All keys of an index.
    Stream<String> keys(String index) {
        return entries.get(position(index)).keys();
    }

    private Sorted<T> entry(String index, String key) {
        return entry(position(index), key);
    }

    private int position(String index) {
        for (int i = 0; i < indexes.size(); i++) {
            if (indexes.get(i).name().equals(index)) {
                return i;
            }
        }
        throw new IllegalStateException("no index is called " + index);
    }

    private Sorted<T> entry(int index, String key) {
        return entries.get(index)
                .find(key)
                .orElseGet(() -> Sorted.by(indexes.get(index).order()));
    }

    /// Returns the table after changes of objects; each object changes once.
    Table<T> after(List<Move<T>> moves) {
        Sorted.Editor<T> moved = rows.edit();
        for (Move<T> move : moves) {
            if (move.next().isPresent()) {
                moved.put(move.object());
            } else {
                moved.remove(move.object());
            }
        }
        List<Keyed<Sorted<T>>> reindexed = new ArrayList<>(indexes.size());
        for (int i = 0; i < indexes.size(); i++) {
            reindexed.add(reindexed(i, moves));
        }
        return new Table<>(indexes, moved.done(), reindexed);
    }

    private Keyed<Sorted<T>> reindexed(int index, List<Move<T>> moves) {
        Function<T, Collection<String>> keysOf = indexes.get(index).keys();
        Map<String, Sorted.Editor<T>> editors = new LinkedHashMap<>();
        Function<String, Sorted.Editor<T>> begin = key -> entry(index, key).edit();
        for (Move<T> move : moves) {
            Collection<String> is = move.next().map(keysOf).orElse(List.of());
            is = is.size() > SEARCHED_KEYS_MAX ? new LinkedHashSet<>(is) : is;
            for (String key : move.previous().map(keysOf).orElse(List.of())) {
                if (!is.contains(key)) {
                    editors.computeIfAbsent(key, begin).remove(move.previous().orElseThrow());
                }
            }
            for (String key : is) {
                editors.computeIfAbsent(key, begin).put(move.object());
            }
        }
        return entries.get(index).with(editors, editor -> {
            Sorted<T> left = editor.done();
            return left.isEmpty() ? Optional.empty() : Optional.of(left);
        });
    }
}
