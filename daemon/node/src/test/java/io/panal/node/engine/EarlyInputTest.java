package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies that stdin data is not lost when a client sends the data before receiving the response to an attach or
/// exec request. The request and the data arrive in the same packet.
@Timeout(120)
@RequiresRoot
class EarlyInputTest {
    private static final Pattern EXEC_ID = Pattern.compile("\"Id\":\"([0-9a-f]{64})\"");
    private static final int ROUNDS = 50;
    private static EngineHost host;

    @BeforeAll
    static void open() throws Exception {
        host = new EngineHost(new NoSwarm(), (_, _, _) -> {});
        assertThat(sendAndReadUntil(
                        formatPost(
                                "/containers/create?name=cat",
                                "{\"Image\":\"busybox\",\"Cmd\":[\"cat\"],\"OpenStdin\":true,\"StdinOnce\":false}",
                                ""),
                        "}"))
                .contains("201 Created");
        host.docker.run("start", "cat");
    }

    @AfterAll
    static void close() throws IOException {
        host.close();
    }

    private static String formatPost(String path, String body, String upgrade) {
        return "POST %s HTTP/1.1\r\nHost: docker\r\n%sContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(path, upgrade, body.length(), body);
    }

    /// Sends all data to the engine's socket in a single write, and returns the response, read until `expected`
    /// appears or the connection ends.
    private static String sendAndReadUntil(String request, String expected) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(host.socket()))) {
            channel.write(ByteBuffer.wrap(request.getBytes(UTF_8)));
            StringBuilder response = new StringBuilder();
            ByteBuffer piece = ByteBuffer.allocate(1024);
            while (response.indexOf(expected) < 0 && channel.read(piece.clear()) >= 0) {
                response.append(UTF_8.decode(piece.flip()));
            }
            return response.toString();
        }
    }

    @Test
    void earlyInputReachesAnAttachedContainer() throws Exception {
        String upgrade = "Connection: Upgrade\r\nUpgrade: tcp\r\n";
        String path = "/containers/cat/attach?stream=1&stdin=1&stdout=1";
        for (int i = 0; i < ROUNDS; i++) {
            String line = "line " + i + ".";

            assertThat(sendAndReadUntil(formatPost(path, "", i % 2 == 0 ? upgrade : "") + line + "\n", line))
                    .contains(line);
        }
    }

    @Test
    void earlyInputReachesAnExec() throws Exception {
        String upgrade = "Connection: Upgrade\r\nUpgrade: tcp\r\n";
        for (int i = 0; i < ROUNDS; i++) {
            String createResponse = sendAndReadUntil(
                    formatPost(
                            "/containers/cat/exec",
                            "{\"AttachStdin\":true,\"AttachStdout\":true,\"Cmd\":[\"head\",\"-n\",\"1\"]}",
                            ""),
                    "}");
            Matcher id = EXEC_ID.matcher(createResponse);
            assertThat(id.find()).as(createResponse).isTrue();
            String line = "line " + i + ".";

            assertThat(sendAndReadUntil(
                            formatPost("/exec/%s/start".formatted(id.group(1)), "{}", i % 2 == 0 ? upgrade : "") + line
                                    + "\n",
                            line))
                    .contains(line);
        }
    }
}
