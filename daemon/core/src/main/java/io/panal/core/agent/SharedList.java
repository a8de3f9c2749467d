package io.panal.core.agent;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// A lazy per-node view of a [PagedList], which lets all nodes of a network share one underlying list. Immutable,
/// but not thread-safe.
///
/// Creation reads no element, and a comparison with a previous version reads only the changed elements. The leader
/// needs all elements only to send a newly connected node the full desired state.
///
/// @param <S> the type of the shared elements
public final class SharedList<S, T> extends AbstractList<T> {
    /// The backing list, which is shared among all nodes of a network.
    private final PagedList<S> pages;
    /// Maps a shared element to the version for one node, or to empty to omit the element.
    private final Function<S, Optional<T>> projection;
    /// The cached elements of this lazy list; empty until first needed.
    private Optional<List<T>> materialized = Optional.empty();

    /// Creates a projection of a shared list, without reading any element.
    ///
    /// @param projection a function that maps a shared element to the node's element with the same key, or to
    ///     empty. Only lists with equal functions compare quickly
    public SharedList(PagedList<S> pages, Function<S, Optional<T>> projection) {
        this.pages = pages;
        this.projection = projection;
    }

    /// Returns an immutable copy like [List#copyOf], but leaves a [SharedList] unchanged and lazy.
    static <T> List<T> copyOf(List<T> list) {
        return list instanceof SharedList<?, ?> ? list : List.copyOf(list);
    }

    /// Computes all elements of this lazy list on first use, and caches the result.
    private List<T> materialize() {
        if (materialized.isEmpty()) {
            materialized = Optional.of(pages.stream()
                    .flatMap(element -> projection.apply(element).stream())
                    .toList());
        }
        return materialized.get();
    }

    /// Looks up an element by key, without computing the whole lazy list.
    Optional<T> find(String key) {
        return pages.find(key).flatMap(projection);
    }

    @Override
    public T get(int index) {
        return materialize().get(index);
    }

    @Override
    public int size() {
        return materialize().size();
    }

    /// Returns the underlying list of `other`, so that two lists can be compared without computing the projected
    /// elements. Empty unless `other` is a shared list with the same projection function.
    @SuppressWarnings("unchecked") // equal functions take the same elements
    private Optional<PagedList<S>> pagesOf(Object other) {
        return other instanceof SharedList<?, ?> list && list.projection.equals(projection)
                ? Optional.of((PagedList<S>) list.pages)
                : Optional.empty();
    }

    /// Returns the elements that were added, changed or removed since an earlier version of this list. Skips the
    /// pages (blocks of elements) that both versions share.
    ///
    /// @return empty if `previous` was not derived from the shared list in the same way, so that the caller must
    ///     compare all elements
    <K extends Comparable<K>> Optional<Difference<T, K>> changesSince(List<T> previous, Function<T, K> key) {
        return pagesOf(previous).map(known -> {
            List<T> put = new ArrayList<>();
            List<K> gone = new ArrayList<>();
            for (PagedList.Change<S> change : pages.changesSince(known)) {
                Optional<T> before = change.before().flatMap(projection);
                Optional<T> after = change.after().flatMap(projection);
                if (after.isEmpty()) {
                    before.map(key).ifPresent(gone::add);
                } else if (!after.equals(before)) {
                    put.add(after.get());
                }
            }
            return new Difference<>(put, gone);
        });
    }

    @Override
    public boolean equals(Object other) {
        Optional<PagedList<S>> known = pagesOf(other);
        if (known.isEmpty()) {
            return materialize().equals(other);
        }
        for (PagedList.Change<S> change : pages.changesSince(known.get())) {
            if (!change.before().flatMap(projection).equals(change.after().flatMap(projection))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return materialize().hashCode();
    }
}
