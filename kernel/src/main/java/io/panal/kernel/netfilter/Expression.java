package io.panal.kernel.netfilter;

import io.panal.kernel.netlink.NetlinkMessage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// One expression of an nf_tables rule, such as loading a value into a register, comparing it, or a verdict.
///
/// Registers: [#FIRST] and those after it have four bytes each, and a longer value continues in the next one. An
/// interface's name uses a register of 16 bytes. Source: `linux/netfilter/nf_tables.h`.
///
/// @param name the kernel's name of the expression's type
public record Expression(String name, NetlinkMessage.Part data) {
    public static final int FIRST = 8;
    public static final int SECOND = 9;
    private static final int INTERFACE_NAME_REGISTER = 1;
    private static final int VERDICT_REGISTER = 0;
    private static final int INTERFACE_NAME_BYTES = 16;

    private static final int EQUAL = 0;
    private static final int NOT_EQUAL = 1;
    private static final int GO_TO = -4;
    private static final int CONNTRACK_ZONE_KEY = 17;

    /// Metadata of a packet; the numbers are the kernel's (`NFT_META_…`).
    public enum Meta {
        MARK(3),
        /// The name of the interface by which it came in.
        INCOMING(6),
        FAMILY(15),
        PROTOCOL(16),
        /// 0 if the frame is addressed to this host.
        PACKET_TYPE(19);

        private final int key;

        Meta(int key) {
            this.key = key;
        }
    }

    /// Fields of a packet's conntrack entry; the numbers are the kernel's (`NFT_CT_…`).
    public enum Connection {
        STATE(0),
        DIRECTION(1),
        STATUS(2),
        MARK(3);

        private final int key;

        Connection(int key) {
            this.key = key;
        }
    }

    public static final int STATE_INVALID = 1;
    public static final int STATE_NEW = 8;
    /// Established or related.
    public static final int STATE_ESTABLISHED_OR_RELATED = 2 | 4;
    public static final int STATUS_SOURCE_CHANGED = 16;
    public static final int STATUS_DESTINATION_CHANGED = 32;
    public static final int FAMILY_IPV4 = 2;
    public static final int FAMILY_IPV6 = 10;

    /// The header that an offset counts from; the numbers are the kernel's.
    public enum Base {
        LINK(0),
        NETWORK(1),
        TRANSPORT(2);

        private final int number;

        Base(int number) {
            this.number = number;
        }
    }

    public static Expression load(Meta what, int register) {
        return new Expression("meta", data -> data.big32(1, register).big32(2, what.key));
    }

    public static Expression store(Meta what, int register) {
        return new Expression("meta", data -> data.big32(2, what.key).big32(3, register));
    }

    public static Expression load(Connection what, int register) {
        return new Expression("ct", data -> data.big32(1, register).big32(2, what.key));
    }

    public static Expression store(Connection what, int register) {
        return new Expression("ct", data -> data.big32(2, what.key).big32(4, register));
    }

    /// Assigns the connection's original direction to the conntrack zone in two bytes of a register. Connections in
    /// different zones may have the same addresses and ports. Replies need no zone. Valid only before conntrack
    /// sees the packet.
    public static Expression assignOriginalZone(int register) {
        return new Expression("ct", data -> data.big32(2, CONNTRACK_ZONE_KEY).number8(3, 0).big32(4, register));
    }

    public static Expression load(Base base, int offset, int bytes, int register) {
        return new Expression(
                "payload",
                data -> data.big32(1, register)
                        .big32(2, base.number)
                        .big32(3, offset)
                        .big32(4, bytes));
    }

    /// Overwrites bytes of the packet without updating checksums.
    public static Expression store(Base base, int offset, int bytes, int register) {
        return new Expression(
                "payload",
                data -> data.big32(5, register)
                        .big32(2, base.number)
                        .big32(3, offset)
                        .big32(4, bytes));
    }

    public static Expression load(byte[] constant, int register) {
        return new Expression(
                "immediate", data -> data.big32(1, register).nest(2, value -> value.bytes(1, constant)));
    }

    public static Expression equal(int register, byte[] value) {
        return compare(register, EQUAL, value);
    }

    public static Expression notEqual(int register, byte[] value) {
        return compare(register, NOT_EQUAL, value);
    }

    private static Expression compare(int register, int operator, byte[] value) {
        return new Expression(
                "cmp", data -> data.big32(1, register).big32(2, operator).nest(3, right -> right.bytes(1, value)));
    }

    /// Clears the bits that are not in the mask.
    public static Expression and(int register, byte[] mask) {
        return merge(register, mask, new byte[mask.length]);
    }

    /// Clears the bits that are not in the mask, and toggles those in `others`.
    public static Expression merge(int register, byte[] mask, byte[] others) {
        return new Expression(
                "bitwise",
                data -> data.big32(1, register)
                        .big32(2, register)
                        .big32(3, mask.length)
                        .nest(4, value -> value.bytes(1, mask))
                        .nest(5, value -> value.bytes(1, others)));
    }

    /// The packet came in by an interface whose name begins with this.
    public static Expression[] incomingByAny(String prefix) {
        return matchInterfaceName(6, true, prefix.getBytes(StandardCharsets.UTF_8));
    }

    /// The packet leaves by an interface whose name begins with this.
    public static Expression[] outgoingByAny(String prefix) {
        return matchInterfaceName(7, true, prefix.getBytes(StandardCharsets.UTF_8));
    }

    /// The packet came in by this interface, or by another one.
    public static Expression[] incoming(boolean mustMatch, String device) {
        return matchInterfaceName(6, mustMatch, device);
    }

    /// The packet leaves by this interface, or by another one.
    public static Expression[] outgoing(boolean mustMatch, String device) {
        return matchInterfaceName(7, mustMatch, device);
    }

    private static Expression[] matchInterfaceName(int metaKey, boolean mustMatch, String device) {
        return matchInterfaceName(metaKey, mustMatch, interfaceName(device));
    }

    /// An interface's name as a register has it.
    public static byte[] interfaceName(String device) {
        return Arrays.copyOf(device.getBytes(StandardCharsets.UTF_8), INTERFACE_NAME_BYTES);
    }

    private static Expression[] matchInterfaceName(int metaKey, boolean mustMatch, byte[] name) {
        return new Expression[] {
            new Expression("meta", data -> data.big32(1, INTERFACE_NAME_REGISTER).big32(2, metaKey)),
            mustMatch ? equal(INTERFACE_NAME_REGISTER, name) : notEqual(INTERFACE_NAME_REGISTER, name)
        };
    }

    /// The packet's destination is a local address of this namespace.
    public static Expression[] toThisHost() {
        return new Expression[] {
            new Expression("fib", data -> data.big32(1, FIRST).big32(2, 3).big32(3, 2)), equal(FIRST, host32(2))
        };
    }

    /// The conntrack field has at least one of these bits, or none of them.
    public static Expression[] hasBits(Connection field, int bits, boolean isAnySet) {
        return new Expression[] {
            load(field, FIRST), and(FIRST, host32(bits)), isAnySet ? notEqual(FIRST, host32(0)) : equal(FIRST, host32(0))
        };
    }

    public static Expression[] isProtocol(Protocol protocol) {
        return new Expression[] {load(Meta.PROTOCOL, FIRST), equal(FIRST, new byte[] {protocol.number()})};
    }

    public static Expression[] isFamily(int family) {
        return new Expression[] {load(Meta.FAMILY, FIRST), equal(FIRST, new byte[] {(byte) family})};
    }

    /// Loads a counter that increases by one for each packet, modulo `modulus`.
    public static Expression nextNumber(int modulus, int register) {
        return new Expression(
                "numgen",
                data -> data.big32(1, register).big32(2, modulus).big32(3, 0).big32(4, 0));
    }

    /// Continues only if the set contains the register's value.
    public static Expression isInSet(String set, int register) {
        return new Expression("lookup", data -> data.text(1, set).big32(2, register));
    }

    public static Expression lookUp(String map, int register, int into) {
        return new Expression(
                "lookup", data -> data.text(1, map).big32(2, register).big32(3, into));
    }

    /// Looks up the register's value in a verdict map and applies the verdict.
    public static Expression dispatch(String map, int register) {
        return lookUp(map, register, VERDICT_REGISTER);
    }

    /// Continues only if a local socket would receive the packet.
    ///
    /// @param register receives whether that socket is transparent
    public static Expression hasLocalSocket(int register) {
        return new Expression("socket", data -> data.big32(1, 0).big32(2, register));
    }

    /// Continues only if the socket that would receive the packet listens on the wildcard address.
    public static Expression[] hasWildcardListener() {
        return new Expression[] {
            new Expression("socket", data -> data.big32(1, 2).big32(2, FIRST)), equal(FIRST, new byte[] {1})
        };
    }

    /// Changes the destination address to the register's value.
    public static Expression newDestination(int family, int register) {
        return new Expression("nat", data -> data.big32(1, 1).big32(2, family).big32(3, register));
    }

    /// Changes the destination address and port to the values of two registers.
    public static Expression newDestination(int family, int addressRegister, int portRegister) {
        return new Expression(
                "nat",
                data -> data.big32(1, 1).big32(2, family).big32(3, addressRegister).big32(5, portRegister));
    }

    /// Changes the source address to the register's value. The port changes only if another connection uses it.
    public static Expression newSource(int family, int addressRegister) {
        return new Expression("nat", data -> data.big32(1, 0).big32(2, family).big32(3, addressRegister));
    }

    /// Changes the source address to that of the outgoing interface.
    public static Expression masquerade() {
        return new Expression("masq", data -> {});
    }

    public static Expression accept() {
        return verdict(1);
    }

    public static Expression drop() {
        return verdict(0);
    }

    /// Excludes the packet from connection tracking. Valid only before conntrack sees the packet.
    public static Expression noTrack() {
        return new Expression("notrack", data -> {});
    }

    /// Continues in another chain, without returning.
    public static Expression goTo(String chain) {
        return new Expression(
                "immediate",
                data -> data.big32(1, VERDICT_REGISTER)
                        .nest(
                                2,
                                value -> value.nest(
                                        2, verdict -> verdict.big32(1, GO_TO).text(2, chain))));
    }

    private static Expression verdict(int code) {
        return new Expression(
                "immediate",
                data -> data.big32(1, VERDICT_REGISTER).nest(2, value -> value.nest(2, verdict -> verdict.big32(1, code))));
    }

    public static Expression resetConnection() {
        return new Expression("reject", data -> data.big32(1, 1).number8(2, 0));
    }

    /// Rejects the packet with ICMP "port unreachable" of its family.
    public static Expression portUnreachable() {
        return new Expression("reject", data -> data.big32(1, 2).number8(2, 1));
    }

    /// Rejects the packet with ICMP "host unreachable" of its family.
    public static Expression hostUnreachable() {
        return new Expression("reject", data -> data.big32(1, 2).number8(2, 2));
    }

    /// Limits the maximum segment size in TCP handshakes to the route's MTU.
    public static Expression[] clampSegments() {
        return new Expression[] {
            load(Base.TRANSPORT, 13, 1, FIRST),
            and(FIRST, new byte[] {2}),
            notEqual(FIRST, new byte[] {0}),
            new Expression("rt", data -> data.big32(1, FIRST).big32(2, 3)),
            new Expression(
                    "byteorder",
                    data -> data.big32(1, FIRST)
                            .big32(2, FIRST)
                            .big32(3, 1)
                            .big32(4, 2)
                            .big32(5, 2)),
            new Expression(
                    "exthdr",
                    data -> data.big32(7, FIRST)
                            .number8(2, 2)
                            .big32(3, 2)
                            .big32(4, 2)
                            .big32(6, 1))
        };
    }

    /// Concatenates expressions, for [Nftables#rule].
    public static Expression[] all(Expression[]... parts) {
        return Arrays.stream(parts).flatMap(Arrays::stream).toArray(Expression[]::new);
    }

    public static Expression[] group(Expression... steps) {
        return steps;
    }

    /// Four bytes in the machine's byte order, which marks, counters and conntrack fields have.
    public static byte[] host32(int value) {
        return ByteBuffer.allocate(4)
                .order(ByteOrder.nativeOrder())
                .putInt(value)
                .array();
    }

    /// A port in network byte order.
    public static byte[] port(int value) {
        return new byte[] {(byte) (value >> 8), (byte) value};
    }
}
