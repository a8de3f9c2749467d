package io.panal.network.encryption;

/// Detects replayed frames with a sliding window of a sender's sequence numbers. Each number is accepted once, in
/// any order, unless far below the highest accepted number.
///
/// Source: RFC 6479.
final class ReplayWindow {
    /// The size of the window in sequence numbers, which limits the tolerated reordering. Must be a power of two.
    static final int WIDTH = 4096;

    /// The number of 64-bit words in the bitmap of accepted sequence numbers.
    private static final int WORDS = WIDTH / 64;

    /// A ring buffer with a set bit for each recently accepted sequence number.
    private final long[] acceptedBitmap = new long[WORDS];
    /// The highest authenticated sequence number so far, the upper edge of the window.
    private long highestAccepted;

    /// Returns whether a sequence number is positive, not too old for the window, and not yet accepted.
    boolean isAcceptable(long number) {
        if (number <= 0 || highestAccepted - number >= WIDTH - 64) {
            return false;
        }
        return number > highestAccepted || (acceptedBitmap[wordIndex(number)] & bitMask(number)) == 0;
    }

    /// Records a sequence number as accepted, and advances the window. Must be called only after the frame's tag
    /// has been verified.
    void mark(long number) {
        if (number > highestAccepted) {
            long steps = Math.min(WORDS, (number >>> 6) - (highestAccepted >>> 6));
            for (long word = (highestAccepted >>> 6) + 1; steps > 0; word++, steps--) {
                acceptedBitmap[(int) (word & (WORDS - 1))] = 0;
            }
            highestAccepted = number;
        }
        acceptedBitmap[wordIndex(number)] |= bitMask(number);
    }

    /// Returns the index of the bitmap word that holds a sequence number's bit.
    private static int wordIndex(long number) {
        return (int) (number >>> 6) & (WORDS - 1);
    }

    /// Returns the mask for a sequence number's bit within a bitmap word.
    private static long bitMask(long number) {
        return 1L << (number & 63);
    }
}
