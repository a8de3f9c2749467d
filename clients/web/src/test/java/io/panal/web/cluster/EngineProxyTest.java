package io.panal.web.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.http.ClientLimits;
import io.panal.http.HttpRefusal;
import io.panal.http.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the dashboard's proxy to the Engine API, and the restriction of read-only users to logs.
@Timeout(30)
class EngineProxyTest {
    @Test
    void aRequestIsForwardedUnchanged() throws Exception {
        try (var engine = new FakeEngine();
                var client = HttpClient.newHttpClient()) {
            try (var server = new HttpServer(
                    exchange -> EngineProxy.forward(
                            exchange, EngineProxy.stripSegments(exchange.target(), 1), engine.endpoint()),
                    ClientLimits.standard(),
                    Map.of())) {
                var address = server.listenTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var uri =
                        URI.create("http://127.0.0.1:" + address.getPort() + "/engine/services/a%2Fb/update?version=7");
                var request = HttpRequest.newBuilder(uri)
                        .POST(HttpRequest.BodyPublishers.ofString("{\"Name\":\"ñ\"}"))
                        .build();

                var response = client.send(request, BodyHandlers.ofString());

                assertThat(response.statusCode()).isEqualTo(201);
                assertThat(response.body()).isEqualTo("POST /services/a%2Fb/update {\"Name\":\"ñ\"}");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1.41/tasks/a1/logs", "/services/web/logs?stdout=1"})
    void aReaderReadsLogs(String target) throws Exception {
        EngineProxy.requireLogs("GET", target);
    }

    @ParameterizedTest
    @CsvSource({
        "POST,/services/create",
        "GET,/swarm",
        "GET,/services",
        "GET,/services/logs",
        "GET,/services/web?x=/logs",
        "GET,/services/web%3f/logs",
        "GET,/tasks/a1",
        "GET,/v1.41/swarm/unlockkey",
        "GET,/containers/x/archive?path=/",
        "GET,/services/../swarm",
        "GET,/services/%2e%2e/swarm",
        "GET,//swarm",
        "GET,/%73warm"
    })
    void aReaderIsDeniedEverythingButLogs(String method, String target) {
        assertThatThrownBy(() -> EngineProxy.requireLogs(method, target)).isInstanceOf(HttpRefusal.class);
    }
}
