package io.panal.network.plan;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/// Identifies a published port of this node by protocol, number and host address.
///
/// @param port the port number, 1 to 65,535
/// @param address an address of this node; empty for all addresses
public record HostPortKey(Protocol protocol, int port, String address) implements Comparable<HostPortKey> {
    /// Sorts published ports by protocol, number and host address.
    private static final Comparator<HostPortKey> ORDER = Comparator.comparing(HostPortKey::protocol)
            .thenComparingInt(HostPortKey::port)
            .thenComparing(HostPortKey::address);

    /// Creates a port key from a protocol name.
    ///
    /// @param protocol the name `tcp` or `udp`
    /// @return empty for another protocol, such as `sctp`
    public static Optional<HostPortKey> of(String protocol, int port, String address) {
        return Stream.of(Protocol.values())
                .filter(candidate -> candidate.word().equals(protocol))
                .map(candidate -> new HostPortKey(candidate, port, address))
                .findFirst();
    }

    /// Identifies a task's host port by protocol, number and address. Returns empty for an unsupported protocol,
    /// and for a routed port, which occupies no port on the host.
    public static Optional<HostPortKey> of(TaskNetwork.HostPort port) {
        return of(port.protocol(), port.publishedPort(), port.address())
                .filter(key -> key.port() != TaskNetwork.HostPort.ROUTED);
    }

    /// Returns whether the port is bound to a single host address rather than to all addresses.
    public boolean hasAddress() {
        return !address.isEmpty();
    }

    /// Encodes this port as an nf_tables key: `protocol . port`, or `address . protocol . port`.
    public byte[] mapKey() {
        return prependAddress(Nftables.concatenate(new byte[] {protocol.number()}, Expression.port(port)));
    }

    /// Encodes the nf_tables key of a load-balancing slot of this port: `port . slot`, or `address . port . slot`.
    public byte[] slotKey(int slot) {
        return prependAddress(Nftables.concatenate(Expression.port(port), Expression.host32(slot)));
    }

    /// Prefixes an nftables key with the port's host IP, if the port is bound to a single address.
    private byte[] prependAddress(byte[] key) {
        return hasAddress()
                ? Nftables.concatenate(InetAddress.ofLiteral(address).getAddress(), key)
                : key;
    }

    @Override
    public int compareTo(HostPortKey other) {
        return ORDER.compare(this, other);
    }
}
