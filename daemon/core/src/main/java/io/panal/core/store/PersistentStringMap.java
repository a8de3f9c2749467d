package io.panal.core.store;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// An immutable map with string keys. Like [PersistentSortedSet], the map applies many changes in a single pass
/// and shares unchanged parts between versions.
final class PersistentStringMap<V> {
    /// A key and value of the map, ordered by the key's hash.
    private record Entry<V>(String key, V value) {}

    /// The key-value pairs, sorted by the key's hash code.
    private final PersistentSortedSet<Entry<V>> entries;

    private PersistentStringMap(PersistentSortedSet<Entry<V>> entries) {
        this.entries = entries;
    }

    static <V> PersistentStringMap<V> empty() {
        // Names often begin alike, so their hash separates them sooner than their first characters.
        return new PersistentStringMap<>(PersistentSortedSet.empty(new PersistentSortedSet.Order<Entry<V>>(
                entry -> entry.key().hashCode(), (one, other) -> compare(one.key(), other.key()))));
    }

    /// Compares keys lexicographically, with a fast path for equal strings.
    private static int compare(String one, String other) {
        return one.equals(other) ? 0 : one.compareTo(other);
    }

    /// Returns the value for a key; empty if the key is absent.
    Optional<V> find(String key) {
        return entries.find(new PersistentSortedSet.KeyRange<>(
                        key.hashCode(), key.hashCode(), entry -> compare(entry.key(), key)))
                .map(Entry::value);
    }

    /// Returns the keys in a deterministic order that is independent of the order of insertion.
    Stream<String> keys() {
        return entries.all().stream().map(Entry::key);
    }

    /// Returns a map in which each key of `changes` is set or removed.
    ///
    /// @param value a function from a change to the new value; an empty result removes the key
    <C> PersistentStringMap<V> with(Map<String, C> changes, Function<C, Optional<V>> value) {
        if (changes.isEmpty()) {
            return this;
        }
        PersistentSortedSet.Editor<Entry<V>> editor = entries.edit();
        changes.forEach((key, change) -> {
            Optional<V> next = value.apply(change);
            if (next.isPresent()) {
                editor.put(new Entry<>(key, next.get()));
            } else {
                find(key).ifPresent(previous -> editor.remove(new Entry<>(key, previous)));
            }
        });
        return new PersistentStringMap<>(editor.build());
    }
}
