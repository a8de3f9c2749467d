package io.panal.network.encryption;

/// Remembers which frame numbers of a sender have been accepted. Each number is accepted once, in any order, unless
/// it is much lower than the highest one.
///
/// Source: RFC 6479.
final class ReplayWindow {
    /// How much lower a number may be; a power of two.
    static final int WIDTH = 4096;

    private static final int WORDS = WIDTH / 64;

    private final long[] seen = new long[WORDS];
    private long highest;

    /// Whether a number may be accepted; 0 never.
    boolean isAcceptable(long number) {
        if (number <= 0 || highest - number >= WIDTH - 64) {
            return false;
        }
        return number > highest || (seen[wordIndex(number)] & bitMask(number)) == 0;
    }

    /// Marks a number as accepted. Call it only after the frame's tag has been verified.
    void mark(long number) {
        if (number > highest) {
            long steps = Math.min(WORDS, (number >>> 6) - (highest >>> 6));
            for (long word = (highest >>> 6) + 1; steps > 0; word++, steps--) {
                seen[(int) (word & (WORDS - 1))] = 0;
            }
            highest = number;
        }
        seen[wordIndex(number)] |= bitMask(number);
    }

    private static int wordIndex(long number) {
        return (int) (number >>> 6) & (WORDS - 1);
    }

    private static long bitMask(long number) {
        return 1L << (number & 63);
    }
}
