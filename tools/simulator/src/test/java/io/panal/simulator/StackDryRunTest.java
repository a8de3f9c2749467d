package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.Response;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that `stack deploy --dry-run` ends as the deployment does, and changes nothing.
class StackDryRunTest {
    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 2, 0);
    private final StackClient client = new StackClient(swarm, swarm.machines().get(1));

    /// Expands a table's cell to a compose file, in which `@x` is a route to `x.test`.
    private static String toFile(String services) {
        return "services: {%s}\nconfigs: {page: {content: hello}}\nvolumes: {data: {}, absent: {external: true}}"
                .formatted(services.replaceAll("\\b([ab]): \\{", "$1: {image: web, ")
                        .replaceAll("@(\\w+)", "deploy: {labels: {io.panal.https: '$1.test:80'}}"));
    }

    @ParameterizedTest(name = "{0} becomes {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            a: {@x} | a: {@x, ports: ['80:80']} | routes need the ports
            a: {@x} | a: {@x}, b: {ports: ['80:80']} | in use by routes
            a: {} | a: {@x}, b: {ports: ['443:80']} | in use by routes
            a: {@x} | a: {@x}, b: {@x} | x.test
            a: {} | a: {volumes: ['absent:/data']} | on no connected node
            a: {} | a: {}, taken: {image: web} | already exists
            a: {} | a: {@x, network_mode: host} | network host
            a: {ports: ['81:80']}, b: {ports: ['82:80']} | a: {ports: ['82:80']}, b: {ports: ['81:80']} | already in use
            a: {}, b: {ports: ['81:80']} | a: {ports: ['81:80']}, b: {} | ""
            b: {ports: ['80:80']} | a: {@x}, b: {} | ""
            b: {ports: ['80:80']} | a: {@x}, b: {depends_on: [a]} | ""
            b: {@x} | a: {ports: ['80:80']}, b: {depends_on: [a]} | ""
            b: {@x} | a: {ports: ['80:80']} | ""
            a: {@x}, b: {@y} | a: {@y}, b: {@x} | ""
            a: {} | a: {configs: [page], volumes: ['data:/d']}, b: {volumes: ['data:/d'], depends_on: [a]} | ""
            """)
    void aDryRunRefusesExactlyWhatTheDeploymentRefuses(String before, String after, String refusal) {
        client.expect(0, "service create -d --name shop_taken web");
        assertThat(client.deploy(toFile(before), "--dry-run"))
                .as(client::takeOutput)
                .isZero();
        assertThat(client.deploy(toFile(before))).as(client::takeOutput).isZero();
        swarm.world().advance(Duration.ofSeconds(5));
        long version = swarm.view().version();

        assertEnds(toFile(after), "--dry-run", refusal);
        assertThat(swarm.view().version()).isEqualTo(version);
        assertEnds(toFile(after), "--detach", refusal);
    }

    private void assertEnds(String file, String option, String refusal) {
        client.takeOutput();
        int status = client.deploy(file, "--prune", "--read-as=compose", option);
        String output = client.takeOutput();
        assertThat(status).as(output).isEqualTo(refusal.isEmpty() ? 0 : 1);
        assertThat(output).contains(refusal).doesNotContain("has not checked");
    }

    @ParameterizedTest(name = "the manager has the dry run: {0}")
    @CsvSource({"true, 0", "false, 20"})
    void oneDryRunFindsTheChangedSecretAmongMany(boolean hasDryRun, int expectedProbes) {
        List<String> names =
                IntStream.range(0, 20).mapToObj(number -> "S" + number).toList();
        names.forEach(name -> client.environment().put(name, "content of " + name));
        String file = "services: {a: {image: web, secrets: %s}}\nsecrets: {%s}"
                .formatted(
                        names,
                        names.stream()
                                .map("%1$s: {environment: %1$s}"::formatted)
                                .collect(Collectors.joining(", ")));
        assertThat(client.deploy(file, "--detach")).as(client::takeOutput).isZero();
        client.takeOutput();
        List<String> requests = new ArrayList<>();
        client.setInterceptor((_, request) -> {
            requests.add(request);
            if (!hasDryRun && request.contains("/stacks/check")) {
                EngineClient.requireSuccess(new Response(404, Map.of(), InputStream.nullInputStream()));
            }
        });

        assertThat(client.deploy(file, "--detach")).as(client::takeOutput).isZero();
        assertThat(client.takeOutput()).doesNotContain("secret");
        assertThat(requests)
                .filteredOn(request -> request.matches("POST .*/secrets/.*"))
                .hasSize(expectedProbes);

        client.environment().put("S7", "other content");
        assertThat(client.deploy(file, "--detach")).as(client::takeOutput).isZero();
        assertThat(client.takeOutput().lines().filter(line -> line.startsWith("Creating secret")))
                .singleElement()
                .asString()
                .contains("shop_S7_");
    }

    @Test
    void aManagerWithoutTheCheckCausesAWarning() {
        client.setInterceptor((_, request) -> {
            if (request.contains("/stacks/check")) {
                byte[] body = "page not found".getBytes(StandardCharsets.UTF_8);
                EngineClient.requireSuccess(new Response(404, Map.of(), new ByteArrayInputStream(body)));
            }
        });

        assertThat(client.deploy(toFile("a: {}"), "--dry-run")).isZero();
        assertThat(client.takeOutput()).contains("only Panal has that check", "+ service shop_a");
    }
}
