package io.panal.cli.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.Session;
import io.panal.client.engine.EngineTransport;
import io.panal.client.engine.Response;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests `panal registry` against a fake swarm with two managers. The client is connected to the first manager.
class RegistryCommandTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final List<String> writeRequests = new ArrayList<>();
    private String storageNodeId = "";
    private String problem = "";

    private final class Node implements EngineTransport {
        @Override
        public Response send(String method, String path, String headers, byte[] body) throws IOException {
            String place = path.replaceFirst("^/v[0-9.]+", "");
            if (!method.equals("GET") && !method.equals("HEAD")) {
                writeRequests.add(method + " " + place);
            }
            if (place.startsWith("/swarm/update")) {
                storageNodeId = JsonObject.of(Json.read(body)).strings("Labels").getOrDefault("panal.registry", "");
            }
            byte[] response = respond(place).getBytes(StandardCharsets.UTF_8);
            return new Response(200, Map.of(), new ByteArrayInputStream(response));
        }

        private String respond(String place) {
            return switch (place.replaceFirst("[?].*", "")) {
                case "/info" -> "{\"Swarm\":{\"NodeID\":\"a1\"}}";
                case "/nodes" ->
                    "[{\"ID\":\"a1\",\"Spec\":{\"Role\":\"manager\"},\"Status\":{\"State\":\"ready\"}},{\"ID\":\"b2\",\"Status\":{\"State\":\"down\"}}]";
                case "/swarm" ->
                    "{\"Version\":{\"Index\":7},\"Spec\":{\"Labels\":{\"own\":\"x\",\"panal.registry\":\"%s\"}}}"
                            .formatted(storageNodeId);
                case "/panal/registry" ->
                    "{\"Keeper\":\"%s\",\"Hostname\":\"%s\",\"Address\":\"127.0.0.1:5000\",\"Problem\":\"%s\"}"
                            .formatted(storageNodeId, storageNodeId.isEmpty() ? "" : "host-" + storageNodeId, problem);
                default -> "";
            };
        }

        @Override
        public void close() {}
    }

    private int run(String... options) {
        List<String> words = new ArrayList<>(List.of("registry"));
        words.addAll(List.of(options));
        var out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        var surroundings =
                new Session.Dependencies(_ -> new Node(), InstantSource.system(), () -> Duration.ZERO, Thread::sleep);
        return new Cli(List.of(), surroundings)
                .run(words, Map.of(), new Session.Streams(InputStream.nullInputStream(), out, out, false));
    }

    private String output() {
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void enablingIsIdempotentAndPrintsUsage() {
        assertThat(run()).isZero();
        assertThat(run()).isZero();

        assertThat(writeRequests).containsExactly("POST /swarm/update?version=7");
        assertThat(storageNodeId).isEqualTo("a1");
        assertThat(output())
                .startsWith(
                        "The swarm's registry is at 127.0.0.1:5000 on every node. Node host-a1 stores the images.\n")
                .contains("docker push 127.0.0.1:5000/app\n");
    }

    @Test
    void aRegistryOnADownNodeIsRecreatedOnThisNode() {
        storageNodeId = "b2";

        assertThat(run()).isZero();

        assertThat(storageNodeId).isEqualTo("a1");
    }

    @Test
    void anOccupiedPortIsReported() {
        problem = "port 5000 is already in use on this node";

        assertThat(run()).isEqualTo(1);

        assertThat(output())
                .isEqualTo("the registry cannot be reached on this node: port 5000 is already in use on this node\n");
    }

    @Test
    void statusReportsWhetherARegistryExists() {
        assertThat(run("status")).isEqualTo(1);
        storageNodeId = "b2";
        assertThat(run("status")).isZero();

        assertThat(output()).contains("has no registry", "Node host-b2 stores the images.");
    }

    @Test
    void imagesAreDeletedOnTheNodeThatKeepsThem() {
        storageNodeId = "b2";
        assertThat(run("rm", "app")).isEqualTo(1);
        assertThat(output()).contains("cannot delete a single one");
        assertThat(run("rm")).isZero();
        assertThat(output()).contains("Node host-b2 stores the registry's images. Run this command there");
        assertThat(writeRequests).containsExactly("DELETE /panal/registry");
        writeRequests.clear();

        storageNodeId = "a1";
        assertThat(run("rm")).isZero();
        assertThat(writeRequests).containsExactly("POST /swarm/update?version=7", "DELETE /panal/registry");
    }
}
