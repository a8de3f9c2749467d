package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies attaching to a container over a WebSocket, as a program in a browser does.
@Timeout(120)
class SocketAttachTest extends SharedEngineFixture {
    /// Reads until `expected` appears or the connection ends, and returns the data with a character for each byte.
    private static String readUntil(SocketChannel channel, String expected) throws IOException {
        var received = new StringBuilder();
        ByteBuffer piece = ByteBuffer.allocate(4096);
        while (!received.toString().contains(expected) && channel.read(piece.clear()) >= 0) {
            received.append(new String(piece.array(), 0, piece.position(), ISO_8859_1));
        }
        return received.toString();
    }

    private static void write(SocketChannel channel, String text) throws IOException {
        channel.write(ByteBuffer.wrap(text.getBytes(ISO_8859_1)));
    }

    @Test
    void inputAndOutputPassThroughTheWebSocketUntilTheContainersEnd() throws Exception {
        host.docker.run("run", "-di", "--name", "echo", "busybox", "sh", "-c", "read a; echo got $a; read b");

        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(host.socket()))) {
            write(channel, """
                    GET /v1.47/containers/echo/attach/ws?stream=1&stdin=1&stdout=1 HTTP/1.1\r
                    Host: docker\r
                    Connection: Upgrade\r
                    Upgrade: websocket\r
                    Sec-WebSocket-Version: 13\r
                    Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
                    \r
                    """);
            assertThat(readUntil(channel, "\r\n\r\n"))
                    .startsWith("HTTP/1.1 101 ")
                    .contains("s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
            // A final binary frame of three bytes, with a mask of zeros.
            write(channel, "\u0082\u0083\0\0\0\0hi\n");
            assertThat(readUntil(channel, "got hi\n")).isEqualTo("\u0082\u0007got hi\n");
            host.docker.run("kill", "echo");
            assertThat(readUntil(channel, "\u0003\u00e8")).isEqualTo("\u0088\u0002\u0003\u00e8");
        }
        host.docker.run("rm", "-f", "echo");
    }
}
