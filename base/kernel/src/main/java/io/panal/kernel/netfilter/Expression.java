package io.panal.kernel.netfilter;

import io.panal.kernel.netlink.NetlinkMessage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// One expression of an nf_tables rule, such as a load into a register, a comparison, or a verdict.
///
/// The registers from [#FIRST] on have four bytes each, and a longer value continues in the next register. An
/// interface name uses a register of 16 bytes. Source: `linux/netfilter/nf_tables.h`.
///
/// @param name the kernel's name of the expression's type
/// @param data the writer of the expression's netlink attributes
public record Expression(String name, NetlinkMessage.Part data) {
    /// The first 32-bit register of nf_tables (`NFT_REG32_00`).
    public static final int FIRST = 8;
    /// The second 32-bit register of nf_tables (`NFT_REG32_01`).
    public static final int SECOND = 9;
    /// The 16-byte nf_tables register into which interface names are loaded (`NFT_REG_1`).
    private static final int INTERFACE_NAME_REGISTER = 1;
    /// The nf_tables register that receives a rule's verdict (`NFT_REG_VERDICT`).
    private static final int VERDICT_REGISTER = 0;
    /// The kernel's fixed size of a network interface name (`IFNAMSIZ`).
    private static final int INTERFACE_NAME_BYTES = 16;

    /// The nf_tables comparison operator `NFT_CMP_EQ`.
    private static final int EQUAL = 0;
    /// The nf_tables comparison operator `NFT_CMP_NEQ`.
    private static final int NOT_EQUAL = 1;
    /// The nf_tables verdict that switches to another chain without returning (`NFT_GOTO`).
    private static final int GO_TO = -4;
    /// The key with which a `ct` expression sets the conntrack zone (`NFT_CT_ZONE`).
    private static final int CONNTRACK_ZONE_KEY = 17;

    /// The packet metadata that a rule can load or store, with the kernel's numbers (`NFT_META_…`).
    public enum Meta {
        /// The packet's firewall mark (`meta mark`).
        MARK(3),
        /// The name of the interface on which the packet arrived (`iifname`).
        INCOMING(6),
        /// The packet's IP version (`meta nfproto`).
        FAMILY(15),
        /// The packet's transport protocol (`meta l4proto`).
        PROTOCOL(16),
        /// The frame's packet type (`pkttype`), which is 0 if the frame is addressed to this host.
        PACKET_TYPE(19);

        /// The kernel's `NFT_META_…` number for this packet property.
        private final int key;

        Meta(int key) {
            this.key = key;
        }
    }

    /// The fields of a packet's conntrack entry that a rule can access, with the kernel's numbers (`NFT_CT_…`).
    public enum Connection {
        /// The conntrack state bits, such as new or established (`ct state`).
        STATE(0),
        /// The packet's direction within the connection: original or reply (`ct direction`).
        DIRECTION(1),
        /// The conntrack status bits, which show SNAT and DNAT (`ct status`).
        STATUS(2),
        /// The mark stored with the connection (`ct mark`).
        MARK(3);

        /// The kernel's `NFT_CT_…` number for this conntrack field.
        private final int key;

        Connection(int key) {
            this.key = key;
        }
    }

    /// The conntrack state bit of a packet that belongs to no tracked connection.
    public static final int STATE_INVALID = 1;
    /// The conntrack state bit of a packet that opens a connection.
    public static final int STATE_NEW = 8;
    /// The conntrack state bits of a packet that belongs to, or is related to, an established connection.
    public static final int STATE_ESTABLISHED_OR_RELATED = 2 | 4;
    /// The conntrack status bit of a connection with SNAT (`IPS_SRC_NAT`).
    public static final int STATUS_SOURCE_CHANGED = 16;
    /// The conntrack status bit of a connection with DNAT (`IPS_DST_NAT`).
    public static final int STATUS_DESTINATION_CHANGED = 32;
    /// The netfilter protocol family `NFPROTO_IPV4`.
    public static final int FAMILY_IPV4 = 2;
    /// The netfilter protocol family `NFPROTO_IPV6`.
    public static final int FAMILY_IPV6 = 10;

    /// The packet header from which a payload offset counts, with the kernel's numbers.
    public enum Base {
        /// Counts a packet offset from the Ethernet header.
        LINK(0),
        /// Counts a packet offset from the IP header.
        NETWORK(1),
        /// Counts a packet offset from the transport header, such as TCP's.
        TRANSPORT(2);

        /// The kernel's `NFT_PAYLOAD_…_HEADER` number for this packet header.
        private final int number;

        Base(int number) {
            this.number = number;
        }
    }

    /// Creates an expression that loads packet metadata, such as the mark, into a register.
    public static Expression load(Meta what, int register) {
        return new Expression("meta", data -> data.big32(1, register).big32(2, what.key));
    }

    /// Creates an expression that sets packet metadata, such as the mark, from a register.
    public static Expression store(Meta what, int register) {
        return new Expression("meta", data -> data.big32(2, what.key).big32(3, register));
    }

    /// Creates an expression that loads a field of the packet's conntrack entry into a register.
    public static Expression load(Connection what, int register) {
        return new Expression("ct", data -> data.big32(1, register).big32(2, what.key));
    }

    /// Creates an expression that sets a field of the packet's conntrack entry from a register.
    public static Expression store(Connection what, int register) {
        return new Expression("ct", data -> data.big32(2, what.key).big32(4, register));
    }

    /// Creates an expression that assigns the connection's original direction to the conntrack zone in two bytes
    /// of a register.
    ///
    /// Connections in different zones may have the same addresses and ports. Replies need no zone. Valid only
    /// before conntrack sees the packet.
    public static Expression assignOriginalZone(int register) {
        return new Expression(
                "ct", data -> data.big32(2, CONNTRACK_ZONE_KEY).number8(3, 0).big32(4, register));
    }

    /// Creates an expression that loads `bytes` bytes at an offset in a packet header into a register.
    public static Expression load(Base base, int offset, int bytes, int register) {
        return new Expression(
                "payload",
                data -> data.big32(1, register)
                        .big32(2, base.number)
                        .big32(3, offset)
                        .big32(4, bytes));
    }

    /// Creates an expression that overwrites bytes of the packet from a register, without updating checksums.
    public static Expression store(Base base, int offset, int bytes, int register) {
        return new Expression(
                "payload",
                data -> data.big32(5, register)
                        .big32(2, base.number)
                        .big32(3, offset)
                        .big32(4, bytes));
    }

    /// Creates an expression that loads a constant into a register.
    public static Expression load(byte[] constant, int register) {
        return new Expression("immediate", data -> data.big32(1, register).nest(2, value -> value.bytes(1, constant)));
    }

    /// Creates a condition that holds if the register equals `value`.
    public static Expression equal(int register, byte[] value) {
        return compare(register, EQUAL, value);
    }

    /// Creates a condition that holds if the register differs from `value`.
    public static Expression notEqual(int register, byte[] value) {
        return compare(register, NOT_EQUAL, value);
    }

    /// Creates an nf_tables `cmp` condition between a register and a constant.
    private static Expression compare(int register, int operator, byte[] value) {
        return new Expression(
                "cmp", data -> data.big32(1, register).big32(2, operator).nest(3, right -> right.bytes(1, value)));
    }

    /// Creates an expression that clears the register's bits that are not in the mask.
    public static Expression and(int register, byte[] mask) {
        return merge(register, mask, new byte[mask.length]);
    }

    /// Creates an expression that replaces a register with `(register & mask) ^ others`.
    public static Expression merge(int register, byte[] mask, byte[] others) {
        return new Expression(
                "bitwise",
                data -> data.big32(1, register)
                        .big32(2, register)
                        .big32(3, mask.length)
                        .nest(4, value -> value.bytes(1, mask))
                        .nest(5, value -> value.bytes(1, others)));
    }

    /// Creates a condition that the packet arrived on an interface whose name begins with `prefix`.
    public static Expression[] incomingByAny(String prefix) {
        return matchInterfaceName(6, true, prefix.getBytes(StandardCharsets.UTF_8));
    }

    /// Creates a condition that the packet leaves through an interface whose name begins with `prefix`.
    public static Expression[] outgoingByAny(String prefix) {
        return matchInterfaceName(7, true, prefix.getBytes(StandardCharsets.UTF_8));
    }

    /// Creates a condition on the interface on which the packet arrived (`iifname`).
    ///
    /// @param mustMatch whether the interface must be `device`; false requires any other interface
    public static Expression[] incoming(boolean mustMatch, String device) {
        return matchInterfaceName(6, mustMatch, device);
    }

    /// Creates a condition on the interface through which the packet leaves (`oifname`).
    ///
    /// @param mustMatch whether the interface must be `device`; false requires any other interface
    public static Expression[] outgoing(boolean mustMatch, String device) {
        return matchInterfaceName(7, mustMatch, device);
    }

    /// Creates a condition that an interface is, or is not, `device`. `metaKey` selects the incoming or outgoing
    /// interface.
    private static Expression[] matchInterfaceName(int metaKey, boolean mustMatch, String device) {
        return matchInterfaceName(metaKey, mustMatch, interfaceName(device));
    }

    /// Encodes an interface name as an nf_tables register holds the name: 16 bytes, padded with zeros.
    public static byte[] interfaceName(String device) {
        return Arrays.copyOf(device.getBytes(StandardCharsets.UTF_8), INTERFACE_NAME_BYTES);
    }

    /// Creates a condition that an interface's name does, or does not, begin with these bytes. `metaKey` selects
    /// the incoming or outgoing interface.
    private static Expression[] matchInterfaceName(int metaKey, boolean mustMatch, byte[] name) {
        return new Expression[] {
            new Expression(
                    "meta", data -> data.big32(1, INTERFACE_NAME_REGISTER).big32(2, metaKey)),
            mustMatch ? equal(INTERFACE_NAME_REGISTER, name) : notEqual(INTERFACE_NAME_REGISTER, name)
        };
    }

    /// Creates a condition that the packet's destination is a local address of this network namespace.
    public static Expression[] toThisHost() {
        return new Expression[] {
            new Expression("fib", data -> data.big32(1, FIRST).big32(2, 3).big32(3, 2)), equal(FIRST, host32(2))
        };
    }

    /// Creates a condition on the bits of a conntrack field.
    ///
    /// @param isAnySet whether at least one of `bits` must be set; false requires that none is set
    public static Expression[] hasBits(Connection field, int bits, boolean isAnySet) {
        return new Expression[] {
            load(field, FIRST),
            and(FIRST, host32(bits)),
            isAnySet ? notEqual(FIRST, host32(0)) : equal(FIRST, host32(0))
        };
    }

    /// Creates a condition that the packet has a transport protocol (`meta l4proto`).
    public static Expression[] isProtocol(Protocol protocol) {
        return new Expression[] {load(Meta.PROTOCOL, FIRST), equal(FIRST, new byte[] {protocol.number()})};
    }

    /// Creates a condition on the packet's IP version.
    ///
    /// @param family the address family: [#FAMILY_IPV4] or [#FAMILY_IPV6]
    public static Expression[] isFamily(int family) {
        return new Expression[] {load(Meta.FAMILY, FIRST), equal(FIRST, new byte[] {(byte) family})};
    }

    /// Creates an expression that loads a round-robin counter (`numgen inc`), which increases by one for each
    /// packet, modulo `modulus`.
    public static Expression nextNumber(int modulus, int register) {
        return new Expression(
                "numgen",
                data -> data.big32(1, register).big32(2, modulus).big32(3, 0).big32(4, 0));
    }

    /// Creates a condition that the named set contains the register's value.
    public static Expression isInSet(String set, int register) {
        return new Expression("lookup", data -> data.text(1, set).big32(2, register));
    }

    /// Creates an expression that looks up a register's value in a map, and loads the result into the register
    /// `into`. The rule stops if the key is missing.
    public static Expression lookUp(String map, int register, int into) {
        return new Expression(
                "lookup", data -> data.text(1, map).big32(2, register).big32(3, into));
    }

    /// Creates an expression that looks up the register's value in a verdict map, and applies the verdict.
    public static Expression dispatch(String map, int register) {
        return lookUp(map, register, VERDICT_REGISTER);
    }

    /// Creates a condition that a local socket would receive the packet.
    ///
    /// @param register the register that receives the socket's transparent flag
    public static Expression hasLocalSocket(int register) {
        return new Expression("socket", data -> data.big32(1, 0).big32(2, register));
    }

    /// Creates a condition that the socket that would receive the packet listens on the wildcard address.
    public static Expression[] hasWildcardListener() {
        return new Expression[] {
            new Expression("socket", data -> data.big32(1, 2).big32(2, FIRST)), equal(FIRST, new byte[] {1})
        };
    }

    /// Creates a DNAT expression that changes the destination address to the register's value.
    public static Expression newDestination(int family, int register) {
        return new Expression("nat", data -> data.big32(1, 1).big32(2, family).big32(3, register));
    }

    /// Creates a DNAT expression that changes the destination address and port to the values of two registers.
    public static Expression newDestination(int family, int addressRegister, int portRegister) {
        return new Expression(
                "nat",
                data -> data.big32(1, 1)
                        .big32(2, family)
                        .big32(3, addressRegister)
                        .big32(5, portRegister));
    }

    /// Creates an SNAT expression that changes the source address to the register's value. The port changes only
    /// on a collision with another connection.
    public static Expression newSource(int family, int addressRegister) {
        return new Expression("nat", data -> data.big32(1, 0).big32(2, family).big32(3, addressRegister));
    }

    /// Creates an expression that changes the source address to the address of the outgoing interface.
    public static Expression masquerade() {
        return new Expression("masq", data -> {});
    }

    /// Creates the verdict that accepts the packet, and ends the current base chain.
    public static Expression accept() {
        return verdict(1);
    }

    /// Creates the verdict that silently drops the packet.
    public static Expression drop() {
        return verdict(0);
    }

    /// Creates an expression that excludes the packet from connection tracking. Valid only before conntrack sees
    /// the packet.
    public static Expression noTrack() {
        return new Expression("notrack", data -> {});
    }

    /// Creates the verdict that continues in another chain, without returning.
    public static Expression goTo(String chain) {
        return new Expression(
                "immediate",
                data -> data.big32(1, VERDICT_REGISTER)
                        .nest(
                                2,
                                value -> value.nest(
                                        2, verdict -> verdict.big32(1, GO_TO).text(2, chain))));
    }

    /// Creates the expression that ends a rule with a netfilter verdict: 0 to drop, 1 to accept.
    private static Expression verdict(int code) {
        return new Expression(
                "immediate",
                data -> data.big32(1, VERDICT_REGISTER)
                        .nest(2, value -> value.nest(2, verdict -> verdict.big32(1, code))));
    }

    /// Creates an expression that rejects the packet with a TCP reset.
    public static Expression resetConnection() {
        return new Expression("reject", data -> data.big32(1, 1).number8(2, 0));
    }

    /// Creates an expression that rejects the packet with "port unreachable" in ICMP or ICMPv6.
    public static Expression portUnreachable() {
        return new Expression("reject", data -> data.big32(1, 2).number8(2, 1));
    }

    /// Creates an expression that rejects the packet with "host unreachable" in ICMP or ICMPv6.
    public static Expression hostUnreachable() {
        return new Expression("reject", data -> data.big32(1, 2).number8(2, 2));
    }

    /// Creates the expressions that clamp the maximum segment size (MSS) of TCP SYN packets to the route's MTU.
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

    /// Concatenates groups of expressions into one array, for [Nftables#rule].
    public static Expression[] all(Expression[]... parts) {
        return Arrays.stream(parts).flatMap(Arrays::stream).toArray(Expression[]::new);
    }

    /// Wraps single expressions in an array, as an argument for [#all].
    public static Expression[] group(Expression... steps) {
        return steps;
    }

    /// Encodes an integer as four bytes in the host's byte order, the format of marks, counters and conntrack
    /// fields.
    public static byte[] host32(int value) {
        return ByteBuffer.allocate(4)
                .order(ByteOrder.nativeOrder())
                .putInt(value)
                .array();
    }

    /// Encodes a port number as two bytes in network byte order.
    public static byte[] port(int value) {
        return new byte[] {(byte) (value >> 8), (byte) value};
    }
}
