package io.panal.kernel.netfilter;

import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Builds a transaction on one nf_tables table, which the kernel applies atomically.
///
/// The transaction is encoded directly as netlink messages: running `nft` takes two hundred times as long, and the
/// grammar of `nft` lacks a rule that the routing mesh needs. Source: `linux/netfilter/nf_tables.h`.
public final class Nftables {
    /// The nf_tables subsystem's id (`NFNL_SUBSYS_NFTABLES`), in the high byte of a netlink message type.
    static final int SUBSYSTEM = 10 << 8;
    /// The netlink message type that opens an atomic netfilter transaction.
    private static final int BATCH_BEGIN = 16;
    /// The netlink message type that commits an atomic netfilter transaction.
    private static final int BATCH_END = 17;

    /// The netlink message type `NFT_MSG_NEWTABLE`.
    private static final int NEW_TABLE = 0;
    /// The netlink message type `NFT_MSG_DELTABLE`.
    private static final int DELETE_TABLE = 2;
    /// The netlink message type `NFT_MSG_NEWCHAIN`.
    private static final int NEW_CHAIN = 3;
    /// The netlink message type `NFT_MSG_DELCHAIN`.
    private static final int DELETE_CHAIN = 5;
    /// The netlink message type `NFT_MSG_NEWRULE`.
    private static final int NEW_RULE = 6;
    /// The netlink message type `NFT_MSG_DELRULE`.
    private static final int DELETE_RULE = 8;
    /// The netlink message type that creates a set or map (`NFT_MSG_NEWSET`).
    private static final int NEW_SET = 9;
    /// The netlink message type that adds elements to a set or map (`NFT_MSG_NEWSETELEM`).
    private static final int NEW_ELEMENT = 12;
    /// The netlink message type that removes elements from a set or map (`NFT_MSG_DELSETELEM`).
    private static final int DELETE_ELEMENT = 14;

    /// The netlink message type that reads the ruleset's change counter (`NFT_MSG_GETGEN`).
    private static final int GET_GENERATION = 16;

    /// The netlink flag that creates a missing object (`NLM_F_CREATE`).
    private static final int CREATE = 0x400;
    /// The netlink flag that adds a rule at the end of the chain (`NLM_F_APPEND`).
    private static final int APPEND = 0x800;
    /// The flag of a set whose elements have values (`NFT_SET_MAP`).
    private static final int SET_FLAG_MAP = 8;
    /// The flag of a set whose elements can expire (`NFT_SET_TIMEOUT`).
    private static final int SET_FLAG_TIMEOUT = 16;
    /// The value type of a verdict map (`NFT_DATA_VERDICT`).
    private static final int TYPE_VERDICT = 0xffffff00;
    /// The verdict that switches to another chain without returning (`NFT_GOTO`).
    private static final int GOTO = -4;
    /// Limits the set elements in a netlink message; longer lists are split.
    private static final int ELEMENTS_PER_MESSAGE = 500;

    /// The address family of the table that this transaction changes.
    private final Family family;
    /// The name of the table that this transaction changes.
    private final String table;
    /// The transaction's netlink messages, which are sent together on commit.
    private final List<NetlinkMessage> messages = new ArrayList<>();

    /// Begins an empty transaction on one table. Nothing reaches the kernel before [#commit].
    ///
    /// @param table the table's name
    public Nftables(Family family, String table) {
        this.family = family;
        this.table = table;
        messages.add(batchDelimiter(BATCH_BEGIN));
    }

    /// The address families of nf_tables tables; `INET` covers IPv4 and IPv6.
    public enum Family {
        /// The family of tables that see both IPv4 and IPv6 packets.
        INET(1),
        IPV4(2),
        /// The family of tables whose chains attach to an interface's ingress or egress.
        NETDEV(5),
        /// The family of tables that see frames crossing a bridge.
        BRIDGE(7),
        IPV6(10);

        /// The kernel's `NFPROTO_…` number of this address family.
        private final int number;

        Family(int number) {
            this.number = number;
        }

        /// Returns the kernel's `NFPROTO_…` number of this address family.
        int number() {
            return number;
        }

        /// Returns the family's name in the syntax of `nft`, such as `ip6`.
        public String nftName() {
            return switch (this) {
                case INET -> "inet";
                case IPV4 -> "ip";
                case NETDEV -> "netdev";
                case BRIDGE -> "bridge";
                case IPV6 -> "ip6";
            };
        }
    }

    /// The netfilter hooks to which a base chain can attach, with the kernel's numbers.
    public enum Hook {
        PREROUTING(0),
        INPUT(1),
        FORWARD(2),
        OUTPUT(3),
        POSTROUTING(4);

        /// The kernel's `NF_INET_…` number of this hook.
        private final int number;

        Hook(int number) {
            this.number = number;
        }

        /// Returns the kernel's `NF_INET_…` number of this hook.
        int number() {
            return number;
        }
    }

    /// The data types of set keys and map values, which `nft list` uses for printing.
    public enum Type {
        /// An IPv4 address in a set or map (`ipv4_addr`).
        ADDRESS4(7, 4),
        /// An IPv6 address in a set or map (`ipv6_addr`).
        ADDRESS6(8, 16),
        /// An Ethernet address in a set or map (`ether_addr`).
        MAC(9, 6),
        /// A network interface's name in a set or map (`ifname`).
        INTERFACE(41, 16),
        /// An IP version in a set or map (`nf_proto`).
        FAMILY(2, 1),
        /// A transport protocol number in a set or map (`inet_proto`).
        PROTOCOL(12, 1),
        /// A TCP or UDP port in a set or map (`inet_service`).
        PORT(13, 2),
        /// Four bytes in a concatenation (`mark`). `nft list` aborts on a concatenation with a [#NUMBER].
        MARK(19, 4),
        /// A plain 32-bit integer in a set or map.
        NUMBER(4, 4);

        /// The id by which the `nft` tool recognizes this data type.
        private final int number;
        /// The size of a value of this type, without padding.
        private final int bytes;

        Type(int number, int bytes) {
            this.number = number;
            this.bytes = bytes;
        }

        /// Returns the type number of a concatenation of types, with six bits for each type.
        private static int number(List<Type> types) {
            return types.stream()
                    .mapToInt(type -> type.number)
                    .reduce(0, (combined, typeNumber) -> combined << 6 | typeNumber);
        }

        /// Returns the size of a set key or map value. In a concatenation, each part is padded to four bytes.
        private static int bytes(List<Type> types) {
            return types.size() == 1
                    ? types.getFirst().bytes
                    : types.stream().mapToInt(type -> type.bytes + 3 & ~3).sum();
        }
    }

    /// An element of an nf_tables set or map: a key and, in a map, a value. Both are in the kernel's format, with
    /// each component padded to four bytes.
    public static final class Element {
        /// The set or map key, in the kernel's binary format.
        private final byte[] key;
        /// The map value in the kernel's binary format; empty for a set element.
        private final byte[] value;

        /// Creates a map element from copies of the encoded key and value.
        public Element(byte[] key, byte[] value) {
            this.key = key.clone();
            this.value = value.clone();
        }

        /// Creates a set element, which has a key and no value.
        public static Element of(byte[] key) {
            return new Element(key, new byte[0]);
        }
    }

    /// Creates the table without content, and replaces an existing table of the same name.
    public Nftables recreateTable() {
        addTableMessage(NEW_TABLE);
        addTableMessage(DELETE_TABLE);
        addTableMessage(NEW_TABLE);
        return this;
    }

    /// Removes the table with all chains and sets. A missing table is no error.
    public Nftables removeTable() {
        addTableMessage(NEW_TABLE);
        addTableMessage(DELETE_TABLE);
        return this;
    }

    /// Queues the creation or deletion of the table, depending on the message type.
    private void addTableMessage(int type) {
        addMessage((type == NEW_TABLE ? "add table " : "remove table ") + table, type, type == NEW_TABLE ? CREATE : 0)
                .text(1, table);
    }

    /// Adds a regular chain without a hook, which other chains can jump to.
    public Nftables chain(String name) {
        addMessage("add chain " + name, NEW_CHAIN, CREATE).text(1, table).text(3, name);
        return this;
    }

    /// Adds a base chain at a netfilter hook.
    ///
    /// @param type the chain type: `filter`, `nat` or `route`
    /// @param priority the order at the hook; lower numbers run first
    public Nftables chain(String name, String type, Hook hook, int priority) {
        addMessage("add chain " + name, NEW_CHAIN, CREATE)
                .text(1, table)
                .text(3, name)
                .nest(4, at -> at.big32(1, hook.number).big32(2, priority))
                .text(7, type);
        return this;
    }

    /// Adds a base chain for packets that leave by an interface (family NETDEV, Linux 5.16).
    public Nftables egressChain(String name, String device) {
        addMessage("add chain " + name, NEW_CHAIN, CREATE)
                .text(1, table)
                .text(3, name)
                .nest(4, at -> at.big32(1, 1).big32(2, 0).text(3, device))
                .text(7, "filter");
        return this;
    }

    /// Removes a chain with all rules. No rule or map may still refer to the chain.
    public Nftables removeChain(String name) {
        addMessage("remove chain " + name, DELETE_CHAIN, 0).text(1, table).text(3, name);
        return this;
    }

    /// Appends a rule to a chain.
    public Nftables rule(String chain, Expression... expressions) {
        NetlinkMessage _ = newRule(chain, APPEND, expressions);
        return this;
    }

    /// Adds a rule with a comment to a chain, which may belong to another program.
    ///
    /// @param before the handle of the rule to insert before; empty to append
    public Nftables insertRule(String chain, Optional<Long> before, String comment, Expression... expressions) {
        // The format of `nft` and `iptables`: type 0, length, and the text with a final zero.
        byte[] text = comment.getBytes(StandardCharsets.UTF_8);
        ByteBuffer data = ByteBuffer.allocate(text.length + 3);
        data.put((byte) 0).put((byte) (text.length + 1)).put(text);
        NetlinkMessage rule =
                newRule(chain, before.isEmpty() ? APPEND : 0, expressions).bytes(7, data.array());
        before.ifPresent(handle -> rule.bytes(6, big64(handle)));
        return this;
    }

    /// Removes the rule with the kernel's `handle` from a chain.
    public Nftables removeRule(String chain, long handle) {
        addMessage("remove rule from " + chain, DELETE_RULE, 0)
                .text(1, table)
                .text(2, chain)
                .bytes(3, big64(handle));
        return this;
    }

    /// Encodes a number as eight big-endian bytes.
    private static byte[] big64(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    /// Queues the message that adds a rule to a chain, and returns the message for further attributes.
    private NetlinkMessage newRule(String chain, int flags, Expression... expressions) {
        return addMessage("add rule to " + chain, NEW_RULE, CREATE | flags)
                .text(1, table)
                .text(2, chain)
                .nest(4, list -> {
                    for (Expression expression : expressions) {
                        list.nest(
                                1, element -> element.text(1, expression.name()).nest(2, expression.data()));
                    }
                });
    }

    /// Adds an empty named set whose keys are the concatenation of the types in `key`.
    public Nftables set(String name, Type... key) {
        newSet(name, List.of(key));
        return this;
    }

    /// Adds a set whose elements the kernel removes after a timeout.
    public Nftables expiringSet(String name, Type key) {
        newSet(name, List.of(key)).big32(3, SET_FLAG_TIMEOUT);
        return this;
    }

    /// Replaces all elements of an [#expiringSet]. Merely adding an element again would not renew the timeout in
    /// every kernel.
    ///
    /// @param life the elements' timeout; below 20 ms the set is left empty
    public Nftables refill(String set, List<Element> elements, Duration life) {
        addMessage("empty " + set, DELETE_ELEMENT, 0).text(1, table).text(2, set);
        // A time-out of zero means for ever, and the kernel rounds down to its ticks.
        return life.toMillis() < 20
                ? this
                : addElementMessages(
                        set, NEW_ELEMENT, elements, (message, _) -> message.bytes(4, big64(life.toMillis())));
    }

    /// Adds an nftables set of interface names. The set's metadata declares the host's byte order, because `nft`
    /// would otherwise list the names as empty.
    public Nftables interfaceSet(String name) {
        newSet(name, List.of(Type.INTERFACE)).bytes(13, Field.entry(0, Expression.host32(1)));
        return this;
    }

    /// Adds an empty named map whose keys and values are concatenations of fields.
    public Nftables map(String name, List<Field> key, List<Field> value) {
        newSet(name, Field.types(key))
                .big32(3, SET_FLAG_MAP)
                .big32(6, Type.number(Field.types(value)))
                .big32(7, Type.bytes(Field.types(value)))
                .bytes(13, Field.userData(key, value));
        return this;
    }

    /// Adds an empty verdict map, which maps keys to the chains in which packets continue.
    public Nftables verdictMap(String name, Type... key) {
        newSet(name, List.of(key)).big32(3, SET_FLAG_MAP).big32(6, TYPE_VERDICT).big32(7, 0);
        return this;
    }

    /// Queues the message that creates a set or map, and returns the message for further attributes.
    private NetlinkMessage newSet(String name, List<Type> key) {
        return addMessage("add set " + name, NEW_SET, CREATE)
                .text(1, table)
                .text(2, name)
                .big32(4, Type.number(key))
                .big32(5, Type.bytes(key))
                .big32(10, messages.size());
    }

    /// Adds elements to a named set or map.
    public Nftables add(String set, List<Element> elements) {
        return addElementMessages(set, NEW_ELEMENT, elements, (message, element) -> {
            if (element.value.length > 0) {
                message.nest(2, value -> value.bytes(1, element.value));
            }
        });
    }

    /// Adds an element to a verdict map, so that packets with the key continue in `chain`.
    public Nftables goTo(String map, byte[] key, String chain) {
        return addElementMessages(
                map,
                NEW_ELEMENT,
                List.of(Element.of(key)),
                (message, element) -> message.nest(
                        2,
                        data -> data.nest(2, verdict -> verdict.big32(1, GOTO).text(2, chain))));
    }

    /// Removes elements from a named set or map by key.
    public Nftables remove(String set, List<byte[]> keys) {
        return addElementMessages(
                set, DELETE_ELEMENT, keys.stream().map(Element::of).toList(), (message, element) -> {});
    }

    /// Queues messages that add or delete set elements, depending on `type`, and splits long lists.
    private Nftables addElementMessages(String set, int type, List<Element> elements, ValueWriter value) {
        for (int from = 0; from < elements.size(); from += ELEMENTS_PER_MESSAGE) {
            List<Element> part = elements.subList(from, Math.min(elements.size(), from + ELEMENTS_PER_MESSAGE));
            addMessage((type == NEW_ELEMENT ? "add to " : "remove from ") + set, type, type == NEW_ELEMENT ? CREATE : 0)
                    .text(1, table)
                    .text(2, set)
                    .nest(3, list -> {
                        for (Element element : part) {
                            list.nest(1, entry -> {
                                entry.nest(1, key -> key.bytes(1, element.key));
                                value.write(entry, element);
                            });
                        }
                    });
        }
        return this;
    }

    /// Writes the attributes that follow a set element's key, such as a value or a timeout.
    @FunctionalInterface
    private interface ValueWriter {
        /// Appends the attributes of `element`, apart from the key, to the netlink message.
        void write(NetlinkMessage entry, Element element);
    }

    /// Returns whether the transaction contains no changes.
    public boolean isEmpty() {
        return messages.size() == 1;
    }

    /// Sends the transaction to the kernel, unless the transaction is empty.
    ///
    /// @throws KernelException if the kernel rejected the transaction, in which case nothing was applied
    public void commit(Netlink netlink) throws IOException {
        if (!isEmpty()) {
            List<NetlinkMessage> all = new ArrayList<>(messages);
            all.add(batchDelimiter(BATCH_END));
            netlink.sendBatch(all);
        }
    }

    /// Returns the generation counter of nf_tables in the socket's namespace, which increases with each change by
    /// any program.
    public static int generation(Netlink netlink) throws IOException {
        return netlink.queryNumber("read the generation of nf_tables", SUBSYSTEM | GET_GENERATION)
                .orElse(0);
    }

    /// Concatenates the parts of a key or value, each padded to four bytes as in the kernel's registers.
    public static byte[] concatenate(byte[]... parts) {
        byte[] all = new byte[0];
        for (byte[] part : parts) {
            int start = all.length;
            all = Arrays.copyOf(all, start + (part.length + 3 & ~3));
            System.arraycopy(part, 0, all, start, part.length);
        }
        return all;
    }

    /// Appends a new netlink message to the transaction, and returns the message. `what` describes the step in
    /// errors.
    private NetlinkMessage addMessage(String what, int type, int flags) {
        NetlinkMessage message = new NetlinkMessage("nf_tables: " + what, SUBSYSTEM | type, flags);
        message.fixed8(family.number).fixed8(0).fixed16(0);
        messages.add(message);
        return message;
    }

    /// Builds the netlink message that begins or ends an atomic transaction.
    private static NetlinkMessage batchDelimiter(int type) {
        NetlinkMessage message = new NetlinkMessage("nf_tables: commit", type, 0);
        int subsystem =
                java.nio.ByteOrder.nativeOrder() == java.nio.ByteOrder.LITTLE_ENDIAN ? SUBSYSTEM : SUBSYSTEM >> 8;
        return message.fixed8(0).fixed8(0).fixed16(subsystem);
    }
}
