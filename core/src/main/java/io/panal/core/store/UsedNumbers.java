package io.panal.core.store;

import java.util.OptionalLong;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// A set of numbers in use, such as addresses or slots. Immutable.
///
/// One word stores 64 numbers, so ten thousand need a few KiB. Numbers with several users are counted separately,
/// because within a batch the next user may come before the last one is gone.
public final class UsedNumbers {
    static final UsedNumbers NONE = new UsedNumbers(TreePMap.empty(), TreePMap.empty(), 0);

    private final PSortedMap<Long, Long> words;
    private final PSortedMap<Long, Integer> extraReferences;
    private final int count;

    private UsedNumbers(PSortedMap<Long, Long> words, PSortedMap<Long, Integer> extraReferences, int count) {
        this.words = words;
        this.extraReferences = extraReferences;
        this.count = count;
    }

    /// The first of the 64 numbers that share a word with `number`.
    private static long wordStart(long number) {
        return number & -Long.SIZE;
    }

    private long word(long number) {
        Long word = words.get(wordStart(number));
        return word == null ? 0 : word;
    }

    public boolean has(long number) {
        return (word(number) >>> number & 1) == 1;
    }

    /// How many different numbers are in use.
    public int count() {
        return count;
    }

    /// @param sign 1 if a user is added, -1 if one is removed
    UsedNumbers adjust(long number, int sign) {
        return sign > 0 ? with(number) : without(number);
    }

    UsedNumbers with(long number) {
        return has(number)
                ? new UsedNumbers(words, extraReferences.plus(number, extraReferences.getOrDefault(number, 0) + 1), count)
                : new UsedNumbers(words.plus(wordStart(number), word(number) | 1L << number), extraReferences, count + 1);
    }

    UsedNumbers without(long number) {
        Integer others = extraReferences.get(number);
        if (others != null) {
            return new UsedNumbers(words, others == 1 ? extraReferences.minus(number) : extraReferences.plus(number, others - 1), count);
        }
        if (!has(number)) {
            return this;
        }
        long left = word(number) & ~(1L << number);
        return new UsedNumbers(left == 0 ? words.minus(wordStart(number)) : words.plus(wordStart(number), left), extraReferences, count - 1);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof UsedNumbers numbers && words.equals(numbers.words) && extraReferences.equals(numbers.extraReferences);
    }

    @Override
    public int hashCode() {
        return words.hashCode() * 31 + extraReferences.hashCode();
    }

    /// How many numbers are in use between `from` and `to`, both included.
    long count(long from, long to) {
        return words.subMap(wordStart(from), true, to, true).entrySet().stream()
                .mapToLong(entry -> Long.bitCount(entry.getValue() & rangeMask(entry.getKey(), from, to)))
                .sum();
    }

    OptionalLong highest(long from, long to) {
        for (var entry = words.floorEntry(to); entry != null && entry.getKey() >= wordStart(from); ) {
            long word = entry.getValue() & rangeMask(entry.getKey(), from, to);
            if (word != 0) {
                return OptionalLong.of(entry.getKey() + Long.SIZE - 1 - Long.numberOfLeadingZeros(word));
            }
            entry = words.lowerEntry(entry.getKey());
        }
        return OptionalLong.empty();
    }

    /// The first unused number between `from` and `to`, both included.
    public OptionalLong firstFree(long from, long to) {
        for (long at = from; at <= to; at = wordStart(at) + Long.SIZE) {
            long word = ~word(at) & rangeMask(wordStart(at), at, to);
            if (word != 0) {
                return OptionalLong.of(wordStart(at) + Long.numberOfTrailingZeros(word));
            }
        }
        return OptionalLong.empty();
    }

    /// A mask for those of 64 numbers that are between `from` and `to`.
    private static long rangeMask(long first, long from, long to) {
        long after = from <= first ? -1L : -1L << from;
        long before = to >= first + Long.SIZE - 1 ? -1L : ~(-2L << to);
        return after & before;
    }
}
