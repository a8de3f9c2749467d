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

/// A daemon of the built program, with its own process, directory and network. Its mounts end with it.
public final class DaemonProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /// The shell is replaced by the daemon, so that signals reach it, even those that the tests' caller ignores.
    private static final String LAUNCH_SCRIPT = "ip link set lo up; exec env --default-signal=HUP,INT,TERM \"$@\"";

    /// Removes the control group of each bundle in `$0`, in either version, once its processes have ended.
    /// `setup/clean-run` finds only those of living processes, such as a paused container's.
    private static final String REMOVE_CGROUPS = """
            for bundle in "$0"/io.containerd.runtime.v2.task/*/*; do
                for group in /sys/fs/cgroup/{.,*}/panal/"${bundle##*/}"; do
                    while [ -d "$group" ] && ! rmdir "$group" && ((SECONDS < 10)); do sleep 0.05; done
                done
            done 2>/dev/null
            """;

    private final Path directory;
    private final Process process;

    /// The exec-root as the daemon names it; a test may have mounted `place/run` elsewhere.
    private final String execRoot;

    /// @param commandPrefix words before the daemon's command
    /// @param options of the daemon
    public DaemonProcess(Path directory, Map<String, String> environment, List<String> commandPrefix, List<String> options)
            throws IOException {
        this.directory = directory;
        List<String> line = new ArrayList<>(List.of("unshare", "--net", "--mount", "--", "sh", "-c", LAUNCH_SCRIPT, "sh"));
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

    /// The output of a docker command on this daemon.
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

    /// What the docker client prints.
    String docker(String... words) {
        var client = new ProcessBuilder("docker", "-H", "unix://" + socket()).redirectErrorStream(true);
        client.command().addAll(List.of(words));
        try (InputStream printed = client.start().getInputStream()) {
            return new String(printed.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// An HTTP answer including its head, with plain line ends.
    String get(String path) {
        return send("GET", path, "");
    }

    /// As [#get], for any request.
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

    /// Words before a command that shall run in the daemon's network.
    public List<String> networkNamespacePrefix() {
        return List.of("nsenter", "--net=/proc/%d/ns/net".formatted(process.pid()));
    }

    /// Words before a command that shall see the daemon's network and mounts.
    List<String> hostNamespacesPrefix() {
        return List.of("nsenter", "--net", "--mount", "--target", Long.toString(process.pid()));
    }

    public void signal(String name) throws IOException, InterruptedException {
        int _ = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .inheritIO()
                .start()
                .waitFor();
    }

    /// @return empty if it is still running
    Optional<Integer> awaitExitCode() throws InterruptedException {
        return process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                ? Optional.of(process.exitValue())
                : Optional.empty();
    }

    /// Whether the condition becomes true in time.
    static boolean awaitCondition(BooleanSupplier condition) throws InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!condition.getAsBoolean() && !deadline.isOver()) {
            Thread.sleep(50);
        }
        return condition.getAsBoolean();
    }

    /// As [#close], and also kills the containers that still run, with their shims and control groups.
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

    /// Also ends its containerd, which would keep running.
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

    /// Does not use `onExit`, which has waited for ever here.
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
