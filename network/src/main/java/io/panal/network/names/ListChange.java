package io.panal.network.names;

import java.util.ArrayList;
import java.util.List;

/// The difference between two versions of a long list. Unchanged elements must be the same objects in the same order.
///
/// @param removed elements of the old list; after many changes, also some that are in both lists
/// @param added elements of the new list, likewise
public record ListChange<T>(List<T> removed, List<T> added) {
    /// How many added elements in a row are recognized as such.
    private static final int LOOKAHEAD = 16;

    @SuppressWarnings("ReferenceEquality") // unchanged elements are the same objects
    public static <T> ListChange<T> between(List<T> before, List<T> after) {
        List<T> removed = new ArrayList<>();
        List<T> added = new ArrayList<>();
        int old = 0;
        int fresh = 0;
        while (old < before.size() && fresh < after.size()) {
            if (before.get(old) == after.get(fresh)) {
                old++;
                fresh++;
                continue;
            }
            int same = indexWithinLookahead(before.get(old), after, fresh);
            if (same == fresh) {
                removed.add(before.get(old++));
            } else {
                added.addAll(after.subList(fresh, same));
                fresh = same;
            }
        }
        removed.addAll(before.subList(old, before.size()));
        added.addAll(after.subList(fresh, after.size()));
        return new ListChange<>(removed, added);
    }

    /// The index of an element a little after `from`; `from` if it is not there.
    @SuppressWarnings("ReferenceEquality") // unchanged elements are the same objects
    private static <T> int indexWithinLookahead(T element, List<T> next, int from) {
        int end = Math.min(next.size(), from + LOOKAHEAD);
        for (int at = from + 1; at < end; at++) {
            if (next.get(at) == element) {
                return at;
            }
        }
        return from;
    }
}
