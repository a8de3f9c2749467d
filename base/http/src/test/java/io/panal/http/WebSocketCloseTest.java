package io.panal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests that a close frame is the last frame that the server sends. Chromium reports a second one as an error.
@Timeout(60)
class WebSocketCloseTest {
    private static final String HANDSHAKE =
            "GET / HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: a\r\n\r\n";

    // Frames in hexadecimal. The close frames have the status 1000, and the client's frames have a mask of zeros.
    private static final String SERVER_CLOSE = "880203e8";
    private static final String CLIENT_CLOSE = "88820000000003e8";
    private static final String CLIENT_PING = "898000000000";

    @Test
    void theServerRespondsToNoFrameAfterItsOwnCloseFrame() throws IOException {
        String sent = exchangeFrames(CLIENT_PING + CLIENT_CLOSE, socket -> {
            socket.sendClose();
            var _ = socket.receive();
        });

        assertThat(sent).isEqualTo(SERVER_CLOSE);
    }

    @Test
    void theServerSendsOneCloseFrameIfTheClientClosesFirst() throws IOException {
        String sent = exchangeFrames(CLIENT_CLOSE, socket -> {
            var _ = socket.receive();
            socket.sendClose();
        });

        assertThat(sent).isEqualTo(SERVER_CLOSE);
    }

    @Test
    void aMessageAfterTheCloseFrameFails() throws IOException {
        var failure = new AtomicReference<Throwable>();

        String sent = exchangeFrames(CLIENT_CLOSE, socket -> {
            var _ = socket.receive();
            failure.set(catchThrowable(() -> socket.send("late")));
        });

        assertThat(sent).isEqualTo(SERVER_CLOSE);
        assertThat(failure.get()).isInstanceOf(ClientGoneException.class);
    }

    /// The server's side of a test.
    private interface ServerSide {
        void run(WebSocket socket) throws IOException;
    }

    /// Sends a client's frames after the handshake, and returns all frames of the server. Both are in hexadecimal.
    private static String exchangeFrames(String clientFrames, ServerSide serverSide) throws IOException {
        try (var server = new HttpServer(
                exchange -> {
                    try (var socket = WebSocket.accept(exchange)) {
                        serverSide.run(socket);
                    }
                },
                ClientLimits.standard(),
                Map.of())) {
            var address = server.listenTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            try (var client = new Socket(address.getAddress(), address.getPort())) {
                client.getOutputStream().write(HANDSHAKE.getBytes(ISO_8859_1));
                assertThat(client.getInputStream().readNBytes(12))
                        .asString(ISO_8859_1)
                        .endsWith("101");
                client.getOutputStream().write(HexFormat.of().parseHex(clientFrames));
                String rest = new String(client.getInputStream().readAllBytes(), ISO_8859_1);
                return HexFormat.of().formatHex(rest.split("\r\n\r\n", 2)[1].getBytes(ISO_8859_1));
            }
        }
    }
}
