package io.panal.node.swarm;

import io.panal.consensus.link.ByteStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;

/// A stream to this node's own Engine API over a Unix socket, which works without a leader.
record LocalEngineStream(SocketChannel socket) implements ByteStream {
    private static final System.Logger LOG = System.getLogger(LocalEngineStream.class.getName());
    private static final int BUFFER_BYTES = 32 << 10;

    /// Connects to this daemon's Engine API at a Unix socket.
    static LocalEngineStream open(Path socket) throws IOException {
        return new LocalEngineStream(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
    }

    @Override
    public Optional<byte[]> receive() throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(BUFFER_BYTES);
        if (socket.read(piece) < 0) {
            return Optional.empty();
        }
        byte[] bytes = new byte[piece.flip().remaining()];
        piece.get(bytes);
        return Optional.of(bytes);
    }

    @Override
    public void send(byte[] message) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(message);
        while (bytes.hasRemaining()) {
            int _ = socket.write(bytes);
        }
    }

    @Override
    public void end() {
        try {
            socket.shutdownOutput();
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, () -> "the engine closed the connection first reason=" + gone.getMessage());
        }
    }

    @Override
    public void abort(String reason) {
        close();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException broken) {
            LOG.log(Level.DEBUG, () -> "could not close a connection to the engine reason=" + broken.getMessage());
        }
    }
}
