package io.panal.volumes.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs commands with the shells that images have: bash, busybox, and dash with and without bash.
@RequiresPrograms({"bash", "busybox", "dash"})
class StrictShellTest {
    /// The shells of each kind of image; the first is `sh`.
    private static final List<String> IMAGES = List.of("bash", "busybox", "dash+bash", "dash");

    @TempDir
    private static Path directory;

    private record Result(int status, String output) {}

    @BeforeAll
    static void createImages() throws IOException {
        for (String image : IMAGES) {
            Path bin = Files.createDirectory(directory.resolve(image));
            Files.createSymbolicLink(bin.resolve("sh"), Path.of("/bin", image.split("\\+", -1)[0]));
            for (String program : List.of("cat", "grep", "seq", "tr")) {
                Files.createSymbolicLink(bin.resolve(program), Path.of("/usr/bin", program));
            }
            if (image.endsWith("bash")) {
                Files.createSymbolicLink(bin.resolve("bash"), Path.of("/bin/bash"));
            }
            Path dying = Files.writeString(bin.resolve("dying"), "#!/bin/sh\necho half; kill -9 $$\n");
            assertThat(dying.toFile().setExecutable(true)).isTrue();
        }
    }

    private static Result run(String image, List<String> arguments) throws Exception {
        List<String> words = new ArrayList<>(List.of("env", "PATH=" + directory.resolve(image)));
        words.addAll(arguments);
        Process shell = new ProcessBuilder(words).redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        return new Result(shell.waitFor(), output);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dying | cat",
                "dying|cat|cat",
                "seq 3 | dying | cat",
                "A=b dying 2>&1 | cat",
                "dying; echo end",
                "dying\necho end",
                "seq 3 && dying | cat; echo end",
                "(dying; seq 3) | cat",
                "{ seq 3; dying | cat; } | cat",
                "absent | cat",
                "sh -c 'dying | cat'",
                "/bin/sh -c \"dying $A | cat\"",
                "bash -c 'dying | cat'",
                "set -o pipefail; dying | cat",
                "for a in 1 2; do dying; done | cat"
            })
    void aCommandFailsIfAnyPartFails(String command) throws Exception {
        for (String image : IMAGES) {
            assertThat(run(image, StrictShell.arguments(command)).status())
                    .as(image)
                    .isNotZero();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "seq 3 | cat",
                "seq 3 |\n  tr 1 '|' 2>&1 | cat",
                "echo 'a|b' \"c|d\" e\\|f",
                "echo 'a\\nb' {c,d} | cat; echo -n e",
                "false || true; seq 3 | cat",
                "a=$(seq 3 | tr 1 9); echo \"$a\" ${a} $(seq 1) | cat",
                "cd /; (seq 1; seq 2) | { cat; seq 3; } | cat",
                "for a in 1 2; do echo \"$a|\"; done",
                "sh -c 'seq 3 | cat'"
            })
    void aCommandThatSucceedsPrintsWhatPlainShPrints(String command) throws Exception {
        for (String image : IMAGES) {
            assertThat(run(image, StrictShell.arguments(command)))
                    .as(image)
                    .isEqualTo(new Result(
                            0, run(image, List.of("sh", "-c", command)).output()));
        }
    }

    @Test
    void aReaderThatEndsEarlyHasItsOwnStatus() throws Exception {
        for (String image : IMAGES) {
            assertThat(run(image, StrictShell.arguments("seq 9999999 | grep -q 1"))
                            .status())
                    .as(image)
                    .isEqualTo(StrictShell.EXIT_BROKEN_PIPE);
        }
    }
}
