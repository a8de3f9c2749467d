package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies how a client's stdin reaches containers and execs, including half-close and detaching.
@Timeout(120)
class InputTest extends SharedEngineFixture {
    @Test
    void closingStdinDoesNotEndTheOutput() throws Exception {
        byte[] input = new byte[10_000_000];

        assertThat(host.docker
                        .runWithStdin(input, "run", "-i", "--rm", "busybox", "wc", "-c")
                        .out())
                .isEqualTo("10000000\n");
        host.docker.run("run", "-d", "--name", "half", "busybox", "sleep", "100");
        for (int i = 0; i < 5; i++) {
            assertThat(host.docker
                            .runWithStdin("a line\n".getBytes(UTF_8), "exec", "-i", "half", "cat")
                            .out())
                    .isEqualTo("a line\n");
        }
        host.docker.run("rm", "-f", "half");
    }

    /// Attaches to a container's terminal, types a line, and returns the output up to `expected`. Then drops the
    /// connection, like a docker client that detaches.
    private static String typeAndDetach(String container, String line, String expected) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(host.socket()))) {
            send(
                    channel,
                    "POST /containers/%s/attach?stream=1&stdin=1&stdout=1 HTTP/1.1\r\n".formatted(container)
                            + "Host: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: 0\r\n\r\n");
            assertThat(readUntil(channel, "\r\n\r\n")).contains(" 101 ");
            send(channel, line + "\n");
            return readUntil(channel, expected);
        }
    }

    private static void send(SocketChannel channel, String text) throws IOException {
        channel.write(ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    private static String readUntil(SocketChannel channel, String expected) throws IOException {
        StringBuilder output = new StringBuilder();
        ByteBuffer piece = ByteBuffer.allocate(1024);
        while (output.indexOf(expected) < 0 && channel.read(piece.clear()) >= 0) {
            output.append(UTF_8.decode(piece.flip()));
        }
        return output.toString();
    }

    @Test
    void anExecContinuesWhenItsClientDetaches() throws Exception {
        host.docker.run("run", "-d", "--name", "keys", "busybox", "sleep", "99");
        String id = SdkCallsTest.json(SdkCallsTest.sendRequest("POST", "/containers/keys/exec", """
                        {"Cmd":["sh"],"Tty":true,"AttachStdin":true,"AttachStdout":true,"DetachKeys":"ctrl-x"}"""))
                .path("Id")
                .asString();
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(host.socket()))) {
            String body = "{\"Tty\":true}";
            send(
                    channel,
                    "POST /exec/%s/start HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n"
                                    .formatted(id)
                            + "Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
                                    .formatted(body.length(), body));
            assertThat(readUntil(channel, "\r\n\r\n")).contains(" 101 ");
            send(channel, "echo $((40 + 2)).\n");
            assertThat(readUntil(channel, "42.")).contains("42.");
            send(channel, "\u0018");

            // The text never appears, so the call reads until the stream ends.
            assertThat(readUntil(channel, "no such words")).doesNotContain("42.");
        }
        assertThat(SdkCallsTest.json(SdkCallsTest.sendRequest("GET", "/exec/%s/json".formatted(id), ""))
                        .path("Running")
                        .asBoolean())
                .isTrue();
        host.docker.run("rm", "-f", "keys");
    }

    @Test
    void aTerminalStaysUsableAfterItsClientDetaches() throws Exception {
        host.docker.run("create", "-it", "--name", "left", "busybox", "sh");
        host.docker.run("start", "left");

        assertThat(typeAndDetach("left", "a=40", "a=40")).contains("a=40");
        assertThat(typeAndDetach("left", "echo $((a + 2)).", "42.")).contains("42.");
        host.docker.run("rm", "-f", "left");
    }
}
