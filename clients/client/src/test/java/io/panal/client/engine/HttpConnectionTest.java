package io.panal.client.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.request.Operation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests that the Engine API client does not reuse a broken HTTP connection.
@Timeout(60)
class HttpConnectionTest {
    @Test
    void aRefusedStreamClosesItsConnection() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var address = DaemonAddress.parse("tcp://127.0.0.1:" + server.getLocalPort(), Optional.empty());
            var request = threads.submit(() -> {
                try (Socket client = server.accept()) {
                    client.setSoTimeout(30_000);
                    client.getOutputStream()
                            .write("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n"
                                    .getBytes(StandardCharsets.US_ASCII));
                    return client.getInputStream().readAllBytes();
                }
            });

            try (var engine = new EngineClient(() -> new HttpConnection(address), EngineClient.NEWEST)) {
                assertThatThrownBy(() -> engine.stream(RequestPath.of(Operation.SYSTEM_EVENTS)))
                        .isInstanceOf(RefusedException.class);
                assertThat(request.get()).isNotEmpty();
            }
        }
    }

    @Test
    void aBrokenConnectionIsNotUsedAgain() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var connection = new HttpConnection(
                        DaemonAddress.parse("tcp://127.0.0.1:" + server.getLocalPort(), Optional.empty()))) {
            threads.submit(() -> {
                try (Socket reset = server.accept()) {
                    reset.getInputStream().read();
                    reset.setSoLinger(true, 0);
                }
                try (Socket next = server.accept()) {
                    next.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    return next.getInputStream().readAllBytes();
                }
            });

            assertThatThrownBy(() -> connection.send("GET", "/_ping", "", new byte[0]))
                    .isInstanceOf(IOException.class);

            assertThat(connection.send("GET", "/_ping", "", new byte[0]).status())
                    .isEqualTo(204);
        }
    }
}
