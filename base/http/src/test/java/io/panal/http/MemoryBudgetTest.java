package io.panal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.panal.kernel.crypto.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Verifies that an untrusted client cannot exhaust the HTTP server's heap with many connections that each stay
/// within the per-connection limits. The server runs in a process with less memory than any daemon.
@Timeout(60)
class MemoryBudgetTest {
    private static final int CONNECTIONS = 200;
    private static final String HEAD = "POST /read HTTP/1.1\r\nHost: x\r\n";

    private static Process server;
    private static InetSocketAddress address;
    private static int tlsPort;
    private static int enginePort;

    /// The main class of the server process under attack. Prints the listening ports, and serves until stdin is
    /// closed.
    static final class Server {
        static void main() throws Exception {
            Handler handler = exchange -> exchange.respond(
                    200, "", exchange.path().equals("/read") ? exchange.bodyBytes() : new byte[32 << 10]);
            var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            TlsTest.CertificateWithKeys serverKey = TlsTest.issueCertificate("server", Optional.empty());
            try (var http = new HttpServer(handler, ClientLimits.standard(), Map.of());
                    var engine = new HttpServer(handler, ClientLimits.ofRoot(), Map.of())) {
                IO.println(http.listenTcp(any).getPort());
                for (HttpServer tlsServer : List.of(http, engine)) {
                    IO.println(tlsServer
                            .listenTls(any, serverKey.keys().getPrivate(), serverKey.certificate())
                            .getPort());
                }
                int _ = System.in.read();
            }
        }
    }

    @BeforeAll
    static void start() throws IOException {
        server = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx48m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Server.class.getName())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        int port = Integer.parseInt(server.inputReader().readLine());
        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        tlsPort = Integer.parseInt(server.inputReader().readLine());
        enginePort = Integer.parseInt(server.inputReader().readLine());
    }

    @AfterAll
    static void stop() {
        server.destroyForcibly();
    }

    static Stream<Named<String>> attacks() {
        return Stream.of(
                named("tiny headers", HEAD + "a:b\r\n".repeat(12_000)),
                named("tiny trailers", HEAD + "Transfer-Encoding: chunked\r\n\r\n0\r\n" + "a:b\r\n".repeat(12_000)),
                named("a long line", "GET /" + "a".repeat(500_000)),
                named(
                        "many parameters",
                        HEAD.replace("read", "read?" + "a=b&".repeat(12_000)) + "Content-Length: 1\r\n\r\n"),
                named("unfinished bodies", HEAD + "Content-Length: 500001\r\n\r\n" + "a".repeat(500_000)));
    }

    @ParameterizedTest
    @MethodSource("attacks")
    void theAttackerLosesConnectionsAndOthersAreServed(String attack) throws IOException {
        List<Socket> hostile = new ArrayList<>();
        try (var waiting = new Socket(address.getAddress(), address.getPort(), InetAddress.ofLiteral("127.0.0.2"), 0)) {
            waiting.getOutputStream().write(HEAD.getBytes(US_ASCII));
            for (int i = 0; i < CONNECTIONS; i++) {
                hostile.add(new Socket(address.getAddress(), address.getPort()));
                boolean _ = trySend(hostile.getLast(), attack);
            }
            awaitMostClosed(hostile);

            waiting.getOutputStream().write("Connection: close\r\n\r\n".getBytes(US_ASCII));
            assertThat(waiting.getInputStream()).asString(US_ASCII).startsWith("HTTP/1.1 200 OK");
        } finally {
            for (Socket socket : hostile) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("attacks")
    void simultaneousAttacksDoNotCrashTheProcess(String attack) throws Exception {
        attackAtOnce(SocketFactory.getDefault(), address.getPort(), attack);
    }

    @Test
    @Timeout(180)
    void simultaneousTinyHeadersOverTlsDoNotCrashTheProcess() throws Exception {
        var tls = TlsContexts.of(Optional.empty(), TlsContexts.trustingAnyone()).getSocketFactory();
        attackAtOnce(tls, tlsPort, HEAD + "a:b\r\n".repeat(12_000));
        attackAtOnce(tls, enginePort, HEAD + "a:b\r\n".repeat(100_000));
    }

    /// Sends the attack on many connections, and asserts that another client is served afterwards. The server is
    /// suspended with SIGSTOP while the data arrives, so that all connections become readable at the same time.
    private static void attackAtOnce(SocketFactory sockets, int port, String attack) throws Exception {
        List<Socket> hostile = new ArrayList<>();
        try {
            for (int i = 0; i < CONNECTIONS; i++) {
                hostile.add(sockets.createSocket(address.getAddress(), port));
                hostile.getLast().setTcpNoDelay(true);
                boolean _ = trySend(hostile.getLast(), attack.substring(0, 1));
            }
            int buffered = Math.min(attack.length(), 60_000);
            String rest = attack.substring(buffered);
            signal("STOP");
            hostile.forEach(socket -> trySend(socket, attack.substring(1, buffered)));
            try (var senders = Executors.newVirtualThreadPerTaskExecutor()) {
                hostile.forEach(socket -> senders.execute(() -> trySend(socket, rest)));
                signal("CONT");
            }
            awaitMostClosed(hostile);

            try (Socket next =
                    sockets.createSocket(address.getAddress(), port, InetAddress.ofLiteral("127.0.0.2"), 0)) {
                next.getOutputStream().write((HEAD + "Connection: close\r\n\r\n").getBytes(US_ASCII));
                assertThat(next.getInputStream()).asString(US_ASCII).startsWith("HTTP/1.1 200 OK");
            }
        } finally {
            for (Socket socket : hostile) {
                socket.close();
            }
        }
    }

    private static void signal(String name) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -%s %d".formatted(name, server.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    private static boolean trySend(Socket socket, String text) {
        try {
            socket.getOutputStream().write(text.getBytes(US_ASCII));
            return true;
        } catch (IOException displaced) {
            return false;
        }
    }

    /// Waits until the server has closed three quarters of the hostile connections, or has crashed.
    private static void awaitMostClosed(List<Socket> hostile) {
        List<Socket> open = new ArrayList<>(hostile);
        while (open.size() > CONNECTIONS / 4) {
            open.removeIf(MemoryBudgetTest::isClosed);
        }
    }

    private static boolean isClosed(Socket socket) {
        try {
            socket.setSoTimeout(1);
            return socket.getInputStream().read() < 0;
        } catch (IOException failed) {
            return !(failed instanceof SocketTimeoutException);
        }
    }

    @Test
    void aClientThatNeverReadsItsResponsesIsDisconnected() throws IOException {
        try (var hostile = new Socket(address.getAddress(), address.getPort())) {
            while (trySend(hostile, "GET /large HTTP/1.1\r\nHost: x\r\n\r\n".repeat(100))) {
                assertThat(server.isAlive()).isTrue();
            }
        }
        try (var next = new Socket(address.getAddress(), address.getPort())) {
            next.getOutputStream().write("GET /large HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
            assertThat(next.getInputStream().readAllBytes()).hasSizeGreaterThan(32 << 10);
        }
    }
}
