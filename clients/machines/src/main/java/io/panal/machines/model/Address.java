package io.panal.machines.model;

import io.panal.api.address.Subnet;

/// The IPv4 address of a machine or of a machine network.
///
/// @param bits the address as an unsigned 32-bit number
public record Address(long bits) implements Comparable<Address> {
    public Address {
        if (bits < 0 || bits > 0xffff_ffffL) {
            throw new IllegalStateException("no IPv4 address: " + bits);
        }
    }

    /// Parses an address in dotted decimal notation, without a prefix length.
    ///
    /// @throws MachineFailure if the string is not an IPv4 address
    public static Address parse(String text) throws MachineFailure {
        long bits = Subnet.parseOrInvalid(text);
        if (bits == Subnet.INVALID || text.contains("/")) {
            throw new MachineFailure("invalid IP address: " + text);
        }
        return new Address(bits);
    }

    /// Formats the address as eight hexadecimal digits, which is short enough for a network interface name.
    public String hex() {
        return "%08x".formatted(bits);
    }

    /// Returns a locally administered MAC address derived from this IP address. The MAC address is stable across
    /// restarts, so the ARP caches of neighbours stay correct.
    public String macAddress() {
        return "02:70:%02x:%02x:%02x:%02x".formatted(octet(24), octet(16), octet(8), octet(0));
    }

    /// Returns one byte of the IPv4 address; `shift` is 24 for the first byte and 0 for the last.
    private long octet(int shift) {
        return (bits >> shift) & 0xff;
    }

    @Override
    public int compareTo(Address other) {
        return Long.compare(bits, other.bits);
    }

    @Override
    public String toString() {
        return Subnet.formatAddress(bits);
    }
}
