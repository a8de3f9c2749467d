package io.panal.core.agent;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// A node's lazy projection of a [PagedList] that all nodes of a network share. Immutable, but not thread-safe.
///
/// Creation reads no element, and a comparison with a previous version reads only the changed elements. The leader
/// needs all elements only for the first orders of a session.
///
/// @param <S> the type of the shared elements
public final class SharedList<S, T> extends AbstractList<T> {
    private final PagedList<S> pages;
    private final Function<S, Optional<T>> projection;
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

    private List<T> materialize() {
        if (materialized.isEmpty()) {
            materialized = Optional.of(pages.stream()
                    .flatMap(element -> projection.apply(element).stream())
                    .toList());
        }
        return materialized.get();
    }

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

    /// Returns the backing list of another shared list with the same projection; otherwise empty.
    @SuppressWarnings("unchecked") // equal functions take the same elements
    private Optional<PagedList<S>> pagesOf(Object other) {
        return other instanceof SharedList<?, ?> list && list.projection.equals(projection)
                ? Optional.of((PagedList<S>) list.pages)
                : Optional.empty();
    }

    /// Computes the difference from a previous list by reading only the changed pages.
    ///
    /// @return empty if the previous list is not the same kind of projection, so that the caller must compare all
    ///     elements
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
