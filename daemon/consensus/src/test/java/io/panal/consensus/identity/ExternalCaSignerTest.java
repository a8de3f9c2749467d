package io.panal.consensus.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.panal.api.codec.Codec;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that invalid responses of an external CA are rejected.
///
/// The CA is a fake HTTPS server, and the URL's path selects the fault in the response. The node's
/// `ExternalCaTest` uses the real cfssl.
class ExternalCaSignerTest {
    private static final NodeName NODE = new NodeName("node", NodeRole.WORKER, "swarm");
    private static final Duration DAY = Duration.ofDays(1);

    private final Instant now = Instant.now();
    private final CertificateAuthority root = CertificateAuthority.create(now);
    private final KeyPair key = SigningRequest.newKey();
    private HttpsServer server;

    @BeforeEach
    void startServer() throws Exception {
        KeyPair keyPair = SigningRequest.newKey();
        var certificate = root.issue(
                new SigningRequest(keyPair.getPublic()), new NodeName("localhost", NodeRole.WORKER, "ca"), now, DAY);
        var identity =
                new Identity(new Credentials(keyPair.getPrivate(), List.of(certificate), List.of(root.certificate())));
        var tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {identity.keyManager()}, null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void respond(HttpExchange call) throws IOException {
        String fault = call.getRequestURI().getPath().substring(1);
        call.getRequestBody().readAllBytes();
        call.sendResponseHeaders(200, 0);
        if (fault.equals("stalls")) {
            call.getResponseBody().flush();
            return;
        }
        try (call) {
            call.getResponseBody()
                    .write(
                            switch (fault) {
                                case "large" -> new byte[65 << 10];
                                case "text" -> new byte[] {'<'};
                                case "empty" -> Codec.JSON.write(Map.of("success", true));
                                default ->
                                    Codec.JSON.write(Map.of(
                                            "success",
                                            true,
                                            "result",
                                            Map.of("certificate", Pem.text(List.of(issueWithFault(fault))))));
                            });
        }
    }

    private X509Certificate issueWithFault(String fault) {
        var request = new SigningRequest(key.getPublic());
        return switch (fault) {
            case "key" -> root.issue(new SigningRequest(SigningRequest.newKey().getPublic()), NODE, now, DAY);
            case "root" -> CertificateAuthority.create(now).issue(request, NODE, now, DAY);
            case "role" -> root.issue(request, new NodeName("node", NodeRole.MANAGER, "swarm"), now, DAY);
            case "expired" -> root.issue(request, NODE, now.minus(DAY.multipliedBy(2)), DAY);
            case "early" -> root.issue(request, NODE, now.plus(DAY), DAY);
            default -> root.issue(request, NODE, now, DAY);
        };
    }

    private String url(String host, String fault) {
        return "https://%s:%d/%s".formatted(host, server.getAddress().getPort(), fault);
    }

    private List<X509Certificate> issue(List<String> urls) throws IOException {
        return new ExternalCaSigner(root.certificate(), List.of(), urls, Optional.empty())
                .issue(SigningRequest.createPem(key), key.getPublic(), NODE);
    }

    @ParameterizedTest(name = "{0}/{1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            localhost | key     | is for another key
            localhost | root    | is not signed by the expected root
            localhost | role    | has another subject
            localhost | expired | check the clocks
            localhost | early   | check the clocks
            localhost | large   | larger than 64 KiB
            localhost | text    | is not JSON
            localhost | empty   | contains no certificate
            127.0.0.1 | honest  | its TLS certificate must name its host
            """)
    void anInvalidResponseIsRejectedWithAReason(String host, String fault, String reason) {
        assertThatThrownBy(() -> issue(List.of(url(host, fault)))).hasMessageContainingAll(url(host, fault), reason);
    }

    @Test
    void theNextServerIsTriedAfterAStallOrAnInvalidResponse() throws IOException {
        var urls = new ArrayList<>(List.of(url("localhost", "stalls"), url("localhost", "role")));
        urls.addAll(Collections.nCopies(3, url("localhost", "honest")));

        assertThat(NodeName.of(issue(urls).getFirst())).contains(NODE);
    }
}
