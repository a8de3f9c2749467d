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

/// Verifies that a restricted registry limits untrusted clients, including clients that have intercepted a push
/// permit.
@Timeout(30)
class PushPermitsTest {
    private static final String PERMITTED_MANIFEST =
            "{\"schemaVersion\":2,\"mediaType\":\"application/vnd.oci.image.index.v1+json\",\"manifests\":[]}";
    private static final String OTHER_MANIFEST = PERMITTED_MANIFEST + " ";

    private RegistryServer server;
    private String host = "127.0.0.1:5000";

    @BeforeEach
    void startServer(@TempDir Path directory) throws IOException {
        server = RegistryServer.startRestricted(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                directory,
                new ContentFiles(directory.resolve("blobs")),
                Upstream.NONE);
    }

    @AfterEach
    void stopServer() throws IOException {
        server.close();
    }

    private String sendRequest(String request, String secret, String body) throws IOException {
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
        String digest =
                Digest.of(PERMITTED_MANIFEST.getBytes(StandardCharsets.UTF_8)).toString();
        String secret = server.permit(new OwnRegistry.Push("app", "1", List.of(digest)));

        assertThat(List.of(
                        sendRequest("PUT /v2/app/manifests/1", "guessed", PERMITTED_MANIFEST),
                        sendRequest("POST /v2/app/blobs/uploads/", "guessed", ""),
                        sendRequest("PUT /v2/app/manifests/1", secret, OTHER_MANIFEST),
                        sendRequest("PUT /v2/app/manifests/2", secret, PERMITTED_MANIFEST),
                        sendRequest("PUT /v2/other/manifests/1", secret, PERMITTED_MANIFEST),
                        sendRequest("DELETE /v2/app/manifests/1", secret, "")))
                .allMatch(response -> response.startsWith("HTTP/1.1 403"));
        assertThat(sendRequest("PUT /v2/app/manifests/1", secret, PERMITTED_MANIFEST))
                .startsWith("HTTP/1.1 201");
        assertThat(sendRequest("PUT /v2/app/manifests/1", secret, PERMITTED_MANIFEST))
                .startsWith("HTTP/1.1 403");
        assertThat(sendRequest("GET /v2/app/manifests/1", "", "")).endsWith(PERMITTED_MANIFEST);
    }

    @Test
    void aDnsRebindingRequestIsForbidden() throws IOException {
        assertThat(sendRequest("GET /v2/_catalog", "", "")).startsWith("HTTP/1.1 200");
        host = "127.0.0.1.example.org:5000";
        assertThat(sendRequest("GET /v2/_catalog", "", "")).startsWith("HTTP/1.1 403");
    }
}
