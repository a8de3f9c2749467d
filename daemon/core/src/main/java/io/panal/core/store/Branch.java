package io.panal.core.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A node of the persistent B-tree behind [PersistentSortedSet]. All children have the same height, and the arrays
/// are never modified.
///
/// @param elements the elements of a leaf, or the first element of each child
/// @param numbers the numeric sort keys of `elements`
/// @param ends the cumulative element count up to the end of each child
@SuppressWarnings("ArrayRecordComponent") // never compared
record Branch(Object[] elements, long[] numbers, Branch[] children, int[] ends) {
    /// The number of children or elements above which a B-tree node is split.
    private static final int WIDTH_MAX = 32;
    /// The number of children or elements below which a B-tree node may merge with a neighbour.
    private static final int MERGE_BELOW_WIDTH = 8;
    /// The empty child array that all B-tree leaves share.
    private static final Branch[] NO_CHILDREN = {};
    /// The empty array of cumulative child sizes that all B-tree leaves share.
    private static final int[] NO_ENDS = {};
    /// The root of a B-tree without elements.
    static final Branch EMPTY = leaf(new Object[0], new long[0]);

    /// Creates a B-tree leaf from sorted elements and the matching numeric sort keys, without copying the arrays.
    static Branch leaf(Object[] elements, long[] numbers) {
        return new Branch(elements, numbers, NO_CHILDREN, NO_ENDS);
    }

    /// Creates an inner B-tree node over ordered, non-empty children.
    private static Branch of(List<Branch> children) {
        Object[] firsts = new Object[children.size()];
        long[] numbers = new long[firsts.length];
        int[] ends = new int[firsts.length];
        int end = 0;
        for (int i = 0; i < firsts.length; i++) {
            Branch child = children.get(i);
            firsts[i] = child.elements[0];
            numbers[i] = child.numbers[0];
            end += child.size();
            ends[i] = end;
        }
        return new Branch(firsts, numbers, children.toArray(NO_CHILDREN), ends);
    }

    boolean isLeaf() {
        return children.length == 0;
    }

    /// Returns the number of this tree node's direct children, or of a leaf's elements.
    int width() {
        return numbers.length;
    }

    /// Returns the number of elements in this subtree.
    int size() {
        return isLeaf() ? width() : ends[ends.length - 1];
    }

    /// Returns a valid root for this changed tree, by splitting a root that is too wide or collapsing a root with
    /// a single child.
    Branch asRoot() {
        Branch root = this;
        while (root.width() > WIDTH_MAX) {
            root = of(root.split(true));
        }
        while (root.children.length == 1) {
            root = root.children[0];
        }
        return root;
    }

    /// Returns this tree node with the children replaced. Unless rebalancing is needed, reads only the changed
    /// children and shares the unchanged arrays.
    ///
    /// @param next each child, unchanged or replaced by a branch of any width; the result owns the array
    /// @return a branch that may be too wide, or empty
    @SuppressWarnings("ReferenceEquality") // an unchanged child or element is the same object
    Branch withChildren(Branch[] next) {
        Object[] firsts = elements;
        long[] firstNumbers = numbers;
        int[] moved = ends;
        int grown = 0;
        for (int i = 0; i < next.length; i++) {
            Branch child = next[i];
            if (child != children[i]) {
                if (child.width() > WIDTH_MAX || child.width() < Math.min(MERGE_BELOW_WIDTH, children[i].width())) {
                    return rebalance(next);
                }
                if (child.elements[0] != firsts[i]) {
                    firsts = firsts == elements ? Arrays.copyOf(elements, next.length) : firsts;
                    firsts[i] = child.elements[0];
                }
                if (child.numbers[0] != firstNumbers[i]) {
                    firstNumbers = firstNumbers == numbers ? Arrays.copyOf(numbers, next.length) : firstNumbers;
                    firstNumbers[i] = child.numbers[0];
                }
                grown += child.size() - children[i].size();
            }
            if (grown != 0) {
                moved = moved == ends ? Arrays.copyOf(ends, next.length) : moved;
                moved[i] += grown;
            }
        }
        return new Branch(firsts, firstNumbers, next, moved);
    }

    /// Builds a tree node after splitting children that are too wide, dropping empty children, and merging a
    /// narrow child with a neighbour if both fit.
    private static Branch rebalance(Branch[] children) {
        List<Branch> kept = new ArrayList<>(children.length + 1);
        for (int i = 0; i < children.length; i++) {
            Branch child = children[i];
            if (child.width() > WIDTH_MAX) {
                kept.addAll(child.split(i == children.length - 1));
            } else if (child.width() > 0) {
                kept.add(
                        !kept.isEmpty() && kept.getLast().shouldMergeWith(child)
                                ? kept.removeLast().mergeWith(child)
                                : child);
            }
        }
        return of(kept);
    }

    /// Returns whether this B-tree node or the right neighbour is underfull, and both fit into a single node.
    private boolean shouldMergeWith(Branch next) {
        return Math.min(width(), next.width()) < MERGE_BELOW_WIDTH && width() + next.width() <= WIDTH_MAX;
    }

    /// Returns a B-tree node with the entries of this node followed by the entries of `next`.
    private Branch mergeWith(Branch next) {
        if (!isLeaf()) {
            List<Branch> both = new ArrayList<>(List.of(children));
            both.addAll(List.of(next.children));
            return of(both);
        }
        Branch both =
                leaf(Arrays.copyOf(elements, width() + next.width()), Arrays.copyOf(numbers, width() + next.width()));
        System.arraycopy(next.elements, 0, both.elements, width(), next.width());
        System.arraycopy(next.numbers, 0, both.numbers, width(), next.width());
        return both;
    }

    /// Splits a tree node that is too wide into nodes of the allowed width.
    ///
    /// @param isLast whether ascending insertions will follow this node, so that all parts but the last are filled
    ///     completely
    private List<Branch> split(boolean isLast) {
        int partWidth = isLast ? WIDTH_MAX : Math.ceilDiv(width(), Math.ceilDiv(width(), WIDTH_MAX));
        List<Branch> pieces = new ArrayList<>();
        for (int from = 0; from < width(); from += partWidth) {
            int to = Math.min(width(), from + partWidth);
            pieces.add(
                    isLeaf()
                            ? leaf(Arrays.copyOfRange(elements, from, to), Arrays.copyOfRange(numbers, from, to))
                            : of(Arrays.asList(children).subList(from, to)));
        }
        return pieces;
    }
}
