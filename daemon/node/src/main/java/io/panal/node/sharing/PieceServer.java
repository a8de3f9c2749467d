package io.panal.node.sharing;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.link.NodeLog;
import io.panal.containers.store.ImageStore;
import io.panal.core.sharing.ImageDistribution;
import io.panal.images.registry.RegistryServer;
import io.panal.kernel.crypto.MutualTls;
import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Serves other nodes over mutual TLS: pieces (blobs) of this node's images, the swarm's registry, and volumes
/// that move to another node.
final class PieceServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(PieceServer.class.getName());
    /// The most memory that a connection holds during a transfer or a TLS handshake.
    private static final int CONNECTION_BYTES = 192 << 10;

    /// The buffer size for sending an image blob to another node.
    private static final int CHUNK_BYTES = 64 << 10;
    /// The longest time that a download request waits for the leader's authorization to arrive.
    private static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(3);
    /// The time without progress after which a transfer is aborted.
    private static final Duration STALL_LIMIT = Duration.ofSeconds(15);
    /// A sentinel for a connection's count of sent bytes, which exempts the connection from the stall timeout.
    ///
    /// Registry and volume connections have separate timeouts for idle clients.
    private static final long NO_STALL_CHECK = -1;

    private final ImageStore store;
    /// Supplies the swarm's built-in registry while this node stores the images.
    private final Supplier<Optional<RegistryServer>> registry;
    /// Supplies the handler for volume downloads; empty while the daemon starts or stops.
    private final Supplier<Optional<SharedImages.VolumeProvider>> volumes;
    /// This node's certificate and key for mutual TLS.
    private final Identity identity;
    /// The leader's single-use authorizations for other nodes to download image blobs.
    private final FetchPermits permits = new FetchPermits();
    /// Logs the rejected download requests of other nodes.
    private final NodeLog nodeLog = new NodeLog(LOG);
    /// Limits the authenticated connections from other nodes. Connections are counted by node ID rather than by IP
    /// address, because containers share the node's address.
    private final Budget nodeBudget = Budget.ofMemory("nodes that fetch data", 2, CONNECTION_BYTES);
    /// Accepts TCP connections from other nodes.
    private final Acceptor acceptor;

    private PieceServer(
            ImageStore store,
            Supplier<Optional<RegistryServer>> registry,
            Supplier<Optional<SharedImages.VolumeProvider>> volumes,
            Identity identity,
            ServerSocketChannel socket) {
        this.store = store;
        this.registry = registry;
        this.volumes = volumes;
        this.identity = identity;
        var handshakeBudget = Budget.ofMemory("TLS handshakes", 1, CONNECTION_BYTES);
        this.acceptor =
                Acceptor.start(socket, handshakeBudget, (client, share) -> serveWithStallCheck(client.socket(), share));
    }

    /// Starts the server from which other nodes fetch image blobs and volumes, on all of this host's addresses.
    ///
    /// @param registry the swarm's registry, while this host stores the registry
    /// @param port the port; 0 selects a free port
    /// @throws IOException if the port is in use
    static PieceServer open(
            ImageStore store,
            Supplier<Optional<RegistryServer>> registry,
            Supplier<Optional<SharedImages.VolumeProvider>> volumes,
            Identity identity,
            int port)
            throws IOException {
        return new PieceServer(store, registry, volumes, identity, Acceptor.bind(new InetSocketAddress(port)));
    }

    /// Returns the TCP port from which other nodes download images and volumes.
    int port() {
        return acceptor.port();
    }

    /// Allows a node to download an image blob once, as authorized by the leader.
    void permit(String node, String piece) {
        permits.grant(node, piece);
    }

    /// Serves a connection on another thread, and closes the connection if the client stops reading, because a
    /// blocking write has no timeout.
    private void serveWithStallCheck(Socket client, Budget.Share handshakeShare)
            throws IOException, InterruptedException {
        AtomicLong sentBytes = new AtomicLong();
        Thread serving = Thread.ofVirtual().name("image-lender").start(() -> serve(client, handshakeShare, sentBytes));
        long before = -1;
        while (!serving.join(STALL_LIMIT)) {
            long now = sentBytes.get();
            if (now != NO_STALL_CHECK && (now == before || now == 0)) {
                client.close();
            }
            before = now;
        }
    }

    /// Authenticates another node by mutual TLS, and handles the node's request.
    ///
    /// @param handshakeShare the memory reservation to release after the handshake
    /// @param sentBytes the progress counter for stall detection
    private void serve(Socket client, Budget.Share handshakeShare, AtomicLong sentBytes) {
        try {
            MutualTls.Connection connection = SharingProtocol.handshake(client, MutualTls.Side.SERVER, identity);
            try (Socket socket = connection.socket()) {
                NodeName peer = SharingProtocol.peer(connection);
                handshakeShare.close();
                try (Budget.Share share = nodeBudget.take(peer.nodeId(), 1, Thread.currentThread()::interrupt)) {
                    respond(socket, peer, share, sentBytes);
                }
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

    /// Reads and authorizes a node's request, and serves an image blob, a volume or access to the registry.
    private void respond(Socket socket, NodeName peer, Budget.Share share, AtomicLong sentBytes)
            throws IOException, InterruptedException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        SharingProtocol.Request request = SharingProtocol.Request.read(new DataInputStream(socket.getInputStream()));
        if (request.piece().startsWith(SharingProtocol.VOLUME_PREFIX)) {
            sentBytes.set(NO_STALL_CHECK);
            sendVolume(
                    socket,
                    out,
                    new Id<>(peer.nodeId()),
                    request.piece().substring(SharingProtocol.VOLUME_PREFIX.length()));
            return;
        }
        if (!permits.consume(peer.nodeId(), request.piece(), PERMIT_TIMEOUT)) {
            nodeLog.log(WARNING, "refused to send part of an image node=" + peer, () -> "piece=" + request.piece());
            SharingProtocol.refuse(out, "the leader has not allowed node %s to fetch it".formatted(peer.nodeId()));
            return;
        }
        Optional<RegistryServer> here = registry.get();
        if (!List.of(ImageDistribution.REGISTRY, ImageDistribution.PUSH).contains(request.piece())) {
            sendPiece(request, out, sentBytes, share);
        } else if (here.isEmpty()) {
            SharingProtocol.refuse(out, "this node does not keep the registry");
        } else if (request.piece().equals(ImageDistribution.PUSH)) {
            permitPush(socket, out, here.get());
        } else {
            sentBytes.set(NO_STALL_CHECK);
            connectRegistry(socket, out, here.get().address(), share);
        }
    }

    /// Streams a volume to the requesting node, or sends the reason for a rejection.
    private void sendVolume(Socket client, DataOutputStream out, Id<Node> peer, String request)
            throws IOException, InterruptedException {
        // Without a response, the other node retries: this daemon is starting or stopping.
        SharedImages.VolumeProvider keeper =
                volumes.get().orElseThrow(() -> new IOException("this node keeps no volumes now"));
        SharedImages.VolumeResponse response;
        try {
            response = keeper.respond(peer, request);
        } catch (IOException refused) {
            SharingProtocol.refuse(out, String.valueOf(refused.getMessage()));
            return;
        }
        SharingProtocol.writeLength(out, 0);
        out.flush();
        response.send(client);
    }

    /// Reads the description of an intended image push, and responds with a bearer token for the built-in
    /// registry.
    private static void permitPush(Socket client, DataOutputStream out, RegistryServer server) throws IOException {
        SharingProtocol.writeLength(out, 0);
        out.flush();
        out.writeUTF(server.permit(SharingProtocol.readPush(new DataInputStream(client.getInputStream()))));
        out.flush();
    }

    /// Relays another node's connection to the local registry server at `here`.
    private static void connectRegistry(Socket client, DataOutputStream out, InetSocketAddress here, Budget.Share share)
            throws IOException, InterruptedException {
        Socket inside = new Socket(here.getAddress(), here.getPort());
        SharingProtocol.writeLength(out, 0);
        out.flush();
        Acceptor.relay(client, inside, share);
    }

    /// Streams an image blob from the requested offset, or rejects the request if the blob is missing.
    private void sendPiece(
            SharingProtocol.Request request, DataOutputStream out, AtomicLong sentBytes, Budget.Share share)
            throws IOException {
        Optional<Long> size = store.size(request.piece());
        if (size.isEmpty() || request.offset() < 0 || request.offset() > size.get()) {
            SharingProtocol.refuse(out, "%s is not here".formatted(request.piece()));
            return;
        }
        SharingProtocol.writeLength(out, size.get() - request.offset());
        try (InputStream content = store.open(request.piece(), request.offset())) {
            byte[] chunk = new byte[CHUNK_BYTES];
            for (int count = content.read(chunk); count >= 0; count = content.read(chunk)) {
                out.write(chunk, 0, count);
                sentBytes.addAndGet(count);
                share.touch();
            }
        }
        out.flush();
    }

    @Override
    public void close() throws IOException {
        acceptor.close();
    }
}
