package io.panal.network.names;

import java.util.ArrayList;
import java.util.List;

/// The difference between two versions of a long list. Unchanged elements must be identical objects in the same
/// order.
///
/// @param removed the elements removed from the old list; after many changes, may include unchanged elements
/// @param added the elements added to the new list; may likewise include unchanged elements
public record ListChange<T>(List<T> removed, List<T> added) {
    /// Limits how far the list diff searches ahead for the next unchanged element. Longer runs of insertions are
    /// not recognized.
    private static final int LOOKAHEAD = 16;

    /// Computes the difference between two lists in linear time, comparing elements by identity.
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

    /// Returns the index of an identical element shortly after `from`, or `from` if there is none.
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
