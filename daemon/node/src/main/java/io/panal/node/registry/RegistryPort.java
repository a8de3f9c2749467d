package io.panal.node.registry;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.codec.Codec;
import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/// Listens on a port of this host, and forwards each connection to the node that stores the swarm's registry.
final class RegistryPort implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RegistryPort.class.getName());
    /// The estimated memory of one forwarded registry connection, used to limit the number of clients. Covers the
    /// relay, and TLS to the registry's node.
    private static final int CLIENT_BYTES = 2 * Acceptor.RELAY_BYTES;

    /// Limits the request bytes that are discarded when responding with 503.
    private static final int HEADER_BYTES_MAX = 64 << 10;
    /// The read timeout for a client's request while the registry is unreachable.
    private static final int TIMEOUT_MILLIS = 5000;

    /// Accepts the TCP connections of local registry clients.
    private final Acceptor acceptor;

    /// Opens connections to the swarm's registry, on this node or on another node.
    interface Connector {
        /// Opens a new connection to the registry.
        ///
        /// @throws IOException with a message for the user, if the registry is unreachable
        Socket open() throws IOException, InterruptedException;
    }

    private RegistryPort(Acceptor acceptor) {
        this.acceptor = acceptor;
    }

    /// Binds the address and starts forwarding connections.
    ///
    /// @throws IOException if the port is in use
    static RegistryPort open(InetSocketAddress address, Connector connector) throws IOException {
        return new RegistryPort(Acceptor.start(
                Acceptor.bind(address),
                Budget.ofMemory("registry clients", 2, CLIENT_BYTES),
                (client, share) -> forward(client.socket(), connector, share)));
    }

    int port() {
        return acceptor.port();
    }

    /// Relays a client's connection to the swarm's registry, or responds with 503 if the registry is unreachable.
    private static void forward(Socket client, Connector connector, Budget.Share share)
            throws IOException, InterruptedException {
        Socket server;
        try {
            server = connector.open();
        } catch (IOException unreachable) {
            respondUnavailable(client, "the swarm's registry: " + unreachable.getMessage());
            return;
        }
        Acceptor.relay(client, server, share);
    }

    /// Responds to a client's first request with status 503 and an error in the registry's JSON format.
    private static void respondUnavailable(Socket client, String reason) throws IOException {
        LOG.log(WARNING, () -> "cannot reach the registry reason=" + reason);
        client.setSoTimeout(TIMEOUT_MILLIS);
        skipRequestHeaders(client.getInputStream());
        byte[] body = Codec.JSON.write(
                Map.of("errors", List.of(Map.of("code", "UNAVAILABLE", "message", reason, "detail", ""))));
        String head = """
                HTTP/1.1 503 Service Unavailable\r
                Content-Type: application/json\r
                Content-Length: %d\r
                Connection: close\r
                \r
                """.formatted(body.length);
        client.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        client.getOutputStream().write(body);
        client.shutdownOutput();
        // If the socket were closed with unread bytes, the client would not receive the response.
        client.getInputStream().skipNBytes(HEADER_BYTES_MAX);
    }

    private static void skipRequestHeaders(InputStream in) throws IOException {
        int ends = 0;
        for (int count = 0; count < HEADER_BYTES_MAX && ends < 2; count++) {
            int next = in.read();
            if (next < 0) {
                return;
            }
            ends = next == '\n' ? ends + 1 : next == '\r' ? ends : 0;
        }
    }

    @Override
    public void close() throws IOException {
        acceptor.close();
    }
}
