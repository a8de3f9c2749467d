package io.panal.proxy.haproxy;

import static java.lang.System.Logger.Level.WARNING;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.kernel.system.LastingThreads;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Serves requests from HAProxy's script `routes.lua` on a Unix socket in HAProxy's chroot directory. Each request
/// and each response is a single line, and a single thread handles all requests.
final class LineServer {
    private static final System.Logger LOG = System.getLogger(LineServer.class.getName());
    private static final int BACKLOG = 128;
    private static final int REQUEST_BYTES_MAX = 1024;

    /// The Unix socket to which HAProxy's Lua script connects.
    private final Path socket;
    /// Maps a request line from HAProxy to the response line.
    private final UnaryOperator<String> responder;
    /// Accepts and serves connections; empty while the server is stopped.
    private Optional<Thread> thread = Optional.empty();

    LineServer(Path socket, UnaryOperator<String> responder) {
        this.socket = socket;
        this.responder = responder;
    }

    /// Starts or stops the server, and restarts a needed server whose thread or socket file is gone. Idempotent.
    void setListening(boolean isNeeded) throws IOException {
        if (!isNeeded) {
            stop();
        } else if (thread.filter(Thread::isAlive).isEmpty() || !Files.exists(socket)) {
            stop();
            Files.deleteIfExists(socket);
            var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                server.bind(UnixDomainSocketAddress.of(socket), BACKLOG);
                Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-rw-rw-"));
            } catch (IOException failed) {
                server.close();
                throw failed;
            }
            thread = Optional.of(
                    LastingThreads.platform(socket.getFileName().toString()).start(() -> run(server)));
        }
    }

    void stop() {
        thread.ifPresent(Thread::interrupt);
        thread = Optional.empty();
    }

    /// Serves HAProxy's connections sequentially, until interrupted or the socket fails.
    private void run(ServerSocketChannel server) {
        try (server) {
            while (true) {
                respond(server.accept());
            }
        } catch (IOException failed) {
            if (!Thread.currentThread().isInterrupted()) {
                LOG.log(
                        WARNING,
                        () -> "cannot respond to HAProxy, trying again socket=%s reason=%s"
                                .formatted(socket, failed.getMessage()));
            }
        }
    }

    /// Reads a request line, writes the response line, and closes the connection.
    private void respond(SocketChannel haproxy) {
        try (haproxy) {
            var request = ByteBuffer.allocate(REQUEST_BYTES_MAX);
            while (haproxy.read(request) > 0) {
                String line = new String(request.array(), 0, request.position(), ISO_8859_1);
                if (line.endsWith("\n")) {
                    haproxy.write(UTF_8.encode(responder.apply(line.strip()) + "\n"));
                    return;
                }
            }
        } catch (IOException _) {
            // The client has left.
        }
    }
}
