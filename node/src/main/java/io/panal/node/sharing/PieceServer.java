package io.panal.node.sharing;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.containers.store.ImageStore;
import io.panal.core.sharing.Sharing;
import io.panal.images.registry.RegistryServer;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// Serves pieces of this node's images to other nodes.
final class PieceServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(PieceServer.class.getName());
    /// Limit for one address: the leader sends at most three nodes, but several may share a gateway.
    private static final int CONNECTIONS_PER_ADDRESS = 16;

    private static final int CONNECTIONS = 256;
    private static final Duration AFTER_FAILURE = Duration.ofMillis(100);
    private static final int CHUNK = 64 << 10;
    private static final Duration PERMIT_PATIENCE = Duration.ofSeconds(3);
    /// Time limit without progress in a transfer.
    private static final Duration STALL_LIMIT = Duration.ofSeconds(15);
    /// In place of a byte count: the registry has its own limits for silent clients.
    private static final long UNLIMITED = -1;

    private final ImageStore store;
    private final Supplier<Optional<RegistryServer>> registry;
    private final SSLSocketFactory sockets;
    private final ServerSocket socket;
    private final FetchPermits permits = new FetchPermits();
    private final Map<InetAddress, Integer> connections = new ConcurrentHashMap<>();

    private PieceServer(
            ImageStore store, Supplier<Optional<RegistryServer>> registry, Identity identity, ServerSocket socket) {
        this.store = store;
        this.registry = registry;
        this.sockets = SharingProtocol.sockets(identity);
        this.socket = socket;
    }

    /// @param registry the swarm's registry while this host keeps it
    /// @param port 0 chooses a free one
    /// @throws IOException if the port is in use
    static PieceServer open(ImageStore store, Supplier<Optional<RegistryServer>> registry, Identity identity, int port)
            throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(port));
        } catch (IOException taken) {
            socket.close();
            throw taken;
        }
        PieceServer server = new PieceServer(store, registry, identity, socket);
        Thread _ = Thread.ofVirtual().name("image-server").start(server::accept);
        return server;
    }

    int port() {
        return socket.getLocalPort();
    }

    void permit(String node, String piece) {
        permits.give(node, piece);
    }

    private void accept() {
        while (!socket.isClosed()) {
            try {
                Socket client = socket.accept();
                Thread _ = Thread.ofVirtual().name("image-visitor").start(() -> handle(client));
            } catch (IOException failed) {
                if (!socket.isClosed()) {
                    LOG.log(WARNING, "refused a node that wanted to fetch an image reason=" + failed.getMessage());
                    // For example, this process may have no free file descriptor for a moment.
                    LockSupport.parkNanos(AFTER_FAILURE.toNanos());
                }
            }
        }
    }

    private void handle(Socket client) {
        InetAddress address = client.getInetAddress();
        try (client) {
            boolean isOneTooMany = connections.merge(address, 1, Integer::sum) > CONNECTIONS_PER_ADDRESS
                    || connections.values().stream().mapToInt(Integer::intValue).sum() > CONNECTIONS;
            if (!isOneTooMany) {
                watch(client);
            }
        } catch (IOException gone) {
            LOG.log(DEBUG, () -> "connection not closed address=%s reason=%s".formatted(address, gone));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            connections.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
        }
    }

    /// Closes a connection whose client reads nothing for a while, because a blocking write has no time limit.
    private void watch(Socket client) throws IOException, InterruptedException {
        AtomicLong taken = new AtomicLong();
        Thread serving = Thread.ofVirtual().name("image-lender").start(() -> serve(client, taken));
        long before = -1;
        while (!serving.join(STALL_LIMIT)) {
            long now = taken.get();
            if (now != UNLIMITED && (now == before || now == 0)) {
                client.close();
            }
            before = now;
        }
    }

    private void serve(Socket client, AtomicLong taken) {
        try (SSLSocket socket = (SSLSocket) sockets.createSocket(client, InputStream.nullInputStream(), true)) {
            socket.setNeedClientAuth(true);
            NodeName peer = SharingProtocol.handshake(socket);
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), CHUNK));
            SharingProtocol.Question question = SharingProtocol.Question.read(
                    new DataInputStream(new BufferedInputStream(socket.getInputStream())));
            if (!permits.take(peer.nodeId(), question.piece(), PERMIT_PATIENCE)) {
                LOG.log(
                        WARNING,
                        () -> "refused to send part of an image node=%s piece=%s".formatted(peer, question.piece()));
                SharingProtocol.refuse(out, "the leader has not allowed node %s to fetch it".formatted(peer.nodeId()));
                return;
            }
            Optional<RegistryServer> here = registry.get();
            if (!List.of(Sharing.REGISTRY, Sharing.PUSH).contains(question.piece())) {
                sendPiece(question, out, taken);
            } else if (here.isEmpty()) {
                SharingProtocol.refuse(out, "this node does not keep the registry");
            } else if (question.piece().equals(Sharing.PUSH)) {
                permitPush(socket, out, here.get());
            } else {
                taken.set(UNLIMITED);
                connectRegistry(socket, out, here.get().address());
            }
        } catch (IOException gone) {
            LOG.log(
                    DEBUG,
                    () -> "could not send part of an image address=%s reason=%s"
                            .formatted(client.getInetAddress(), gone));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void permitPush(SSLSocket client, DataOutputStream out, RegistryServer here) throws IOException {
        SharingProtocol.writeLength(out, 0);
        out.flush();
        out.writeUTF(here.permit(SharingProtocol.readPush(new DataInputStream(client.getInputStream()))));
        out.flush();
    }

    private static void connectRegistry(SSLSocket client, DataOutputStream out, InetSocketAddress here)
            throws IOException {
        Socket inside = new Socket(here.getAddress(), here.getPort());
        SharingProtocol.writeLength(out, 0);
        out.flush();
        ConnectionRelay.join(client, inside);
    }

    private void sendPiece(SharingProtocol.Question question, DataOutputStream out, AtomicLong taken)
            throws IOException {
        Optional<Long> size = store.size(question.piece());
        if (size.isEmpty() || question.offset() < 0 || question.offset() > size.get()) {
            SharingProtocol.refuse(out, "%s is not here".formatted(question.piece()));
            return;
        }
        SharingProtocol.writeLength(out, size.get() - question.offset());
        try (InputStream content = store.open(question.piece(), question.offset())) {
            byte[] chunk = new byte[CHUNK];
            for (int count = content.read(chunk); count >= 0; count = content.read(chunk)) {
                out.write(chunk, 0, count);
                taken.addAndGet(count);
            }
        }
        out.flush();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
