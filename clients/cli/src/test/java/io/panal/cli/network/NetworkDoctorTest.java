package io.panal.cli.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.Session;
import io.panal.client.engine.EngineTransport;
import io.panal.client.engine.Response;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests `panal network doctor` against a fake swarm in which one node's network differs from the desired state
/// until repaired.
class NetworkDoctorTest {
    private static final String RESPONSE_TEMPLATE = """
            {"Scope":"%s","Nodes":[
            {"ID":"a1","Hostname":"m1","Error":"","Differences":[],"Problems":[]},
            {"ID":"b2","Hostname":"m2","Error":"%s","Differences":[%s],"Problems":[%s]}]}""";
    private static final String HEALTHY_RESPONSE = RESPONSE_TEMPLATE.formatted("swarm", "", "", "");
    private static final String BROKEN_RESPONSE = RESPONSE_TEMPLATE.formatted("swarm", "", """
            {"Where":"node","What":"interface ingress0","Found":"missing","Wanted":"present"}""", "");
    private static final String TABLE = """
            NODE      WHERE     WHAT                 FOUND     DESIRED
            m2        node      interface ingress0   missing   present
            """;

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final List<String> requestedPaths = new ArrayList<>();
    private String state = BROKEN_RESPONSE;

    private final class Node implements EngineTransport {
        @Override
        public Response send(String method, String path, String headers, byte[] body) {
            String response = path.endsWith("/_ping") ? "OK" : state;
            requestedPaths.add(URLDecoder.decode(path, StandardCharsets.UTF_8));
            if (path.contains("/repair")) {
                state = HEALTHY_RESPONSE;
            }
            return new Response(200, Map.of(), new ByteArrayInputStream(response.getBytes(StandardCharsets.UTF_8)));
        }

        @Override
        public void close() {}
    }

    private int run(String... options) {
        List<String> words = new ArrayList<>(List.of("network", "doctor"));
        words.addAll(List.of(options));
        var out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        var surroundings =
                new Session.Dependencies(_ -> new Node(), InstantSource.system(), () -> Duration.ZERO, Thread::sleep);
        return new Cli(List.of(), surroundings)
                .run(words, Map.of(), new Session.Streams(InputStream.nullInputStream(), out, out, false));
    }

    @Test
    void differencesArePrintedWithExitCodeOne() {
        assertThat(run()).isEqualTo(1);
        assertThat(printed.toString(StandardCharsets.UTF_8)).isEqualTo(TABLE);
    }

    @Test
    void fixPrintsTheRepairedDifferences() {
        assertThat(run("--fix")).isZero();
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .isEqualTo("Repaired:\n" + TABLE + "The networks of 2 nodes have no differences.\n");
    }

    @Test
    void jsonIsOneDifferencePerLineAndNothingElse() {
        assertThat(run("--format", "json")).isEqualTo(1);
        assertThat(printed.toString(StandardCharsets.UTF_8)).isEqualTo("""
                {"Found":"missing","Mended":"false","Node":"m2","NodeID":"b2","Wanted":"present",\
                "What":"interface ingress0","Where":"node"}
                """);
    }

    @Test
    void anUnreachableNodeIsReportedWithExitCodeOne() {
        state = RESPONSE_TEMPLATE.formatted("swarm", "it is down: heartbeat failure", "", "");
        assertThat(run()).isEqualTo(1);
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .isEqualTo("node m2 did not respond: it is down: heartbeat failure\n");
    }

    @Test
    void aNodesProblemIsReported() {
        state = RESPONSE_TEMPLATE.formatted("swarm", "", "", "\"a firewall drops\"");
        assertThat(run()).isEqualTo(1);
        assertThat(printed.toString(StandardCharsets.UTF_8)).isEqualTo("node m2: a firewall drops\n");
    }

    @Test
    void aWorkerReportsThatOnlyLocalNetworksWereChecked() {
        state = """
                {"Scope":"node","Nodes":[{"ID":"a1","Hostname":"m1","Error":"","Differences":[],"Problems":[]}]}""";
        assertThat(run()).isZero();
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("it checked only its own networks")
                .endsWith("The networks of m1 have no differences.\n");
    }

    @Test
    void onlyTheNamedNodesAreQueried() {
        run("--node", "m1", "--node", "m2");
        assertThat(requestedPaths)
                .anySatisfy(path -> assertThat(path).endsWith("?filters={\"node\":{\"m1\":true,\"m2\":true}}"));
    }
}
