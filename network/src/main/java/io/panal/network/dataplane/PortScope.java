package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.isFamily;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Field;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.network.plan.HostPortKey;
import java.util.List;

/// Distinguishes ports published on all host addresses from ports published on a single IPv4 or IPv6 address.
///
/// Each scope has separate maps in the host's nf_tables table. For a single address, the map keys begin with that
/// address.
enum PortScope {
    ALL("", 0),
    ONE_IPV4("_on4", 1),
    ONE_IPV6("_on6", 4);

    /// The suffix of this scope's set, map and chain names.
    private final String suffix;
    /// The number of 32-bit nf_tables registers that the address occupies in a key.
    private final int addressRegisters;

    PortScope(String suffix, int addressRegisters) {
        this.suffix = suffix;
        this.addressRegisters = addressRegisters;
    }

    static PortScope of(HostPortKey key) {
        if (!key.hasAddress()) {
            return ALL;
        }
        return key.address().contains(":") ? ONE_IPV6 : ONE_IPV4;
    }

    boolean hasIpv4() {
        return this != ONE_IPV6;
    }

    boolean hasIpv6() {
        return this != ONE_IPV4;
    }

    /// Returns the name of the verdict map from a published port to the port's load-balancing chain.
    String publishedMapName() {
        return "published" + suffix;
    }

    /// Returns the name of the set of published ports that have no task, and so reject connections.
    String closedSetName() {
        return "closed" + suffix;
    }

    /// Returns the name of the set of ports that the firewall opens to everybody.
    String openSetName() {
        return "open" + suffix;
    }

    /// Returns the name of the map from a port and a load-balancing slot to a task's IPv4 address and port.
    String ipv4SlotMapName(Protocol protocol) {
        return protocol.word() + "4" + suffix;
    }

    /// Returns the name of the map from a port and a load-balancing slot to a task's IPv6 address and port.
    String ipv6SlotMapName(Protocol protocol) {
        return protocol.word() + "6" + suffix;
    }

    /// Returns the name prefix of this scope's load-balancing chains.
    String chainNamePrefix(Protocol protocol) {
        return protocol.word() + suffix;
    }

    /// Returns the field types of a concatenated nf_tables key: the address type for a single-address scope,
    /// followed by the two given types.
    List<Nftables.Type> keyTypes(Nftables.Type first, Nftables.Type second) {
        return switch (this) {
            case ALL -> List.of(first, second);
            case ONE_IPV4 -> List.of(Nftables.Type.ADDRESS4, first, second);
            case ONE_IPV6 -> List.of(Nftables.Type.ADDRESS6, first, second);
        };
    }

    /// Returns the fields of a [load-balancing map key][#slotKey]: the destination address if needed, the port and
    /// the slot number.
    List<Field> slotFields(Protocol protocol) {
        return switch (this) {
            case ALL -> List.of(Field.port(protocol), Field.SLOT);
            case ONE_IPV4 -> List.of(Field.DESTINATION4, Field.port(protocol), Field.SLOT);
            case ONE_IPV6 -> List.of(Field.DESTINATION6, Field.port(protocol), Field.SLOT);
        };
    }

    /// Returns the expressions that load a packet's `protocol . port` key, preceded by the destination address for
    /// a single-address scope.
    Expression[] portKey() {
        return all(
                loadDestinationAddress(),
                group(
                        Expression.load(Expression.Meta.PROTOCOL, FIRST + addressRegisters),
                        loadDestinationPort(addressRegisters + 1)));
    }

    /// Returns the expressions that load the key `port . slot`, preceded by the destination address for a
    /// single-address scope. The slot is selected round-robin.
    ///
    /// The protocol match is redundant, but `nft` can reload a listed rule that rewrites a port only if the rule
    /// names the protocol.
    Expression[] slotKey(Protocol protocol, int slots) {
        return all(
                Expression.isProtocol(protocol),
                loadDestinationAddress(),
                group(
                        loadDestinationPort(addressRegisters),
                        Expression.nextNumber(slots, FIRST + addressRegisters + 1)));
    }

    private static Expression loadDestinationPort(int register) {
        return Expression.load(Expression.Base.TRANSPORT, 2, 2, FIRST + register);
    }

    private Expression[] loadDestinationAddress() {
        return switch (this) {
            case ALL -> group();
            case ONE_IPV4 ->
                all(isFamily(Expression.FAMILY_IPV4), group(Expression.load(Expression.Base.NETWORK, 16, 4, FIRST)));
            case ONE_IPV6 ->
                all(isFamily(Expression.FAMILY_IPV6), group(Expression.load(Expression.Base.NETWORK, 24, 16, FIRST)));
        };
    }
}
