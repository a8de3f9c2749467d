package io.panal.machines.model;

/// Faults that a running machine can have.
public sealed interface Fault {
    /// All its processes are frozen.
    record Paused() implements Fault {}

    /// The network is unplugged.
    record Unplugged() implements Fault {}

    /// @param kilobits the network's capacity per second in each direction
    record Slow(int kilobits) implements Fault {
        public Slow {
            if (kilobits < 8 || kilobits > 10_000_000) {
                throw new IllegalStateException("kilobits out of range: " + kilobits);
            }
        }
    }

    /// @param percent the share of packets that are lost in each direction
    record Lossy(int percent) implements Fault {
        public Lossy {
            if (percent < 1 || percent > 100) {
                throw new IllegalStateException("percent out of range: " + percent);
            }
        }
    }

    /// Its disk has no free space.
    record Full() implements Fault {}
}
