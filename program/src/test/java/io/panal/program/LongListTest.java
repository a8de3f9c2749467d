package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a real daemon streams a long list response completely.
class LongListTest {
    @TempDir
    private Path place;

    @Test
    void aLongListIsStreamedAndArrivesWhole() throws Exception {
        try (var daemon = new DaemonProcess(place, Map.of(), List.of(), List.of())) {
            assertThat(DaemonProcess.awaitCondition(() -> runCli(daemon, "info").contains("Swarm: inactive")))
                    .isTrue();
            assertThat(runCli(daemon, "swarm init --advertise-addr 127.0.0.1 --availability drain"))
                    .contains("Swarm initialized");
            assertThat(daemon.get("/tasks"))
                    .containsIgnoringCase("content-length: 3\n")
                    .endsWith("[]\n");

            runCli(daemon, "service create -d --no-resolve-image --name web --replicas 700 web:1");

            assertThat(daemon.get("/tasks")).containsIgnoringCase("transfer-encoding: chunked");
            assertThat(runCli(daemon, "service ps -q web").lines().distinct()).hasSize(700);
        }
    }

    private static String runCli(DaemonProcess daemon, String line) {
        return daemon.runCli(daemon.socket(), line.split(" "));
    }
}
