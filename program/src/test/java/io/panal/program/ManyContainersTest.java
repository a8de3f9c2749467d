package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a daemon with a small heap starts on a data root with many containers, large labels and corrupt
/// files.
class ManyContainersTest {
    private static final int CONTAINER_COUNT = 2000;
    private static final Map<String, String> SMALL_HEAP = Map.of("JAVA_TOOL_OPTIONS", "-Xmx160m");
    private static final String PREPARE = """
            mkdir -p root/bin && cp "$(command -v busybox)" root/bin/busybox
            tar -C root -c . | docker import - plain
            for name in kept damaged; do docker volume create $name; done
            docker network create kept
            docker network create damaged >damaged.id
            for policy in always unless-stopped; do
                docker run -d --name $policy --restart $policy --network none plain /bin/busybox sleep 1000
                docker stop -t 0 $policy
            done
            docker inspect --format '{{.Id}}' unless-stopped >stopped.id
            """;
    private static final String LABEL = """
            mkdir image && tar -C root -cf image/layer.tar .
            layer=$(sha256sum image/layer.tar | cut -c1-64)
            printf '{"architecture":"%s","os":"linux","config":{"Labels":{"large":"%0900000d"}},
                "rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \\
                "$(docker version --format '{{.Server.Arch}}')" 0 $layer >image/config.json
            echo '[{"Config":"config.json","RepoTags":["large:latest"],"Layers":["layer.tar"]}]' >image/manifest.json
            tar -C image -c config.json manifest.json layer.tar | docker load
            for i in 1 2 3; do docker create --name large$i --network none large /bin/busybox true; done
            """;

    @TempDir
    private Path place;

    private String run(DaemonProcess daemon, String script) throws Exception {
        var client = new ProcessBuilder("sh", "-ec", script).directory(place.toFile());
        client.environment().put("DOCKER_HOST", "unix://" + daemon.socket());
        Process process = client.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output + daemon.readLog()).isZero();
        return output.strip();
    }

    private static String create(DaemonProcess daemon) throws IOException {
        String body = "{\"Image\":\"plain\",\"Cmd\":[\"/bin/busybox\",\"true\"]}";
        String request = "POST /containers/create HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                + "Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s".formatted(body.length(), body);
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(daemon.socket()))) {
            channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private DaemonProcess startAndAwaitDaemon() throws Exception {
        var daemon = new DaemonProcess(place, SMALL_HEAP, List.of(), List.of());
        boolean _ = DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket()));
        return daemon;
    }

    /// Copies a stopped container's state file to all containers that never ran, because stopped containers cost a
    /// starting daemon more work.
    private void markAllStopped() throws IOException {
        Path containers = place.resolve("data/containers");
        String stopped = Files.readString(place.resolve("stopped.id")).strip();
        try (var all = Files.list(containers)) {
            for (Path state :
                    all.map(container -> container.resolve("state.json")).toList()) {
                if (!Files.exists(state)) {
                    Files.copy(containers.resolve(stopped).resolve("state.json"), state);
                }
            }
        }
    }

    @Test
    void aRestartedDaemonListsEverythingThatIsIntact() throws Exception {
        try (var first = startAndAwaitDaemon()) {
            run(first, PREPARE + LABEL);
            try (var clients = Executors.newFixedThreadPool(8)) {
                Callable<String> create = () -> create(first);
                for (Future<String> response : clients.invokeAll(Collections.nCopies(CONTAINER_COUNT, create))) {
                    assertThat(response.get()).startsWith("HTTP/1.1 201 ");
                }
            }
            first.signal("TERM");
            assertThat(first.awaitExitCode()).contains(0);
            markAllStopped();
            String network = Files.readString(place.resolve("damaged.id")).strip();
            Files.writeString(place.resolve("data/networks").resolve(network + ".json"), "damaged");
            Files.writeString(place.resolve("data/volumes/damaged/about.json"), "{\"dam");

            try (var next = startAndAwaitDaemon()) {
                assertThat(run(next, "docker ps -aq | wc -l")).isEqualTo(String.valueOf(CONTAINER_COUNT + 5));
                assertThat(run(next, "docker images --format '{{.Repository}}' | sort"))
                        .isEqualTo("large\nplain");
                assertThat(run(next, "docker volume ls -q")).isEqualTo("kept");
                assertThat(run(next, "docker network ls --format '{{.Name}}'"))
                        .contains("kept")
                        .doesNotContain("damaged");
                assertThat(next.readLog()).contains("set aside a network", "set aside a volume");
                assertThat(DaemonProcess.awaitCondition(() -> next.docker("ps", "--format", "{{.Names}} {{.State}}")
                                .equals("always running\n")))
                        .isTrue();
                run(
                        next,
                        "docker rm -f always; docker start -a large1; docker container prune -f --filter label=large");
                assertThat(run(next, "docker ps -aq | wc -l")).isEqualTo(String.valueOf(CONTAINER_COUNT + 1));
            }
        }
    }
}
