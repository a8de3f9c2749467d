package io.panal.web.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the playground's authenticated port forwarding to applications in students' machines.
@Timeout(60)
class MachinePortForwarderTest {
    /// The ports that the forwarder may use. The ports are below the kernel's ephemeral range, and are bound on an
    /// otherwise unused address.
    private static final PortRange RANGE = new PortRange(18881, 18884);

    private static final InetAddress HOST = InetAddress.ofLiteral("127.0.35.1");

    private final MachinePortForwarder forwarder = new MachinePortForwarder(HOST, Optional.of(RANGE));
    private ServerSocket application;

    @BeforeEach
    void listen() throws IOException {
        application = new ServerSocket(0, 1, HOST);
        application.setSoTimeout(30_000);
    }

    @AfterEach
    void close() throws IOException {
        forwarder.close();
        application.close();
    }

    private URI open(String student, int port) throws IOException {
        var target = new MachinePortForwarder.Target("key-of-" + student, new InetSocketAddress(HOST, port));
        return URI.create(forwarder.open(HOST.getHostAddress(), target, student));
    }

    private static Socket send(URI link, String text) throws IOException {
        var socket = new Socket(HOST, link.getPort());
        socket.setSoTimeout(30_000);
        write(socket, text);
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.replace("\n", "\r\n").getBytes(UTF_8));
    }

    private static MessageHead get(URI link, String path, String cookie) throws IOException {
        try (Socket browser = send(link, "GET %s HTTP/1.1\nCookie: %s\n\n".formatted(path, cookie))) {
            return MessageHead.read(browser.getInputStream());
        }
    }

    private static String cookie(URI link) throws IOException {
        return get(link, link.getPath(), "")
                .headerValues("Set-Cookie")
                .getFirst()
                .replaceFirst(";.*", "");
    }

    private static String readRemaining(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void thousandsOfTinyHeadersAreNotKept() {
        var head = new ByteArrayInputStream(("a\n".repeat(10_000) + "\n").getBytes(StandardCharsets.US_ASCII));

        assertThatThrownBy(() -> MessageHead.read(head)).hasMessageContaining("256 lines");
    }

    @Test
    void aPortAcceptsOnlyItsOwnAccessToken() throws IOException {
        URI link = open("ana", 1);
        URI other = open("luis", 1);

        assertThat(link.toString()).doesNotContain("key-of");
        assertThat(get(link, "/", "").targetOrStatus()).isEqualTo("403");
        assertThat(get(link, other.getPath(), cookie(other)).targetOrStatus()).isEqualTo("403");
        assertThat(get(link, "/", cookie(link)).targetOrStatus())
                .as("admitted, but nothing listens")
                .isEqualTo("502");
    }

    @Test
    void anApplicationCanNeitherReadNorSetAccessCookiesEvenWithKeepAlive() throws IOException {
        URI link = open("ana", application.getLocalPort());
        String cookies = "Cookie: %s; own=1; %s\n".formatted(cookie(open("luis", 1)), cookie(link));

        try (Socket browser = send(link, "POST /form HTTP/1.1\n" + cookies + "Content-Length: 3\n\na=b");
                Socket served = application.accept()) {
            MessageHead request = MessageHead.read(served.getInputStream());
            write(served, """
                    HTTP/1.1 100 Continue

                    HTTP/1.1 200 OK
                    Connection: keep-alive
                    Set-Cookie: panal-pass-1=x
                    Set-Cookie: own=2

                    hello""");
            assertThat(MessageHead.read(browser.getInputStream()).targetOrStatus())
                    .isEqualTo("100");
            MessageHead response = MessageHead.read(browser.getInputStream());
            write(browser, "GET /second HTTP/1.1\n" + cookies + "\n");
            browser.shutdownOutput();

            assertThat(request.headerValues("Cookie")).containsExactly("own=1");
            assertThat(readRemaining(served)).isEqualTo("a=b");
            assertThat(response.headerValues("Set-Cookie")).containsExactly("own=2");
            assertThat(response.headerValues("Connection")).containsExactly("close");
            served.shutdownOutput();
            assertThat(readRemaining(browser)).isEqualTo("hello");
        }
    }

    @Test
    void aWebSocketRequiresTheAccessCookieAndTheSameOrigin() throws IOException {
        URI link = open("ana", application.getLocalPort());
        String upgrade = "GET /live HTTP/1.1\nHost: class:1\nUpgrade: websocket\nOrigin: http://%s\nCookie: %s\n\n";
        for (String refused : List.of(upgrade.formatted("class:1", ""), upgrade.formatted("class:2", cookie(link)))) {
            try (Socket browser = send(link, refused)) {
                assertThat(readRemaining(browser)).startsWith("HTTP/1.1 403");
            }
        }

        try (Socket browser = send(link, upgrade.formatted("class:1", cookie(link)));
                Socket served = application.accept()) {
            assertThat(MessageHead.read(served.getInputStream()).headerValues("Cookie"))
                    .isEmpty();
            write(served, "HTTP/1.1 101 Switching Protocols\nConnection: Upgrade\n\ndown");
            assertThat(MessageHead.read(browser.getInputStream()).headerValues("Connection"))
                    .containsExactly("Upgrade");
            write(browser, "up");
            browser.shutdownOutput();
            assertThat(readRemaining(served)).isEqualTo("up");
            served.shutdownOutput();
            assertThat(readRemaining(browser)).isEqualTo("down");
        }
    }

    @Test
    void aStudentWhoOpensManyPortsLosesOnlyTheirOwn() throws IOException {
        try (var otherProgram = new ServerSocket(RANGE.first(), 1, HOST)) {
            URI before = open("ana", 1);
            for (int port = 1; port <= 20; port++) {
                assertThat(open("greedy", port).getPort()).isBetween(otherProgram.getLocalPort() + 1, RANGE.last());
            }
            URI after = open("luis", 1);

            assertThat(get(before, before.getPath(), "").targetOrStatus()).isEqualTo("303");
            assertThat(get(after, after.getPath(), "").targetOrStatus()).isEqualTo("303");
        }
    }

    @Test
    void thePortsOfAnEndedSessionClose() throws IOException {
        URI link = open("ana", 1);

        forwarder.closePortsOf("key-of-ana");

        assertThatThrownBy(() -> cookie(link)).isInstanceOf(ConnectException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "8881", "0-5", "9-8", "1-65536", "a-b"})
    void invalidPortRangesAreRejected(String text) {
        assertThat(PortRange.parse(text)).isEmpty();
    }
}
