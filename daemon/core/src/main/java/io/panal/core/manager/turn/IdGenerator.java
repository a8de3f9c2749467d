package io.panal.core.manager.turn;

import io.panal.api.model.Id;

/// Generates pseudorandom object IDs of 25 base-36 characters, like Docker's IDs. The same seed gives the same
/// sequence.
public final class IdGenerator {
    /// The number of characters in a generated ID, as in Docker Swarm.
    private static final int LENGTH = 25;
    /// The base-36 alphabet of generated IDs.
    private static final String DIGITS = "0123456789abcdefghijklmnopqrstuvwxyz";
    /// The state increment of the SplitMix64 generator.
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    /// The state of the SplitMix64 pseudorandom generator.
    private long state;

    /// Creates a generator whose sequence of IDs depends only on `seed`.
    public IdGenerator(long seed) {
        this.state = seed;
    }

    /// Returns a new pseudorandom ID of 25 base-36 characters.
    public <T> Id<T> next() {
        StringBuilder name = new StringBuilder(LENGTH);
        while (name.length() < LENGTH) {
            long bits = nextLong();
            // 12 digits of base 36 use 62.04 of the 64 bits; the lost values do not matter.
            for (int i = 0; i < 12 && name.length() < LENGTH; i++) {
                name.append(DIGITS.charAt((int) Long.remainderUnsigned(bits, 36)));
                bits = Long.divideUnsigned(bits, 36);
            }
        }
        return new Id<>(name.toString());
    }

    /// Returns the next 64 pseudorandom bits, using SplitMix64 (Steele, Lea, Flood 2014).
    private long nextLong() {
        state += GOLDEN_GAMMA;
        long z = state;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
