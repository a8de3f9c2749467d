package io.panal.machines.model;

/// A fault that can be injected into a running machine.
public sealed interface Fault {
    /// A fault that freezes all processes of the machine.
    record Paused() implements Fault {}

    /// A fault that disconnects the machine from the network.
    record Unplugged() implements Fault {}

    /// A fault that limits the machine's network bandwidth.
    ///
    /// @param kilobits the bandwidth in each direction in kbit/s, from 8 to 10,000,000
    record Slow(int kilobits) implements Fault {
        public Slow {
            if (kilobits < 8 || kilobits > 10_000_000) {
                throw new IllegalStateException("kilobits out of range: " + kilobits);
            }
        }
    }

    /// A fault that drops some of the machine's network packets.
    ///
    /// @param percent the packet loss in each direction, from 1 to 100
    record Lossy(int percent) implements Fault {
        public Lossy {
            if (percent < 1 || percent > 100) {
                throw new IllegalStateException("percent out of range: " + percent);
            }
        }
    }

    /// A fault that leaves no free space on the machine's disk.
    record Full() implements Fault {}
}
