package io.panal.kernel.netlink;

import io.panal.kernel.system.Bindings;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.Sockets;
import io.panal.kernel.system.SystemCalls;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;

/// Sends requests to the kernel over a netlink socket, and reads the responses. The socket stays bound to the
/// network namespace in which the socket was opened. Thread-safe.
///
/// The kernel handles a request before the system call `send` returns, so no method waits for a response.
public final class Netlink implements Closeable {
    /// The netlink protocol for interfaces, addresses, routes and neighbours.
    private static final int NETLINK_ROUTE = 0;
    /// The netlink protocol for inspecting sockets.
    private static final int NETLINK_SOCK_DIAG = 4;
    /// The netlink protocol for nf_tables and conntrack.
    private static final int NETLINK_NETFILTER = 12;

    /// The request flag that makes the kernel acknowledge success.
    private static final int NLM_F_ACK = 4;
    /// The request flag that lists all matching objects.
    private static final int NLM_F_DUMP = 0x300;
    /// Limits the attempts at a dump that concurrent changes interrupt. A dump takes about a millisecond, so only
    /// continuous changes interrupt that many dumps in a row.
    private static final int DUMP_ATTEMPTS_MAX = 100;

    /// The `setsockopt` level for generic socket options.
    private static final int SOL_SOCKET = 1;
    /// The socket option that sets the send buffer beyond the system's limit.
    private static final int SO_SNDBUFFORCE = 32;
    /// The socket option that sets the receive buffer beyond the system's limit.
    private static final int SO_RCVBUFFORCE = 33;
    /// The `setsockopt` level for netlink options.
    private static final int SOL_NETLINK = 270;
    /// The socket option that omits the request's body from error replies (`NETLINK_CAP_ACK`).
    private static final int CAP_ACK = 10;
    /// The socket option that adds an explanatory text to error replies (`NETLINK_EXT_ACK`).
    private static final int EXTENDED_ACK = 11;
    /// The size of the kernel's send buffer, which must hold a whole batch of requests.
    private static final int SEND_BUFFER_BYTES = 16 << 20;
    /// The size of the kernel's buffer for unread replies.
    private static final int RECEIVE_BUFFER_BYTES = 4 << 20;
    /// The size of the buffer into which each reply datagram is read.
    private static final int RECEIVE_BYTES = 64 << 10;

    /// The file descriptor of the netlink socket.
    private final int descriptor;
    /// The socket's netlink address, by which replies are recognized.
    private final int portId;
    /// The sequence number of the next request, for matching replies.
    private int sequence = 1;
    /// The number of netfilter transactions that the kernel has applied for this socket.
    private int batches;
    /// The number of netlink dumps that were retried because the kernel's data changed during the dump.
    private int interruptedDumps;
    /// Indicates that the file descriptor was closed, and must not be used again.
    private boolean closed;

    private Netlink(int descriptor, int portId) {
        this.descriptor = descriptor;
        this.portId = portId;
    }

    /// Opens an rtnetlink socket for the links, addresses, routes, routing rules and neighbours of a namespace.
    public static Netlink route(NetworkNamespace namespace) throws IOException {
        return namespace.enter(Netlink::routeHere);
    }

    /// Opens a socket for nf_tables and conntrack of a namespace.
    public static Netlink netfilter(NetworkNamespace namespace) throws IOException {
        return namespace.enter(Netlink::netfilterHere);
    }

    /// Opens a sock_diag socket, which inspects the TCP sockets of a namespace.
    static Netlink sockets(NetworkNamespace namespace) throws IOException {
        return namespace.enter(() -> open(NETLINK_SOCK_DIAG));
    }

    /// Opens an rtnetlink socket for links, addresses and routes in the calling thread's network namespace.
    public static Netlink routeHere() throws IOException {
        return open(NETLINK_ROUTE);
    }

    /// Opens a socket for nf_tables and conntrack in the calling thread's network namespace.
    public static Netlink netfilterHere() throws IOException {
        return open(NETLINK_NETFILTER);
    }

    /// Opens and binds a socket for a `NETLINK_…` protocol in the calling thread's network namespace.
    private static Netlink open(int protocol) throws IOException {
        int descriptor = Sockets.netlinkSocket(protocol);
        try {
            Sockets.setOption(descriptor, SOL_NETLINK, CAP_ACK, 1);
            Sockets.setOption(descriptor, SOL_NETLINK, EXTENDED_ACK, 1);
            Sockets.setOption(descriptor, SOL_SOCKET, SO_SNDBUFFORCE, SEND_BUFFER_BYTES);
            Sockets.setOption(descriptor, SOL_SOCKET, SO_RCVBUFFORCE, RECEIVE_BUFFER_BYTES);
            return new Netlink(descriptor, Sockets.bindNetlink(descriptor, 0));
        } catch (IOException refused) {
            SystemCalls.close(descriptor);
            throw refused;
        }
    }

    /// Sends requests in one system call. The kernel handles the requests in order, and continues after a failure.
    ///
    /// @throws KernelException for the first error that the failed request does not treat as success
    public synchronized void send(List<NetlinkMessage> messages) throws IOException {
        if (!messages.isEmpty()) {
            NetlinkResponse _ = exchange(messages, messages.size() - 1, 0);
        }
    }

    /// Sends requests to the kernel in one system call, in order.
    ///
    /// @throws KernelException for the first error that the failed request does not treat as success
    public void send(NetlinkMessage... messages) throws IOException {
        send(List.of(messages));
    }

    /// Sends a netfilter batch, which the kernel applies atomically. The first and last messages must be the batch
    /// delimiters, which the kernel does not acknowledge.
    public synchronized void sendBatch(List<NetlinkMessage> messages) throws IOException {
        NetlinkResponse _ = exchange(messages, messages.size() - 2, 0);
        batches++;
    }

    /// Returns the number of netfilter batches that the kernel has applied for this socket.
    public synchronized int batches() {
        return batches;
    }

    /// Lists all kernel objects that match a request.
    ///
    /// If objects change during a dump, the result may lack some objects or contain duplicates. The kernel then
    /// marks the dump as interrupted, and this method retries.
    ///
    /// @throws IOException if the request fails, or all of 100 attempts were interrupted
    public synchronized List<NetlinkReply> dump(NetlinkMessage request) throws IOException {
        for (int attempt = 0; attempt < DUMP_ATTEMPTS_MAX; attempt++) {
            NetlinkResponse response = exchange(List.of(request), -1, NLM_F_DUMP);
            if (!response.isInterrupted()) {
                return response.replies();
            }
            interruptedDumps++;
        }
        throw new IOException("%s: other programs changed the kernel's tables during each of %d attempts"
                .formatted(request.description(), DUMP_ATTEMPTS_MAX));
    }

    /// Returns the number of dumps that were retried because of concurrent changes.
    synchronized int interruptedDumps() {
        return interruptedDumps;
    }

    /// Reads the single kernel object that a request names. Returns an empty list if the object is missing and the
    /// request treats that error as success.
    public synchronized List<NetlinkReply> query(NetlinkMessage request) throws IOException {
        return exchange(List.of(request), -1, 0).replies();
    }

    /// Reads a single number, such as a counter, from a netfilter subsystem.
    ///
    /// @param description the description of the request in error messages
    /// @param type the message type, including the subsystem
    public Optional<Integer> queryNumber(String description, int type) throws IOException {
        NetlinkMessage request = new NetlinkMessage(description, type, 0);
        request.fixed8(0).fixed8(0).fixed16(0);
        return query(request).stream()
                .flatMap(reply -> reply.attributes(4).big32(1).stream())
                .findFirst();
    }

    @Override
    public synchronized void close() throws IOException {
        if (!closed) {
            closed = true;
            SystemCalls.close(descriptor);
        }
    }

    /// Sends messages in one system call, reads all replies, and throws the first unexpected error.
    ///
    /// @param acknowledged the index of the message that requests an acknowledgement, or -1
    /// @param moreFlags the additional `NLM_F_…` flags of the other messages
    private NetlinkResponse exchange(List<NetlinkMessage> messages, int acknowledged, int moreFlags)
            throws IOException {
        if (closed) {
            throw new IOException("the netlink socket is closed");
        }
        int length = messages.stream().mapToInt(NetlinkMessage::length).sum();
        ByteBuffer all = ByteBuffer.allocate(length);
        for (int i = 0; i < messages.size(); i++) {
            messages.get(i).copyTo(all, sequence + i, i == acknowledged ? NLM_F_ACK : moreFlags);
        }
        NetlinkResponse response = new NetlinkResponse(messages, sequence, portId);
        sequence += messages.size();
        Sockets.send(descriptor, all.array());
        receive(response);
        return response;
    }

    /// Reads all pending replies into `response` without blocking, and throws the kernel's first unexpected error.
    private void receive(NetlinkResponse response) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment memory = arena.allocate(RECEIVE_BYTES, 8);
            MemorySegment state = Bindings.state(arena);
            for (int length = Sockets.receiveNow(descriptor, memory, state);
                    length >= 0;
                    length = Sockets.receiveNow(descriptor, memory, state)) {
                response.read(ByteBuffer.wrap(memory.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE))
                        .order(ByteOrder.nativeOrder()));
            }
        }
        response.throwFailure();
    }
}
