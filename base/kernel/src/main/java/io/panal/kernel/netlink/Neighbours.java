package io.panal.kernel.netlink;

import io.panal.kernel.system.KernelException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads and changes neighbour tables (IP address to MAC) and forwarding databases (MAC to bridge port or VXLAN
/// host).
///
/// Source: rtnetlink(7), `linux/neighbour.h`; `bridge fdb` for how the flags combine.
public final class Neighbours {
    /// The netlink message type that adds a neighbour or forwarding database entry.
    private static final int RTM_NEWNEIGH = 28;
    /// The netlink message type that deletes a neighbour or forwarding database entry.
    private static final int RTM_DELNEIGH = 29;
    /// The netlink message type that lists neighbour or forwarding database entries.
    private static final int RTM_GETNEIGH = 30;

    /// The netlink attribute with the IP address of a neighbour or remote VXLAN host.
    private static final int NDA_DST = 1;
    /// The netlink attribute with a neighbour's MAC.
    private static final int NDA_LLADDR = 2;
    /// The size of `struct ndmsg`, which precedes a neighbour entry's attributes.
    private static final int HEADER_BYTES = 12;

    /// The state of a neighbour that has responded recently (`NUD_REACHABLE`).
    private static final int STATE_REACHABLE = 2;
    /// The state that marks a static entry in a bridge's forwarding database (`NUD_NOARP`).
    private static final int STATE_NO_ARP = 0x40;
    /// The state of an entry that never expires (`NUD_PERMANENT`).
    private static final int STATE_PERMANENT = 0x80;
    /// The flag that selects the interface's own forwarding database, as for VXLAN (`NTF_SELF`).
    private static final int FLAG_SELF = 2;
    /// The flag that selects the forwarding database of the interface's bridge (`NTF_MASTER`).
    private static final int FLAG_MASTER = 4;

    private Neighbours() {}

    /// A permanent entry of a neighbour table (ARP or IPv6 neighbour discovery).
    ///
    /// @param mac the MAC in lower-case hexadecimal digits, without colons
    public record Neighbour(InetAddress address, String mac) {}

    /// A static entry of a forwarding database (FDB).
    ///
    /// @param host the remote host of a VXLAN interface; empty for an entry of a bridge port
    public record FdbEntry(String mac, Optional<InetAddress> host) {}

    /// Returns the permanent neighbour entries of the interface with the index `link`.
    public static List<Neighbour> neighbours(Netlink netlink, int link) throws IOException {
        return dump(netlink, 0).stream()
                .filter(reply -> reply.body().getInt(4) == link)
                .filter(reply -> (reply.body().getShort(8) & STATE_PERMANENT) != 0)
                .flatMap(reply -> {
                    NetlinkReply.Attributes attributes = reply.attributes(HEADER_BYTES);
                    return attributes
                            .bytes(NDA_DST)
                            .map(to -> new Neighbour(Routes.address(to), macAsHex(attributes)))
                            .stream();
                })
                .toList();
    }

    /// Returns the MAC of a neighbour that has responded recently (state `REACHABLE`), such as
    /// `02:42:0a:00:00:0c`; otherwise empty.
    public static Optional<String> reachable(Netlink netlink, InetAddress address) throws IOException {
        return dump(netlink, Routes.family(address)).stream()
                .filter(reply -> (reply.body().getShort(8) & STATE_REACHABLE) != 0)
                .map(reply -> reply.attributes(HEADER_BYTES))
                .filter(entry -> entry.bytes(NDA_DST).map(Routes::address).equals(Optional.of(address)))
                .flatMap(entry -> entry.bytes(NDA_LLADDR).stream())
                .map(HexFormat.ofDelimiter(":")::formatHex)
                .findFirst();
    }

    /// Returns the static FDB entries of all VXLAN interfaces and bridge ports, by interface index.
    public static Map<Integer, List<FdbEntry>> fdbEntries(Netlink netlink) throws IOException {
        return dump(netlink, Links.AF_BRIDGE).stream()
                .collect(Collectors.groupingBy(
                        reply -> reply.body().getInt(4),
                        Collectors.flatMapping(Neighbours::fdbEntry, Collectors.toList())));
    }

    /// Decodes a forwarding database entry; returns nothing for a bridge entry that the kernel has added.
    private static Stream<FdbEntry> fdbEntry(NetlinkReply reply) {
        NetlinkReply.Attributes attributes = reply.attributes(HEADER_BYTES);
        Optional<InetAddress> host = attributes.bytes(NDA_DST).map(Routes::address);
        // The kernel adds a permanent entry for each port's own MAC; requested entries have the state NOARP.
        boolean isRequested = host.isPresent() || (reply.body().getShort(8) & STATE_NO_ARP) != 0;
        return isRequested ? Stream.of(new FdbEntry(macAsHex(attributes), host)) : Stream.empty();
    }

    /// Lists the kernel's neighbour entries of an address family, or the forwarding databases for `AF_BRIDGE`.
    private static List<NetlinkReply> dump(Netlink netlink, int family) throws IOException {
        NetlinkMessage request = new NetlinkMessage("list neighbours", RTM_GETNEIGH, 0);
        return netlink.dump(
                request.fixed8(family).fixed8(0).fixed16(0).fixed32(0).fixed32(0));
    }

    /// Builds the request that adds a permanent neighbour entry, with the MAC that [Links#macOf] derives from the
    /// address.
    public static NetlinkMessage addNeighbour(int link, InetAddress address) {
        return message(
                        "add neighbour entry for " + address.getHostAddress(),
                        RTM_NEWNEIGH,
                        link,
                        Routes.family(address),
                        STATE_PERMANENT,
                        0)
                .bytes(NDA_DST, address.getAddress())
                .bytes(NDA_LLADDR, Links.macOf(address));
    }

    /// Builds the request that removes an interface's neighbour entry; a missing entry is no error.
    public static NetlinkMessage removeNeighbour(int link, InetAddress address) {
        return message("remove neighbour entry", RTM_DELNEIGH, link, Routes.family(address), 0, 0)
                .bytes(NDA_DST, address.getAddress())
                .ignoreErrors(KernelException.ENOENT);
    }

    /// Builds the request that adds an FDB entry to a VXLAN interface, so that frames for the MAC are tunnelled to
    /// `host`.
    public static NetlinkMessage addVxlanEntry(int vxlan, byte[] mac, InetAddress host) {
        return message("add VXLAN FDB entry", RTM_NEWNEIGH, vxlan, Links.AF_BRIDGE, STATE_PERMANENT, FLAG_SELF)
                .bytes(NDA_LLADDR, mac)
                .bytes(NDA_DST, host.getAddress());
    }

    /// Builds the request that adds a static FDB entry to a bridge, so that frames for the MAC leave through
    /// `port`.
    public static NetlinkMessage addPortEntry(int port, byte[] mac) {
        return message("add bridge FDB entry", RTM_NEWNEIGH, port, Links.AF_BRIDGE, STATE_NO_ARP, FLAG_MASTER)
                .bytes(NDA_LLADDR, mac);
    }

    /// Builds the request that removes a MAC from a VXLAN interface's FDB; a missing entry is no error.
    public static NetlinkMessage removeVxlanEntry(int vxlan, byte[] mac) {
        return message("remove VXLAN FDB entry", RTM_DELNEIGH, vxlan, Links.AF_BRIDGE, 0, FLAG_SELF)
                .bytes(NDA_LLADDR, mac)
                .ignoreErrors(KernelException.ENOENT);
    }

    /// Builds the request that removes a bridge port's FDB entry for a MAC; a missing entry is no error.
    public static NetlinkMessage removePortEntry(int port, byte[] mac) {
        return message("remove bridge FDB entry", RTM_DELNEIGH, port, Links.AF_BRIDGE, 0, FLAG_MASTER)
                .bytes(NDA_LLADDR, mac)
                .ignoreErrors(KernelException.ENOENT);
    }

    /// Begins a request that adds or deletes a neighbour or forwarding entry. `what` describes the request in
    /// errors.
    private static NetlinkMessage message(String what, int type, int link, int family, int state, int flags) {
        NetlinkMessage message =
                new NetlinkMessage(what, type, type == RTM_NEWNEIGH ? Links.CREATE | Links.REPLACE : 0);
        return message.fixed8(family)
                .fixed8(0)
                .fixed16(0)
                .fixed32(link)
                .fixed16(state)
                .fixed8(flags)
                .fixed8(0);
    }

    /// Returns an entry's MAC as hexadecimal digits without colons; empty if absent.
    private static String macAsHex(NetlinkReply.Attributes attributes) {
        return attributes.bytes(NDA_LLADDR).map(HexFormat.of()::formatHex).orElse("");
    }
}
