package io.panal.images.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.images.client.OwnRegistry;
import io.panal.images.reference.Digest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What strangers, and those who have overheard a permit, can do with a restricted registry.
@Timeout(30)
class PushPermitsTest {
    private static final String DESIRED =
            "{\"schemaVersion\":2,\"mediaType\":\"application/vnd.oci.image.index.v1+json\",\"manifests\":[]}";
    private static final String OTHER = DESIRED + " ";

    private RegistryServer server;
    private String host = "127.0.0.1:5000";

    @BeforeEach
    void serve(@TempDir Path directory) throws IOException {
        server = RegistryServer.restricted(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                directory,
                new ContentFiles(directory.resolve("blobs")),
                Upstream.NONE);
    }

    @AfterEach
    void end() throws IOException {
        server.close();
    }

    private String ask(String request, String secret, String body) throws IOException {
        try (var socket =
                new Socket(server.address().getAddress(), server.address().getPort())) {
            socket.getOutputStream()
                    .write(
                            "%s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
                                    .formatted(request, host, secret, body.length(), body)
                                    .getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aPermitSetsOneTagToOneImageOnce() throws IOException {
        String digest = Digest.of(DESIRED.getBytes(StandardCharsets.UTF_8)).toString();
        String secret = server.permit(new OwnRegistry.Push("app", "1", List.of(digest)));

        assertThat(List.of(
                        ask("PUT /v2/app/manifests/1", "guessed", DESIRED),
                        ask("POST /v2/app/blobs/uploads/", "guessed", ""),
                        ask("PUT /v2/app/manifests/1", secret, OTHER),
                        ask("PUT /v2/app/manifests/2", secret, DESIRED),
                        ask("PUT /v2/other/manifests/1", secret, DESIRED),
                        ask("DELETE /v2/app/manifests/1", secret, "")))
                .allMatch(response -> response.startsWith("HTTP/1.1 403"));
        assertThat(ask("PUT /v2/app/manifests/1", secret, DESIRED)).startsWith("HTTP/1.1 201");
        assertThat(ask("PUT /v2/app/manifests/1", secret, DESIRED)).startsWith("HTTP/1.1 403");
        assertThat(ask("GET /v2/app/manifests/1", "", "")).endsWith(DESIRED);
    }

    @Test
    void aPageWhoseNameLeadsHereReadsNothing() throws IOException {
        assertThat(ask("GET /v2/_catalog", "", "")).startsWith("HTTP/1.1 200");
        host = "127.0.0.1.example.org:5000";
        assertThat(ask("GET /v2/_catalog", "", "")).startsWith("HTTP/1.1 403");
    }
}
