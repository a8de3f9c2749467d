package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the daemon starts with any content in the `swarm` directory, and reports how to repair the
/// directory.
class DamagedSwarmTest {
    @TempDir
    private Path testDirectory;

    private DaemonProcess startDaemon() throws IOException {
        return new DaemonProcess(testDirectory, Map.of(), List.of(), List.of());
    }

    private static String runCli(DaemonProcess daemon, String... words) {
        return daemon.runCli(daemon.socket(), words);
    }

    private static void assertExplainedAndRepaired(DaemonProcess daemon, Path named) throws Exception {
        boolean isUp = DaemonProcess.awaitCondition(() -> runCli(daemon, "info").contains("Swarm: error"));
        assertThat(isUp).as(daemon.readLog()).isTrue();
        for (String command :
                List.of("info", "doctor", "service ls", "swarm leave", "swarm init --force-new-cluster")) {
            assertThat(runCli(daemon, command.split(" ")))
                    .as(command)
                    .contains(named + " ", "docker swarm leave --force");
        }
        assertThat(daemon.docker("ps")).startsWith("CONTAINER ID");

        assertThat(runCli(daemon, "swarm", "leave", "--force")).contains("Node left the swarm.");
        assertThat(runCli(daemon, "info")).contains("Swarm: inactive");
        assertThat(runCli(daemon, "swarm", "init", "--advertise-addr", "127.0.0.1"))
                .contains("Swarm initialized");
    }

    @ParameterizedTest
    @ValueSource(strings = {"log_inprogress_0", "seat", "swarm-node.key"})
    void theOnlyManagerNamesItsDamagedFile(String name) throws Exception {
        PreviousReleaseTest.unpack("0.3.0", testDirectory);
        Path file;
        try (Stream<Path> all = Files.walk(testDirectory)) {
            file = all.filter(path -> path.endsWith(name)).findFirst().orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(file);
        for (int i = 100; i < 104; i++) {
            bytes[i] ^= (byte) 0xff;
        }
        Files.write(file, bytes);

        try (var daemon = startDaemon()) {
            assertExplainedAndRepaired(daemon, file);
        }
    }

    @Test
    void dockersSwarmFilesArePreserved() throws Exception {
        Path swarm = testDirectory.resolve("data/swarm");
        List<String> files = List.of("docker-state.json", "certificates/swarm-node.key", "raft/wal-v3-encrypted/0.wal");
        for (String name : files) {
            Files.createDirectories(swarm.resolve(name).getParent());
            Files.writeString(swarm.resolve(name), name);
        }

        try (var daemon = startDaemon()) {
            assertExplainedAndRepaired(daemon, swarm);
        }

        for (String name : files) {
            assertThat(testDirectory.resolve("data/swarm-of-docker").resolve(name))
                    .hasContent(name);
        }
    }
}
