package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Provides the scenario of a subclass with a dedicated `panal lab` cluster.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OnOneLab {
    static final Duration TIMEOUT = Duration.ofMinutes(12);

    final MachineFixture place = MachineFixture.make();

    @TempDir
    Path outputs;

    @AfterAll
    void tearDown() {
        lab("rm");
        place.close();
    }

    /// Asserts that no process, mount, address, firewall rule or file of the lab remains on the host.
    void assertNoLeftovers() throws IOException {
        String storage = place.storage().toString();
        try (Stream<ProcessHandle> processes = ProcessHandle.allProcesses()) {
            assertThat(processes.filter(process -> commandLine(process).contains(storage)))
                    .as("processes")
                    .isEmpty();
        }
        assertThat(read(Path.of("/proc/self/mountinfo"))).doesNotContain(storage);
        assertThat(Commands.run("ip", "-o", "addr").requireSuccess()).doesNotContain(place.network());
        assertThat(Commands.run("nft", "list", "ruleset").requireSuccess()).doesNotContain(place.network());
        assertThat(Path.of(storage + "-lab")).doesNotExist();
        assertThat(place.storage()).doesNotExist();
    }

    private static String commandLine(ProcessHandle process) {
        try {
            return Files.readString(
                    Path.of("/proc", Long.toString(process.pid()), "cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    ProcessResult lab(String... words) {
        List<String> line = new ArrayList<>(List.of(place.launcher().toString(), "lab"));
        line.addAll(List.of(words));
        return Commands.run(environment(), line, TIMEOUT);
    }

    Map<String, String> environment() {
        return Map.of("MACHINE_STORAGE_PATH", place.storage().toString());
    }

    void awaitReplicas(String manager, String service, String expected) {
        place.panal(manager, "service", "inspect", service).requireSuccess();
        Eventually.awaitEqual(
                service,
                expected,
                () -> place.panal(manager, "service", "ls", "-f", "name=" + service, "--format", "{{.Replicas}}")
                        .out()
                        .strip());
    }
}
