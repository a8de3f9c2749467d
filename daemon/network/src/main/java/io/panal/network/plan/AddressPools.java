package io.panal.network.plan;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The address pools from which networks without a user-specified subnet get a subnet, in allocation order.
public record AddressPools(List<Pool> pools) {
    /// The default address pools, which avoid Docker's default pools. A dockerd that starts later would restore
    /// overlapping networks without checking the host's routes.
    ///
    /// Each subnet is a /22, which roughly matches the maximum number of ports on a bridge.
    public static final AddressPools DEFAULT =
            new AddressPools(List.of(new Pool(Cidr.of("172.16.128.0/17"), 22), new Pool(Cidr.of("10.210.0.0/16"), 22)));

    public AddressPools {
        pools = List.copyOf(pools);
    }

    /// An address range that is divided into subnets of equal size.
    ///
    /// @param base the whole range
    /// @param size the prefix length of each subnet
    public record Pool(Cidr base, int size) {
        /// Validates the subnet size, and clears the host bits of the base.
        ///
        /// @throws IllegalArgumentException if a subnet would be larger than the base, or too small for two
        ///     hosts
        public Pool {
            if (size < base.prefix() || size > base.bits() - 2) {
                throw new IllegalArgumentException(
                        "cannot divide %2$s into subnets of /%1$d: choose a size from %3$d to %4$d"
                                .formatted(size, base, base.prefix(), base.bits() - 2));
            }
            base = base.network();
        }

        /// Enumerates the equally sized subnets of this pool in ascending order.
        private Stream<Cidr> subnets() {
            return Stream.iterate(new Cidr(base.address(), size), this::contains, Pool::nextSubnet);
        }

        private boolean contains(Cidr subnet) {
            return base.contains(subnet.address());
        }

        /// Returns the following subnet of the same size. At the end of the address space, returns a subnet of
        /// the other address family, which lies outside the pool.
        private static Cidr nextSubnet(Cidr subnet) {
            BigInteger next = new BigInteger(1, subnet.address().getAddress())
                    .add(BigInteger.ONE.shiftLeft(subnet.bits() - subnet.prefix()));
            byte[] digits = next.toByteArray();
            int length = subnet.bits() / 8;
            if (next.bitLength() > subnet.bits()) {
                return Cidr.of(subnet.isIpv6() ? "0.0.0.0/0" : "::/0");
            }
            byte[] address = new byte[length];
            byte[] plain = digits.length > length ? Arrays.copyOfRange(digits, 1, digits.length) : digits;
            System.arraycopy(plain, 0, address, length - plain.length, plain.length);
            try {
                return new Cidr(InetAddress.getByAddress(address), subnet.prefix());
            } catch (UnknownHostException wrongLength) {
                throw new IllegalStateException("an address of %d bytes".formatted(length), wrongLength);
            }
        }
    }

    /// Enumerates the IPv6 or IPv4 subnets of all pools, in allocation order.
    private Stream<Cidr> subnets(boolean ipv6) {
        return pools.stream().filter(pool -> pool.base().isIpv6() == ipv6).flatMap(Pool::subnets);
    }

    /// Returns the first subnet that overlaps none of the `taken` ranges.
    private static Optional<Cidr> firstFree(Stream<Cidr> subnets, List<Cidr> taken) {
        return subnets.filter(candidate -> taken.stream().noneMatch(candidate::overlaps))
                .findFirst();
    }

    /// Returns the first IPv4 subnet of the pools that overlaps no used range, or empty if the pools are
    /// exhausted.
    public Optional<Cidr> freeIpv4(List<Cidr> taken) {
        return firstFree(subnets(false), taken);
    }

    /// Returns the first IPv6 subnet of the pools that overlaps no used range, if any. [#DEFAULT] has no IPv6
    /// pools.
    public Optional<Cidr> freeIpv6(List<Cidr> taken) {
        return firstFree(subnets(true), taken);
    }

    /// Returns the first unused IPv4 subnet for the gateway bridge. Skips the very first subnet, which is reserved
    /// for the default network.
    public Optional<Cidr> freeForGateway(List<Cidr> taken) {
        return firstFree(subnets(false).skip(1), taken);
    }
}
