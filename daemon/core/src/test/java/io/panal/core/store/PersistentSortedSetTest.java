package io.panal.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the persistent sorted set [PersistentSortedSet] against a [TreeSet].
class PersistentSortedSetTest {
    /// The element order for all tests. Seven consecutive values share a numeric sort key, so the comparator must
    /// break many ties.
    private static final PersistentSortedSet.Order<Integer> ORDER =
            new PersistentSortedSet.Order<>(value -> value / 7, Comparator.naturalOrder());

    /// Verifies that the set matches a [TreeSet] after each random insertion or removal.
    ///
    /// @param within the exclusive upper bound of the values: with 50, elements are often added and removed again;
    ///     5,000 gives a tree of several levels
    @ParameterizedTest
    @ValueSource(ints = {1, 50, 5_000})
    void matchesATreeSetUnderRandomInsertsAndRemovals(int within) {
        var random = new SplittableRandom(within);
        TreeSet<Integer> expected = new TreeSet<>();
        PersistentSortedSet<Integer> sorted = PersistentSortedSet.empty(ORDER);
        for (int step = 0; step < 20_000; step++) {
            int value = random.nextInt(within);
            // The set grows at first, and is empty in the end.
            boolean puts = random.nextInt(20_000) > step;
            PersistentSortedSet<Integer> previous = sorted;
            int previousSize = expected.size();
            sorted = withEdit(sorted, value, puts);
            boolean isChanged = puts ? expected.add(value) : expected.remove(value);
            assertThat(previous.size()).isEqualTo(previousSize);
            assertThat(sorted.size())
                    .isEqualTo(expected.size())
                    .isEqualTo(previousSize + (isChanged ? puts ? 1 : -1 : 0));
            assertThat(sorted.find(ORDER.rangeOf(value)).isPresent()).isEqualTo(puts);
            if (step % 500 == 0) {
                assertThat(sorted.all()).containsExactlyElementsOf(expected);
                assertThat(sorted.inRange(new PersistentSortedSet.KeyRange<>(
                                0, within, element -> Integer.compare(element / 10, value / 10))))
                        .containsExactlyElementsOf(expected.subSet(value / 10 * 10, value / 10 * 10 + 10));
            }
        }
    }

    private static PersistentSortedSet<Integer> withEdit(PersistentSortedSet<Integer> sorted, int value, boolean puts) {
        PersistentSortedSet.Editor<Integer> editor = sorted.edit();
        edit(editor, value, puts);
        return editor.build();
    }

    private static void edit(PersistentSortedSet.Editor<Integer> editor, int value, boolean puts) {
        if (puts) {
            editor.put(value);
        } else {
            editor.remove(value);
        }
    }

    /// Verifies that many changes in a single edit give the same result as separate changes, and do not modify the
    /// previous set.
    ///
    /// @param scale the average number of changes in an edit; the changes fall into a narrow or a wide range, so
    ///     that whole branches are added and removed
    @ParameterizedTest
    @ValueSource(ints = {3, 100, 20_000})
    void aBulkEditMatchesSingleEditsAndLeavesThePreviousSetUnchanged(int scale) {
        var random = new SplittableRandom(scale);
        TreeSet<Integer> expected = new TreeSet<>();
        PersistentSortedSet<Integer> sorted = PersistentSortedSet.empty(ORDER);
        for (int round = 0; round < 200; round++) {
            List<Integer> before = List.copyOf(expected);
            PersistentSortedSet<Integer> previous = sorted;
            PersistentSortedSet.Editor<Integer> editor = sorted.edit();
            int range = 1 + random.nextInt(scale);
            int from = random.nextInt(scale);
            int putsOfFour = random.nextInt(5);
            for (int i = random.nextInt(2 * scale); i > 0; i--) {
                int value = from + random.nextInt(range);
                boolean puts = random.nextInt(4) < putsOfFour;
                edit(editor, value, puts);
                boolean _ = puts ? expected.add(value) : expected.remove(value);
            }
            sorted = editor.build();

            assertThat(List.copyOf(previous.all())).isEqualTo(before);
            assertThat(List.copyOf(sorted.all())).isEqualTo(List.copyOf(expected));
            assertThat(sorted.find(ORDER.rangeOf(from)).isPresent()).isEqualTo(expected.contains(from));
            assertThat(sorted.inRange(
                            new PersistentSortedSet.KeyRange<>(0, 2L * scale, element -> element < from ? 0 : 1)))
                    .hasSameSizeAs(expected.headSet(from));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 33, 40_000})
    void ascendingInsertsAreIteratedInOrder(int count) {
        PersistentSortedSet<Integer> sorted = PersistentSortedSet.empty(ORDER);
        for (int i = 0; i < count; i++) {
            sorted = withEdit(sorted, i, true);
        }
        int expected = 0;
        for (int element : sorted.all()) {
            assertThat(element).isEqualTo(expected++);
        }
        assertThat(expected).isEqualTo(count);
    }
}
