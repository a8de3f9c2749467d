package io.panal.web.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.http.ClientLimits;
import io.panal.http.HttpServer;
import io.panal.http.WebSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the web terminal with a real shell, a real pseudo-terminal and a real WebSocket.
class TerminalTest {
    private final CountDownLatch shellExited = new CountDownLatch(1);
    private Terminal terminal;
    private HttpServer server;
    private URI address;

    @BeforeEach
    void start() throws IOException {
        terminal = Terminal.start(
                LocalProgram.start(List.of("/bin/sh"), new Terminal.Size(80, 24)), shellExited::countDown);
        server = new HttpServer(
                exchange -> terminal.serve(WebSocket.accept(exchange)), ClientLimits.standard(), Map.of());
        int port = server.listenTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .getPort();
        address = URI.create("ws://127.0.0.1:%d/".formatted(port));
    }

    @AfterEach
    void stop() throws IOException {
        terminal.close();
        server.close();
    }

    /// A WebSocket listener that simulates a browser, and records all received data.
    private static final class Browser implements java.net.http.WebSocket.Listener {
        private final StringBuilder seen = new StringBuilder();
        private final CompletableFuture<Integer> closeStatus = new CompletableFuture<>();
        private long bytes;

        @Override
        public synchronized CompletionStage<?> onBinary(java.net.http.WebSocket socket, ByteBuffer data, boolean last) {
            bytes += data.remaining();
            seen.append(StandardCharsets.ISO_8859_1.decode(data));
            notifyAll();
            socket.request(1);
            return null;
        }

        @Override
        public synchronized CompletionStage<?> onText(java.net.http.WebSocket socket, CharSequence data, boolean last) {
            seen.append(data);
            notifyAll();
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onClose(java.net.http.WebSocket socket, int status, String reason) {
            closeStatus.complete(status);
            return null;
        }

        synchronized String awaitText(String text) throws InterruptedException {
            long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
            while (seen.indexOf(text) < 0 && System.nanoTime() < deadline) {
                wait(100);
            }
            assertThat(seen.toString()).contains(text);
            return seen.toString();
        }

        synchronized long bytes() {
            return bytes;
        }
    }

    private java.net.http.WebSocket open(Browser browser) {
        return HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(address, browser)
                .join();
    }

    private static void type(java.net.http.WebSocket socket, String text) {
        socket.sendBinary(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), true)
                .join();
    }

    @Test
    void typedInputRunsAndASecondBrowserSeesTheOutput() throws Exception {
        var first = new Browser();
        java.net.http.WebSocket socket = open(first);
        type(socket, "echo $((40 + 2)) of $(stty size)\n");
        first.awaitText("42 of 24 80");

        var second = new Browser();
        open(second);

        second.awaitText("42 of 24 80");
    }

    @Test
    void aShellEndsWhenNoBrowserReturnsInTime() throws Exception {
        terminal.closeUnlessAttendedWithin(Duration.ofMillis(1));

        assertThat(shellExited.await(20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aShellWithABrowserEndsOnlyAtItsRequest() throws Exception {
        var browser = new Browser();
        java.net.http.WebSocket socket = open(browser);
        type(socket, "echo $((40 + 2))x\n");
        browser.awaitText("42x");

        terminal.closeUnlessAttendedWithin(Duration.ZERO);
        type(socket, "sleep 0.2; echo $((40 + 3))x; sleep 900\n");
        browser.awaitText("43x");
        socket.sendText("{\"close\":true}", true).join();

        assertThat(shellExited.await(20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aResizeReachesTheShell() throws Exception {
        var browser = new Browser();
        java.net.http.WebSocket socket = open(browser);

        socket.sendText("{\"columns\":132,\"rows\":43}", true).join();
        type(socket, "echo size $(stty size)\n");

        browser.awaitText("size 43 132");
    }

    @Test
    void aStalledBrowserIsLimitedByFlowControlAndDoesNotBlockTheShell() throws Exception {
        var idle = new Browser();
        java.net.http.WebSocket _ = open(idle);
        var quick = new Browser();
        java.net.http.WebSocket socket = open(quick);

        type(
                socket,
                "head -c 3000000 /dev/zero | tr '\\0' y; touch /tmp/panal-terminal-$$; rm /tmp/panal-terminal-$$; exit 7\n");

        assertThat(shellExited.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(idle.bytes()).isLessThanOrEqualTo(1 << 18);
    }

    @Test
    void fiftyMegabytesOfInputArrive() throws Exception {
        var browser = new Browser();
        java.net.http.WebSocket socket = open(browser);
        type(socket, "stty raw -echo; echo $((40 + 2)).; head -c 50000000 | sha256sum\n");
        browser.awaitText("42.");
        var digest = MessageDigest.getInstance("SHA-256");
        var random = new Random(1);

        for (int i = 0; i < 500; i++) {
            byte[] piece = new byte[100_000];
            random.nextBytes(piece);
            digest.update(piece);
            socket.sendBinary(ByteBuffer.wrap(piece), true).join();
        }

        browser.awaitText(HexFormat.of().formatHex(digest.digest()));
    }

    @Test
    void aBrowserThatFallsBehindIsNotifiedAndGetsTheFinalOutput() throws Exception {
        var browser = new Browser();
        java.net.http.WebSocket socket = open(browser);
        type(socket, "stty raw; seq 10000000 15555555; exit 7\n");
        assertThat(shellExited.await(60, TimeUnit.SECONDS)).isTrue();

        socket.sendText("{\"seen\":%d}".formatted(1L << 30), true).join();

        String seen = browser.awaitText("{\"ended\":7}");
        String reset = "{\"reset\":true}";
        assertThat(seen).contains(reset);
        List<String> lines = seen.substring(seen.lastIndexOf(reset) + reset.length(), seen.indexOf("{\"ended"))
                .lines()
                .filter(line -> line.matches("[0-9]+"))
                .toList();
        assertThat(lines)
                .hasSizeGreaterThan(50_000)
                .isEqualTo(IntStream.rangeClosed(15_555_556 - lines.size(), 15_555_555)
                        .mapToObj(String::valueOf)
                        .toList());
    }

    @Test
    void theExitStatusAndACloseFrameAreSentWhenTheShellExits() throws Exception {
        var browser = new Browser();
        java.net.http.WebSocket socket = open(browser);

        type(socket, "exit 7\n");

        browser.awaitText("{\"ended\":7}");
        assertThat(browser.closeStatus.get(20, TimeUnit.SECONDS)).isEqualTo(java.net.http.WebSocket.NORMAL_CLOSURE);
    }
}
