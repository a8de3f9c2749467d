package io.panal.node.sharing;

import io.panal.api.reason.PullText;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.core.sharing.LeaderImageMessage;
import io.panal.kernel.crypto.MutualTls;
import io.panal.kernel.system.BlockInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/// An input stream that downloads one piece (blob) of an image from another node. The digest is not verified here.
final class PieceDownload extends BlockInput {
    private static final int CONNECT_TIMEOUT_MILLIS =
            (int) Duration.ofSeconds(3).toMillis();
    private static final int READ_TIMEOUT_MILLIS = (int) Duration.ofSeconds(10).toMillis();

    /// The TLS connection to the node that serves the image blob.
    private final Socket socket;
    /// The image blob's bytes, as read from the other node.
    private final InputStream content;
    /// Aborts the download if the other node sends too slowly.
    private final MinimumSpeed speed = new MinimumSpeed();
    /// The bytes of the image blob that have not been received yet.
    private long remainingBytes;

    private PieceDownload(Socket socket, InputStream content, long left) {
        this.socket = socket;
        this.content = content;
        this.remainingBytes = left;
    }

    /// Requests an image blob from a node over mutual TLS.
    ///
    /// @throws IOException if the node is unreachable, has the wrong identity, or rejects the request
    static PieceDownload open(Identity identity, LeaderImageMessage.Lender source, SharingProtocol.Request request)
            throws IOException {
        Socket socket = sendRequest(identity, source, request);
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return new PieceDownload(socket, in, SharingProtocol.readLength(in));
        } catch (IOException | RuntimeException failed) {
            socket.close();
            throw failed;
        }
    }

    /// Opens a connection to the node that stores the swarm's registry, or to the source node of a volume.
    ///
    /// @param purpose the value `ImageDistribution.REGISTRY` or `ImageDistribution.PUSH`, or
    ///     [SharingProtocol#VOLUME_PREFIX] followed by a request
    /// @throws IOException if the node is unreachable, has the wrong identity, or rejects the request
    static Socket connect(Identity identity, LeaderImageMessage.Lender keeper, String purpose) throws IOException {
        Socket socket = sendRequest(identity, keeper, new SharingProtocol.Request(purpose, 0));
        try {
            // The source of a volume may wait for its orders first.
            socket.setSoTimeout(
                    purpose.startsWith(SharingProtocol.VOLUME_PREFIX) ? 3 * READ_TIMEOUT_MILLIS : READ_TIMEOUT_MILLIS);
            // Reads without a buffer, because the following bytes belong to the caller.
            long _ = SharingProtocol.readLength(new DataInputStream(socket.getInputStream()));
            socket.setSoTimeout(0);
            return socket;
        } catch (IOException | RuntimeException failed) {
            socket.close();
            throw failed;
        }
    }

    /// Connects to a node over mutual TLS, verifies the node ID, and sends the request.
    private static Socket sendRequest(
            Identity identity, LeaderImageMessage.Lender source, SharingProtocol.Request request) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(source.address(), source.port()), CONNECT_TIMEOUT_MILLIS);
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
            MutualTls.Connection connection = SharingProtocol.handshake(socket, MutualTls.Side.CLIENT, identity);
            socket = connection.socket();
            NodeName peer = SharingProtocol.peer(connection);
            if (!peer.nodeId().equals(source.node().value())) {
                throw new IOException("node %s responds in place of %s".formatted(peer.nodeId(), source.node()));
            }
            request.write(new DataOutputStream(socket.getOutputStream()));
            return socket;
        } catch (IOException | RuntimeException failed) {
            socket.close();
            throw failed;
        }
    }

    /// Reads until the array is full or the image blob ends, because larger writes to a file are cheaper.
    @Override
    public int read(byte[] into, int start, int length) throws IOException {
        if (remainingBytes <= 0) {
            return -1;
        }
        int filled = 0;
        while (filled < length && remainingBytes > 0) {
            long startNanos = System.nanoTime();
            int count = content.read(into, start + filled, (int) Math.min(length - filled, remainingBytes));
            speed.recordRead(System.nanoTime() - startNanos, count);
            if (count < 0 && filled == 0) {
                throw new EOFException(PullText.PEER_CLOSED_EARLY.format());
            }
            if (count < 0) {
                break;
            }
            filled += count;
            remainingBytes -= count;
        }
        return filled;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
