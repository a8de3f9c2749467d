package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.panal.api.model.Certificate;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Issuer;
import io.panal.api.model.Label;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.system.PortOwners;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.dataplane.FreePort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.provider.GenericAcmeProvider;

/// Tests the ACME client against Pebble, which accepts every challenge here. `HttpsIT` covers real challenge
/// validation.
@RequiresRoot
class AcmeClientTest {
    private static final String HOST = "shop.example.com";

    private Issuer issuer;
    private String pem;

    @BeforeEach
    void makeKeys() throws IOException {
        issuer = LocalCa.create(Instant.now());
        pem = new LocalCa(issuer).issue("localhost", Instant.now()).pem();
    }

    private AcmeClient client(int port) throws IOException {
        return new AcmeClient(
                new HttpsSettings(Map.of(
                        Label.HTTPS_DIRECTORY.key(),
                        "https://localhost:%d/dir".formatted(port),
                        Label.HTTPS_DIRECTORY_CA.key(),
                        issuer.rootCertificate())),
                issuer,
                Optional.empty());
    }

    private Process startPebble(Path place, int port) throws Exception {
        Process unpacking = new ProcessBuilder("sh", "-c", ". ../../setup/host.sh && panal_https_programs")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String programs = new String(unpacking.getInputStream().readAllBytes(), UTF_8).strip();
        Files.writeString(place.resolve("own.pem"), pem);
        Files.writeString(place.resolve("pebble.json"), """
                {"pebble": {"listenAddress": "localhost:%d", "certificate": "own.pem", "privateKey": "own.pem",
                "retryAfter": {"authz": 1, "order": 1}}}""".formatted(port));
        var builder = new ProcessBuilder(programs + "/usr/bin/pebble", "-config", "pebble.json")
                .directory(place.toFile())
                .redirectErrorStream(true)
                .redirectOutput(place.resolve("log").toFile());
        builder.environment().putAll(Map.of("PEBBLE_VA_ALWAYS_VALID", "1", "PEBBLE_VA_NOSLEEP", "1"));
        Process pebble = builder.start();
        while (pebble.isAlive() && PortOwners.HERE.find("tcp", port).isEmpty()) {
            Thread.sleep(50);
        }
        return pebble;
    }

    @Test
    void aRevokedCertificateIsDueAtOnceAndAnOrderCanBeRepeated(@TempDir Path place) throws Exception {
        int port = FreePort.of("tcp");
        Process pebble = startPebble(place, port);
        try (AcmeClient client = client(port)) {
            Certificate.Order order = client.createOrder(HOST, Optional.empty(), Optional.empty());
            Certificate.Issued issued = client.complete(HOST, order);
            assertThat(client.complete(HOST, order)).as("by the next leader").isEqualTo(issued);
            Instant now = Instant.now();
            Certificate.Renewal first = client.fetchRenewalPlan(issued, now, 0.1);
            assertThat(first.at().orElseThrow()).isBetween(now.plus(Duration.ofDays(1)), issued.end());
            assertThat(client.fetchRenewalPlan(issued.withRenewal(first), now, 0.9)
                            .at())
                    .isEqualTo(first.at());

            revoke(port, issued, CertificateChains.parseKeyPair(order.keys()));

            assertThat(client.fetchRenewalPlan(issued.withRenewal(first), now, 0.9)
                            .at()
                            .orElseThrow())
                    .isBefore(Instant.now());
            Certificate.Order abandoned = client.createOrder(HOST, Optional.of(issued), Optional.empty());
            Certificate.Order next = client.createOrder(HOST, Optional.of(issued), Optional.empty());
            assertThat(next.url()).isNotEqualTo(abandoned.url());
            assertThat(client.complete(HOST, next).pem()).isNotEqualTo(issued.pem());
        } finally {
            pebble.destroyForcibly();
        }
    }

    private void revoke(int port, Certificate.Issued issued, KeyPair keys) throws Exception {
        try (HttpClient http = HttpClient.newBuilder()
                .sslContext(TlsContexts.of(Optional.empty(), TlsContexts.trustingAnyone()))
                .build()) {
            var session =
                    new Session(URI.create("https://localhost:%d/dir".formatted(port)), new GenericAcmeProvider() {
                        @Override
                        public HttpClient createHttpClient(NetworkSettings network) {
                            return http;
                        }
                    });
            org.shredzone.acme4j.Certificate.revoke(
                    session, keys, Pem.certificates(issued.pem()).getFirst(), null);
        }
    }

    private HttpsServer startFakeCa(HttpHandler response) throws IOException {
        HttpsServer server = HttpsServer.create(new InetSocketAddress("localhost", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(TlsContexts.of(
                Optional.of(TlsContexts.keys(Pem.certificates(pem), Pem.key(pem))), TlsContexts.trustingAnyone())));
        server.createContext("/", response);
        server.start();
        return server;
    }

    @Test
    void anUntrustedCaRootGivesAnErrorThatNamesTheOption() throws Exception {
        HttpsServer server = startFakeCa(HttpExchange::close);
        issuer = LocalCa.create(Instant.now());
        try (AcmeClient client = client(server.getAddress().getPort())) {
            assertThatThrownBy(() -> client.createOrder(HOST, Optional.empty(), Optional.empty()))
                    .hasMessageEndingWith("--directory-ca FILE");
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({"identity, exceeds capacity", "gzip, is compressed"})
    void anOversizedOrCompressedResponseIsRejected(String encoding, String words) throws Exception {
        HttpsServer server = startFakeCa(exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.getResponseHeaders().add("Content-Encoding", encoding);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write("{%s}".formatted(" ".repeat(1 << 20)).getBytes(UTF_8));
            exchange.close();
        });
        try (AcmeClient client = client(server.getAddress().getPort())) {
            assertThatThrownBy(() -> client.createOrder(HOST, Optional.empty(), Optional.empty()))
                    .hasStackTraceContaining(words);
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "429, rateLimited, true, limits the rate",
        "403, rejectedIdentifier, true, refuses",
        "500, serverInternal, false, has failed"
    })
    void onlyARejectionCountsAgainstTheRateLimits(int status, String type, boolean isCounted, String words)
            throws Exception {
        HttpsServer server = startFakeCa(exchange -> {
            byte[] body = "{\"type\": \"urn:ietf:params:acme:error:%s\", \"detail\": \"not now\"}"
                    .formatted(type)
                    .getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
            exchange.getResponseHeaders().add("Retry-After", "86400");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        try (AcmeClient client = client(server.getAddress().getPort())) {
            assertThatThrownBy(() -> client.createOrder(HOST, Optional.empty(), Optional.empty()))
                    .hasMessageContainingAll(words, "not now")
                    .matches(failure -> failure instanceof AcmeClient.RefusedException == isCounted)
                    .matches(failure -> status != 429
                            || ((AcmeClient.RefusedException) failure)
                                    .retryAt
                                    .orElseThrow()
                                    .isAfter(Instant.now().plus(Duration.ofHours(23))));
        } finally {
            server.stop(0);
        }
    }
}
