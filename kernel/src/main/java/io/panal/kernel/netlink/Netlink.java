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

/// A netlink socket: it sends requests to the kernel and reads the answers. It stays in the namespace in which it was
/// opened.
///
/// The kernel handles a request before the system call `send` returns, so no method waits for an answer. Safe for
/// concurrent use.
public final class Netlink implements Closeable {
    private static final int NETLINK_ROUTE = 0;
    private static final int NETLINK_SOCK_DIAG = 4;
    private static final int NETLINK_XFRM = 6;
    private static final int NETLINK_NETFILTER = 12;

    private static final int NLM_F_ACK = 4;
    private static final int NLM_F_DUMP = 0x300;
    /// A dump takes about a millisecond; only changes without any pause interrupt so many in a row.
    private static final int DUMP_ATTEMPTS_MAX = 100;

    private static final int SOL_SOCKET = 1;
    private static final int SO_SNDBUFFORCE = 32;
    private static final int SO_RCVBUFFORCE = 33;
    private static final int SOL_NETLINK = 270;
    private static final int CAP_ACK = 10;
    private static final int EXTENDED_ACK = 11;
    private static final int SEND_BUFFER_BYTES = 16 << 20;
    private static final int RECEIVE_BUFFER_BYTES = 4 << 20;
    private static final int RECEIVE_BYTES = 64 << 10;

    private final int descriptor;
    private final int portId;
    private int sequence = 1;
    private int batches;
    private int interruptedDumps;
    private boolean closed;

    private Netlink(int descriptor, int portId) {
        this.descriptor = descriptor;
        this.portId = portId;
    }

    /// Opens a socket for links, addresses, routes, routing rules and neighbours of a namespace.
    public static Netlink route(NetworkNamespace namespace) throws IOException {
        return namespace.enter(Netlink::routeHere);
    }

    /// Opens a socket for nf_tables and conntrack of a namespace.
    public static Netlink netfilter(NetworkNamespace namespace) throws IOException {
        return namespace.enter(Netlink::netfilterHere);
    }

    /// Opens a socket that inspects the TCP sockets of a namespace.
    static Netlink sockets(NetworkNamespace namespace) throws IOException {
        return namespace.enter(() -> open(NETLINK_SOCK_DIAG));
    }

    /// Opens a socket for IPsec in the calling thread's namespace.
    public static Netlink xfrmHere() throws IOException {
        return open(NETLINK_XFRM);
    }

    /// As [#route], in the calling thread's namespace.
    public static Netlink routeHere() throws IOException {
        return open(NETLINK_ROUTE);
    }

    /// As [#netfilter], in the calling thread's namespace.
    public static Netlink netfilterHere() throws IOException {
        return open(NETLINK_NETFILTER);
    }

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

    /// Sends requests in one system call. The kernel handles them in order, and continues after a failed one.
    ///
    /// @throws KernelException the first failure that its message does not accept
    public synchronized void send(List<NetlinkMessage> messages) throws IOException {
        if (!messages.isEmpty()) {
            NetlinkResponse _ = exchange(messages, messages.size() - 1, 0);
        }
    }

    public void send(NetlinkMessage... messages) throws IOException {
        send(List.of(messages));
    }

    /// Sends a netfilter batch, whose first and last messages mark its beginning and end. The kernel does not
    /// acknowledge these two.
    public synchronized void sendBatch(List<NetlinkMessage> messages) throws IOException {
        NetlinkResponse _ = exchange(messages, messages.size() - 2, 0);
        batches++;
    }

    /// The number of batches that the kernel has applied for this socket.
    public synchronized int batches() {
        return batches;
    }

    /// Lists all objects that match a request.
    ///
    /// If objects change during a dump, it may lack some or contain others twice. The kernel then marks it as
    /// interrupted, and this method repeats it.
    ///
    /// @throws IOException also if the kernel interrupted all of 100 attempts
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

    /// The number of dumps that were repeated.
    synchronized int interruptedDumps() {
        return interruptedDumps;
    }

    /// Reads the one object that a request names; none if it is missing and the request accepts that.
    public synchronized List<NetlinkReply> query(NetlinkMessage request) throws IOException {
        return exchange(List.of(request), -1, 0).replies();
    }

    /// Reads a number from a netfilter subsystem.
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

    /// @param acknowledged index of the message that asks for an acknowledgement, or -1
    /// @param moreFlags `NLM_F_…` of the other messages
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
