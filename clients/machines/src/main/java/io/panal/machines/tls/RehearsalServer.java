package io.panal.machines.tls;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLServerSocketFactory;

/// A stub engine that serves a single TLS connection on the loopback interface, with a machine's certificates.
/// Used by rehearsals, the training runs that fill the JVM's class cache.
public final class RehearsalServer implements AutoCloseable {
    /// The TLS listener of the stub Docker engine, on a loopback port.
    private final SSLServerSocket socket;
    /// The callback that serves the only accepted connection.
    private final ConnectionHandler handler;

    private RehearsalServer(SSLServerSocket socket, ConnectionHandler handler) {
        this.socket = socket;
        this.handler = handler;
    }

    /// A callback that serves the connection that the stub engine has accepted.
    @FunctionalInterface
    public interface ConnectionHandler {
        /// Reads requests and writes responses on a connection. The connection is closed when this method
        /// returns.
        void handle(InputStream in, OutputStream out) throws IOException;
    }

    /// Starts a server that responds to a single request with `200 OK`.
    ///
    /// @param certificates a directory written by [MachineCa#issueServerCertificate]
    public static RehearsalServer start(Path certificates) throws IOException {
        return start(certificates, (in, out) -> {
            in.readNBytes(16);
            out.write("HTTP/1.0 200 OK\r\n\r\nOK".getBytes(StandardCharsets.US_ASCII));
        });
    }

    /// Starts a server on a free loopback port, and passes the first connection to the handler in a background
    /// thread.
    ///
    /// @param certificates a directory written by [MachineCa#issueServerCertificate]
    public static RehearsalServer start(Path certificates, ConnectionHandler handler) throws IOException {
        SSLServerSocketFactory factory = MachineCa.tlsContext(certificates, "server.pem", "server-key.pem")
                .getServerSocketFactory();
        var socket = (SSLServerSocket) factory.createServerSocket(0, 1, InetAddress.getLoopbackAddress());
        socket.setNeedClientAuth(true);
        var server = new RehearsalServer(socket, handler);
        Thread.ofPlatform().daemon().start(server::serveOneConnection);
        return server;
    }

    /// Returns the loopback address and port on which the server listens.
    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), socket.getLocalPort());
    }

    /// Accepts a single TLS client, and passes the connection's streams to the handler.
    private void serveOneConnection() {
        try (var client = socket.accept()) {
            handler.handle(client.getInputStream(), client.getOutputStream());
        } catch (IOException refused) {
            // The client reports the error.
            return;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
