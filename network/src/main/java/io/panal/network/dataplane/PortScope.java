package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.isFamily;
import static io.panal.kernel.netfilter.Expression.group;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Field;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.network.plan.HostPortKey;
import java.util.List;

/// The addresses on which a port is published. Each scope has its own maps in the host's table, and the keys of ports
/// on one address begin with that address.
enum PortScope {
    ALL("", 0),
    ONE_IPV4("_on4", 1),
    ONE_IPV6("_on6", 4);

    private final String suffix;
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

    /// The map from a port to the chain that balances its tasks.
    String publishedMapName() {
        return "published" + suffix;
    }

    /// The set of ports without tasks.
    String closedSetName() {
        return "closed" + suffix;
    }

    /// The set of ports that the firewall opens to everybody.
    String openSetName() {
        return "open" + suffix;
    }

    /// The map from a port and a slot to a task's IPv4 address and port.
    String ipv4SlotMapName(Protocol protocol) {
        return protocol.word() + "4" + suffix;
    }

    /// The map from a port and a slot to a task's IPv6 address and port.
    String ipv6SlotMapName(Protocol protocol) {
        return protocol.word() + "6" + suffix;
    }

    /// How the names of its balancing chains begin.
    String chainNamePrefix(Protocol protocol) {
        return protocol.word() + suffix;
    }

    /// The types of a key: the address, if this scope has one, and two more.
    List<Nftables.Type> keyTypes(Nftables.Type first, Nftables.Type second) {
        return switch (this) {
            case ALL -> List.of(first, second);
            case ONE_IPV4 -> List.of(Nftables.Type.ADDRESS4, first, second);
            case ONE_IPV6 -> List.of(Nftables.Type.ADDRESS6, first, second);
        };
    }

    /// The parts of a [slot's key][#slotKey].
    List<Field> slotFields(Protocol protocol) {
        return switch (this) {
            case ALL -> List.of(Field.port(protocol), Field.SLOT);
            case ONE_IPV4 -> List.of(Field.DESTINATION4, Field.port(protocol), Field.SLOT);
            case ONE_IPV6 -> List.of(Field.DESTINATION6, Field.port(protocol), Field.SLOT);
        };
    }

    /// Loads `protocol . port` of a packet, after its destination address if this scope has one.
    Expression[] portKey() {
        return all(
                loadDestinationAddress(),
                group(Expression.load(Expression.Meta.PROTOCOL, FIRST + addressRegisters), loadDestinationPort(addressRegisters + 1)));
    }

    /// Loads `port . slot` in the same way, and takes the slots in turn. The protocol is known by then, but `nft`
    /// loads a listed rule that changes a port only if the rule names it.
    Expression[] slotKey(Protocol protocol, int slots) {
        return all(
                Expression.isProtocol(protocol),
                loadDestinationAddress(),
                group(loadDestinationPort(addressRegisters), Expression.nextNumber(slots, FIRST + addressRegisters + 1)));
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
