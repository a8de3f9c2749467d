package io.panal.program.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs programs on the test host, and captures each program's exit code and output.
final class Commands {
    /// The default timeout of a command. No test command is long-running, so a timeout indicates an error.
    static final Duration TIMEOUT = Duration.ofSeconds(240);

    private Commands() {}

    static ProcessResult run(String... words) {
        return run(Map.of(), List.of(words));
    }

    /// Runs a command with the default timeout, and returns the exit code and output.
    ///
    /// @param environment the additional environment variables
    static ProcessResult run(Map<String, String> environment, List<String> words) {
        return run(environment, words, TIMEOUT);
    }

    /// Runs a command with empty stdin, and returns the exit code and output.
    ///
    /// @param timeout the time limit, after which the program is killed and the test fails
    static ProcessResult run(Map<String, String> environment, List<String> words, Duration timeout) {
        String line = String.join(" ", words);
        try {
            Path out = Files.createTempFile("panal-it-", ".out");
            Path err = Files.createTempFile("panal-it-", ".err");
            try {
                ProcessBuilder builder = new ProcessBuilder(words)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile());
                builder.environment().putAll(environment);
                Process process = builder.start();
                if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                    process.destroyForcibly();
                    throw new AssertionError("%s has not ended after %d s:%n%s%s"
                            .formatted(line, timeout.toSeconds(), Files.readString(out), Files.readString(err)));
                }
                return new ProcessResult(line, process.exitValue(), Files.readString(out), Files.readString(err));
            } finally {
                Files.delete(out);
                Files.delete(err);
            }
        } catch (IOException failed) {
            throw new AssertionError("%s cannot be run: %s".formatted(line, failed.getMessage()), failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(line + " was interrupted", interrupted);
        }
    }

    /// Returns the location of a required program on the `PATH`.
    ///
    /// @throws AssertionError if the program is missing
    static Path require(String program) {
        return Stream.of(System.getenv("PATH").split(":"))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError(
                        "there is no %s on the path: run the tests by ./test, which puts it there".formatted(program)));
    }
}
