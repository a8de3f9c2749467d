package io.panal.core.store;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Caches the results of expensive queries on an immutable snapshot of the cluster state ([View]). Thread-safe.
///
/// For example, many callers look up which volumes must share a node with a given volume. Without the cache, the
/// cost would be quadratic in the number of these volumes.
public final class Memo {
    /// A cache key that identifies a query with the arguments. Implementations are records.
    ///
    /// @param <V> the type of the immutable result
    public interface Key<V> {}

    /// The cached results of queries on the cluster state, by query.
    private final Map<Key<?>, Object> results = Collections.synchronizedMap(new LinkedHashMap<>());

    Memo() {}

    /// Returns the cached result of a query; empty if not computed yet.
    @SuppressWarnings("unchecked") // put takes only a result of the key's type
    public <V> Optional<V> find(Key<V> key) {
        return Optional.ofNullable((V) results.get(key));
    }

    /// Caches the result of a query, replacing any earlier result.
    public <V> void put(Key<V> key, V result) {
        results.put(key, result);
    }

    /// Returns the cached result, or computes and caches the result. Two threads may both run the query.
    public <V> V get(Key<V> key, Supplier<V> query) {
        return find(key).orElseGet(() -> {
            V result = query.get();
            put(key, result);
            return result;
        });
    }
}
