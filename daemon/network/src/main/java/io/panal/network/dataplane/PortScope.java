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
    /// A port that is published on all of the host's addresses.
    ALL("", 0),
    /// A port that is published on a single IPv4 address.
    ONE_IPV4("_on4", 1),
    /// A port that is published on a single IPv6 address.
    ONE_IPV6("_on6", 4);

    /// The suffix that distinguishes the nf_tables sets, maps and chains for this kind of published port.
    private final String suffix;
    /// The number of 32-bit nf_tables registers that the address occupies in a key.
    private final int addressRegisters;

    PortScope(String suffix, int addressRegisters) {
        this.suffix = suffix;
        this.addressRegisters = addressRegisters;
    }

    /// Classifies a published port by the bind address: all addresses, one IPv4 address, or one IPv6 address.
    static PortScope of(HostPortKey key) {
        if (!key.hasAddress()) {
            return ALL;
        }
        return key.address().contains(":") ? ONE_IPV6 : ONE_IPV4;
    }

    /// Returns whether ports of this scope accept IPv4 clients.
    boolean hasIpv4() {
        return this != ONE_IPV6;
    }

    /// Returns whether ports of this scope accept IPv6 clients.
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

    /// Returns the name of the nftables map that load-balances published ports over IPv4. The key is the port and
    /// a round-robin index (slot), and the value is a task's address and port.
    String ipv4SlotMapName(Protocol protocol) {
        return protocol.word() + "4" + suffix;
    }

    /// Returns the name of the nftables map that selects the backend for an IPv6 connection to a published port.
    /// The key is the port and a load-balancing slot, and the value is a task's IPv6 address and port.
    String ipv6SlotMapName(Protocol protocol) {
        return protocol.word() + "6" + suffix;
    }

    /// Returns the name prefix of the nftables chains that load-balance published ports with this protocol and
    /// this kind of bind address.
    String chainNamePrefix(Protocol protocol) {
        return protocol.word() + suffix;
    }

    /// Returns the field types of an nf_tables lookup key for published ports: `first` and `second`. For ports
    /// bound to one host address, the type of that address is prepended.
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

    /// Returns the nftables expressions that build the lookup key for choosing a published port's backend. The key
    /// is `port . slot`, where the slot is a round-robin index. For a port bound to one host address, the
    /// destination address comes first.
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

    /// Returns the nftables expression that loads a packet's destination port; `register` counts from the first
    /// register.
    private static Expression loadDestinationPort(int register) {
        return Expression.load(Expression.Base.TRANSPORT, 2, 2, FIRST + register);
    }

    /// Returns the nftables expressions that load a packet's destination IP; none for a port on all addresses.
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
