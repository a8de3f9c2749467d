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
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The lab, created by a user who interrupts it several times.
class LabIT {
    private static final String NETWORK = "192.168.184.";
    private static final Duration TIMEOUT = Duration.ofMinutes(12);

    /// Beginnings of output lines: while machines are created, nodes join and tasks start.
    private static final List<String> MOMENTS =
            List.of("  $ panal machine create", "4. Join the managers", "7. Scale it");

    private final Place place = Place.in(NETWORK + "1/24");

    @AfterEach
    void clear() {
        lab("rm");
        place.close();
    }

    @Test
    void anInterruptedLabSaysHowToGoOnAndGoesOn() throws Exception {
        for (String moment : MOMENTS) {
            interruptAt(moment);
        }

        Ran ran = lab("--cidr", NETWORK + "1/24");
        assertThat(ran.must()).contains("every address serves the same page").contains("The lab is ready");
        assertThat(ran.out()).contains("5. Join the workers").contains("6 already running");

        assertThat(lab("stop").must()).contains("6 machines are off");
        assertThat(lab("start").must()).contains(" Leader ").doesNotContain(" Down ");
        // The exercise itself checks the content of the pages.
        assertThat(lab("challenge").must())
                .contains("¡Hola, mundo!", "Reach the frontend at https://greetings.test", "The challenge is done");

        Ran removed = lab("rm");
        assertThat(removed.must()).contains("6 machines removed");
        leavesNothing();
    }

    @Test
    void aLabThatCannotBeFinishedSaysWhyAndHowToGoOn() throws Exception {
        Ran failed = lab("--cidr", NETWORK + "1/29");
        assertThat(failed.status()).isEqualTo(1);
        assertThat(failed.err().lines())
                .anyMatch(line -> line.contains("no free address"))
                .last()
                .isEqualTo("When you have solved this, panal lab continues from here, panal lab rm removes the lab.");
        lab("rm").must();
        leavesNothing();
    }

    /// Does what a terminal does at Ctrl-C: signals every process in the foreground. In a shell's background, where
    /// tests may run, processes ignore the signal.
    private void interruptAt(String moment) throws IOException, InterruptedException {
        Path out = Files.createTempFile(place.storage(), "lab", ".out");
        Path err = Files.createTempFile(place.storage(), "lab", ".err");
        ProcessBuilder builder = new ProcessBuilder(
                        "setsid",
                        "env",
                        "--default-signal=INT",
                        place.launcher().toString(),
                        "lab",
                        "--cidr",
                        NETWORK + "1/24")
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().putAll(environment());
        Process lab = builder.start();
        Eventually.holds(
                "the line " + moment, () -> read(out), said -> said.lines().anyMatch(line -> line.startsWith(moment)));
        // This process leads the group that setsid created.
        Commands.run("kill", "-INT", "--", "-" + lab.pid()).must();

        assertThat(lab.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(lab.exitValue()).as(moment).isEqualTo(130);
        assertThat(read(err).strip())
                .as(moment)
                .endsWith("Interrupted: panal lab continues from here, panal lab rm removes the lab.");
    }

    /// There is no process, mount, address, firewall rule or file of the lab.
    private void leavesNothing() throws IOException {
        String storage = place.storage().toString();
        try (Stream<ProcessHandle> processes = ProcessHandle.allProcesses()) {
            assertThat(processes.filter(process -> commandLine(process).contains(storage)))
                    .as("processes")
                    .isEmpty();
        }
        assertThat(read(Path.of("/proc/self/mountinfo"))).doesNotContain(storage);
        assertThat(Commands.run("ip", "-o", "addr").must()).doesNotContain(NETWORK);
        assertThat(Commands.run("nft", "list", "ruleset").must()).doesNotContain(NETWORK);
        try (Stream<Path> kept = Files.walk(place.storage())) {
            assertThat(kept.filter(Files::isRegularFile)
                            .map(file -> file.getFileName().toString()))
                    .allMatch(name -> name.startsWith("lab") || name.endsWith(".pem"));
        }
    }

    private static String commandLine(ProcessHandle process) {
        try {
            return Files.readString(
                    Path.of("/proc", Long.toString(process.pid()), "cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Ran lab(String... words) {
        List<String> line = new ArrayList<>(List.of(place.launcher().toString(), "lab"));
        line.addAll(List.of(words));
        return Commands.run(environment(), line, TIMEOUT);
    }

    private Map<String, String> environment() {
        return Map.of(
                "MACHINE_STORAGE_PATH", place.storage().resolve("machines").toString());
    }
}
