package io.panal.kernel.listener;

import io.panal.kernel.system.LastingThreads;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/// Accepts the connections of a socket within a [Budget], and serves each on its own thread.
public final class Acceptor implements Closeable {
    private static final System.Logger LOG = System.getLogger(Acceptor.class.getName());
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final int BACKLOG = 1024;
    private static final int BUFFER_BYTES = 32 << 10;
    /// The memory of a connection that is relayed: two buffers and two threads.
    public static final int RELAY_BYTES = 2 * BUFFER_BYTES + (8 << 10);

    private final ServerSocketChannel serverSocket;
    private final Budget budget;
    private final Handler handler;
    private final Thread acceptThread = LastingThreads.virtual("accept").unstarted(this::acceptUntilClosed);
    private final Map<SocketChannel, Thread> clients = new ConcurrentHashMap<>();

    /// Serves one connection, which is closed afterwards. The thread is interrupted if the client is displaced.
    @FunctionalInterface
    public interface Handler {
        void serve(SocketChannel client, Budget.Share share) throws IOException, InterruptedException;
    }

    private Acceptor(ServerSocketChannel serverSocket, Budget budget, Handler handler) {
        this.serverSocket = serverSocket;
        this.budget = budget;
        this.handler = handler;
    }

    /// @param serverSocket is bound; the acceptor closes it
    /// @param budget counts connections; several acceptors may share one
    public static Acceptor start(ServerSocketChannel serverSocket, Budget budget, Handler handler) {
        var acceptor = new Acceptor(serverSocket, budget, handler);
        acceptor.acceptThread.start();
        return acceptor;
    }

    /// @param address port 0 chooses a free one
    /// @throws IOException if the port is in use
    public static ServerSocketChannel bind(InetSocketAddress address) throws IOException {
        ServerSocketChannel listening = ServerSocketChannel.open();
        try {
            return listening.bind(address, BACKLOG);
        } catch (IOException taken) {
            listening.close();
            throw taken;
        }
    }

    public int port() {
        return serverSocket.socket().getLocalPort();
    }

    private void acceptUntilClosed() {
        while (serverSocket.isOpen()) {
            try {
                SocketChannel client = serverSocket.accept();
                Budget.Share share = budget.take(Budget.source(client.getRemoteAddress()), 1, () -> disconnect(client));
                Thread serving = Thread.ofVirtual().name("client").unstarted(() -> serve(client, share));
                clients.put(client, serving);
                serving.start();
            } catch (IOException failure) {
                if (serverSocket.isOpen()) {
                    LOG.log(Level.WARNING, () -> "could not accept at=%s reason=%s".formatted(serverSocket, failure));
                    // The process may have no free descriptor; other connections may end soon.
                    LockSupport.parkNanos(RETRY_DELAY.toNanos());
                }
            }
        }
    }

    private void serve(SocketChannel client, Budget.Share share) {
        try (share;
                client) {
            handler.serve(client, share);
        } catch (IOException failure) {
            LOG.log(Level.DEBUG, () -> "connection ended at=%s reason=%s".formatted(serverSocket, failure));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            clients.remove(client);
        }
    }

    /// The handler may be waiting for another socket than its client's.
    private void disconnect(SocketChannel client) {
        closeQuietly(client);
        Optional.ofNullable(clients.get(client)).ifPresent(Thread::interrupt);
    }

    /// Copies bytes in both directions until both have ended. Closes both sockets.
    public static void relay(Socket client, Socket server, Budget.Share share)
            throws IOException, InterruptedException {
        try (client;
                server) {
            Thread replies = Thread.ofVirtual().name("relay").start(() -> copy(server, client, share));
            copy(client, server, share);
            replies.join();
        }
    }

    private static void copy(Socket from, Socket to, Budget.Share share) {
        byte[] piece = new byte[BUFFER_BYTES];
        try {
            for (int count; (count = from.getInputStream().read(piece)) >= 0; share.touch()) {
                to.getOutputStream().write(piece, 0, count);
            }
            to.shutdownOutput();
        } catch (IOException failure) {
            // If one direction fails, the other one is useless.
            LOG.log(Level.DEBUG, () -> "relayed connection failed reason=%s".formatted(failure));
            closeQuietly(from);
            closeQuietly(to);
        }
    }

    /// Closes a connection whose failure interests nobody.
    public static void closeQuietly(Closeable connection) {
        try {
            connection.close();
        } catch (IOException failure) {
            LOG.log(Level.DEBUG, () -> "could not close a connection reason=%s".formatted(failure));
        }
    }

    /// Frees the port, and closes all connections.
    @Override
    public void close() throws IOException {
        serverSocket.close();
        try {
            // The port becomes free when the thread has left `accept`.
            acceptThread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        clients.keySet().forEach(this::disconnect);
    }
}
