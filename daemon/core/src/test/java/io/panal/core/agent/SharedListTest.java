package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that lists built from shared [PagedList] yield the same differences as plain lists, and that unchanged
/// pages are skipped.
class SharedListTest {
    private record Entry(String key, int value) {}

    private static final Function<Entry, Optional<Entry>> ODD =
            entry -> Optional.of(entry).filter(candidate -> candidate.value() % 2 == 1);

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4})
    void theDiffOfAnyTwoVersionsMatchesThatOfPlainLists(int seed) {
        Random chance = new Random(seed);
        NavigableMap<String, Entry> model = new TreeMap<>();
        PagedList<Entry> pages = PagedList.empty(Entry::key);
        List<List<Entry>> shared = new ArrayList<>();
        List<List<Entry>> plain = new ArrayList<>();
        for (int round = 0; round < 150; round++) {
            NavigableMap<String, Optional<Entry>> changes = new TreeMap<>();
            boolean shrinks = round / 25 % 2 == 1;
            for (int left = chance.nextInt(round % 5 == 0 ? 3000 : 4); left > 0; left--) {
                String key = Integer.toString(chance.nextInt(1000));
                var drawn = new Entry(key, chance.nextInt(4));
                changes.put(key, shrinks ? Optional.empty() : Optional.of(drawn));
            }
            changes.forEach((key, next) -> model.compute(key, (_, _) -> next.orElse(null)));
            pages = pages.withChanges(changes);
            shared.add(new SharedList<>(pages, ODD));
            plain.add(model.values().stream()
                    .flatMap(entry -> ODD.apply(entry).stream())
                    .toList());

            assertThat(List.copyOf(shared.getLast())).isEqualTo(plain.getLast());
            for (int previous : List.of(Math.max(0, round - 1), chance.nextInt(round + 1))) {
                assertThat(Difference.between(shared.get(previous), shared.getLast(), Entry::key))
                        .isEqualTo(Difference.between(plain.get(previous), plain.getLast(), Entry::key));
                assertThat(shared.get(previous).equals(shared.getLast()))
                        .isEqualTo(plain.get(previous).equals(plain.getLast()));
            }
        }
    }

    @Test
    void aNodeReadsOnlyWhatHasChanged() {
        NavigableMap<String, Optional<Entry>> all = new TreeMap<>();
        for (int i = 0; i < 10_000; i++) {
            all.put("key" + i, Optional.of(new Entry("key" + i, 1)));
        }
        PagedList<Entry> before = PagedList.empty(Entry::key).withChanges(all);
        all.clear();
        all.put("key5000", Optional.empty());
        AtomicInteger reads = new AtomicInteger();
        Function<Entry, Optional<Entry>> counting = entry -> {
            reads.incrementAndGet();
            return Optional.of(entry);
        };

        var difference = Difference.between(
                new SharedList<>(before, counting), new SharedList<>(before.withChanges(all), counting), Entry::key);

        assertThat(difference.gone()).containsExactly("key5000");
        assertThat(reads).hasValue(1);
    }
}
