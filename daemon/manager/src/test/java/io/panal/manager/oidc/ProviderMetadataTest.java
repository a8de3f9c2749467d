package io.panal.manager.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.panal.http.HttpRefusal;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.WebClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the discovery of providers that are misconfigured or hostile.
class ProviderMetadataTest {
    private final HttpServer server;
    private final String issuer;

    ProviderMetadataTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.start();
        issuer = "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            404 | 1      | {}                                                             | with status 404
            200 | 1      | <html>                                                         | with no JSON object
            200 | 9000   | [                                                              | with no JSON object
            200 | 300000 | x                                                              | exceeds
            200 | 1      | {"issuer": "SELF/"}                                            | has another issuer
            200 | 1      | {"issuer": {}}                                                 | has another issuer
            200 | 1      | {"issuer": "SELF", "authorization_endpoint": "javascript://a"} | no authorization_endpoint
            200 | 1      | {"issuer": "SELF", "authorization_endpoint": "http://a.test"}  | no authorization_endpoint
            """)
    void refusesAWrongResponse(int status, int repetitions, String body, String reason) {
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(status, 0);
                exchange.getResponseBody()
                        .write(body.replace("SELF", issuer).repeat(repetitions).getBytes(UTF_8));
            }
        });

        assertRefused(issuer, Duration.ofMinutes(1), reason);
    }

    @Test
    void givesUpOnABodyThatNeverEnds() {
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().flush();
        });

        assertRefused(issuer, Duration.ofSeconds(1), "timeout after 1 s");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "id.test",
                "http://id.test",
                "https://a:b@id.test",
                "https://id.test?a",
                "https://id.test:99999"
            })
    void refusesAnIssuerThatIsNoPlainHttpsUrl(String url) {
        assertRefused(url, Duration.ofMinutes(1), "is no OIDC issuer");
    }

    private static void assertRefused(String url, Duration timeout, String reason) {
        try (var web = new WebClient(OutboundSettings.direct(), timeout)) {
            var connection = new ProviderConnection(web, timeout);
            assertThatThrownBy(() -> ProviderMetadata.discover(url, connection))
                    .isInstanceOf(HttpRefusal.class)
                    .hasMessageContaining(reason);
        }
    }
}
