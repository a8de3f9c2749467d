package io.panal.core.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/// The difference between two lists that are sorted by unique keys.
///
/// @param put the new or changed elements, sorted by key
/// @param gone the keys of the removed elements, sorted
public record Difference<T, K extends Comparable<K>>(List<T> put, List<K> gone) {
    public Difference {
        put = List.copyOf(put);
        gone = List.copyOf(gone);
    }

    /// Builds a difference from a map of changes.
    ///
    /// @param changes the new element for each key; an empty value removes the key
    public static <T, K extends Comparable<K>> Difference<T, K> of(NavigableMap<K, Optional<T>> changes) {
        List<T> put = new ArrayList<>();
        List<K> gone = new ArrayList<>();
        changes.forEach((key, next) -> next.ifPresentOrElse(put::add, () -> gone.add(key)));
        return new Difference<>(put, gone);
    }

    /// Computes the changes that turn `before` into `after`. Both lists must be sorted by key.
    static <T, K extends Comparable<K>> Difference<T, K> between(List<T> before, List<T> after, Function<T, K> key) {
        Optional<Difference<T, K>> shared =
                after instanceof SharedList<?, T> list ? list.changesSince(before, key) : Optional.empty();
        if (shared.isPresent()) {
            return shared.get();
        }
        if (before.equals(after)) {
            return new Difference<T, K>(List.of(), List.of());
        }
        // Copying is quicker than calls to lists of several classes; a network may have ten thousand peers.
        var previous = new ArrayList<>(before);
        var next = new ArrayList<>(after);
        List<T> put = new ArrayList<>();
        List<K> gone = new ArrayList<>();
        int old = 0;
        for (T element : next) {
            // Most elements are the same object, so this comparison is quick.
            if (old < previous.size() && Objects.equals(previous.get(old), element)) {
                old++;
                continue;
            }
            K elementKey = key.apply(element);
            while (old < previous.size() && key.apply(previous.get(old)).compareTo(elementKey) < 0) {
                gone.add(key.apply(previous.get(old++)));
            }
            boolean isKnown =
                    old < previous.size() && key.apply(previous.get(old)).equals(elementKey);
            if (!isKnown || !previous.get(old).equals(element)) {
                put.add(element);
            }
            old += isKnown ? 1 : 0;
        }
        previous.subList(old, previous.size()).forEach(removed -> gone.add(key.apply(removed)));
        return new Difference<>(put, gone);
    }

    /// Returns whether no element was added, changed or removed.
    boolean isEmpty() {
        return put.isEmpty() && gone.isEmpty();
    }

    /// Applies this difference to a sorted list, and returns the new list. Unchanged ranges are copied in bulk.
    ///
    /// @param previous the old list, which may already lack removed elements or contain new elements
    public List<T> applyTo(List<T> previous, Function<T, K> key) {
        List<T> merged = new ArrayList<>(previous.size() + put.size());
        int copied = 0;
        int putIndex = 0;
        int goneIndex = 0;
        while (putIndex < put.size() || goneIndex < gone.size()) {
            boolean isPut = goneIndex == gone.size()
                    || (putIndex < put.size() && key.apply(put.get(putIndex)).compareTo(gone.get(goneIndex)) < 0);
            K next = isPut ? key.apply(put.get(putIndex)) : gone.get(goneIndex);
            int at = lowerBound(next, previous, copied, key);
            merged.addAll(previous.subList(copied, at));
            copied = at < previous.size() && key.apply(previous.get(at)).equals(next) ? at + 1 : at;
            if (isPut) {
                merged.add(put.get(putIndex++));
            } else {
                goneIndex++;
            }
        }
        merged.addAll(previous.subList(copied, previous.size()));
        return merged;
    }

    /// Returns the index of the first element at or after `from` whose key is at least `sought`, by binary search.
    static <T, K extends Comparable<K>> int lowerBound(K sought, List<T> list, int from, Function<T, K> key) {
        int low = from;
        int high = list.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (key.apply(list.get(middle)).compareTo(sought) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
