package io.panal.kernel.netlink;

import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.OpenDescriptor;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// Lists network interfaces (links), and builds the rtnetlink requests that create, change and remove interfaces.
///
/// Source: rtnetlink(7), `linux/if_link.h`.
public final class Links {
    /// The address family of netlink requests about bridge ports and forwarding databases.
    static final int AF_BRIDGE = 7;
    /// The netlink flag that creates a missing object (`NLM_F_CREATE`).
    static final int CREATE = 0x400;
    /// The netlink flag that fails if the object already exists (`NLM_F_EXCL`).
    static final int EXCLUSIVE = 0x200;
    /// The netlink flag that overwrites an existing object (`NLM_F_REPLACE`).
    static final int REPLACE = 0x100;

    /// The netlink message type that creates or changes a network interface.
    private static final int RTM_NEWLINK = 16;
    /// The netlink message type that deletes a network interface.
    private static final int RTM_DELLINK = 17;
    /// The netlink message type that reads or lists network interfaces.
    private static final int RTM_GETLINK = 18;
    /// The netlink message type that changes an existing network interface.
    private static final int RTM_SETLINK = 19;

    /// The netlink attribute with an interface's MAC.
    private static final int IFLA_ADDRESS = 1;
    /// The netlink attribute with an interface's name.
    private static final int IFLA_IFNAME = 3;
    /// The netlink attribute with an interface's MTU.
    private static final int IFLA_MTU = 4;
    /// The netlink attribute with the index of an interface's bridge.
    private static final int IFLA_MASTER = 10;
    /// The netlink attribute that nests a bridge port's options.
    private static final int IFLA_PROTINFO = 12;
    /// The netlink attribute that nests a virtual interface's type and settings.
    private static final int IFLA_LINKINFO = 18;
    /// The netlink attribute with an interface's free-text description.
    private static final int IFLA_IFALIAS = 20;
    /// The netlink attribute with an interface's group, for acting on many interfaces at once.
    private static final int IFLA_GROUP = 27;
    /// The link group in which [#removeAll] collects interfaces, to delete all with one request.
    private static final int REMOVAL_GROUP = 0x70616e;
    /// The netlink attribute that nests an interface's settings per address family.
    private static final int IFLA_AF_SPEC = 26;
    private static final int AF_INET6 = 10;
    /// The netlink attribute that selects how an IPv6 link-local address is generated.
    private static final int IFLA_INET6_ADDR_GEN_MODE = 8;
    /// The mode in which an interface gets no IPv6 link-local address.
    private static final int IN6_ADDR_GEN_MODE_NONE = 1;
    /// The netlink attribute with the file descriptor of an interface's target namespace.
    private static final int IFLA_NET_NS_FD = 28;
    /// The netlink attribute that selects the details in a listing of interfaces.
    private static final int IFLA_EXT_MASK = 29;
    /// The flag that omits statistics from a listing of interfaces.
    private static final int RTEXT_FILTER_SKIP_STATS = 8;
    /// The netlink attribute with an interface's type, such as `veth` (`IFLA_INFO_KIND`).
    private static final int INFO_KIND = 1;
    /// The netlink attribute that nests an interface's type-specific settings (`IFLA_INFO_DATA`).
    private static final int INFO_DATA = 2;
    /// The netlink attribute that describes the other end of a veth pair (`VETH_INFO_PEER`).
    private static final int VETH_PEER = 1;

    /// The netlink attribute with the parent's index of a VLAN, macvlan or ipvlan interface.
    private static final int IFLA_LINK = 5;
    /// The netlink attribute with a VLAN's tag (`IFLA_VLAN_ID`).
    private static final int VLAN_ID = 1;
    /// The attribute for the mode of a macvlan or ipvlan interface.
    private static final int CHILD_MODE = 1;
    /// The netlink attribute that makes an ipvlan interface private or VEPA (`IFLA_IPVLAN_FLAGS`).
    private static final int IPVLAN_FLAGS = 2;

    /// The netlink attribute for how long a bridge remembers learned MACs (`IFLA_BR_AGEING_TIME`).
    private static final int BRIDGE_AGEING = 4;
    /// The netlink attribute that switches a bridge's spanning tree protocol (`IFLA_BR_STP_STATE`).
    private static final int BRIDGE_STP = 5;
    /// The netlink attribute that switches a bridge's multicast snooping (`IFLA_BR_MCAST_SNOOPING`).
    private static final int BRIDGE_SNOOPING = 23;

    /// The netlink attribute with the VXLAN network identifier (`IFLA_VXLAN_ID`).
    private static final int VXLAN_ID = 1;
    /// The netlink attribute with a VXLAN tunnel's IPv4 source address (`IFLA_VXLAN_LOCAL`).
    private static final int VXLAN_LOCAL = 4;
    /// The netlink attribute that switches the learning of remote MACs (`IFLA_VXLAN_LEARNING`).
    private static final int VXLAN_LEARNING = 7;
    /// The netlink attribute with the range of UDP source ports (`IFLA_VXLAN_PORT_RANGE`).
    private static final int VXLAN_SOURCE_PORTS = 10;
    /// The netlink attribute that makes a VXLAN interface respond to ARP locally (`IFLA_VXLAN_PROXY`).
    private static final int VXLAN_PROXY = 11;
    /// The netlink attribute with the UDP destination port (`IFLA_VXLAN_PORT`).
    private static final int VXLAN_PORT = 15;
    /// The netlink attribute with a VXLAN tunnel's IPv6 source address (`IFLA_VXLAN_LOCAL6`).
    private static final int VXLAN_LOCAL6 = 17;

    /// The start of the UDP source port range for VXLAN packets; the kernel picks a port by the hash of the inner
    /// connection.
    ///
    /// With 256 ports, firewalls and cloud security groups track at most 256 connections for a pair of hosts,
    /// instead of two for each inner connection. 256 ports are enough to use all queues of a network card.
    private static final int FIRST_SOURCE_PORT = 49_152;

    /// The number of UDP source ports for VXLAN packets; see [#FIRST_SOURCE_PORT].
    private static final int SOURCE_PORT_COUNT = 256;

    /// The netlink attribute that switches a bridge port's hairpin mode (`IFLA_BRPORT_MODE`).
    private static final int PORT_HAIRPIN = 4;
    /// The netlink attribute that switches a bridge port's MAC learning (`IFLA_BRPORT_LEARNING`).
    private static final int PORT_LEARNING = 8;
    /// The netlink attribute that lets a bridge port get frames for unknown MACs (`IFLA_BRPORT_UNICAST_FLOOD`).
    private static final int PORT_FLOOD = 9;
    /// The netlink attribute that blocks traffic between isolated bridge ports (`IFLA_BRPORT_ISOLATED`).
    private static final int PORT_ISOLATED = 33;

    /// The flag of an interface that is administratively up (`IFF_UP`).
    private static final int FLAG_UP = 1;
    /// The size of `struct ifinfomsg`, which precedes an interface's netlink attributes.
    private static final int HEADER_BYTES = 16;

    private Links() {}

    /// A network interface as the kernel reports the interface.
    ///
    /// @param master the index of the bridge of which the interface is a port, or 0
    /// @param alias the free text that a program has attached, often empty
    public record Link(int index, String name, int mtu, boolean up, int master, String alias) {}

    /// The name and MAC of an interface to create in another network namespace.
    ///
    /// @param mac the MAC address, such as `02:42:0a:00:00:02`
    public record NamespaceLink(String name, String mac) {
        /// Formats and parses MAC addresses as colon-separated hexadecimal bytes.
        private static final HexFormat MAC_FORMAT = HexFormat.ofDelimiter(":");

        /// Describes an interface whose MAC is derived from an IP address with [Links#macOf].
        public static NamespaceLink of(String name, InetAddress address) {
            return new NamespaceLink(name, MAC_FORMAT.formatHex(macOf(address)));
        }

        /// Returns the interface's MAC as six bytes.
        private byte[] macBytes() {
            return MAC_FORMAT.parseHex(mac);
        }
    }

    /// Returns all interfaces of the socket's network namespace, in the kernel's order.
    public static List<Link> list(Netlink netlink) throws IOException {
        NetlinkMessage request = new NetlinkMessage("list links", RTM_GETLINK, 0);
        header(request, 0, 0, 0).number32(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
        return netlink.dump(request).stream().map(Links::parseLink).toList();
    }

    /// Returns the MAC addresses of all interfaces in the socket's network namespace.
    public static List<byte[]> macs(Netlink netlink) throws IOException {
        NetlinkMessage request = new NetlinkMessage("list links", RTM_GETLINK, 0);
        header(request, 0, 0, 0).number32(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
        return netlink.dump(request).stream()
                .flatMap(reply -> reply.attributes(HEADER_BYTES).bytes(IFLA_ADDRESS).stream())
                .toList();
    }

    /// Returns the type of a virtual interface, such as `bridge`; empty for hardware, for `lo` and for a missing
    /// interface.
    public static Optional<String> kind(Netlink netlink, String name) throws IOException {
        return netlink.query(findByNameRequest(name)).stream()
                .findFirst()
                .flatMap(reply -> reply.attributes(HEADER_BYTES).children(IFLA_LINKINFO))
                .flatMap(info -> info.text(INFO_KIND));
    }

    /// Looks up an interface by name; empty if the socket's namespace has no such interface.
    public static Optional<Link> find(Netlink netlink, String name) throws IOException {
        return netlink.query(findByNameRequest(name)).stream()
                .map(Links::parseLink)
                .findFirst();
    }

    /// Looks up an interface by index; empty if the interface does not exist.
    ///
    /// @param index the interface index; 0 means no interface, as in a blackhole route or a route with several
    ///     next hops
    public static Optional<Link> find(Netlink netlink, int index) throws IOException {
        if (index == 0) {
            return Optional.empty();
        }
        NetlinkMessage request = new NetlinkMessage("find link " + index, RTM_GETLINK, 0);
        header(request, 0, index, 0)
                .number32(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS)
                .ignoreErrors(KernelException.ENODEV);
        return netlink.query(request).stream().map(Links::parseLink).findFirst();
    }

    /// Builds the request that looks up an interface by name; a missing interface is no error.
    private static NetlinkMessage findByNameRequest(String name) {
        return header(new NetlinkMessage("find link " + name, RTM_GETLINK, 0), 0, 0, 0)
                .text(IFLA_IFNAME, name)
                .number32(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS)
                .ignoreErrors(KernelException.ENODEV);
    }

    /// Looks up an interface that must exist.
    ///
    /// @throws KernelException with [KernelException#ENODEV] if the interface is missing
    public static Link require(Netlink netlink, String name) throws IOException {
        return find(netlink, name).orElseThrow(() -> new KernelException("find link " + name, KernelException.ENODEV));
    }

    /// Decodes a network interface from the kernel's netlink reply.
    private static Link parseLink(NetlinkReply reply) {
        NetlinkReply.Attributes attributes = reply.attributes(HEADER_BYTES);
        return new Link(
                reply.body().getInt(4),
                attributes.text(IFLA_IFNAME).orElse(""),
                attributes.number32(IFLA_MTU).orElse(0),
                (reply.body().getInt(8) & FLAG_UP) != 0,
                attributes.number32(IFLA_MASTER).orElse(0),
                attributes.text(IFLA_IFALIAS).orElse(""));
    }

    /// Builds the request that creates a bridge in the state up, without STP, ageing and multicast snooping.
    public static NetlinkMessage bridge(String name, int mtu) {
        NetlinkMessage message = new NetlinkMessage("create bridge " + name, RTM_NEWLINK, CREATE | EXCLUSIVE);
        header(message, 0, 0, FLAG_UP).text(IFLA_IFNAME, name).number32(IFLA_MTU, mtu);
        return message.nest(
                IFLA_LINKINFO,
                info -> info.text(INFO_KIND, "bridge")
                        .nest(
                                INFO_DATA,
                                data -> data.number32(BRIDGE_STP, 0)
                                        .number32(BRIDGE_AGEING, 0)
                                        .number8(BRIDGE_SNOOPING, 0)));
    }

    /// Builds the request that creates a bridge in the state up, without multicast snooping. The bridge learns
    /// MACs and ages entries out.
    public static NetlinkMessage learningBridge(String name, byte[] mac) {
        NetlinkMessage message = new NetlinkMessage("create bridge " + name, RTM_NEWLINK, CREATE | EXCLUSIVE);
        header(message, 0, 0, FLAG_UP).text(IFLA_IFNAME, name).bytes(IFLA_ADDRESS, mac);
        return message.nest(
                IFLA_LINKINFO,
                info -> info.text(INFO_KIND, "bridge").nest(INFO_DATA, data -> data.number8(BRIDGE_SNOOPING, 0)));
    }

    /// The configuration of a new VXLAN interface.
    ///
    /// @param vni the VXLAN network identifier, 1 to 16,777,215
    /// @param local the source address of the UDP packets, in the namespace of the netlink socket
    /// @param port the destination UDP port
    /// @param into the namespace that receives the interface; the UDP socket stays in the namespace of the netlink
    ///     socket
    public record Vxlan(String name, int vni, InetAddress local, int port, int mtu, OpenDescriptor into) {}

    /// Builds the request that creates a VXLAN interface without MAC learning, which responds to ARP and neighbour
    /// discovery from the neighbour table.
    public static NetlinkMessage vxlan(Vxlan desired) {
        NetlinkMessage message = new NetlinkMessage("create VXLAN " + desired.vni(), RTM_NEWLINK, CREATE | EXCLUSIVE);
        header(message, 0, 0, 0)
                .text(IFLA_IFNAME, desired.name())
                .number32(IFLA_MTU, desired.mtu())
                .number32(IFLA_NET_NS_FD, desired.into().number());
        int local = desired.local() instanceof Inet4Address ? VXLAN_LOCAL : VXLAN_LOCAL6;
        return message.nest(
                IFLA_LINKINFO,
                info -> info.text(INFO_KIND, "vxlan")
                        .nest(
                                INFO_DATA,
                                data -> data.number32(VXLAN_ID, desired.vni())
                                        .bytes(local, desired.local().getAddress())
                                        .number8(VXLAN_LEARNING, 0)
                                        .number8(VXLAN_PROXY, 1)
                                        .bytes(VXLAN_SOURCE_PORTS, encodeSourcePortRange())
                                        .big16(VXLAN_PORT, desired.port())));
    }

    /// Encodes the UDP source port range for VXLAN as two big-endian 16-bit numbers.
    private static byte[] encodeSourcePortRange() {
        return ByteBuffer.allocate(4)
                .putShort((short) FIRST_SOURCE_PORT)
                .putShort((short) (FIRST_SOURCE_PORT + SOURCE_PORT_COUNT))
                .array();
    }

    /// Builds the request that creates a WireGuard interface in the state down. Its UDP socket stays in this
    /// namespace after a [#move].
    public static NetlinkMessage wireGuard(String name) {
        NetlinkMessage message =
                new NetlinkMessage("create WireGuard interface " + name, RTM_NEWLINK, CREATE | EXCLUSIVE);
        return header(message, 0, 0, 0)
                .text(IFLA_IFNAME, name)
                .nest(IFLA_LINKINFO, info -> info.text(INFO_KIND, "wireguard"));
    }

    /// Builds the request that moves an interface to another network namespace under a new name.
    public static NetlinkMessage move(int index, String name, OpenDescriptor into) {
        return header(new NetlinkMessage("move link " + name, RTM_NEWLINK, 0), 0, index, 0)
                .text(IFLA_IFNAME, name)
                .number32(IFLA_NET_NS_FD, into.number());
    }

    /// Builds the request that creates a veth pair in the state down: one end is a port of a bridge in this
    /// namespace, and the peer is in the namespace `into`.
    ///
    /// @param master the index of the bridge
    public static NetlinkMessage vethPair(String port, int master, int mtu, NamespaceLink other, OpenDescriptor into) {
        NetlinkMessage message = new NetlinkMessage("create veth pair " + port, RTM_NEWLINK, CREATE | EXCLUSIVE);
        header(message, 0, 0, 0).text(IFLA_IFNAME, port).number32(IFLA_MTU, mtu).number32(IFLA_MASTER, master);
        return message.nest(
                IFLA_LINKINFO,
                info -> info.text(INFO_KIND, "veth")
                        .nest(
                                INFO_DATA,
                                data -> data.nest(
                                        VETH_PEER,
                                        peer -> header(peer, 0, 0, 0)
                                                .text(IFLA_IFNAME, other.name())
                                                .bytes(IFLA_ADDRESS, other.macBytes())
                                                .number32(IFLA_MTU, mtu)
                                                .number32(IFLA_NET_NS_FD, into.number()))));
    }

    /// Builds the request that creates a VLAN interface in the state down.
    ///
    /// @param parent the index of the interface that carries the tagged frames
    /// @param number the VLAN id, 1 to 4094
    public static NetlinkMessage vlan(String name, int parent, int number) {
        NetlinkMessage message = new NetlinkMessage("create VLAN " + name, RTM_NEWLINK, CREATE | EXCLUSIVE);
        return header(message, 0, 0, 0)
                .text(IFLA_IFNAME, name)
                .number32(IFLA_LINK, parent)
                .nest(
                        IFLA_LINKINFO,
                        info -> info.text(INFO_KIND, "vlan").nest(INFO_DATA, data -> data.number16(VLAN_ID, number)));
    }

    /// The type and mode of a macvlan or ipvlan interface.
    ///
    /// @param kind the driver: `macvlan` (a separate MAC) or `ipvlan` (the parent's MAC)
    /// @param mode the driver's mode, as numbered in `linux/if_link.h`
    /// @param flags the flags of ipvlan: 1 for private, 2 for VEPA
    public record ChildType(String kind, int mode, int flags) {
        /// The kernel driver for a sub-interface with a separate MAC.
        public static final String MACVLAN = "macvlan";
        /// The kernel driver for a sub-interface that shares the parent's MAC.
        public static final String IPVLAN = "ipvlan";
    }

    /// Builds the request that creates a macvlan or ipvlan interface in another namespace, in the state down.
    ///
    /// @param parent the index of the parent interface in this namespace
    public static NetlinkMessage child(NamespaceLink child, int parent, ChildType type, OpenDescriptor into) {
        NetlinkMessage message = new NetlinkMessage(
                "create %s %s".formatted(type.kind(), child.name()), RTM_NEWLINK, CREATE | EXCLUSIVE);
        header(message, 0, 0, 0)
                .text(IFLA_IFNAME, child.name())
                .number32(IFLA_LINK, parent)
                .number32(IFLA_NET_NS_FD, into.number());
        if (type.kind().equals(ChildType.IPVLAN)) {
            return message.nest(
                    IFLA_LINKINFO,
                    info -> info.text(INFO_KIND, type.kind())
                            .nest(
                                    INFO_DATA,
                                    data -> data.number16(CHILD_MODE, type.mode())
                                            .number16(IPVLAN_FLAGS, type.flags())));
        }
        return message.bytes(IFLA_ADDRESS, child.macBytes())
                .nest(
                        IFLA_LINKINFO,
                        info -> info.text(INFO_KIND, type.kind())
                                .nest(INFO_DATA, data -> data.number32(CHILD_MODE, type.mode())));
    }

    /// Builds the request that creates a veth pair with both ends in this namespace, in the state down.
    public static NetlinkMessage vethPair(String name, String other) {
        NetlinkMessage message = new NetlinkMessage("create veth pair " + name, RTM_NEWLINK, CREATE | EXCLUSIVE);
        return header(message, 0, 0, 0)
                .text(IFLA_IFNAME, name)
                .nest(
                        IFLA_LINKINFO,
                        info -> info.text(INFO_KIND, "veth")
                                .nest(
                                        INFO_DATA,
                                        data -> data.nest(
                                                VETH_PEER,
                                                peer -> header(peer, 0, 0, 0).text(IFLA_IFNAME, other))));
    }

    /// Builds the request that brings up the interface with this index.
    public static NetlinkMessage up(int index) {
        return header(new NetlinkMessage("set link up", RTM_NEWLINK, 0), 0, index, FLAG_UP);
    }

    /// Builds the request that brings up the interface with this name.
    public static NetlinkMessage up(String name) {
        return header(new NetlinkMessage("set link up " + name, RTM_NEWLINK, 0), 0, 0, FLAG_UP)
                .text(IFLA_IFNAME, name);
    }

    /// Builds the request that disables IPv6 link-local addresses on an interface that is still down.
    public static NetlinkMessage withoutLinkLocalAddress(String name) {
        NetlinkMessage message = new NetlinkMessage("disable the link-local address of " + name, RTM_SETLINK, 0);
        // A kernel without IPv6 assigns none.
        return header(message, 0, 0, 0)
                .text(IFLA_IFNAME, name)
                .nest(
                        IFLA_AF_SPEC,
                        families -> families.nest(
                                AF_INET6, ipv6 -> ipv6.number8(IFLA_INET6_ADDR_GEN_MODE, IN6_ADDR_GEN_MODE_NONE)))
                .ignoreErrors(KernelException.EAFNOSUPPORT);
    }

    /// Builds the request that sets an interface's MTU.
    public static NetlinkMessage mtu(int index, int bytes) {
        return header(new NetlinkMessage("set MTU " + bytes, RTM_NEWLINK, 0), 0, index, 0)
                .number32(IFLA_MTU, bytes);
    }

    /// Builds the request that makes an interface a port of the bridge with the index `bridge`.
    public static NetlinkMessage master(int index, int bridge) {
        return header(new NetlinkMessage("add link to bridge", RTM_NEWLINK, 0), 0, index, 0)
                .number32(IFLA_MASTER, bridge);
    }

    /// Builds the request that sets the alias of the interface with this index. Panal recognizes its own
    /// interfaces by the alias.
    public static NetlinkMessage alias(int index, String text) {
        return header(new NetlinkMessage("set link alias", RTM_NEWLINK, 0), 0, index, 0)
                .text(IFLA_IFALIAS, text);
    }

    /// Builds the request that sets the alias (free text) of the interface with this name.
    public static NetlinkMessage alias(String name, String text) {
        return header(new NetlinkMessage("set alias of link " + name, RTM_NEWLINK, 0), 0, 0, 0)
                .text(IFLA_IFNAME, name)
                .text(IFLA_IFALIAS, text);
    }

    /// Builds the request that disables MAC learning and the flooding of unknown destinations on a bridge port.
    public static NetlinkMessage staticPort(int index) {
        NetlinkMessage message = new NetlinkMessage("set bridge port", RTM_SETLINK, 0);
        return header(message, AF_BRIDGE, index, 0)
                .nest(IFLA_PROTINFO, port -> port.number8(PORT_LEARNING, 0).number8(PORT_FLOOD, 0));
    }

    /// Builds the request that isolates a bridge port, which then exchanges frames only with the bridge itself and
    /// with ports that are not isolated.
    public static NetlinkMessage isolatedPort(int index) {
        return enablePortOption("isolate bridge port", index, PORT_ISOLATED);
    }

    /// Builds the request that enables hairpin mode, in which a bridge may send a frame back through the port of
    /// arrival. NAT can require this mode.
    public static NetlinkMessage hairpinPort(int index) {
        return enablePortOption("enable hairpin mode of bridge port", index, PORT_HAIRPIN);
    }

    /// Builds the request that turns on a boolean option of a bridge port. `what` describes the request in errors.
    private static NetlinkMessage enablePortOption(String what, int index, int attribute) {
        return header(new NetlinkMessage(what, RTM_SETLINK, 0), AF_BRIDGE, index, 0)
                .nest(IFLA_PROTINFO, port -> port.number8(attribute, 1));
    }

    /// Builds the request that removes an interface; a missing interface is no error.
    public static NetlinkMessage remove(String name) {
        NetlinkMessage message = new NetlinkMessage("remove link " + name, RTM_DELLINK, 0);
        return header(message, 0, 0, 0).text(IFLA_IFNAME, name).ignoreErrors(KernelException.ENODEV);
    }

    /// Builds the requests that remove several interfaces as one link group. The kernel waits about 0.1 seconds
    /// for each removal request, not for each interface.
    public static List<NetlinkMessage> removeAll(List<Integer> indexes) {
        List<NetlinkMessage> messages = new ArrayList<>();
        for (int index : indexes) {
            messages.add(header(new NetlinkMessage("set link group", RTM_NEWLINK, 0), 0, index, 0)
                    .number32(IFLA_GROUP, REMOVAL_GROUP)
                    .ignoreErrors(KernelException.ENODEV));
        }
        if (!indexes.isEmpty()) {
            messages.add(header(new NetlinkMessage("remove link group", RTM_DELLINK, 0), 0, 0, 0)
                    .number32(IFLA_GROUP, REMOVAL_GROUP)
                    .ignoreErrors(KernelException.ENODEV));
        }
        return messages;
    }

    /// Derives a MAC from an IPv4 or IPv6 address: `02:42:` followed by the address's last four bytes.
    public static byte[] macOf(InetAddress address) {
        byte[] bytes = address.getAddress();
        ByteBuffer mac = ByteBuffer.allocate(6).put((byte) 2).put((byte) 0x42);
        return mac.put(bytes, bytes.length - 4, 4).array();
    }

    /// Appends the fixed header `ifinfomsg` to a request.
    private static NetlinkMessage header(NetlinkMessage message, int family, int index, int flags) {
        return message.fixed8(family)
                .fixed8(0)
                .fixed16(0)
                .fixed32(index)
                .fixed32(flags)
                .fixed32(flags);
    }
}
