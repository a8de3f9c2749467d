package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.panal.api.model.AlertFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that three managers deliver alerts to a real Alertmanager, three webhooks and two chats, while another
/// receiver never responds.
class AlertsIT {
    private static final Path RULES =
            Path.of("..", "setup", "package", "prometheus-rules.yml").toAbsolutePath();

    private final Map<String, List<String>> received = new ConcurrentHashMap<>();

    @TempDir
    private Path folder;

    @Test
    void oneLostNodeIsOneMessageAlsoAcrossAChangeOfLeader() throws Exception {
        try (MachineFixture place = MachineFixture.make()) {
            place.create("one", "two", "three", "lost");
            var address = new InetSocketAddress(place.host(), 0);
            HttpServer hooks = HttpServer.create(address, 0);
            hooks.createContext("/", exchange -> {
                bodies(exchange.getRequestURI().getPath())
                        .add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(204, -1);
            });
            hooks.start();
            String base =
                    "http://%s:%d".formatted(place.host(), hooks.getAddress().getPort());
            Process alertmanager = startAlertmanager(place.host(), base);
            try (var deaf = new ServerSocket(0, 1, address.getAddress());
                    var chats = new ChatServer(place.host());
                    ImageRegistry registry = ImageRegistry.start(place, "busybox")) {
                formSwarm(place, registry);
                for (String receiver : List.of(
                        "--after=5s json %1$s/json",
                        "--after=5s --format=slack chat %1$s/chat",
                        "--format=ping --every=5s watch %1$s/ping",
                        "--after=5s --format=alertmanager am http://%2$s:9193",
                        "--format=ping deaf http://%2$s:%3$d/password")) {
                    panal(place, "alert add " + receiver.formatted(base, place.host(), deaf.getLocalPort()))
                            .requireSuccess();
                }
                addChats(place, chats);
                killNodeAndAssertAlerts(place);
                assertChatsShowTheLostNode(place, chats);
            } finally {
                alertmanager.destroyForcibly().waitFor();
                hooks.stop(0);
            }
        }
    }

    /// Adds Teams and Discord without a format, the latter from an existing secret.
    private static void addChats(MachineFixture place, ChatServer chats) {
        panal(place, "alert add --after=5s teams " + chats.url(AlertFormat.TEAMS))
                .requireSuccess();
        place.runInside("two", "echo '%s' | panal secret create discord -".formatted(chats.url(AlertFormat.DISCORD)))
                .requireSuccess();
        panal(place, "alert add --after=5s discord").requireSuccess();
        panal(place, "alert add gone " + chats.url(AlertFormat.DISCORD) + "x").requireSuccess();

        assertThat(panal(place, "alert test gone").output()).contains("status 401: Invalid Webhook Token");
        assertThat(panal(place, "alert add bot http://%s/bot1:a/sendMessage".formatted(place.host()))
                        .output())
                .contains("sendMessage?chat_id=ID");
        panal(place, "alert rm gone").requireSuccess();
    }

    private static void assertChatsShowTheLostNode(MachineFixture place, ChatServer chats) {
        for (AlertFormat chat : List.of(AlertFormat.TEAMS, AlertFormat.DISCORD)) {
            Eventually.untilAsserted(() -> assertThat(String.join("\n", chats.messages(chat)))
                    .containsSubsequence("CRITICAL: node lost is down", "RESOLVED: node lost is down"));
        }
        assertThat(panal(place, "alert ls").out()).containsPattern("teams +teams .* accepted");
        panal(place, "alert rm json chat watch am deaf teams discord").requireSuccess();
        assertThat(panal(place, "secret ls --format {{.Name}}").requireSuccess())
                .isEqualTo("discord");
    }

    private void killNodeAndAssertAlerts(MachineFixture place) {
        panal(place, "alert test chat").requireSuccess();
        assertThat(bodiesContaining("/chat", "this is a test"))
                .singleElement()
                .asString()
                .startsWith("{\"text\":");

        place.machine("kill", "lost").requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(bodiesContaining("/am", "node lost is down")).isNotEmpty());
        Eventually.untilAsserted(() -> assertThat(panal(place, "doctor").out())
                .contains("service db: a task is not placed", "volume rows is on lost")
                .doesNotContain("volume forget"));
        Eventually.untilAsserted(
                () -> assertThat(panal(place, "secret inspect json").out()).contains("node lost is down"));
        Eventually.untilAsserted(() -> assertThat(panal(place, "alert ls").out())
                .containsPattern("deaf .* failing: .* does not respond")
                .doesNotContain("password"));
        String metrics = place.runInside(
                        "two",
                        "curl -s --unix-socket /run/docker.sock http://x/metrics | grep panal_problem | promtool check metrics 2>&1")
                .requireSuccess();
        assertThat(metrics).isEmpty();

        place.docker("two", "node", "demote", "one").requireSuccess();
        int pings = bodies("/ping").size();
        Eventually.awaitMatch(
                "three pings of the next leader", () -> bodies("/ping").size(), count -> count > pings + 2);
        place.machine("start", "lost").requireSuccess();

        Eventually.untilAsserted(() -> assertThat(bodiesContaining("/am", "node lost is down"))
                .hasSize(2)
                .last()
                .asString()
                .contains("\"status\":\"resolved\""));
        for (String path : List.of("/json", "/chat")) {
            Eventually.untilAsserted(() -> assertThat(bodiesContaining(path, "RESOLVED: node lost is down"))
                    .hasSize(1));
            assertThat(bodiesContaining(path, "CRITICAL: node lost is down"))
                    .singleElement()
                    .asString()
                    .contains("volume/rows");
            assertThat(bodiesContaining(path, ": volume rows")).isEmpty();
        }
    }

    private static void formSwarm(MachineFixture place, ImageRegistry registry) {
        place.docker("one", "swarm", "init").requireSuccess();
        for (String machine : List.of("two", "three", "lost")) {
            String line = place.docker("one", "swarm", "join-token", machine.equals("lost") ? "worker" : "manager")
                    .requireSuccess();
            place.docker(machine, line.replaceFirst("(?s).*docker ", "").split(" "))
                    .requireSuccess();
        }
        panal(
                        place,
                        "service create -q --name=db --constraint=node.hostname==lost --mount=src=rows,dst=/rows %s sleep 9999"
                                .formatted(registry.image("busybox")))
                .requireSuccess();
    }

    private Process startAlertmanager(String host, String hooks) throws IOException {
        Path settings = Files.writeString(folder.resolve("alertmanager.yml"), """
                route: {receiver: test, group_by: ['...'], group_wait: 0s, group_interval: 1s}
                receivers: [{name: test, webhook_configs: [{url: '%s/am'}]}]
                """.formatted(hooks));
        return new ProcessBuilder(
                        "prometheus-alertmanager",
                        "--config.file=" + settings,
                        "--storage.path=" + folder,
                        "--cluster.listen-address=",
                        "--web.listen-address=%s:9193".formatted(host))
                .inheritIO()
                .start();
    }

    @Test
    void prometheusRulesDeduplicateAProblemReportedByAllManagers() throws IOException {
        String series = "panal_problem_since_seconds{job=\"panal\", scope=\"swarm\", severity=\"critical\", ";
        Path test = Files.writeString(folder.resolve("test.yml"), """
                rule_files: [%1$s]
                tests:
                  - interval: 1m
                    input_series:
                      - {series: '%2$sinstance="a", problem="p", kind="nodes", object="node/w"}', values: 5 5 5}
                      - {series: '%2$sinstance="b", problem="p", kind="nodes", object="node/w"}', values: 5 5 5}
                      - {series: '%2$sinstance="b", problem="q", kind="volumes", object="volume/v", follows="w"}', values: 5 5 5}
                    promql_expr_test:
                      - {expr: 'count(ALERTS{alertname="PanalProblem", alertstate="firing"})', eval_time: 2m, exp_samples: [{labels: '{}', value: 1}]}
                """.formatted(RULES, series));

        Commands.run("promtool", "check", "rules", RULES.toString()).requireSuccess();
        Commands.run("promtool", "test", "rules", test.toString()).requireSuccess();
    }

    private List<String> bodies(String path) {
        return received.computeIfAbsent(path, _ -> new CopyOnWriteArrayList<>());
    }

    private List<String> bodiesContaining(String path, String words) {
        return bodies(path).stream().filter(body -> body.contains(words)).toList();
    }

    private static ProcessResult panal(MachineFixture place, String words) {
        return MachineFixture.runCliInProcess(place.tlsEnvironment("two"), List.of(words.split(" ")));
    }
}
