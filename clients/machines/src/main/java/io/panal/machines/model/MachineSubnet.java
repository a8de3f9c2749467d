package io.panal.machines.model;

import io.panal.api.address.Subnet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/// The IPv4 subnet that machines share with the host. As in docker-machine, the subnet is written with the host's
/// address, such as `192.168.66.1/24`.
///
/// @param gateway the host's address on the bridge
/// @param prefix the prefix length, from 8 to 29
public record MachineSubnet(Address gateway, int prefix) {
    /// The host number at which address allocation starts, as in `192.168.66.100`.
    private static final long FIRST_HOST = 100;

    public MachineSubnet {
        if (prefix < 8 || prefix > 29) {
            throw new IllegalStateException("prefix out of range: " + prefix);
        }
    }

    /// Parses a gateway address with a prefix length, such as `192.168.66.1/24`.
    ///
    /// @throws MachineFailure if the string is malformed, the prefix length is not 8 to 29, or the gateway is the
    ///     network or broadcast address
    public static MachineSubnet parse(String text) throws MachineFailure {
        int prefix = (text.contains("/") ? Subnet.parse(text) : Optional.<Subnet>empty())
                .orElseThrow(() -> new MachineFailure("invalid CIDR address: " + text))
                .bits();
        if (prefix < 8 || prefix > 29) {
            throw new MachineFailure("invalid CIDR address: %s (the prefix must be 8 to 29)".formatted(text));
        }
        var gateway = new Address(Subnet.parseOrInvalid(text));
        var subnet = new MachineSubnet(gateway, prefix);
        if (gateway.equals(subnet.network()) || gateway.equals(subnet.broadcast())) {
            throw new MachineFailure(
                    "host-only cidr must be specified with a host address, not a network address (for example %s/%d)"
                            .formatted(new Address(subnet.network().bits() + 1), prefix));
        }
        return subnet;
    }

    /// Returns the network address, in which all host bits are zero.
    public Address network() {
        return new Address(subnet().base());
    }

    /// Returns the broadcast address, in which all host bits are set.
    public Address broadcast() {
        return new Address(subnet().base() + subnet().size() - 1);
    }

    /// Returns whether an address lies in this subnet, including the network and broadcast addresses.
    public boolean contains(Address address) {
        return subnet().contains(address.bits());
    }

    /// Returns whether the two subnets have any address in common.
    public boolean overlaps(MachineSubnet other) {
        return subnet().overlaps(other.subnet());
    }

    /// Returns the first unused address for a new machine, or empty if the subnet is full.
    ///
    /// The search starts at host number 100, or after the gateway in a smaller subnet, and wraps around.
    public Optional<Address> firstFreeAddress(Set<Address> taken) {
        var first = network().bits() + FIRST_HOST;
        var start = first < broadcast().bits() ? first : gateway.bits() + 1;
        return LongStream.concat(
                        LongStream.range(start, broadcast().bits()),
                        LongStream.range(network().bits() + 1, start))
                .mapToObj(Address::new)
                .filter(address -> !address.equals(gateway) && !taken.contains(address))
                .findFirst();
    }

    /// Returns the subnet in the CIDR notation of routes and firewall rules, such as `192.168.66.0/24`.
    public String cidr() {
        return subnet().toString();
    }

    /// Returns the subnet mask in dotted decimal notation, such as `255.255.255.0`.
    public String netmask() {
        return Subnet.formatAddress(Subnet.mask(prefix));
    }

    private Subnet subnet() {
        return new Subnet(gateway.bits() & Subnet.mask(prefix), prefix);
    }

    @Override
    public String toString() {
        return gateway + "/" + prefix;
    }
}
