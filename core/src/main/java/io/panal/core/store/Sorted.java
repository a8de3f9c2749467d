package io.panal.core.store;

import java.util.AbstractCollection;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/// A sorted set. Immutable; a changed copy shares the unchanged parts.
///
/// It is a tree of small arrays: a million elements need at most five levels and 16 bytes each, a third of a
/// binary tree's memory. Each element's sort number is stored next to it, so that a search reads few elements.
final class Sorted<E> {
    private static final int MOST = 32;
    private static final int FEW = 8;

    /// Sorts elements first by a number, then by a complete comparison.
    ///
    /// @param number never decreases from one element to the next
    record Order<E>(ToLongFunction<? super E> number, Comparator<? super E> whole) {
        Place<E> of(E element) {
            long own = number.applyAsLong(element);
            return new Place<>(own, own, other -> whole.compare(other, element));
        }
    }

    /// A range of elements.
    ///
    /// @param first the lowest number of an element in the range
    /// @param side for an element with a number from first to last: negative if it is before the range, 0 if it is
    ///     in the range, positive if it is after the range
    record Place<E>(long first, long last, ToIntFunction<? super E> side) {}

    /// Converts the first characters of a text to a number that sorts like the text.
    ///
    /// @param characters at most 9
    static long number(String text, int characters) {
        long number = 0;
        for (int i = 0; i < characters; i++) {
            number = number << BITS | (i < text.length() ? Math.min(text.charAt(i), (1 << BITS) - 1) : 0);
        }
        return number;
    }

    private static final int BITS = 7;

    private final Order<E> order;
    private final Part root;

    private Sorted(Order<E> order, Part root) {
        this.order = order;
        this.root = root;
    }

    static <E> Sorted<E> by(Order<E> order) {
        return new Sorted<>(order, Part.NOTHING);
    }

    int size() {
        return root.size();
    }

    boolean isEmpty() {
        return root.size() == 0;
    }

    Optional<E> find(Place<E> place) {
        Part part = root;
        while (part.parts.length > 0) {
            part = part.parts[Math.max(0, count(part, place, 1) - 1)];
        }
        int at = count(part, place, 0);
        return isIn(part, at, place) ? Optional.of(element(part, at)) : Optional.empty();
    }

    /// Adds an element, or replaces the one that compares as equal.
    Sorted<E> with(E element) {
        return grown(with(root, element, order.of(element)));
    }

    Sorted<E> without(E element) {
        return grown(without(root, order.of(element)));
    }

    private Sorted<E> grown(Part[] parts) {
        Part top = parts.length == 1 ? parts[0] : parts.length == 0 ? Part.NOTHING : Part.of(parts);
        while (top.parts.length == 1) {
            top = top.parts[0];
        }
        return new Sorted<>(order, top);
    }

    Collection<E> all() {
        return new Range(0, root.size());
    }

    /// All elements in a range.
    Collection<E> in(Place<E> place) {
        return new Range(rank(place, 0), rank(place, 1));
    }

    /// A node of the tree. All its parts have the same height.
    ///
    /// @param elements in a leaf, all its elements; otherwise the first element of each part
    /// @param numbers the sort numbers of `elements`
    /// @param ends for each part, the number of elements up to its end
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Part(Object[] elements, long[] numbers, Part[] parts, int[] ends) {
        private static final Part[] NONE = {};
        private static final int[] NO_ENDS = {};
        static final Part NOTHING = leaf(new Object[0], new long[0]);

        static Part leaf(Object[] elements, long[] numbers) {
            return new Part(elements, numbers, NONE, NO_ENDS);
        }

        static Part of(Part[] parts) {
            Object[] firsts = new Object[parts.length];
            long[] numbers = new long[parts.length];
            int[] ends = new int[parts.length];
            int end = 0;
            for (int i = 0; i < parts.length; i++) {
                firsts[i] = parts[i].elements[0];
                numbers[i] = parts[i].numbers[0];
                end += parts[i].size();
                ends[i] = end;
            }
            return new Part(firsts, numbers, parts, ends);
        }

        int size() {
            return parts.length == 0 ? elements.length : ends[ends.length - 1];
        }

        /// Replaces one of the parts. Reads none of the others, and shares the arrays that stay the same.
        @SuppressWarnings("ReferenceEquality") // the same element needs no new array
        Part replaced(int at, Part next) {
            Part[] below = new Part[parts.length];
            System.arraycopy(parts, 0, below, 0, below.length);
            below[at] = next;
            int grown = next.size() - parts[at].size();
            int[] moved = grown == 0 ? ends : Arrays.copyOf(ends, ends.length);
            for (int i = at; grown != 0 && i < moved.length; i++) {
                moved[i] += grown;
            }
            Object first = next.elements[0];
            long number = next.numbers[0];
            return new Part(
                    first == elements[at] ? elements : spliced(elements, at, 1, new Object[] {first}),
                    number == numbers[at] ? numbers : spliced(numbers, at, 1, new long[] {number}),
                    below,
                    moved);
        }

        Part joined(Part next) {
            return parts.length == 0
                    ? leaf(
                            spliced(elements, elements.length, 0, next.elements),
                            spliced(numbers, numbers.length, 0, next.numbers))
                    : of(spliced(parts, parts.length, 0, next.parts));
        }
    }

    @SuppressWarnings("unchecked") // only elements are stored
    private E element(Part part, int at) {
        return (E) part.elements[at];
    }

    /// How many of a part's `elements` are before a range.
    ///
    /// @param from 0, or 1 to include those in the range
    private int count(Part part, Place<E> place, int from) {
        int low = 0;
        int high = part.numbers.length;
        // The processor reads a short array faster in order than by bisection.
        while (low < high && part.numbers[low] < place.first()) {
            low++;
        }
        if (low == high || part.numbers[low] > place.last()) {
            return low;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (part.numbers[middle] <= place.last() && place.side().applyAsInt(element(part, middle)) < from) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// @param at the result of [#count]
    private boolean isIn(Part part, int at, Place<E> place) {
        return at < part.elements.length
                && part.numbers[at] <= place.last()
                && place.side().applyAsInt(element(part, at)) == 0;
    }

    /// How many elements of the set are before a range.
    private int rank(Place<E> place, int from) {
        int rank = 0;
        Part part = root;
        while (part.parts.length > 0) {
            int at = Math.max(0, count(part, place, from) - 1);
            rank += at == 0 ? 0 : part.ends[at - 1];
            part = part.parts[at];
        }
        return rank + count(part, place, from);
    }

    /// @return one part, or two if it became too large
    private Part[] with(Part part, E element, Place<E> place) {
        if (part.parts.length > 0) {
            int at = Math.max(0, count(part, place, 1) - 1);
            Part[] next = with(part.parts[at], element, place);
            return next.length == 1
                    ? new Part[] {part.replaced(at, next[0])}
                    : cut(spliced(part.parts, at, 1, next), at);
        }
        int at = count(part, place, 0);
        int gone = isIn(part, at, place) ? 1 : 0;
        Object[] elements = spliced(part.elements, at, gone, new Object[] {element});
        long[] numbers = gone == 1 ? part.numbers : spliced(part.numbers, at, 0, new long[] {place.first()});
        if (elements.length <= MOST) {
            return new Part[] {Part.leaf(elements, numbers)};
        }
        int middle = middle(elements.length, at);
        return new Part[] {
            Part.leaf(Arrays.copyOf(elements, middle), Arrays.copyOf(numbers, middle)),
            Part.leaf(
                    Arrays.copyOfRange(elements, middle, elements.length),
                    Arrays.copyOfRange(numbers, middle, numbers.length))
        };
    }

    private static Part[] cut(Part[] parts, int at) {
        if (parts.length <= MOST) {
            return new Part[] {Part.of(parts)};
        }
        int middle = middle(parts.length, at + 1);
        return new Part[] {
            Part.of(Arrays.copyOf(parts, middle)), Part.of(Arrays.copyOfRange(parts, middle, parts.length))
        };
    }

    /// If elements are added in order, the arrays stay full.
    private static int middle(int length, int at) {
        return at == length - 1 ? at : length / 2;
    }

    /// @return one part, or none if it is empty
    private Part[] without(Part part, Place<E> place) {
        if (part.parts.length > 0) {
            int at = Math.max(0, count(part, place, 1) - 1);
            Part[] left = without(part.parts[at], place);
            if (left.length == 1 && left[0].elements.length >= FEW) {
                return new Part[] {part.replaced(at, left[0])};
            }
            Part[] next = joined(spliced(part.parts, at, 1, left), at);
            return next.length == 0 ? Part.NONE : new Part[] {Part.of(next)};
        }
        int at = count(part, place, 0);
        if (!isIn(part, at, place)) {
            return part.elements.length == 0 ? Part.NONE : new Part[] {part};
        }
        return part.elements.length == 1
                ? Part.NONE
                : new Part[] {
                    Part.leaf(spliced(part.elements, at, 1, new Object[0]), spliced(part.numbers, at, 1, new long[0]))
                };
    }

    /// Joins a part that became small with its neighbour, if both fit into one.
    private static Part[] joined(Part[] parts, int at) {
        int first = Math.min(at, parts.length - 2);
        if (first < 0 || at >= parts.length || parts[at].elements.length >= FEW) {
            return parts;
        }
        int width = parts[first].elements.length + parts[first + 1].elements.length;
        return width > MOST ? parts : spliced(parts, first, 2, new Part[] {parts[first].joined(parts[first + 1])});
    }

    private static <A> A[] spliced(A[] from, int at, int gone, A[] put) {
        A[] next = Arrays.copyOf(from, from.length - gone + put.length);
        System.arraycopy(put, 0, next, at, put.length);
        System.arraycopy(from, at + gone, next, at + put.length, from.length - at - gone);
        return next;
    }

    private static long[] spliced(long[] from, int at, int gone, long[] put) {
        long[] next = Arrays.copyOf(from, from.length - gone + put.length);
        System.arraycopy(put, 0, next, at, put.length);
        System.arraycopy(from, at + gone, next, at + put.length, from.length - at - gone);
        return next;
    }

    private final class Range extends AbstractCollection<E> {
        private final int from;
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
            return new Walk(from, to);
        }
    }

    private final class Walk implements Iterator<E> {
        private int next;
        private final int end;
        private Part leaf = Part.NOTHING;
        private int at;

        Walk(int next, int end) {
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
            if (at == leaf.elements.length) {
                seek();
            }
            next++;
            return element(leaf, at++);
        }

        private void seek() {
            leaf = root;
            at = next;
            while (leaf.parts.length > 0) {
                int part = 0;
                while (leaf.ends[part] <= at) {
                    part++;
                }
                at -= part == 0 ? 0 : leaf.ends[part - 1];
                leaf = leaf.parts[part];
            }
        }
    }
}
