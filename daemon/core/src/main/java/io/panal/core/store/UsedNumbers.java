package io.panal.core.store;

import java.util.OptionalLong;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// An immutable, reference-counted set of numbers in use, such as addresses or slots.
///
/// The set is a sparse bitmap with 64 numbers per word, so ten thousand numbers need a few KiB. Additional
/// references are counted separately, because within a batch a number's next user may be added before the previous
/// user is removed.
public final class UsedNumbers {
    /// The empty set, with no number in use.
    static final UsedNumbers NONE = new UsedNumbers(TreePMap.empty(), TreePMap.empty(), 0);

    /// The non-zero words of the bitmap, keyed by the first number of each word.
    private final PSortedMap<Long, Long> words;
    /// The reference count minus 1 of each number that is in use more than once.
    private final PSortedMap<Long, Integer> extraReferences;
    /// The count of distinct numbers in use.
    private final int count;

    private UsedNumbers(PSortedMap<Long, Long> words, PSortedMap<Long, Integer> extraReferences, int count) {
        this.words = words;
        this.extraReferences = extraReferences;
        this.count = count;
    }

    /// Returns the lowest of the 64 numbers that share a bitmap word with `number`.
    private static long wordStart(long number) {
        return number & -Long.SIZE;
    }

    /// Returns the 64-bit bitmap word that contains the bit for `number`.
    private long word(long number) {
        Long word = words.get(wordStart(number));
        return word == null ? 0 : word;
    }

    /// Returns whether the number is in use.
    public boolean has(long number) {
        return (word(number) >>> number & 1) == 1;
    }

    /// Returns how many distinct numbers are in use.
    public int count() {
        return count;
    }

    /// Returns the set with a reference to `number` added or removed.
    ///
    /// @param sign the direction: 1 to add, -1 to remove
    UsedNumbers adjust(long number, int sign) {
        return sign > 0 ? with(number) : without(number);
    }

    /// Returns a copy with a reference to `number` added, which marks the number as used.
    UsedNumbers with(long number) {
        return has(number)
                ? new UsedNumbers(
                        words, extraReferences.plus(number, extraReferences.getOrDefault(number, 0) + 1), count)
                : new UsedNumbers(
                        words.plus(wordStart(number), word(number) | 1L << number), extraReferences, count + 1);
    }

    /// Returns a copy with a reference to `number` removed. Removing the last reference frees the number.
    UsedNumbers without(long number) {
        Integer others = extraReferences.get(number);
        if (others != null) {
            return new UsedNumbers(
                    words,
                    others == 1 ? extraReferences.minus(number) : extraReferences.plus(number, others - 1),
                    count);
        }
        if (!has(number)) {
            return this;
        }
        long left = word(number) & ~(1L << number);
        return new UsedNumbers(
                left == 0 ? words.minus(wordStart(number)) : words.plus(wordStart(number), left),
                extraReferences,
                count - 1);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof UsedNumbers numbers
                && words.equals(numbers.words)
                && extraReferences.equals(numbers.extraReferences);
    }

    @Override
    public int hashCode() {
        return words.hashCode() * 31 + extraReferences.hashCode();
    }

    /// Returns how many numbers are in use between `from` and `to`, inclusive.
    long count(long from, long to) {
        return words.subMap(wordStart(from), true, to, true).entrySet().stream()
                .mapToLong(entry -> Long.bitCount(entry.getValue() & rangeMask(entry.getKey(), from, to)))
                .sum();
    }

    /// Returns the highest used number between `from` and `to`, inclusive; empty if there is none.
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

    /// Returns the lowest unused number between `from` and `to`, inclusive; empty if all are in use.
    public OptionalLong firstFree(long from, long to) {
        for (long at = from; at <= to; at = wordStart(at) + Long.SIZE) {
            long word = ~word(at) & rangeMask(wordStart(at), at, to);
            if (word != 0) {
                return OptionalLong.of(wordStart(at) + Long.numberOfTrailingZeros(word));
            }
        }
        return OptionalLong.empty();
    }

    /// Returns the bit mask for the numbers between `from` and `to`, inclusive, in the word that starts at
    /// `first`.
    private static long rangeMask(long first, long from, long to) {
        long after = from <= first ? -1L : -1L << from;
        long before = to >= first + Long.SIZE - 1 ? -1L : ~(-2L << to);
        return after & before;
    }
}
