package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that labels cannot make a user's container pass for a daemon-managed container. Images and users may set
/// every label that the daemon sets.
class ForeignLabelsTest {
    private static final String CREATE = """
            mkdir -p root/bin victim && touch victim/marker && cp "$(command -v busybox)" root/bin/busybox
            tar -C root -c . | docker import - plain
            tar -C root -c . | docker import -c "LABEL com.docker.swarm.task.id=$PWD/victim" \\
                -c 'LABEL io.panal.build=1' -c 'LABEL io.panal.pre-start-of=1' - labelled
            docker swarm init --advertise-addr 127.0.0.1
            docker create --name of-image --network none labelled /bin/busybox true
            docker create --name empty --label com.docker.swarm.task.id= plain /bin/busybox true
            docker create --name build --label io.panal.build plain /bin/busybox true 2>&1 | grep io.panal.build
            docker service create --detach --name kept --network host --stop-signal KILL labelled /bin/busybox sleep 300
            """;

    @TempDir
    private Path testDirectory;

    private String run(DaemonProcess daemon, String script) throws Exception {
        var client = new ProcessBuilder("sh", "-ec", script).directory(testDirectory.toFile());
        client.environment().put("DOCKER_HOST", "unix://" + daemon.socket());
        Process process = client.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output + daemon.readLog()).isZero();
        return output;
    }

    private static String runningTasks(DaemonProcess daemon) {
        return daemon.docker("ps", "-q", "--filter", "name=kept");
    }

    @Test
    void aRestartedDaemonDoesNotTrustLabelsAsOwnershipRecords() throws Exception {
        try (var first = new DaemonProcess(testDirectory, Map.of(), List.of(), List.of())) {
            assertThat(DaemonProcess.awaitCondition(() -> Files.exists(first.socket())))
                    .isTrue();
            run(first, CREATE);
            assertThat(DaemonProcess.awaitCondition(() -> !runningTasks(first).isEmpty()))
                    .isTrue();
            String task = runningTasks(first);
            first.signal("TERM");
            assertThat(first.awaitExitCode()).contains(0);

            try (var next = new DaemonProcess(testDirectory, Map.of(), List.of(), List.of())) {
                assertThat(DaemonProcess.awaitCondition(() -> Files.exists(next.socket())))
                        .isTrue();
                // A new task runs only after the agent has dealt with what it found.
                run(next, """
                        until docker node ls; do docker version; done
                        docker service create --name later --mode replicated-job --network host plain /bin/busybox true
                        """);

                assertThat(testDirectory.resolve("victim/marker")).exists();
                assertThat(runningTasks(next)).isEqualTo(task);
                assertThat(run(next, "docker ps -a --filter is-task=false --format '{{.Names}}'")
                                .lines())
                        .containsExactlyInAnyOrder("of-image", "empty");
                run(next, "docker swarm leave --force; docker start --attach of-image; docker rm of-image empty");
            }
        }
    }
}
