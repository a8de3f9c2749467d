package io.panal.program;

import io.panal.cli.Cli;
import io.panal.cli.command.Session;
import io.panal.kernel.system.CommandLines;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.time.Deadline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// A temporary daemon that is exercised with docker commands to generate the JVM's class cache. The daemon has a
/// separate process and directory.
final class RehearsedDaemon implements AutoCloseable {
    /// The longest wait for the temporary daemon's socket to appear, or for containerd to exit.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    /// The longest wait for the daemon to exit, which includes writing the class cache.
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);
    /// The pause between checks in [#pollUntil].
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// The temporary directory for the daemon's data and socket.
    private final Path directory;
    /// The daemon that runs to train the JVM's class cache.
    private final Process process;
    /// Indicates that SIGTERM has been sent to the daemon.
    private boolean isStopping;

    private RehearsedDaemon(Path directory, Process process) {
        this.directory = directory;
        this.process = process;
    }

    /// Launches a daemon in a temporary directory, without waiting for the socket.
    ///
    /// @param program the command that runs `panal`
    static RehearsedDaemon start(List<String> program) throws IOException {
        Path directory = Files.createTempDirectory("panal-rehearsal");
        List<String> line = new ArrayList<>(program);
        line.addAll(List.of(
                "daemon",
                // Do not use this host's settings.
                "--config-file",
                "/dev/null",
                "--data-root",
                directory.resolve("data").toString(),
                "--exec-root",
                directory.resolve("run").toString(),
                "--host",
                "unix://" + socket(directory)));
        Process process = new ProcessBuilder(line).inheritIO().start();
        return new RehearsedDaemon(directory, process);
    }

    /// Waits up to 30 s until the daemon's socket exists or the process has exited.
    void awaitStart() {
        boolean _ = pollUntil(START_TIMEOUT, () -> Files.exists(socket(directory)) || !process.isAlive());
    }

    /// Returns the path of the temporary daemon's `docker.sock`.
    private static Path socket(Path directory) {
        return directory.resolve("run").resolve("docker.sock");
    }

    /// Sends SIGTERM, on which the daemon writes the class cache and exits. [#close] waits for the exit.
    void stop() {
        if (!isStopping) {
            isStopping = true;
            process.destroy();
        }
    }

    long pid() {
        return process.pid();
    }

    /// Runs a docker command against this temporary daemon to train the JVM's class cache, and returns the output.
    /// Failures are ignored.
    String runCommand(String... words) {
        var bytes = new ByteArrayOutputStream();
        var print = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int _ = new Cli(List.of())
                .run(
                        List.of(words),
                        Map.of("DOCKER_HOST", "unix://" + socket(directory)),
                        new Session.Streams(InputStream.nullInputStream(), print, print, false));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /// Polls until a condition is true.
    ///
    /// @return false on timeout
    static boolean pollUntil(Duration timeout, BooleanSupplier condition) {
        Deadline deadline = Deadline.after(timeout);
        boolean holds = condition.getAsBoolean();
        while (!holds && !deadline.isOver()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            holds = condition.getAsBoolean();
        }
        return holds;
    }

    /// Stops the daemon and containerd, and deletes the directory. The daemon is stopped first, because the daemon
    /// would restart containerd.
    @Override
    public void close() throws IOException {
        stop();
        try {
            if (!process.waitFor(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        killContainerd(directory.resolve("run").resolve("containerd").resolve("containerd.pid"));
        FileTrees.delete(directory);
    }

    private static void killContainerd(Path pidFile) throws IOException {
        if (Files.exists(pidFile)) {
            Optional<ProcessHandle> containerd =
                    ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip()));
            if (containerd.isPresent() && containerd.get().destroyForcibly()) {
                // An orphan counts as alive until the host's first process collects it, which can take seconds.
                boolean _ = pollUntil(
                        START_TIMEOUT, () -> CommandLines.of(containerd.get()).isEmpty());
            }
        }
    }
}
