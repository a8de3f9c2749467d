package io.panal.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.web.cluster.FakeEngine;
import io.panal.web.http.PageFiles;
import io.panal.web.http.RequestAuthenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the dashboard server's authentication, read-only mode and security headers, against a fake engine.
@Timeout(30)
class DashboardServerTest {
    private final HttpClient browser = HttpClient.newHttpClient();

    @TempDir
    Path page;

    private FakeEngine engine;
    private DashboardServer server;
    private String url;
    private String token = "owner";

    private void startServer(boolean readOnly) throws Exception {
        engine = new FakeEngine();
        Files.writeString(page.resolve("index.html"), "the page");
        var cluster = new DashboardServer.Cluster(List.of(engine.endpoint()), readOnly);
        server = new DashboardServer(
                cluster,
                new RequestAuthenticator(new RequestAuthenticator.Tokens("owner", "reader"), false),
                PageFiles.of(page));
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        url = "http://127.0.0.1:" + server.listen(address, Optional.empty()).getPort();
    }

    @AfterEach
    void tearDown() throws Exception {
        browser.close();
        server.close();
        engine.close();
    }

    private HttpResponse<String> sendRequest(String method, String path, String... headers) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url + path))
                .header("Authorization", "Bearer " + token)
                .method(method, HttpRequest.BodyPublishers.noBody());
        return browser.send(
                (headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    }

    @Test
    void theEngineIsReachedThroughThePagesServer() throws Exception {
        startServer(false);

        assertThat(sendRequest("GET", "/cluster").body()).isEqualTo("the page");
        assertThat(sendRequest("GET", "/api/cluster").body()).contains("\"readOnly\":false", "tcp://127.0.0.1");
        assertThat(sendRequest("GET", "/api/cluster/engine/nodes").body()).isEqualTo("[]");
        assertThat(sendRequest("POST", "/api/cluster/engine/services/web/update?version=1")
                        .body())
                .startsWith("POST /services/web/update");
    }

    @Test
    void aLocalRequestWithoutAValidTokenIsRejected() throws Exception {
        startServer(false);
        token = "guessed";

        assertThat(sendRequest("GET", "/api/cluster/engine/swarm").statusCode()).isEqualTo(401);
        assertThat(sendRequest("GET", "/?token=owner").headers().firstValue("Location"))
                .contains("/cluster?token=owner");
    }

    @Test
    void apiResponsesAreSandboxedByContentSecurityPolicy() throws Exception {
        startServer(false);

        for (String path : List.of("/api/cluster/engine/containers/x/json", "/api/missing")) {
            var headers = sendRequest("GET", path).headers();
            assertThat(headers.firstValue("Content-Security-Policy").orElseThrow())
                    .startsWith("sandbox;");
            assertThat(headers.firstValue("X-Content-Type-Options")).contains("nosniff");
        }
        assertThat(sendRequest("GET", "/cluster").headers().allValues("Content-Security-Policy"))
                .singleElement()
                .asString()
                .doesNotContain("sandbox");
    }

    @ParameterizedTest
    @CsvSource({"true, owner", "false, reader"})
    void aReadOnlyUserChangesNothingAndSeesNoSpec(boolean readOnly, String bearerToken) throws Exception {
        startServer(readOnly);
        token = bearerToken;

        assertThat(sendRequest("GET", "/api/cluster/engine/services/web/logs").body())
                .startsWith("GET /services/web/logs");
        for (String query : List.of("details=1", "stdout=1&%64etails=1", "tail=1;details=1")) {
            assertThat(sendRequest("GET", "/api/cluster/engine/services/web/logs?" + query)
                            .statusCode())
                    .isEqualTo(403);
        }
        for (String path : List.of("services", "services/web", "tasks", "tasks/a1", "containers/a1/json")) {
            assertThat(sendRequest("GET", "/api/cluster/engine/" + path).statusCode())
                    .isEqualTo(403);
        }
        assertThat(sendRequest("POST", "/api/cluster/engine/services/create").statusCode())
                .isEqualTo(403);
        assertThat(sendRequest("GET", "/api/cluster/engine/swarm").statusCode()).isEqualTo(403);
        for (String call : List.of(
                "POST ",
                "DELETE ",
                "GET /file",
                "POST /review",
                "GET /deployment",
                "GET /settings",
                "POST /adjustment",
                "POST /adjustment/review")) {
            String[] words = call.split(" ", -1);
            assertThat(sendRequest(words[0], "/api/cluster/stacks/web" + words[1])
                            .statusCode())
                    .isEqualTo(403);
        }
        assertThat(sendRequest("GET", "/api/cluster/tasks/x/terminals/1").statusCode())
                .isEqualTo(403);
    }

    @Test
    void aReaderSeesDecisionsWithoutTheErrorsOfTasks() throws Exception {
        startServer(false);
        engine.lists.put("panal/events", List.of(Map.of("Action", "tasks replaced", "Error", "secret")));
        assertThat(sendRequest("GET", "/api/cluster/decisions").body()).contains("secret");
        token = "reader";
        assertThat(sendRequest("GET", "/api/cluster/decisions").body())
                .contains("tasks replaced")
                .doesNotContain("secret");
    }

    @Test
    void aRefusalHasItsKind() throws Exception {
        startServer(true);

        assertThat(sendRequest("DELETE", "/api/cluster/stacks/web").body())
                .contains("\"message\":\"you may view", "\"reason\":{\"Kind\":\"READ_ONLY\"}");
    }

    @Test
    void thePageLearnsTheKindOfAnEnginesSentence() throws Exception {
        startServer(true);
        var request = HttpRequest.newBuilder(URI.create(url + "/api/cluster/reason"))
                .header("Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.ofString("{\"sentence\": \"user ana not found\"}"));

        assertThat(browser.send(request.build(), BodyHandlers.ofString()).body())
                .isEqualTo("{\"Kind\":\"USER_NOT_FOUND\",\"Values\":[{\"Text\":\"ana\"}]}");
        assertThat(sendRequest("POST", "/api/cluster/reason").statusCode()).isEqualTo(400);
    }

    @Test
    void aCrossOriginRequestIsRejected() throws Exception {
        startServer(false);

        assertThat(sendRequest("GET", "/api/cluster/engine/nodes", "Origin", "http://elsewhere.example")
                        .statusCode())
                .isEqualTo(403);
    }
}
