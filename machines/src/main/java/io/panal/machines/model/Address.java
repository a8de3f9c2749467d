package io.panal.machines.model;

import io.panal.core.model.Ipv4Addresses;

/// An IPv4 address.
///
/// @param bits the 32 bits, in the low half
public record Address(long bits) implements Comparable<Address> {
    public Address {
        if (bits < 0 || bits > 0xffff_ffffL) {
            throw new IllegalStateException("no IPv4 address: " + bits);
        }
    }

    /// Reads dotted decimal notation.
    public static Address parse(String text) throws MachineFailure {
        long bits = Ipv4Addresses.parse(text);
        if (bits == Ipv4Addresses.INVALID || text.contains("/")) {
            throw new MachineFailure("invalid IP address: " + text);
        }
        return new Address(bits);
    }

    /// Eight hexadecimal digits: short enough for an interface's name.
    public String hex() {
        return "%08x".formatted(bits);
    }

    /// A locally administered MAC address. It stays the same after restarts, so neighbours' caches stay correct.
    public String macAddress() {
        return "02:70:%02x:%02x:%02x:%02x".formatted(octet(24), octet(16), octet(8), octet(0));
    }

    private long octet(int shift) {
        return (bits >> shift) & 0xff;
    }

    @Override
    public int compareTo(Address other) {
        return Long.compare(bits, other.bits);
    }

    @Override
    public String toString() {
        return "%d.%d.%d.%d".formatted(octet(24), octet(16), octet(8), octet(0));
    }
}
