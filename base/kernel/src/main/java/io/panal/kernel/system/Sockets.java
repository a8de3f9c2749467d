package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Wraps the system calls for netlink, raw, packet and unix sockets. A failed call throws a [KernelException].
public final class Sockets {
    static final int MSG_DONTWAIT = 0x40;
    private static final int AF_UNIX = 1;
    private static final int AF_NETLINK = 16;
    static final int AF_INET = 2;
    static final int AF_INET6 = 10;
    private static final int IPPROTO_RAW = 255;
    private static final int SOCK_RAW_CLOEXEC = 3 | 0x80000;
    private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;
    private static final int UNIX_SOCKET_ADDRESS_BYTES = 110;
    private static final int AF_PACKET = 17;
    private static final int NETLINK_ADDRESS_BYTES = 12;
    /// The size of `struct sockaddr_ll`, the address of an `AF_PACKET` socket.
    private static final int LINK_ADDRESS_BYTES = 20;
    private static final int IPV4_SOCKET_ADDRESS_BYTES = 16;
    private static final int IPV6_SOCKET_ADDRESS_BYTES = 28;

    private static final MethodHandle SOCKET =
            Bindings.bind("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle SET_OPTION = Bindings.bind(
            "setsockopt", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle BIND =
            Bindings.bind("bind", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
    /// Calls getsockname(2), which returns a socket's local address.
    private static final MethodHandle GET_NAME =
            Bindings.bind("getsockname", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));
    private static final MethodHandle SEND =
            Bindings.bind("send", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
    private static final MethodHandle SEND_TO = Bindings.bind(
            "sendto", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle RECEIVE =
            Bindings.bind("recv", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));

    private Sockets() {}

    /// Opens a netlink socket that stays in the calling thread's network namespace, and returns the descriptor.
    public static int netlinkSocket(int protocol) throws KernelException {
        return rawSocket("netlink", AF_NETLINK, protocol);
    }

    /// Binds a netlink socket to a port id that the kernel chooses, and subscribes to multicast groups.
    ///
    /// @param groups the bit mask of the groups; 0 for none
    /// @return the port id, which appears in the header of each response to this socket
    public static int bindNetlink(int descriptor, int groups) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(NETLINK_ADDRESS_BYTES, 8);
            address.set(JAVA_SHORT, 0, (short) AF_NETLINK);
            address.set(JAVA_INT, 8, groups);
            bind("netlink socket", descriptor, address);
            MemorySegment length = arena.allocateFrom(JAVA_INT, NETLINK_ADDRESS_BYTES);
            Bindings.call("read the port id of a netlink socket", (_, state) ->
                    (int) GET_NAME.invokeExact(state, descriptor, address, length));
            return address.get(JAVA_INT, 4);
        }
    }

    /// Binds a socket to a native `sockaddr`. `socketName` appears only in the error message.
    static void bind(String socketName, int descriptor, MemorySegment address) throws KernelException {
        Bindings.call("bind " + socketName, (_, state) ->
                (int) BIND.invokeExact(state, descriptor, address, (int) address.byteSize()));
    }

    /// Opens a raw IPv4 socket for an IP protocol. The socket stays in the calling thread's network namespace.
    static int ipv4Socket(int protocol) throws KernelException {
        return rawSocket("IPv4", AF_INET, protocol);
    }

    /// Opens a raw IPv6 socket for an IP protocol. The socket stays in the calling thread's network namespace.
    static int ipv6Socket(int protocol) throws KernelException {
        return rawSocket("IPv6", AF_INET6, protocol);
    }

    /// Opens a raw socket for sending complete packets, including the IP header. The socket stays in the calling
    /// thread's network namespace.
    ///
    /// @param family the address family: `AF_INET` or `AF_INET6`
    public static int packetSocket(int family) throws KernelException {
        return rawSocket("packet", family, IPPROTO_RAW);
    }

    /// Opens an `AF_PACKET` socket for the Ethernet frames of one protocol on one interface. The socket stays in
    /// the calling thread's network namespace.
    public static int frameSocket(short protocol, int link) throws KernelException {
        // With protocol 0 the socket receives nothing before it is bound to the interface.
        int descriptor = rawSocket("frame", AF_PACKET, 0);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(LINK_ADDRESS_BYTES, 8);
            address.set(JAVA_SHORT, 0, (short) AF_PACKET);
            address.set(JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN), 2, protocol);
            address.set(JAVA_INT, 4, link);
            bind("frame socket", descriptor, address);
            return descriptor;
        } catch (KernelException refused) {
            SystemCalls.close(descriptor);
            throw refused;
        }
    }

    /// Opens an unbound unix datagram socket, and returns the descriptor.
    static int unixDatagramSocket() throws KernelException {
        return socket("unix", AF_UNIX, SOCK_DGRAM_CLOEXEC, 0);
    }

    /// Sends one datagram to a unix socket.
    ///
    /// @param socketPath the path of the receiver's socket, at most 107 bytes; a leading `@` denotes a name in the
    ///     abstract namespace
    static void sendToUnix(int descriptor, Path socketPath, byte[] message) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            byte[] name = socketPath.toString().getBytes(StandardCharsets.UTF_8);
            boolean isAbstract = name[0] == '@';
            MemorySegment address = arena.allocate(UNIX_SOCKET_ADDRESS_BYTES, 8);
            address.set(JAVA_SHORT, 0, (short) AF_UNIX);
            MemorySegment.copy(name, 0, address, JAVA_BYTE, 2, name.length);
            if (isAbstract) {
                address.set(JAVA_BYTE, 2, (byte) 0);
            }
            // All bytes of an abstract name count, also zeros at its end.
            int length = isAbstract ? 2 + name.length : UNIX_SOCKET_ADDRESS_BYTES;
            MemorySegment content = arena.allocateFrom(JAVA_BYTE, message);
            Bindings.call("send to unix socket " + socketPath, (_, state) ->
                    (long) SEND_TO.invokeExact(state, descriptor, content, content.byteSize(), 0, address, length));
        }
    }

    /// Binds an abstract unix socket name in the calling thread's network namespace. Closing the descriptor frees
    /// the name.
    static int bindAbstractName(String name) throws KernelException {
        int descriptor = rawSocket("unix", AF_UNIX, 0);
        try (Arena arena = Arena.ofConfined()) {
            byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
            MemorySegment address = arena.allocate(3 + bytes.length, 8);
            address.set(JAVA_SHORT, 0, (short) AF_UNIX);
            MemorySegment.copy(bytes, 0, address, JAVA_BYTE, 3, bytes.length);
            bind("unix socket", descriptor, address);
            return descriptor;
        } catch (KernelException refused) {
            SystemCalls.close(descriptor);
            throw refused;
        }
    }

    /// Opens a `SOCK_RAW` socket, and returns the descriptor. `socketName` appears only in the error message.
    private static int rawSocket(String socketName, int family, int protocol) throws KernelException {
        return socket(socketName, family, SOCK_RAW_CLOEXEC, protocol);
    }

    /// Calls socket(2), and returns the descriptor. `socketName` appears only in the error message.
    private static int socket(String socketName, int family, int type, int protocol) throws KernelException {
        return Bindings.call("open %s socket".formatted(socketName), (_, state) ->
                (int) SOCKET.invokeExact(state, family, type, protocol));
    }

    /// Sets a socket option with setsockopt(2), whose value consists of one or more 32-bit integers.
    public static void setOption(int descriptor, int level, int option, int... values) throws KernelException {
        Bindings.call("set socket option " + option, (arena, state) -> (int) SET_OPTION.invokeExact(
                state, descriptor, level, option, arena.allocateFrom(JAVA_INT, values), values.length * Integer.BYTES));
    }

    /// Sends bytes on a socket with a single call of send(2).
    public static void send(int descriptor, byte[] bytes) throws KernelException {
        Bindings.call("send %d bytes".formatted(bytes.length), (arena, state) -> (long)
                SEND.invokeExact(state, descriptor, arena.allocateFrom(JAVA_BYTE, bytes), (long) bytes.length, 0));
    }

    /// Allocates a reusable `sockaddr_in` for the destination of [#sendTo].
    static MemorySegment ipv4Target(Arena arena) {
        MemorySegment target = arena.allocate(IPV4_SOCKET_ADDRESS_BYTES, 8);
        target.set(JAVA_SHORT, 0, (short) AF_INET);
        return target;
    }

    /// Allocates a reusable `sockaddr_in6` for the destination of [#sendTo].
    static MemorySegment ipv6Target(Arena arena) {
        MemorySegment target = arena.allocate(IPV6_SOCKET_ADDRESS_BYTES, 8);
        target.set(JAVA_SHORT, 0, (short) AF_INET6);
        return target;
    }

    /// Sends a packet to an IP address without blocking.
    ///
    /// @param target the memory from [#ipv4Target] or [#ipv6Target], into which `address` is copied
    /// @param state the memory from [Bindings#state]
    /// @return false if the kernel refused the packet
    static boolean sendTo(
            int descriptor, MemorySegment content, MemorySegment target, byte[] address, MemorySegment state) {
        boolean isIpv4 = address.length == 4;
        MemorySegment.copy(address, 0, target, JAVA_BYTE, isIpv4 ? 4 : 8, address.length);
        try {
            int targetBytes = isIpv4 ? IPV4_SOCKET_ADDRESS_BYTES : IPV6_SOCKET_ADDRESS_BYTES;
            return (long) SEND_TO.invokeExact(
                            state, descriptor, content, content.byteSize(), MSG_DONTWAIT, target, targetBytes)
                    >= 0;
        } catch (Throwable impossible) {
            throw Bindings.impossible(impossible);
        }
    }

    /// Receives one datagram without blocking.
    ///
    /// @return the datagram's length, or -1 if none is pending
    public static int receiveNow(int descriptor, MemorySegment into) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            return receiveNow(descriptor, into, Bindings.state(arena));
        }
    }

    /// Receives one datagram without blocking and without allocating memory.
    ///
    /// @param state the reusable memory from [Bindings#state]
    /// @return the datagram's length, or -1 if none is pending
    public static int receiveNow(int descriptor, MemorySegment into, MemorySegment state) throws KernelException {
        long result;
        try {
            result = (long) RECEIVE.invokeExact(state, descriptor, into, into.byteSize(), MSG_DONTWAIT);
        } catch (Throwable impossible) {
            throw Bindings.impossible(impossible);
        }
        if (result < 0 && Bindings.errno(state) == KernelException.EAGAIN) {
            return -1;
        }
        return Bindings.requireSuccess("receive from a socket", (int) result, state);
    }
}
