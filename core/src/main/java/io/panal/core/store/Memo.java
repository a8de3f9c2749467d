package io.panal.core.store;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Keeps the results of costly queries for one [View], which never changes. Thread-safe.
///
/// Much code asks each volume for its group. Without this memo, that costs the square of the group's size.
public final class Memo {
    /// Names a query with its arguments. Implementations are records.
    ///
    /// @param <V> the immutable result
    public interface Key<V> {}

    private final Map<Key<?>, Object> results = Collections.synchronizedMap(new LinkedHashMap<>());

    Memo() {}

    @SuppressWarnings("unchecked") // put takes only a result of the key's type
    public <V> Optional<V> find(Key<V> key) {
        return Optional.ofNullable((V) results.get(key));
    }

    public <V> void put(Key<V> key, V result) {
        results.put(key, result);
    }

    /// Returns the kept result, or computes and keeps it. Two threads may both compute it.
    public <V> V get(Key<V> key, Supplier<V> query) {
        return find(key).orElseGet(() -> {
            V result = query.get();
            put(key, result);
            return result;
        });
    }
}
