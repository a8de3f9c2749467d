package io.panal.proxy.keepalived;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.panal.core.agent.AddressOrder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the script that sends a moving address's hook against stand-ins for providers that respond with an action.
@Timeout(60)
class HookTest {
    /// The members of hetznercloud/hcloud-go, `hcloud/schema/action.go`. JSON promises no order.
    private static final String HETZNER = """
            {
              "action": {
                "command": "assign_floating_ip",
                "resources": [{"id": 42, "type": "server"}, {"id": 7, "type": "floating_ip"}],
                "error": {"code": "action_failed", "message": "Action failed"},
                "id": 13,
                "status": "%s"
              }
            }""";

    /// The members of digitalocean/openapi, `specification/resources/actions/models/action.yml`.
    private static final String DIGITALOCEAN = """
            {"action":{"id":13,"status":"%s","type":"assign_ip","resource_id":7,"region":{"slug":"nyc3","sizes":[]}}}""";

    /// Sends one hook, and checks its outcome and all requests.
    ///
    /// @param responses the action's status in each response, or the HTTP status of a refusal
    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            /v1/floating_ips/7/actions/assign  | running 503 success   | moved
            /v1/floating_ips/7/actions/assign  | running error         | the provider's action has failed
            /v1/floating_ips/7/actions/assign  | 423                   | its server responds with status 423
            /v2/reserved_ips/192.0.2.1/actions | completed             | moved
            /v2/reserved_ips/192.0.2.1/actions | in-progress errored   | the provider's action has failed
            /v2/reserved_ips/192.0.2.1/actions | in-progress 403       | moved
            /assign                            | running               | moved
            """)
    void aHookCountsOnceItsActionHasFinished(String path, String responses, String outcome, @TempDir Path directory)
            throws Exception {
        List<String> script = List.of(responses.split(" "));
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer provider = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", exchange -> {
            String next = script.get(requests.size());
            requests.add("%s %s %s"
                    .formatted(
                            exchange.getRequestMethod(),
                            exchange.getRequestURI(),
                            exchange.getRequestHeaders().getFirst("Authorization")));
            boolean isRefusal = next.matches("\\d+");
            String body = isRefusal ? "{}" : (path.startsWith("/v1") ? HETZNER : DIGITALOCEAN).formatted(next);
            exchange.sendResponseHeaders(isRefusal ? Integer.parseInt(next) : requests.size() == 1 ? 201 : 200, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
        provider.start();
        try {
            var files = new KeepalivedFiles(directory);
            String url = "http://127.0.0.1:" + provider.getAddress().getPort() + path;
            files.storeHook(Optional.of(new AddressOrder.Hook("POST", url, List.of("Authorization: s3cret"), "{}")));

            Process sender = new ProcessBuilder("bash", files.path("hook.sh").toString()).start();
            String result = new String(sender.getInputStream().readAllBytes(), UTF_8).strip();

            assertThat(sender.waitFor() == 0 ? "moved" : Keepalived.describeHookError(result.split(" ", 2)))
                    .endsWith(outcome);
            assertThat(requests).hasSameSizeAs(script).startsWith("POST %s s3cret".formatted(path));
            assertThat(requests.stream().skip(1))
                    .allMatch("GET %s/actions/13 s3cret".formatted(path.substring(0, 3))::equals);
        } finally {
            provider.stop(0);
        }
    }
}
