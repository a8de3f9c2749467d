package io.panal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that the HTTP server evicts unused and idle connections, so that a connection flood does not block
/// other clients.
@Timeout(30)
class ConnectionLimitsTest {
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);
    private static final int UNUSED_CONNECTIONS_MAX = 8;
    private static final int USED_CONNECTIONS_MAX = 4;
    private static final String HELLO = "GET /hello HTTP/1.1\r\nHost: x\r\n\r\n";

    @TempDir
    Path folder;

    private final CountDownLatch releaseHandlers = new CountDownLatch(1);
    private final List<Socket> opened = new ArrayList<>();
    private HttpServer server;
    private InetSocketAddress address;

    private void startServer(Duration firstByteTimeout) throws IOException {
        var router = new Router(Router::notFound)
                .on("GET", "/hello", call -> call.exchange().respond(200, "text/plain", "hello".getBytes(UTF_8)))
                .on("GET", "/wait", call -> {
                    try (var out = call.exchange().stream(200, "text/plain")) {
                        out.write("begun".getBytes(UTF_8));
                        out.flush();
                        releaseHandlers.await();
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                });
        var timeouts = new ClientLimits.Timeouts(firstByteTimeout, LONG_TIMEOUT, LONG_TIMEOUT, LONG_TIMEOUT);
        server = new HttpServer(
                router,
                new ClientLimits(
                        1024,
                        2048,
                        1000,
                        new ClientLimits.Connections(UNUSED_CONNECTIONS_MAX, USED_CONNECTIONS_MAX, true),
                        timeouts),
                Map.of());
        server.listenUnix(
                folder.resolve("api.sock"),
                Files.readAttributes(folder, PosixFileAttributes.class).group());
        address = server.listenTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @BeforeEach
    void start() throws IOException {
        startServer(LONG_TIMEOUT);
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : opened) {
            socket.close();
        }
        releaseHandlers.countDown();
        server.close();
    }

    /// Opens a TCP connection to the server from a chosen loopback address.
    ///
    /// @param host the last octet of the client's address, `127.0.0.HOST`
    private Socket connect(int host) throws IOException {
        var socket = new Socket();
        opened.add(socket);
        socket.bind(new InetSocketAddress("127.0.0." + host, 0));
        socket.connect(address);
        socket.setSoTimeout(10_000);
        return socket;
    }

    private static String sendRequest(Socket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return readStatusLine(socket.getInputStream());
    }

    private static String readStatusLine(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next; (next = in.read()) >= 0 && next != '\r'; ) {
            line.append((char) next);
        }
        // Skips the rest of the response.
        in.skipNBytes(in.available());
        return line.toString();
    }

    private static boolean isClosed(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException _) {
            return true;
        }
    }

    @Test
    void manyUnusedConnectionsDoNotBlockOtherClients() throws IOException {
        Socket first = connect(1);
        for (int i = 1; i < 3 * UNUSED_CONNECTIONS_MAX; i++) {
            connect(1);
        }
        Socket newcomer = connect(2);
        for (int i = 0; i < 3 * UNUSED_CONNECTIONS_MAX; i++) {
            connect(1);
        }

        assertThat(sendRequest(newcomer, HELLO)).isEqualTo("HTTP/1.1 200 OK");
        assertThat(isClosed(first)).isTrue();
        assertThat(sendRequest(connect(1), HELLO))
                .as("from the crowded address")
                .isEqualTo("HTTP/1.1 200 OK");
        assertThat(requestOverUnixSocket()).isEqualTo("HTTP/1.1 200 OK");
    }

    private String requestOverUnixSocket() throws IOException {
        try (var channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(folder.resolve("api.sock")));
            Channels.newOutputStream(channel).write(HELLO.getBytes(UTF_8));
            return readStatusLine(Channels.newInputStream(channel));
        }
    }

    @Test
    void anIdleConnectionIsClosedForANewOneAndABusyOneStays() throws IOException {
        Socket idle = connect(1);
        assertThat(sendRequest(idle, HELLO)).isEqualTo("HTTP/1.1 200 OK");
        List<Socket> busy = new ArrayList<>();
        for (int i = 0; i < USED_CONNECTIONS_MAX; i++) {
            busy.add(connect(1));
            assertThat(sendRequest(busy.getLast(), "GET /wait HTTP/1.1\r\nHost: x\r\n\r\n"))
                    .isEqualTo("HTTP/1.1 200 OK");
        }

        assertThat(isClosed(idle)).isTrue();
        assertThat(sendRequest(connect(2), HELLO)).isEqualTo("HTTP/1.1 503 Service Unavailable");
        assertThat(requestOverUnixSocket()).isEqualTo("HTTP/1.1 200 OK");

        busy.getFirst().close();
        assertThat(retryUntilServed()).isEqualTo("HTTP/1.1 200 OK");
    }

    /// Repeats a request until the status is not 503, and returns the status line. The server detects a
    /// disconnection only after a short delay.
    private String retryUntilServed() throws IOException {
        String response;
        do {
            response = sendRequest(connect(2), HELLO);
        } while (response.contains("503"));
        return response;
    }

    @Test
    void aConnectionWithoutARequestIsClosedAfterTheTimeLimit() throws IOException {
        server.close();
        startServer(SHORT_TIMEOUT);
        Socket silent = connect(1);

        assertThat(isClosed(silent)).isTrue();
    }
}
