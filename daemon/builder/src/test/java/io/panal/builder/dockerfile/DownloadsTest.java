package io.panal.builder.dockerfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the size, time and redirect limits of a build's downloads, against a server that sends an endless
/// response.
@Timeout(60)
class DownloadsTest {
    private final CountDownLatch clientDisconnected = new CountDownLatch(1);

    @TempDir
    private Path directory;

    private HttpServer server;
    private String address;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            byte[] piece = new byte[64 << 10];
            try (var out = exchange.getResponseBody()) {
                while (true) {
                    out.write(piece);
                }
            } finally {
                clientDisconnected.countDown();
            }
        });
        server.start();
        address = "http://127.0.0.1:%d/endless".formatted(server.getAddress().getPort());
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void anEndlessDownloadIsAbortedAtTheSizeLimit() throws Exception {
        Path file = directory.resolve("file");

        assertThatThrownBy(() ->
                        Downloads.fetch(address, "", file, new DownloadLimit(address, 3 << 20, Duration.ofMinutes(1))))
                .isInstanceOf(BuildException.class)
                .hasMessage(address + " is too large: a build fetches at most 3 MiB");

        assertThat(Files.size(file)).isLessThanOrEqualTo(3 << 20);
        clientDisconnected.await();
    }

    @Test
    void anUnfollowedRedirectFailsTheDownload() {
        server.createContext("/endless", exchange -> {
            exchange.getResponseHeaders().add("Location", address);
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });

        assertThatThrownBy(() -> Downloads.fetch(address, "", directory.resolve("file")))
                .hasMessageContaining("redirects too often");
    }

    @Test
    void anEndlessDownloadIsAbortedAtTheTimeout() throws Exception {
        assertThatThrownBy(() -> Downloads.fetch(
                        address,
                        "",
                        directory.resolve("file"),
                        new DownloadLimit(address, Long.MAX_VALUE, Duration.ofMillis(50))))
                .isInstanceOf(BuildException.class)
                .hasMessage(address + " takes too long: a build waits for at most 0 s");
        clientDisconnected.await();
    }
}
