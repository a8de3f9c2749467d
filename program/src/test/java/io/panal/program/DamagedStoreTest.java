package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the daemon's start and the repair after containerd's files were corrupted.
class DamagedStoreTest {
    private static final String IMPORT = "docker import root.tar plain\n";
    private static final String PREPARE = """
            mkdir -p root/bin && cp "$(command -v busybox)" root/bin/busybox && tar -C root -cf root.tar .
            docker import root.tar plain
            docker run --name keep --network none -v kept:/kept plain /bin/busybox echo hello
            """;
    private static final String RUN = "docker run --rm --network none plain /bin/busybox echo again";

    @TempDir
    private Path testDirectory;

    private String run(String script) throws Exception {
        var client = new ProcessBuilder("sh", "-ec", script).directory(testDirectory.toFile());
        client.environment().put("DOCKER_HOST", "unix://" + testDirectory.resolve("run/docker.sock"));
        Process process = client.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as(output + Files.readString(testDirectory.resolve("log")))
                .isZero();
        return output.strip();
    }

    private DaemonProcess startDaemon() throws Exception {
        Files.deleteIfExists(testDirectory.resolve("run/docker.sock"));
        return new DaemonProcess(testDirectory, Map.of(), List.of(), List.of());
    }

    private DaemonProcess startAndAwaitDaemon() throws Exception {
        var daemon = startDaemon();
        boolean _ = DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket()));
        return daemon;
    }

    private void prepare() throws Exception {
        try (var _ = startAndAwaitDaemon()) {
            run(PREPARE);
        }
    }

    private void assertContainerListedAndImageRemovable() throws Exception {
        assertThat(run("docker ps -a --format '{{.Names}}'")).isEqualTo("keep");
        assertThat(run("docker inspect --format '{{.Name}}' keep")).isEqualTo("/keep");
        run("docker system df; docker stop keep");
        assertThat(run("! " + RUN)).contains("is damaged", "docker rmi -f");
        assertThat(run("docker rmi -f plain")).contains("Untagged: plain:latest");
        assertThat(run("docker rm keep")).isEqualTo("keep");
    }

    @Test
    void anImageWithEmptyBlobsHidesNoContainerAndCanBeRemoved() throws Exception {
        prepare();
        run("truncate -s 0 data/containerd/io.containerd.content.v1.content/blobs/sha256/*");

        try (var _ = startAndAwaitDaemon()) {
            assertContainerListedAndImageRemovable();
            assertThat(run(IMPORT + RUN)).endsWith("again");
        }
    }

    @Test
    void anImageWithLostLayersHidesNoContainerAndCanBeRemoved() throws Exception {
        prepare();
        run("truncate -s 0 data/containerd/io.containerd.snapshotter.v1.overlayfs/metadata.db");

        try (var _ = startAndAwaitDaemon()) {
            assertContainerListedAndImageRemovable();
        }
    }

    @Test
    void aDamagedDatabaseIsNamedAndItsRepairKeepsVolumesAndLogs() throws Exception {
        prepare();
        Path database = testDirectory.resolve("data/containerd/io.containerd.metadata.v1.bolt/meta.db");
        run("for at in 16 4112; do printf XXXX | dd of=%s bs=1 seek=$at conv=notrunc; done".formatted(database));

        try (var refused = startDaemon()) {
            assertThat(refused.awaitExitCode()).contains(1);
            assertThat(refused.readLog()).contains(database + ": invalid database", "move the whole directory");
            Files.move(testDirectory.resolve("data/containerd"), testDirectory.resolve("moved"));

            try (var repaired = startAndAwaitDaemon()) {
                assertThat(run("docker volume ls -q")).isEqualTo("kept");
                assertThat(run("cat data/containers/*/*-json.log")).contains("hello");
                assertThat(repaired.readLog()).containsOnlyOnce("set aside directories of unknown containers");
                assertThat(run(IMPORT + RUN)).endsWith("again");
            }
        }
    }
}
