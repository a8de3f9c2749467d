package io.panal.kernel.netfilter;

/// The transport protocols that published ports can use.
public enum Protocol {
    TCP(6),
    UDP(17);

    /// The protocol's number in the IP header.
    private final int number;

    Protocol(int number) {
        this.number = number;
    }

    /// Returns the protocol's number in the IP header.
    public byte number() {
        return (byte) number;
    }

    /// Returns the protocol's name as Docker writes the name: `tcp` or `udp`.
    public String word() {
        return switch (this) {
            case TCP -> "tcp";
            case UDP -> "udp";
        };
    }
}
