package io.panal.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.NodeView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the checks of `panal doctor` for the ports and the path MTU between nodes.
class ConnectionChecksTest {
    @TempDir
    private Path root;

    private static JsonObject parseJson(String json) throws IOException {
        return JsonObject.of(Json.read(json.getBytes(StandardCharsets.UTF_8)));
    }

    private static JsonObject node(int number, String state, String reachability) throws IOException {
        return parseJson("""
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

    @Test
    void aClosedPortAndASmallPathMtuAreDetected() throws IOException {
        Path mtu = root.resolve("sys/class/net/eth0/mtu");
        Files.createDirectories(mtu.getParent());
        Files.writeString(mtu, "1500\n");
        InspectedHost host = new InspectedHost(
                root,
                words -> words.contains("route")
                        ? new InspectedHost.Outcome(0, "10.0.0.2 dev eth0 src 10.0.0.1 uid 0\n    cache\n")
                        : new InspectedHost.Outcome(words.contains("1472") ? 1 : 0, ""),
                (address, port) -> port == 2387);

        List<Finding> findings = ConnectionChecks.checkNodes(
                host, NodeView.listOf(List.of(node(2, "ready", "reachable"), node(3, "down", ""))));

        assertThat(findings)
                .extracting(Finding::description)
                .containsExactly(
                        "port 7946/tcp of node host-2 (10.0.0.2) accepts no connections from here",
                        "packets of 1500 bytes do not reach node host-2 (10.0.0.2): large requests between tasks hang");
    }
}
