package io.panal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Checks that a client of a WebSocket leaves no memory behind.
@Timeout(60)
class WebSocketMemoryTest {
    private static final String HANDSHAKE =
            "GET / HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: a\r\n\r\n";

    @Test
    void anUnfinishedFrameKeepsNoDirectMemory() throws IOException {
        var metric = ((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT).metric();
        long bytesBefore = metric.usedDirectMemory();
        byte[] unfinished = ByteBuffer.allocate(900_000)
                .putShort((short) 0x82ff)
                .putLong(1_000_000)
                .array();

        try (var server = new HttpServer(
                exchange -> {
                    var _ = WebSocket.accept(exchange).receive();
                },
                ClientLimits.standard(),
                Map.of())) {
            var address = server.listenTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            for (int count = 0; count < 100; count++) {
                try (var client = new Socket(address.getAddress(), address.getPort())) {
                    client.getOutputStream().write(HANDSHAKE.getBytes(US_ASCII));
                    assertThat(client.getInputStream().readNBytes(12))
                            .asString(US_ASCII)
                            .endsWith("101");
                    client.getOutputStream().write(unfinished);
                    client.shutdownOutput();
                    client.getInputStream().readAllBytes();
                }
            }
        }

        assertThat(metric.usedDirectMemory() - bytesBefore).isLessThan(80_000_000);
    }
}
