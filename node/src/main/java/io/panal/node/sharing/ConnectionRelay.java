package io.panal.node.sharing;

import static java.lang.System.Logger.Level.DEBUG;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/// Connects two sockets, as if the client had reached the server itself.
public final class ConnectionRelay {
    private static final System.Logger LOG = System.getLogger(ConnectionRelay.class.getName());

    /// The most that a socket of Java moves in one system call; `transferTo` moves an eighth of it.
    private static final int PIECE_BYTES = 128 << 10;

    private ConnectionRelay() {}

    /// Copies bytes until the server closes its side, then closes both sockets.
    public static void join(Socket client, Socket server) throws IOException {
        try (client;
                server) {
            Thread _ = Thread.ofVirtual().name("passage").start(() -> send(client, server));
            copy(server, client);
        }
    }

    /// A client may have closed its output and still wait for the answer.
    private static void send(Socket client, Socket server) {
        try {
            copy(client, server);
            server.shutdownOutput();
        } catch (IOException broken) {
            LOG.log(DEBUG, () -> "connection to the registry ended reason=" + broken);
            close(server);
        }
    }

    private static void copy(Socket from, Socket to) throws IOException {
        InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream();
        byte[] piece = new byte[PIECE_BYTES];
        for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
            out.write(piece, 0, count);
        }
    }

    private static void close(Socket server) {
        try {
            server.close();
        } catch (IOException failed) {
            LOG.log(DEBUG, () -> "connection to the registry not closed reason=" + failed);
        }
    }
}
