package io.panal.kernel.netlink;

import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.Sockets;
import io.panal.kernel.system.SystemCalls;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/// Detects with ARP whether another host uses an IPv4 address of this host (duplicate address detection). Not
/// thread-safe.
///
/// Source: RFC 5227, 2.1.1; packet(7).
public final class ArpProbes implements Closeable {
    /// The EtherType that marks an Ethernet frame as ARP.
    private static final short ETHER_TYPE_ARP = 0x0806;
    /// The size of an Ethernet header.
    private static final int ETHERNET_BYTES = 14;
    /// The size of an ARP packet for IPv4, including the Ethernet header.
    private static final int ARP_FRAME_BYTES = 42;
    /// The offset of the ARP sender's MAC from the start of the Ethernet frame.
    private static final int SENDER_MAC_OFFSET = 22;
    /// The offset of the ARP sender's IP address from the start of the Ethernet frame.
    private static final int SENDER_IP_OFFSET = 28;
    /// Formats MAC addresses as colon-separated hexadecimal bytes.
    private static final HexFormat MAC = HexFormat.ofDelimiter(":");
    /// The destination `ff:ff:ff:ff:ff:ff` of ARP probes.
    private static final byte[] BROADCAST_MAC = {-1, -1, -1, -1, -1, -1};

    /// The file descriptor of the packet socket that receives ARP replies.
    private final int descriptor;
    /// The local IP address that is checked for use by another host.
    private final Inet4Address address;
    /// The network namespace of the probe, whose own MACs do not count as conflicts.
    private final NetworkNamespace namespace;

    private ArpProbes(int descriptor, Inet4Address address, NetworkNamespace namespace) {
        this.descriptor = descriptor;
        this.address = address;
        this.namespace = namespace;
    }

    /// Broadcasts one ARP probe for a local address; [#conflictingMac] reads the replies later.
    ///
    /// @return the open probe, or empty if no interface with a MAC has the address
    /// @throws IOException if the interface is down
    public static Optional<ArpProbes> send(NetworkNamespace namespace, Inet4Address address) throws IOException {
        return namespace.enter(() -> {
            Optional<NetworkInterface> holder = Optional.ofNullable(NetworkInterface.getByInetAddress(address));
            Optional<byte[]> mac = holder.isEmpty()
                    ? Optional.empty()
                    : Optional.ofNullable(holder.get().getHardwareAddress());
            return mac.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new ArpProbes(
                            openSocketAndProbe(holder.get().getIndex(), address, mac.get()), address, namespace));
        });
    }

    /// Opens a packet socket in the calling thread's namespace, sends the probe, and returns the socket's
    /// descriptor.
    private static int openSocketAndProbe(int link, Inet4Address address, byte[] mac) throws IOException {
        int descriptor = Sockets.frameSocket(ETHER_TYPE_ARP, link);
        try {
            Sockets.send(descriptor, buildProbeFrame(address, mac));
            return descriptor;
        } catch (KernelException refused) {
            SystemCalls.close(descriptor);
            throw refused;
        }
    }

    /// Builds the Ethernet frame of an ARP probe. The sender's IP address is zero, so that no receiver updates its
    /// ARP table.
    private static byte[] buildProbeFrame(Inet4Address address, byte[] mac) {
        return ByteBuffer.allocate(ARP_FRAME_BYTES)
                .put(BROADCAST_MAC)
                .put(mac)
                .putShort(ETHER_TYPE_ARP)
                .putShort((short) 1)
                .putShort((short) 0x0800)
                .put((byte) 6)
                .put((byte) 4)
                .putShort((short) 1)
                .put(mac)
                .position(ARP_FRAME_BYTES - 4)
                .put(address.getAddress())
                .array();
    }

    /// Returns the MAC of another host that has replied for the probed address, such as `02:42:0a:00:00:0c`. Does
    /// not wait for replies.
    public Optional<String> conflictingMac() throws IOException {
        Optional<String> conflicting = Optional.empty();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment frame = arena.allocate(ETHERNET_BYTES + 64);
            for (int length = Sockets.receiveNow(descriptor, frame);
                    length >= 0;
                    length = Sockets.receiveNow(descriptor, frame)) {
                byte[] bytes = frame.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
                if (length >= ARP_FRAME_BYTES
                        && claimsProbedAddress(bytes)
                        && !isLocalMac(MAC.formatHex(bytes, SENDER_MAC_OFFSET, SENDER_MAC_OFFSET + 6))) {
                    conflicting = Optional.of(MAC.formatHex(bytes, SENDER_MAC_OFFSET, SENDER_MAC_OFFSET + 6));
                }
            }
        }
        return conflicting;
    }

    /// Returns whether an ARP frame's sender has the IP address being checked.
    private boolean claimsProbedAddress(byte[] frame) {
        return Arrays.equals(frame, SENDER_IP_OFFSET, SENDER_IP_OFFSET + 4, address.getAddress(), 0, 4);
    }

    /// Returns whether a MAC belongs to this host. Every local interface in the same segment replies for all of
    /// the host's addresses, which is no conflict.
    private boolean isLocalMac(String mac) throws IOException {
        try (Netlink route = Netlink.route(namespace)) {
            return Links.macs(route).stream().map(MAC::formatHex).anyMatch(mac::equals);
        }
    }

    @Override
    public void close() throws IOException {
        SystemCalls.close(descriptor);
    }
}
