package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.panal.consensus.link.ByteStream;
import io.panal.core.store.View;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.node.engine.cluster.PlacedTasks;
import io.panal.node.engine.formats.LogFrames;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Verifies that a manager validates a compromised worker's responses before relaying them. The manager's clients
/// send requests about the task `web.1`, whose node returns forged responses.
@Timeout(60)
@RequiresRoot
class HostileWorkerTest {
    private static final String CONTAINER = "a2".repeat(32);
    private static final String JSON = "Content-Type: application/json\r\n";
    private static final String UPGRADED =
            "HTTP/1.1 101 UPGRADED\r\nUpgrade: tcp\r\nContent-Type: %s\r\n\r\n".formatted(LogFrames.MULTIPLEXED);
    private static final String FRAME = "\1\0\0\0\0\0\0\3abc";

    private static EngineHost manager;
    private static volatile FakeWorker worker;

    /// A stream to a fake worker that returns a fixed response.
    ///
    /// @param received the bytes that the manager has sent to the worker, as ISO 8859-1 text
    private record FakeWorker(ByteBuffer response, StringBuffer received) implements ByteStream {
        @Override
        public Optional<byte[]> receive() {
            byte[] piece = new byte[Math.min(response.remaining(), 32 << 10)];
            response.get(piece);
            return Optional.of(piece).filter(bytes -> bytes.length > 0);
        }

        @Override
        public void send(byte[] message) {
            received.append(new String(message, ISO_8859_1));
        }

        @Override
        public void end() {}

        @Override
        public void abort(String reason) {}

        @Override
        public void close() {}
    }

    @BeforeAll
    static void open() throws Exception {

        manager = new EngineHost(new SwarmWithTasks(), (_, _, _) -> {}, _ -> worker);
    }

    private static final class SwarmWithTasks extends NoSwarm {
        @Override
        public Optional<View> localView() {
            return Optional.of(PlacedTasks.VIEW);
        }
    }

    @AfterAll
    static void close() throws IOException {
        manager.close();
    }

    private static String response(String status, String headers, String body) {
        return "HTTP/1.1 %s\r\n%sContent-Length: %d\r\n\r\n%s".formatted(status, headers, body.length(), body);
    }

    /// Sends a request about `web.1` to the manager, and returns the raw response that the client receives.
    ///
    /// @param request the method, the path after the container's name, and optional header lines
    /// @param response the raw response of the fake worker
    private static String requestViaManager(String request, String response) throws IOException {
        return exchange(
                request.replaceFirst(" (\\S+)", " /containers/web.1/$1 HTTP/1.1") + "\r\nConnection: close\r\n\r\n",
                response);
    }

    private static String exchange(String request, String response) throws IOException {
        worker = new FakeWorker(ByteBuffer.wrap(response.getBytes(ISO_8859_1)), new StringBuffer());
        try (var client = SocketChannel.open(UnixDomainSocketAddress.of(manager.socket()))) {
            client.write(ByteBuffer.wrap(request.getBytes(ISO_8859_1)));
            return new String(Channels.newInputStream(client).readAllBytes(), ISO_8859_1);
        }
    }

    static Stream<Arguments> forgeries() {
        String prefix = "{\"Id\":\"" + CONTAINER + "\"";
        return Stream.of(
                arguments("a redirect", "POST exec", response("307 Go", JSON + "Location: /marker\r\n", "{}")),
                arguments("a page", "GET logs", response("200 OK", "Content-Type: text/html\r\n", "marker")),
                arguments("a page without a type", "GET top", response("200 OK", "", "marker")),
                arguments("a page as an error", "GET top", response("404 No", "Content-Type: text/html\r\n", "marker")),
                arguments("null as an error", "GET top", response("404 No", JSON, "null")),
                arguments("a request for a login", "GET top", response("401 Who", JSON, "{\"message\":\"marker\"}")),
                arguments("an upgrade of a log", "GET logs\r\nUpgrade: tcp", UPGRADED + "marker"),
                arguments("a path as a command", "POST exec", response("201 New", JSON, "{\"Id\":\"../marker\"}")),
                arguments("another container", "GET json", response("200 OK", JSON, "{\"Id\":\"marker\"}")),
                arguments("a second id", "GET json", response("200 OK", JSON, prefix + ",\"ID\":\"marker\"}")),
                arguments(
                        "many values",
                        "GET json",
                        response("200 OK", JSON, prefix + ",\"marker\":[" + "{},".repeat(200_000) + "1]}")),
                arguments(
                        "a huge text",
                        "GET json",
                        response("200 OK", JSON, prefix + ",\"a\":\"" + "marker".repeat(1 << 20) + "\"}")),
                arguments("a huge head", "GET top", response("200 OK", JSON + "marker: 1\r\n".repeat(9000), "{}")),
                arguments("no HTTP", "GET top", "marker\r\n\r\n"),
                arguments("nothing", "GET top", ""));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("forgeries")
    void aResponseThatDoesNotFitItsRequestReachesNoClient(String name, String request, String forged)
            throws IOException {
        assertThat(requestViaManager(request, forged))
                .startsWith("HTTP/1.1 503 ")
                .contains("node nodeone")
                .doesNotContain("marker");
    }

    @Test
    void theManagerRewritesTheHeadersAndDropsDataAfterTheBody() throws IOException {
        String forged = response("200 marker", JSON + "Set-Cookie: marker\r\nApi-Version: marker\r\n", "{\"a\":1}");

        assertThat(requestViaManager("GET top", forged + response("200 OK", JSON, "marker")))
                .startsWith("HTTP/1.1 200 OK")
                .endsWith("{\"a\":1}\r\n0\r\n\r\n")
                .doesNotContain("marker");
    }

    @Test
    void aRefusalKeepsItsStatusAndLosesControlCharacters() throws IOException {
        assertThat(requestViaManager("GET top", response("409 Conflict", JSON, "{\"message\":\"not\\u001b running\"}")))
                .startsWith("HTTP/1.1 409 ")
                .contains("not? running");
    }

    @Test
    void aNodeCannotHijackAnExistingExecId() throws IOException {
        String created = response("201 Created", JSON, "{\"Id\":\"%s\"}".formatted("c".repeat(64)));

        assertThat(requestViaManager("POST exec", created))
                .startsWith("HTTP/1.1 201 ")
                .contains("c".repeat(64));
        assertThat(requestViaManager("POST exec", created)).startsWith("HTTP/1.1 503 ");
    }

    @Test
    void aNodeReadsNoFurtherRequestOfAClient() throws IOException {
        String next = "GET /_ping?secret HTTP/1.1\r\nConnection: close\r\n\r\n";

        assertThat(exchange("GET /containers/web.1/top HTTP/1.1\r\n\r\n" + next, response("200 OK", JSON, "{}")))
                .endsWith("OK");
        assertThat(worker.received()).contains("/top").doesNotContain("secret");
    }

    @Test
    void anErrorFollowsTheLastWholeFrameWhereverTheResponseBreaks() throws IOException {
        for (int length = 1; length < FRAME.length(); length++) {
            assertThat(requestViaManager("POST attach\r\nUpgrade: tcp", UPGRADED + FRAME + FRAME.substring(0, length)))
                    .contains("\r\n\r\n" + FRAME + "\3\0\0\0", "within a frame");
        }
    }

    @Test
    void aHugeFrameIsRefused() throws IOException {
        assertThat(requestViaManager("POST attach\r\nUpgrade: tcp", UPGRADED + "\1\0\0\0\177\0\0\0"))
                .contains("2130706432 bytes");
    }

    @Test
    void aTruncatedBodyIsRelayedWithoutAFinalChunk() throws IOException {
        String begun = "HTTP/1.1 200 OK\r\n" + JSON + "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n";

        assertThat(requestViaManager("GET stats", begun)).doesNotEndWith("0\r\n\r\n");
    }
}
