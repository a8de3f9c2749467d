package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.Inet4Address;
import java.nio.ByteOrder;

/// An IPv4 UDP socket that sends and receives many datagrams in one system call. Not thread-safe.
///
/// Source: udp(7), sendmmsg(2), recvmmsg(2).
public final class UdpSocket implements Closeable {
    /// The largest datagram that this class sends and receives, in bytes.
    public static final int DATAGRAM_BYTES_MAX = 9216;

    /// The maximum number of datagrams in one system call.
    private static final int BATCH_SIZE = 64;
    /// The size of `struct mmsghdr`, which describes one datagram for sendmmsg(2) or recvmmsg(2).
    private static final int HEADER_BYTES = 64;
    /// The byte position of a received datagram's length in `struct mmsghdr`.
    private static final int LENGTH_OFFSET = 56;
    private static final int SOCKET_ADDRESS_BYTES = 16;
    private static final int IOVEC_BYTES = 16;
    private static final short AF_INET = 2;
    private static final int SOL_SOCKET = 1;
    private static final int SO_SNDBUFFORCE = 32;
    private static final int SO_RCVBUFFORCE = 33;
    /// The size of each of the socket's send and receive buffers in the kernel.
    private static final int BUFFER_BYTES = 4 << 20;

    /// Calls sendmmsg(2), which sends several datagrams at once.
    private static final MethodHandle SEND_MANY =
            Bindings.bind("sendmmsg", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT));
    /// Calls recvmmsg(2), which receives several datagrams at once.
    private static final MethodHandle RECEIVE_MANY =
            Bindings.bind("recvmmsg", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS));

    private final int descriptor;
    /// Owns the native datagram buffers until the socket is closed.
    private final Arena arena = Arena.ofShared();
    /// The native memory that captures `errno` after each system call.
    private final MemorySegment state = Bindings.state(arena);
    /// Holds the outgoing datagrams until [#flush].
    private final Batch sendBatch = new Batch(arena);
    /// Holds the datagrams of the last [#receive].
    private final Batch receiveBatch = new Batch(arena);
    /// The number of outgoing datagrams that wait for [#flush].
    private int queuedDatagrams;

    /// The native memory for one call of sendmmsg(2) or recvmmsg(2). Each message header points to a socket
    /// address and to an `iovec` for the content.
    private record Batch(MemorySegment headers, MemorySegment names, MemorySegment vectors, MemorySegment contents) {
        Batch(Arena arena) {
            this(
                    arena.allocate((long) BATCH_SIZE * HEADER_BYTES, 8),
                    arena.allocate((long) BATCH_SIZE * SOCKET_ADDRESS_BYTES, 8),
                    arena.allocate((long) BATCH_SIZE * IOVEC_BYTES, 8),
                    arena.allocate((long) BATCH_SIZE * DATAGRAM_BYTES_MAX, 8));
            for (int i = 0; i < BATCH_SIZE; i++) {
                long header = (long) i * HEADER_BYTES;
                headers.set(ADDRESS, header, names.asSlice((long) i * SOCKET_ADDRESS_BYTES));
                headers.set(ADDRESS, header + 16, vectors.asSlice((long) i * IOVEC_BYTES));
                headers.set(JAVA_LONG, header + 24, 1);
                vectors.set(ADDRESS, (long) i * IOVEC_BYTES, contents.asSlice((long) i * DATAGRAM_BYTES_MAX));
                prepare(i, DATAGRAM_BYTES_MAX);
            }
        }

        /// Resets the address length and the content length of one message, because the kernel overwrites
        /// lengths at each call.
        void prepare(int index, int length) {
            headers.set(JAVA_INT, (long) index * HEADER_BYTES + 8, SOCKET_ADDRESS_BYTES);
            vectors.set(JAVA_LONG, (long) index * IOVEC_BYTES + 8, length);
        }
    }

    private UdpSocket(int descriptor) {
        this.descriptor = descriptor;
    }

    /// Opens a UDP socket in a network namespace, bound to an address and port.
    ///
    /// @param port the local port, 1 to 65,535
    public static UdpSocket open(NetworkNamespace namespace, Inet4Address address, int port) throws IOException {
        return namespace.enter(() -> openHere(address, port));
    }

    /// Opens and binds a UDP socket in the calling thread's network namespace.
    private static UdpSocket openHere(Inet4Address address, int port) throws KernelException {
        int descriptor = Sockets.udpSocket();
        try (Arena scratch = Arena.ofConfined()) {
            MemorySegment name = scratch.allocate(SOCKET_ADDRESS_BYTES, 8);
            writeSocketAddress(name, 0, address.getAddress(), port);
            Sockets.bind("UDP port " + port, descriptor, name);
            Sockets.setOption(descriptor, SOL_SOCKET, SO_SNDBUFFORCE, BUFFER_BYTES);
            Sockets.setOption(descriptor, SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES);
            return new UdpSocket(descriptor);
        } catch (KernelException refused) {
            NamedPipes.close(descriptor);
            throw refused;
        }
    }

    /// Writes an IPv4 address and a port into native memory as a `sockaddr_in`.
    private static void writeSocketAddress(MemorySegment names, long offset, byte[] address, int port) {
        names.set(JAVA_SHORT, offset, AF_INET);
        names.set(JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN), offset + 2, (short) port);
        MemorySegment.copy(address, 0, names, JAVA_BYTE, offset + 4, address.length);
    }

    /// Returns the socket's file descriptor, for registration with [Epoll].
    public int descriptor() {
        return descriptor;
    }

    /// Queues a datagram for the next [#flush]. A full queue is sent at once.
    ///
    /// @param content the array whose first `length` bytes are sent
    /// @param length the number of bytes, at most [#DATAGRAM_BYTES_MAX]
    /// @param address the four bytes of the destination's IPv4 address
    public void send(byte[] content, int length, byte[] address, int port) {
        writeSocketAddress(sendBatch.names(), (long) queuedDatagrams * SOCKET_ADDRESS_BYTES, address, port);
        MemorySegment.copy(
                content, 0, sendBatch.contents(), JAVA_BYTE, (long) queuedDatagrams * DATAGRAM_BYTES_MAX, length);
        sendBatch.prepare(queuedDatagrams, length);
        queuedDatagrams++;
        if (queuedDatagrams == BATCH_SIZE) {
            flush();
        }
    }

    /// Sends the queued datagrams. A datagram that the kernel refuses, for example without a route, is silently
    /// dropped.
    public void flush() {
        int from = 0;
        while (from < queuedDatagrams) {
            MemorySegment headers = sendBatch.headers().asSlice((long) from * HEADER_BYTES);
            try {
                int sent = (int) SEND_MANY.invokeExact(state, descriptor, headers, queuedDatagrams - from, 0);
                from += Math.max(1, sent);
            } catch (Throwable thrown) {
                throw Bindings.impossible(thrown);
            }
        }
        queuedDatagrams = 0;
    }

    /// Receives up to 64 pending datagrams, without blocking.
    ///
    /// @return the number of datagrams, which [#copyReceived] copies out by index
    public int receive() {
        for (int i = 0; i < BATCH_SIZE; i++) {
            receiveBatch.prepare(i, DATAGRAM_BYTES_MAX);
        }
        try {
            int count = (int) RECEIVE_MANY.invokeExact(
                    state, descriptor, receiveBatch.headers(), BATCH_SIZE, Sockets.MSG_DONTWAIT, MemorySegment.NULL);
            return Math.max(0, count);
        } catch (Throwable thrown) {
            throw Bindings.impossible(thrown);
        }
    }

    /// Copies one datagram of the last [#receive].
    ///
    /// @param into an array of at least [#DATAGRAM_BYTES_MAX] bytes
    /// @param sender an array of 4 bytes that receives the sender's IPv4 address
    /// @return the datagram's length
    public int copyReceived(int index, byte[] into, byte[] sender) {
        int length = receiveBatch.headers().get(JAVA_INT, (long) index * HEADER_BYTES + LENGTH_OFFSET);
        MemorySegment.copy(receiveBatch.contents(), JAVA_BYTE, (long) index * DATAGRAM_BYTES_MAX, into, 0, length);
        MemorySegment.copy(
                receiveBatch.names(), JAVA_BYTE, (long) index * SOCKET_ADDRESS_BYTES + 4, sender, 0, sender.length);
        return length;
    }

    @Override
    public void close() {
        NamedPipes.close(descriptor);
        arena.close();
    }
}
