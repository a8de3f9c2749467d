package io.panal.images;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// A TCP proxy that simulates an unreliable network: forwards bytes to a server, and cuts some connections.
public final class FlakyTcpProxy implements AutoCloseable {
    private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final InetSocketAddress target;
    private final List<Socket> open = new CopyOnWriteArrayList<>();
    private final AtomicInteger cutsLeft;
    private final int cutAfterBytes;

    /// Starts the proxy on a free loopback port.
    ///
    /// @param cuts the total number of connections to cut
    /// @param cutAfterBytes the number of bytes in either direction after which a connection is cut
    public FlakyTcpProxy(InetSocketAddress target, int cuts, int cutAfterBytes) throws IOException {
        this.target = target;
        this.cutsLeft = new AtomicInteger(cuts);
        this.cutAfterBytes = cutAfterBytes;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    public String host() {
        return "127.0.0.1:" + listening.getLocalPort();
    }

    /// Returns the number of connections that the proxy will still cut.
    public int remainingCuts() {
        return Math.max(0, cutsLeft.get());
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket client = listening.accept();
                Socket server = new Socket(target.getAddress(), target.getPort());
                open.addAll(List.of(client, server));
                Thread.ofPlatform().daemon().start(() -> pump(client, server));
                Thread.ofPlatform().daemon().start(() -> pump(server, client));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void pump(Socket from, Socket to) {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] bytes = new byte[16 << 10];
            int passed = 0;
            for (int count; (count = in.read(bytes)) >= 0; ) {
                out.write(bytes, 0, count);
                passed += count;
                if (passed > cutAfterBytes && cutsLeft.getAndDecrement() > 0) {
                    return;
                }
            }
        } catch (IOException cut) {
            // The thread of the opposite direction has closed the sockets.
            return;
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
        for (Socket socket : open) {
            socket.close();
        }
    }
}
