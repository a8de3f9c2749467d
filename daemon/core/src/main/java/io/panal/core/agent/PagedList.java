package io.panal.core.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// A persistent list, sorted by key, whose versions share unchanged pages. Immutable, but not thread-safe.
///
/// Sharing lets two versions be compared without reading most elements. The last comparison is cached, because a
/// thousand nodes need the same difference.
public final class PagedList<T> {
    /// The target number of elements in a page; a page is split at twice this size.
    private static final int PAGE_SIZE = 64;

    /// An element that differs between two versions of the list; a side is empty if that version lacks the key.
    record Change<T>(Optional<T> before, Optional<T> after) {}

    /// The cached result of a comparison with a previous list.
    ///
    /// @param version the previous list's version token; a reference to the list itself would retain all earlier
    ///     lists
    private record Comparison<T>(Object version, List<Change<T>> changes) {}

    /// Extracts the unique key by which the elements are sorted.
    private final Function<T, String> key;

    /// The elements in key order, split into non-empty pages.
    private final List<List<T>> pages;

    /// An identity token for this version of the list, used as the key of cached comparisons.
    private final Object version = new Object();
    /// The cached difference from the most recently compared version of the list.
    private Comparison<T> lastComparison = new Comparison<>(version, List.of());

    private PagedList(Function<T, String> key, List<List<T>> pages) {
        this.key = key;
        this.pages = pages;
    }

    /// Returns an empty list that sorts elements by the key function.
    public static <T> PagedList<T> empty(Function<T, String> key) {
        return new PagedList<>(key, List.of());
    }

    /// Returns the elements in key order.
    public Stream<T> stream() {
        return pages.stream().flatMap(List::stream);
    }

    /// Returns a new version with the changes applied, or this list if nothing changes.
    ///
    /// @param changes the new element for each key; an empty value removes the key
    public PagedList<T> withChanges(NavigableMap<String, Optional<T>> changes) {
        List<List<T>> next = new ArrayList<>(pages.size() + 1);
        boolean isChanged = false;
        int taken = 0;
        for (NavigableMap<String, Optional<T>> left = changes; !left.isEmpty(); ) {
            int at = pageOf(left.firstKey());
            List<T> page = pages.isEmpty() ? List.of() : pages.get(at);
            boolean isLast = at + 1 >= pages.size();
            String end = isLast ? left.lastKey() : firstKey(at + 1);
            List<T> edited = Difference.of(changes.subMap(left.firstKey(), true, end, isLast))
                    .applyTo(page, key);
            if (!edited.equals(page)) {
                isChanged = true;
                next.addAll(pages.subList(taken, at));
                splitIntoPages(edited, next);
                taken = Math.min(at + 1, pages.size());
            }
            left = changes.tailMap(end, !isLast);
        }
        next.addAll(pages.subList(taken, pages.size()));
        return isChanged ? new PagedList<>(key, next) : this;
    }

    /// Returns the element with a key, by binary search.
    Optional<T> find(String sought) {
        List<T> page = pages.isEmpty() ? List.of() : pages.get(pageOf(sought));
        int at = Difference.lowerBound(sought, page, 0, key);
        return at < page.size() && key.apply(page.get(at)).equals(sought)
                ? Optional.of(page.get(at))
                : Optional.empty();
    }

    /// Returns the lowest key in the page at this index.
    private String firstKey(int page) {
        return key.apply(pages.get(page).getFirst());
    }

    /// Returns the index of the page for a key: the last page whose first key is not greater, or 0.
    private int pageOf(String sought) {
        int low = 0;
        int high = pages.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (firstKey(middle).compareTo(sought) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// Splits sorted elements into immutable pages, and appends the pages to `into`.
    private static <T> void splitIntoPages(List<T> elements, List<List<T>> into) {
        for (int from = 0; from < elements.size(); ) {
            int to = elements.size() - from < 2 * PAGE_SIZE ? elements.size() : from + PAGE_SIZE;
            into.add(List.copyOf(elements.subList(from, to)));
            from = to;
        }
    }

    /// Returns the differences from another list with the same key function, in key order.
    List<Change<T>> changesSince(PagedList<T> previous) {
        if (previous.version.equals(version)) {
            return List.of();
        }
        if (!previous.version.equals(lastComparison.version())) {
            lastComparison = new Comparison<>(previous.version, diffPages(previous));
        }
        return lastComparison.changes();
    }

    /// Computes the changes since a previous version of the list, skipping the pages that both versions share.
    @SuppressWarnings("ReferenceEquality") // shared pages are the same object
    private List<Change<T>> diffPages(PagedList<T> previous) {
        List<T> before = new ArrayList<>();
        List<T> after = new ArrayList<>();
        int old = 0;
        int next = 0;
        while (old < previous.pages.size() && next < pages.size()) {
            if (previous.pages.get(old) == pages.get(next)) {
                old++;
                next++;
            } else if (previous.firstKey(old).compareTo(firstKey(next)) <= 0) {
                before.addAll(previous.pages.get(old++));
            } else {
                after.addAll(pages.get(next++));
            }
        }
        previous.pages.subList(old, previous.pages.size()).forEach(before::addAll);
        pages.subList(next, pages.size()).forEach(after::addAll);
        return diffElements(before, after);
    }

    /// Returns the added, changed and removed elements between two lists sorted by key.
    @SuppressWarnings("ReferenceEquality") // most elements are the same object
    private List<Change<T>> diffElements(List<T> before, List<T> after) {
        List<Change<T>> changes = new ArrayList<>();
        int old = 0;
        int next = 0;
        while (old < before.size() && next < after.size()) {
            T one = before.get(old);
            T other = after.get(next);
            int order = one == other ? 0 : key.apply(one).compareTo(key.apply(other));
            if (order != 0 || (one != other && !one.equals(other))) {
                changes.add(new Change<>(
                        order <= 0 ? Optional.of(one) : Optional.empty(),
                        order >= 0 ? Optional.of(other) : Optional.empty()));
            }
            old += order <= 0 ? 1 : 0;
            next += order >= 0 ? 1 : 0;
        }
        before.subList(old, before.size())
                .forEach(gone -> changes.add(new Change<>(Optional.of(gone), Optional.empty())));
        after.subList(next, after.size())
                .forEach(come -> changes.add(new Change<>(Optional.empty(), Optional.of(come))));
        return changes;
    }
}
