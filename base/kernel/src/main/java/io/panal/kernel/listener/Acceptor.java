package io.panal.kernel.listener;

import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/// Accepts the connections of a server socket within a [Budget], and serves each connection on a separate virtual
/// thread.
public final class Acceptor implements Closeable {
    private static final System.Logger LOG = System.getLogger(Acceptor.class.getName());
    /// The pause after a failed `accept`, as when file descriptors are exhausted.
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    /// The shortest time between two warnings of all acceptors together, which fail together for lack of
    /// descriptors.
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    /// The time from which a failed `accept` is logged again.
    private static final AtomicReference<Deadline> NEXT_WARNING = new AtomicReference<>(Deadline.after(Duration.ZERO));
    /// The length of the kernel's queue of connections that await `accept`.
    private static final int BACKLOG = 1024;
    /// The copy buffer's size for each direction of a relayed connection.
    private static final int BUFFER_BYTES = 32 << 10;
    /// The estimated memory of one relayed connection: two buffers and two threads.
    public static final int RELAY_BYTES = 2 * BUFFER_BYTES + (8 << 10);

    /// The listening socket, which this acceptor owns and closes.
    private final ServerSocketChannel serverSocket;
    /// Limits the number of open connections, by evicting connections when full.
    private final Budget budget;
    /// Serves each accepted connection, on a separate virtual thread.
    private final Handler handler;
    /// The thread that runs the accept loop.
    private final Thread acceptThread = LastingThreads.virtual("accept").unstarted(this::acceptUntilClosed);
    /// The open connections with the serving threads, which are interrupted on eviction or shutdown.
    private final Map<SocketChannel, Thread> clients = new ConcurrentHashMap<>();

    /// Serves an accepted connection, which is closed afterwards. The thread is interrupted if the client is
    /// evicted to enforce the connection limit.
    @FunctionalInterface
    public interface Handler {
        /// Communicates with one client until the connection should be closed.
        ///
        /// @param share the connection's share of the budget
        void serve(SocketChannel client, Budget.Share share) throws IOException, InterruptedException;
    }

    private Acceptor(ServerSocketChannel serverSocket, Budget budget, Handler handler) {
        this.serverSocket = serverSocket;
        this.budget = budget;
        this.handler = handler;
    }

    /// Starts a thread that accepts connections and passes each connection to `handler`.
    ///
    /// @param serverSocket a bound socket, which the acceptor will close
    /// @param budget the limit on the number of connections; several acceptors may share a budget
    public static Acceptor start(ServerSocketChannel serverSocket, Budget budget, Handler handler) {
        var acceptor = new Acceptor(serverSocket, budget, handler);
        acceptor.acceptThread.start();
        return acceptor;
    }

    /// Opens a TCP server socket that is bound to an address.
    ///
    /// @param address the local address; port 0 chooses a free port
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

    /// Returns the local TCP port on which this acceptor listens.
    public int port() {
        return serverSocket.socket().getLocalPort();
    }

    /// Accepts connections and starts a thread for each connection, until the server socket is closed.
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
                    Deadline next = NEXT_WARNING.get();
                    boolean isFirst =
                            next.isOver() && NEXT_WARNING.compareAndSet(next, Deadline.after(WARNING_INTERVAL));
                    LOG.log(
                            isFirst ? Level.WARNING : Level.DEBUG,
                            () -> "could not accept at=%s reason=%s".formatted(serverSocket, failure));
                    // The process may have no free descriptor; other connections may end soon.
                    LockSupport.parkNanos(RETRY_DELAY.toNanos());
                }
            }
        }
    }

    /// Runs the handler for a connection, then closes the socket and frees the place in the connection limit.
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

    /// Closes a client's connection, and interrupts the handler, which may be blocked on another socket.
    private void disconnect(SocketChannel client) {
        closeQuietly(client);
        Optional.ofNullable(clients.get(client)).ifPresent(Thread::interrupt);
    }

    /// Copies bytes between two sockets in both directions until both directions have ended, and then closes both
    /// sockets.
    public static void relay(Socket client, Socket server, Budget.Share share)
            throws IOException, InterruptedException {
        try (client;
                server) {
            Thread replies = Thread.ofVirtual().name("relay").start(() -> copy(server, client, share));
            copy(client, server, share);
            replies.join();
        }
    }

    /// Relays a single direction until EOF, and marks the connection as active in `share`. A failure closes both
    /// sockets.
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

    /// Closes a connection, and logs a failure only at debug level.
    public static void closeQuietly(Closeable connection) {
        try {
            connection.close();
        } catch (IOException failure) {
            LOG.log(Level.DEBUG, () -> "could not close a connection reason=%s".formatted(failure));
        }
    }

    /// Accepts no further connections, and lets the open ones end by themselves.
    public void stopListening() {
        closeQuietly(serverSocket);
    }

    /// Stops listening, waits until the port is free, and closes all connections.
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
