package io.panal.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwarmChecksTest {
    @TempDir
    private Path root;

    private static JsonObject tree(String json) throws IOException {
        return JsonObject.of(Json.read(json.getBytes(StandardCharsets.UTF_8)));
    }

    private static JsonObject node(int number, String state, String reachability) throws IOException {
        return tree("""
                {"ID":"n%d","Description":{"Hostname":"host-%d"},"Status":{"State":"%s","Addr":"10.0.0.%d"}%s}""".formatted(
                        number,
                        number,
                        state,
                        number,
                        reachability.isEmpty()
                                ? ""
                                : ",\"ManagerStatus\":{\"Reachability\":\"%s\",\"Addr\":\"10.0.0.%d:2387\"}"
                                        .formatted(reachability, number)));
    }

    @ParameterizedTest(name = "{0} managers, {1} reachable: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            1 | 1 |
            2 | 2 | with two managers, the swarm cannot be changed
            3 | 3 |
            3 | 2 | only 2 of 3 managers answer
            5 | 4 | only 4 of 5 managers answer
            5 | 3 | only 3 of 5 managers answer
            """)
    void aQuorumThatStandsNoFurtherLossIsFound(int managers, int reachable, String told) throws IOException {
        List<JsonObject> nodes = new ArrayList<>(List.of(node(9, "ready", "")));
        for (int i = 1; i <= managers; i++) {
            nodes.add(node(i, "ready", i <= reachable ? "reachable" : "unreachable"));
        }

        List<Finding> findings = SwarmChecks.quorum(nodes);

        if (told == null) {
            assertThat(findings).isEmpty();
        } else {
            assertThat(findings)
                    .singleElement()
                    .satisfies(found -> assertThat(found.what()).startsWith(told));
        }
    }

    @Test
    void aNodeThatIsDownIsFound() throws IOException {
        assertThat(SwarmChecks.nodes(List.of(node(1, "ready", "reachable"), node(2, "down", "")), Instant.EPOCH))
                .containsExactly(new Finding(
                        "node host-2 is down", "start it; if it is lost for good: docker node rm --force n2"));
        assertThat(SwarmChecks.nodes(List.of(node(1, "down", "unreachable")), Instant.EPOCH))
                .extracting(Finding::cure)
                .containsExactly(
                        "start it; if it is lost for good: docker node demote n1 && docker node rm --force n1");
    }

    @Test
    void aCertificateThatWasNotRenewedIsFound() throws IOException {
        Instant now = Instant.parse("2026-01-01T00:00:00Z");
        JsonObject swarm = tree("{\"TLSInfo\":{\"TrustRoot\":\"\"}}");

        assertThat(SwarmChecks.certificates(swarm, now.plus(Duration.ofDays(10)).getEpochSecond(), now))
                .isEmpty();
        assertThat(SwarmChecks.certificates(swarm, now.getEpochSecond(), now))
                .singleElement()
                .satisfies(found -> assertThat(found.what()).contains("was not renewed"));
    }

    @Test
    void aClosedPortAndANarrowWayAreFound() throws IOException {
        Path mtu = root.resolve("sys/class/net/eth0/mtu");
        Files.createDirectories(mtu.getParent());
        Files.writeString(mtu, "1500\n");
        InspectedHost host = new InspectedHost(
                root,
                words -> words.contains("route")
                        ? new InspectedHost.Outcome(0, "10.0.0.2 dev eth0 src 10.0.0.1 uid 0\n    cache\n")
                        : new InspectedHost.Outcome(words.contains("1472") ? 1 : 0, ""),
                (address, port) -> port == 2387);

        List<Finding> findings = SwarmChecks.ways(
                host,
                List.of(node(1, "ready", "reachable"), node(2, "ready", "reachable"), node(3, "down", "")),
                "10.0.0.1");

        assertThat(findings)
                .extracting(Finding::what)
                .containsExactly(
                        "port 7946/tcp of node host-2 (10.0.0.2) accepts no connections from here",
                        "packets of 1500 bytes do not reach node host-2 (10.0.0.2): large requests between tasks hang");
    }
}
