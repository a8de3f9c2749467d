package io.panal.program.selftest;

import io.panal.kernel.system.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

/// The DNS server of a test node's host. Like systemd-resolved, it listens only on loopback, which is the hardest
/// place to reach for a container. Responds to each query with an A record.
final class LoopbackNameServer implements Closeable {
    /// The address that all names have.
    static final String RESOLVED_ADDRESS = "192.0.2.7";

    /// The answer section (RFC 1035, 4.1.3): a pointer to the question's name, type A, class IN, TTL 0, and the
    /// address.
    private static final byte[] RECORD = {(byte) 0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, (byte) 192, 0, 2, 7};

    /// The header flags of a successful response to a recursive query.
    private static final short RESPONSE_FLAGS = (short) 0x8180;

    /// The address that `node.sh` has put into the node's `resolv.conf`.
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(Inet4Address.ofLiteral("127.0.0.1"), 53);

    private final DatagramChannel channel;

    LoopbackNameServer(NetworkNamespace node) throws IOException {
        channel = node.enter(() -> DatagramChannel.open().bind(ADDRESS));
        Thread.ofVirtual().name("selftest-names").start(this::serve);
    }

    private void serve() {
        try {
            while (true) {
                ByteBuffer message = ByteBuffer.allocate(1024).limit(512);
                SocketAddress client = channel.receive(message);
                message.limit(message.capacity()).put(RECORD).flip();
                channel.send(message.putShort(2, RESPONSE_FLAGS).putShort(6, (short) 1), client);
            }
        } catch (IOException closed) {
            System.getLogger(LoopbackNameServer.class.getName()).log(Level.DEBUG, "name server ended", closed);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
