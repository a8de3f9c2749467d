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

/// Answers on the loopback like an engine, with a machine's certificates.
public final class RehearsalServer implements AutoCloseable {
    private final SSLServerSocket socket;
    private final ConnectionHandler handler;

    private RehearsalServer(SSLServerSocket socket, ConnectionHandler handler) {
        this.socket = socket;
        this.handler = handler;
    }

    /// Handles a connection until it ends.
    @FunctionalInterface
    public interface ConnectionHandler {
        void handle(InputStream in, OutputStream out) throws IOException;
    }

    /// A server that answers one request and ends.
    ///
    /// @param certificates a directory written by [MachineCa#issueServerCertificate]
    public static RehearsalServer start(Path certificates) throws IOException {
        return start(certificates, (in, out) -> {
            in.readNBytes(16);
            out.write("HTTP/1.0 200 OK\r\n\r\nOK".getBytes(StandardCharsets.US_ASCII));
        });
    }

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

    /// The address on which it listens.
    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), socket.getLocalPort());
    }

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
