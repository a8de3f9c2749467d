package io.panal.program;

import io.panal.cli.Cli;
import io.panal.cli.command.Session;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Deadline;
import io.panal.program.cluster.Distribution;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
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

/// Runs the built daemon for a test, in a separate process, directory, network namespace and mount namespace. The
/// daemon's mounts disappear when the daemon exits.
public final class DaemonProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /// A shell script that brings up the loopback interface and execs the daemon, so that signals reach the
    /// daemon, even signals that the test runner ignores.
    private static final String LAUNCH_SCRIPT = "ip link set lo up; exec env --default-signal=HUP,INT,TERM \"$@\"";

    /// A shell script that removes the cgroup (v1 or v2) of each bundle in `$0`, once the cgroup's processes have
    /// exited. `setup/clean-run` finds only the cgroups of live processes, such as a paused container's cgroup.
    private static final String REMOVE_CGROUPS = """
            for bundle in "$0"/io.containerd.runtime.v2.task/*/*; do
                for group in /sys/fs/cgroup/{.,*}/panal/"${bundle##*/}"; do
                    while [ -d "$group" ] && ! rmdir "$group" && ((SECONDS < 10)); do sleep 0.05; done
                done
            done 2>/dev/null
            """;

    private final Path directory;
    private final Process process;

    /// The exec-root path as the daemon sees the path; a test may have mounted the `run` subdirectory elsewhere.
    private final String execRoot;

    /// Starts a daemon whose data root, exec root and log are in `directory`, without waiting for readiness.
    ///
    /// @param commandPrefix the wrapper command that precedes the daemon's command
    /// @param options the daemon's additional flags
    public DaemonProcess(
            Path directory, Map<String, String> environment, List<String> commandPrefix, List<String> options)
            throws IOException {
        this.directory = directory;
        List<String> line =
                new ArrayList<>(List.of("unshare", "--net", "--mount", "--", "sh", "-c", LAUNCH_SCRIPT, "sh"));
        line.addAll(commandPrefix);
        line.addAll(List.of(
                Distribution.launcher().toString(),
                "daemon",
                "--data-root",
                directory.resolve("data").toString(),
                "--exec-root",
                directory.resolve("run").toString()));
        if (!options.contains("--config-file")) {
            line.addAll(List.of("--config-file", "/dev/null"));
        }
        line.addAll(options);
        execRoot = line.get(line.lastIndexOf("--exec-root") + 1);
        ProcessBuilder builder = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        builder.environment().putAll(environment);
        process = builder.start();
    }

    long pid() {
        return process.pid();
    }

    Path log() {
        return directory.resolve("log");
    }

    String readLog() throws IOException {
        return Files.readString(log());
    }

    Path socket() {
        return directory.resolve("run").resolve("docker.sock");
    }

    /// Runs a Docker command with Panal's CLI against the socket, and returns stdout and stderr combined.
    String runCli(Path socket, String... words) {
        var bytes = new ByteArrayOutputStream();
        var print = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int _ = new Cli(List.of())
                .run(
                        List.of(words),
                        Map.of("DOCKER_HOST", "unix://" + socket),
                        new Session.Streams(InputStream.nullInputStream(), print, print, false));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /// Runs the stock Docker client against this daemon, and returns stdout and stderr combined.
    String docker(String... words) {
        var client = new ProcessBuilder("docker", "-H", "unix://" + socket()).redirectErrorStream(true);
        client.command().addAll(List.of(words));
        try (InputStream printed = client.start().getInputStream()) {
            return new String(printed.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Sends a GET request to the daemon, and returns the raw response with headers and LF line endings.
    String get(String path) {
        return send("GET", path, "");
    }

    /// Sends any HTTP request to the daemon, and returns the raw response in the same form as [#get].
    String send(String method, String path, String body) {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket()))) {
            channel.write(
                    ByteBuffer.wrap("%s %s HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(method, path, body.length(), body)
                            .getBytes(StandardCharsets.US_ASCII)));
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8)
                    .replace("\r", "");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Returns the command prefix that runs a command in the daemon's network namespace.
    public List<String> networkNamespacePrefix() {
        return List.of("nsenter", "--net=/proc/%d/ns/net".formatted(process.pid()));
    }

    /// Returns the command prefix that runs a command in the daemon's network and mount namespaces.
    List<String> hostNamespacesPrefix() {
        return List.of("nsenter", "--net", "--mount", "--target", Long.toString(process.pid()));
    }

    public void signal(String name) throws IOException, InterruptedException {
        int _ = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .inheritIO()
                .start()
                .waitFor();
    }

    /// Waits up to three minutes for the daemon to exit.
    ///
    /// @return the exit code; empty if the daemon is still running
    Optional<Integer> awaitExitCode() throws InterruptedException {
        return process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                ? Optional.of(process.exitValue())
                : Optional.empty();
    }

    /// Polls the condition for up to three minutes, and returns whether the condition became true.
    static boolean awaitCondition(BooleanSupplier condition) throws InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!condition.getAsBoolean() && !deadline.isOver()) {
            Thread.sleep(50);
        }
        return condition.getAsBoolean();
    }

    /// Kills the daemon like [#close], then kills the remaining containers and shims, and removes the containers'
    /// cgroups.
    public void closeWithContainers() throws IOException {
        close();
        String socket = directory.resolve("run/containerd").toString();
        for (ProcessHandle shim : ProcessHandle.allProcesses()
                .filter(other -> other.info().commandLine().orElse("").contains(socket))
                .toList()) {
            shim.descendants().forEach(ProcessHandle::destroyForcibly);
            boolean _ = shim.destroyForcibly();
        }
        Process removal = new ProcessBuilder("bash", "-c", REMOVE_CGROUPS, socket).start();
        Interrupts.runOrReturn(removal::waitFor);
    }

    /// Kills the daemon and the daemon's containerd, which would otherwise keep running.
    @Override
    public void close() throws IOException {
        kill(process.toHandle());
        Path pid = directory.resolve("run/containerd/containerd.pid");
        if (Files.exists(pid)) {
            String containerd = execRoot + "/containerd";
            ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                    .filter(found -> found.info().commandLine().orElse("").contains(containerd))
                    .ifPresent(DaemonProcess::kill);
        }
    }

    /// Kills a process, and polls until the process has exited. Avoids `onExit`, which has been seen to hang here.
    private static void kill(ProcessHandle victim) {
        boolean _ = victim.destroyForcibly();
        Deadline deadline = Deadline.after(TIMEOUT);
        while (victim.isAlive()) {
            if (deadline.isOver()) {
                throw new AssertionError("process %d has not ended".formatted(victim.pid()));
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }
}
