package io.panal.kernel.netfilter;

import io.panal.kernel.netlink.Links;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;

/// Models the SYN packet of a TCP connection from an arbitrary other host, for simulating firewall rules.
///
/// @param device the interface on which the packet arrives
public record IncomingSyn(Links.Link device, InetAddress destination, int port) {
    /// The SYN bit in the flags byte of a TCP header.
    static final int SYN_FLAG = 2;

    /// The nf_tables meta key for a frame's EtherType (`NFT_META_PROTOCOL`).
    private static final int META_ETHER_TYPE = 1;
    /// The nf_tables meta key for the incoming interface's index (`NFT_META_IIF`).
    private static final int META_INTERFACE_INDEX = 4;
    /// The nf_tables meta key for the incoming interface's name (`NFT_META_IIFNAME`).
    private static final int META_INTERFACE_NAME = 6;
    /// The nf_tables meta key for the IP version (`NFT_META_NFPROTO`).
    private static final int META_FAMILY = 15;
    /// The nf_tables meta key for the transport protocol (`NFT_META_L4PROTO`).
    private static final int META_PROTOCOL = 16;
    /// The nf_tables meta key that distinguishes unicast, broadcast and multicast (`NFT_META_PKTTYPE`).
    private static final int META_PACKET_TYPE = 19;
    /// The nf_tables payload base for offsets into the IP header.
    private static final int NETWORK_HEADER = 1;
    /// The nf_tables payload base for offsets into the TCP header.
    private static final int TRANSPORT_HEADER = 2;
    /// The size of the largest simulated header, the IPv6 header.
    private static final int HEADER_BYTES_MAX = 40;

    /// Returns the nf_tables family of the packet's destination: IPv4 or IPv6.
    Nftables.Family family() {
        return isIpv6() ? Nftables.Family.IPV6 : Nftables.Family.IPV4;
    }

    private boolean isIpv6() {
        return destination instanceof Inet6Address;
    }

    /// Returns the packet's value for an `NFT_META_…` key; empty if the value is unknown.
    Optional<byte[]> meta(int key) {
        return switch (key) {
            case META_ETHER_TYPE -> Optional.of(Expression.port(isIpv6() ? 0x86dd : 0x0800));
            case META_INTERFACE_INDEX -> Optional.of(Expression.host32(device.index()));
            case META_INTERFACE_NAME -> Optional.of(Expression.interfaceName(device.name()));
            case META_FAMILY -> Optional.of(new byte[] {(byte) family().number()});
            case META_PROTOCOL -> Optional.of(new byte[] {Protocol.TCP.number()});
            case META_PACKET_TYPE -> Optional.of(new byte[1]);
            default -> Optional.empty();
        };
    }

    /// Returns bytes from the IP or TCP header of the simulated SYN packet, for loading into [Registers]. Negative
    /// values stand for unknown bytes.
    int[] payload(int base, int offset, int length) {
        int[] header = Registers.unknownCells(Math.max(HEADER_BYTES_MAX, offset + length));
        if (base == NETWORK_HEADER) {
            int[] address = Registers.toCells(destination.getAddress());
            header[isIpv6() ? 6 : 9] = Protocol.TCP.number();
            header[isIpv6() ? 8 : 12] = Registers.SOURCE;
            System.arraycopy(address, 0, header, isIpv6() ? 24 : 16, address.length);
        } else if (base == TRANSPORT_HEADER) {
            header[2] = port >> 8;
            header[3] = port & 0xff;
            header[13] = SYN_FLAG;
        }
        return Arrays.copyOfRange(header, offset, offset + length);
    }
}
