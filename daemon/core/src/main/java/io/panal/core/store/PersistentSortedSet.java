package io.panal.core.store;

import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/// An immutable sorted set, whose changed copies share the unchanged parts.
///
/// The set is a B-tree of small arrays: a million elements need at most five levels and 16 bytes each, a third of
/// a binary tree's memory. A numeric sort key is stored next to each element, so that a search reads few elements.
/// An [Editor] applies many changes at once, and copies each array only once.
final class PersistentSortedSet<E> {
    /// Orders elements first by a cheap numeric key, and then by a full comparison.
    ///
    /// @param number the function for the numeric key, which must never decrease from an element to the next
    record Order<E>(ToLongFunction<? super E> number, Comparator<? super E> comparator) {
        /// Returns the search range that matches only elements comparing equal to `element`.
        KeyRange<E> rangeOf(E element) {
            long position = number.applyAsLong(element);
            return new KeyRange<>(position, position, other -> comparator.compare(other, element));
        }
    }

    /// A search range in the sorted set.
    ///
    /// @param first the lowest numeric key of an element in the range
    /// @param side a function that locates an element whose key is from `first` to `last`: negative before the
    ///     range, 0 inside, and positive after the range
    record KeyRange<E>(long first, long last, ToIntFunction<? super E> side) {}

    /// Packs the first characters of a string into a number that sorts like the string.
    ///
    /// @param characters the number of characters, at most 9
    static long sortKey(String text, int characters) {
        long number = 0;
        for (int i = 0; i < characters; i++) {
            number = number << BITS_PER_CHARACTER
                    | (i < text.length() ? Math.min(text.charAt(i), (1 << BITS_PER_CHARACTER) - 1) : 0);
        }
        return number;
    }

    /// The bits that each ASCII character takes when a string is packed into a numeric sort key.
    private static final int BITS_PER_CHARACTER = 7;

    /// The sort order of the elements, which also defines equality.
    private final Order<E> order;
    /// The root node of the B-tree with the elements.
    private final Branch root;

    private PersistentSortedSet(Order<E> order, Branch root) {
        this.order = order;
        this.root = root;
    }

    static <E> PersistentSortedSet<E> empty(Order<E> order) {
        return new PersistentSortedSet<>(order, Branch.EMPTY);
    }

    int size() {
        return root.size();
    }

    boolean isEmpty() {
        return root.width() == 0;
    }

    /// Returns any element within the search range; empty if there is none.
    Optional<E> find(KeyRange<E> place) {
        Branch branch = root;
        while (!branch.isLeaf()) {
            branch = branch.children()[childOf(branch, place, 0)];
        }
        int at = search(branch, place, 0);
        return at < 0 ? Optional.empty() : Optional.of(element(branch, at));
    }

    /// Returns a read-only view of all elements, in sorted order.
    Collection<E> all() {
        return new Range(0, root.size());
    }

    /// Returns the greatest element; empty for an empty set.
    Optional<E> last() {
        return isEmpty() ? Optional.empty() : Optional.of(new RangeIterator(size() - 1, size()).next());
    }

    /// Returns a view of the elements in a range, in sorted order.
    Collection<E> inRange(KeyRange<E> place) {
        return new Range(rank(place, 0), rank(place, 1));
    }

    /// Returns an editor that collects changes for a new version of this set.
    Editor<E> edit() {
        return new Editor<>(this);
    }

    /// Collects insertions and removals to apply to a set in a single pass. Among changes of equal elements, the
    /// last change wins.
    static final class Editor<E> {
        /// The original set, to which the edits will be applied.
        private final PersistentSortedSet<E> base;
        /// The insertions and removals collected for [#build].
        private final List<Edit<E>> edits = new ArrayList<>();

        private Editor(PersistentSortedSet<E> base) {
            this.base = base;
        }

        /// Adds an element, or replaces the element that compares as equal.
        void put(E element) {
            edits.add(new Edit<>(element, base.order.rangeOf(element), true));
        }

        /// Removes the element that compares as equal, if present.
        void remove(E element) {
            edits.add(new Edit<>(element, base.order.rangeOf(element), false));
        }

        /// Applies the collected changes and returns the new set. The original set stays unchanged.
        PersistentSortedSet<E> build() {
            if (edits.isEmpty()) {
                return base;
            }
            edits.sort(null);
            int kept = 0;
            for (int i = 0; i < edits.size(); i++) {
                if (i == edits.size() - 1 || edits.get(i).compareTo(edits.get(i + 1)) != 0) {
                    edits.set(kept++, edits.get(i));
                }
            }
            edits.subList(kept, edits.size()).clear();
            return new PersistentSortedSet<>(
                    base.order, base.applyEdits(base.root, edits, 0, kept).asRoot());
        }
    }

    /// A pending insertion or removal of an element, ordered like the elements.
    private record Edit<E>(E element, KeyRange<E> place, boolean isPut) implements Comparable<Edit<E>> {
        @Override
        public int compareTo(Edit<E> other) {
            int byNumber = Long.compare(place.first(), other.place.first());
            return byNumber != 0 ? byNumber : other.place.side().applyAsInt(element);
        }
    }

    /// Returns a subtree with the edits from index `from` (inclusive) to `to` (exclusive) applied.
    ///
    /// @param edits the sorted edits, each for a different element
    /// @return a branch that may be too wide, or empty
    private Branch applyEdits(Branch branch, List<Edit<E>> edits, int from, int to) {
        if (branch.isLeaf()) {
            return applyEditsToLeaf(branch, edits, from, to);
        }
        Branch[] next = new Branch[branch.width()];
        System.arraycopy(branch.children(), 0, next, 0, next.length);
        int child = childOf(branch, edits.get(from).place(), 0);
        int first = from;
        for (int i = from + 1; i <= to; i++) {
            int following = i < to ? childOf(branch, edits.get(i).place(), child) : next.length;
            if (following != child) {
                next[child] = applyEdits(next[child], edits, first, i);
                child = following;
                first = i;
            }
        }
        return branch.withChildren(next);
    }

    /// Returns a copy of a B-tree leaf with the sorted edits from index `from` to `to` (exclusive) applied. The
    /// result may be too wide, or empty.
    private Branch applyEditsToLeaf(Branch leaf, List<Edit<E>> edits, int from, int to) {
        int[] found = new int[to - from];
        int width = leaf.width();
        boolean onlyReplaces = true;
        for (int i = 0, low = 0; i < found.length; i++) {
            Edit<E> edit = edits.get(from + i);
            found[i] = search(leaf, edit.place(), low);
            low = found[i] < 0 ? ~found[i] : found[i] + 1;
            width += (edit.isPut() ? 1 : 0) - (found[i] < 0 ? 0 : 1);
            onlyReplaces &= edit.isPut() && found[i] >= 0;
        }
        Branch next = Branch.leaf(new Object[width], onlyReplaces ? leaf.numbers() : new long[width]);
        int read = 0;
        int written = 0;
        for (int i = 0; i <= found.length; i++) {
            int at = i == found.length ? leaf.width() : found[i] < 0 ? ~found[i] : found[i];
            System.arraycopy(leaf.elements(), read, next.elements(), written, at - read);
            if (!onlyReplaces) {
                System.arraycopy(leaf.numbers(), read, next.numbers(), written, at - read);
            }
            written += at - read;
            read = i < found.length && found[i] >= 0 ? at + 1 : at;
            if (i < found.length && edits.get(from + i).isPut()) {
                next.elements()[written] = edits.get(from + i).element();
                if (!onlyReplaces) {
                    next.numbers()[written] = edits.get(from + i).place().first();
                }
                written++;
            }
        }
        return next;
    }

    /// Returns the element at index `at` of a B-tree node, cast to the element type.
    @SuppressWarnings("unchecked") // only elements are stored
    private E element(Branch branch, int at) {
        return (E) branch.elements()[at];
    }

    /// Returns the index of the child that contains, or would contain, the element searched for.
    ///
    /// @param low the first child to consider
    private int childOf(Branch branch, KeyRange<E> place, int low) {
        int at = search(branch, place, low);
        return at >= 0 ? at : Math.max(0, ~at - 1);
    }

    /// Searches the direct elements of a tree node, with a result like that of
    /// [java.util.Arrays#binarySearch(long[], long)].
    ///
    /// @param from the first position to consider
    private int search(Branch branch, KeyRange<E> place, int from) {
        long[] numbers = branch.numbers();
        int low = from;
        // The CPU scans a short array faster linearly than by binary search.
        while (low < numbers.length && numbers[low] < place.first()) {
            low++;
        }
        int high = low;
        while (high < numbers.length && numbers[high] <= place.last()) {
            high++;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            int side = place.side().applyAsInt(element(branch, middle));
            if (side == 0) {
                return middle;
            }
            low = side < 0 ? middle + 1 : low;
            high = side < 0 ? high : middle;
        }
        return ~low;
    }

    /// Returns the number of elements that precede a range.
    ///
    /// @param inside the value 1 to also count the elements in the range, and otherwise 0
    private int rank(KeyRange<E> place, int inside) {
        KeyRange<E> edge = new KeyRange<>(
                place.first(), place.last(), element -> place.side().applyAsInt(element) < inside ? -1 : 1);
        int rank = 0;
        Branch branch = root;
        while (!branch.isLeaf()) {
            int child = childOf(branch, edge, 0);
            rank += child == 0 ? 0 : branch.ends()[child - 1];
            branch = branch.children()[child];
        }
        return rank + ~search(branch, edge, 0);
    }

    /// A read-only view of the set's elements from position `from` (inclusive) to `to` (exclusive).
    private final class Range extends AbstractCollection<E> {
        /// The position of the range's first element in the sorted set.
        private final int from;
        /// The position just after the range's last element in the sorted set.
        private final int to;

        Range(int from, int to) {
            this.from = from;
            this.to = to;
        }

        @Override
        public int size() {
            return to - from;
        }

        @Override
        public Iterator<E> iterator() {
            return new RangeIterator(from, to);
        }
    }

    /// Iterates over the elements between two positions, leaf by leaf.
    private final class RangeIterator implements Iterator<E> {
        /// The position, in the whole set, of the next element to return.
        private int next;
        /// The position at which the iteration stops, exclusive.
        private final int end;
        /// The B-tree leaf being iterated.
        private Branch currentLeaf = Branch.EMPTY;
        /// The index of the next element within the current B-tree leaf.
        private int indexInLeaf;

        RangeIterator(int next, int end) {
            this.next = next;
            this.end = end;
        }

        @Override
        public boolean hasNext() {
            return next < end;
        }

        @Override
        public E next() {
            if (next >= end) {
                throw new NoSuchElementException();
            }
            if (indexInLeaf == currentLeaf.width()) {
                descendToNextLeaf();
            }
            next++;
            return element(currentLeaf, indexInLeaf++);
        }

        /// Walks down from the B-tree's root to the leaf with the next element.
        private void descendToNextLeaf() {
            currentLeaf = root;
            indexInLeaf = next;
            while (!currentLeaf.isLeaf()) {
                int child = 0;
                while (currentLeaf.ends()[child] <= indexInLeaf) {
                    child++;
                }
                indexInLeaf -= child == 0 ? 0 : currentLeaf.ends()[child - 1];
                currentLeaf = currentLeaf.children()[child];
            }
        }
    }
}
