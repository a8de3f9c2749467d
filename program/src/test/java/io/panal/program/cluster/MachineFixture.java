package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.Session.Streams;
import io.panal.cli.machine.MachineCommand;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineSite;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// An isolated environment for a test's machines, with a dedicated storage directory and network.
///
/// Panal's commands run in the test process, which avoids starting a JVM for each command. The tests of the guide,
/// the lab and the launcher cover running Panal as a separate program.
final class MachineFixture implements AutoCloseable {
    private final Path launcher;
    private final Path storage;
    private final String network;
    private final Path docker;
    private final Map<String, String> addresses = new ConcurrentHashMap<>();

    private MachineFixture(Path launcher, Path storage, String network, Path docker) {
        this.launcher = launcher;
        this.storage = storage;
        this.network = network;
        this.docker = docker;
    }

    static MachineFixture make() {
        try {
            Path storage = Scratch.createDirectory("");
            MachineLogs.watch(storage);
            return new MachineFixture(
                    Distribution.launcher(), storage, Scratch.allocateNetwork(), Commands.require("docker"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    Path launcher() {
        return launcher;
    }

    Path storage() {
        return storage;
    }

    /// Returns the name prefix of this environment's kernel objects, such as cgroups.
    String key() {
        return site().key();
    }

    private MachineSite site() {
        return MachineSite.forInstallation(storage, launcher.getParent());
    }

    /// Returns the test host's IP address in the machines' network.
    String host() {
        return network + "1";
    }

    /// Returns the common prefix of the machines' IP addresses, such as `192.168.160.`.
    String network() {
        return network;
    }

    String cidr() {
        return host() + "/24";
    }

    /// Runs `panal machine` with the arguments, on this environment's storage.
    ProcessResult machine(String... words) {
        Map<String, String> environment = Map.of(
                "MACHINE_STORAGE_PATH",
                storage.toString(),
                "PANAL_HOME",
                launcher.getParent().toString());
        return runCliInProcess(
                environment,
                Stream.concat(Stream.of("machine"), Stream.of(words)).toList());
    }

    void create(String... names) {
        List<String> words = new ArrayList<>(List.of("create", "--cidr", cidr()));
        words.addAll(List.of(names));
        machine(words.toArray(String[]::new)).requireSuccess();
    }

    /// Creates machines with separate disks, so that `kill` loses all unflushed writes.
    void createWithDisks(List<String> names) {
        create(Stream.concat(Stream.of("--disk-size=20g"), names.stream()).toArray(String[]::new));
    }

    /// Runs the stock Docker client against a machine's daemon, with settings equivalent to `panal machine env`.
    ProcessResult docker(String machine, String... words) {
        List<String> line = new ArrayList<>(List.of(docker.toString()));
        line.addAll(List.of(words));
        return Commands.run(clientEnvironment(machine), line);
    }

    /// Runs `docker build` with the classic builder, also on a host that has buildx.
    ProcessResult classicBuild(String machine, String... words) {
        List<String> line = new ArrayList<>(List.of("env", "DOCKER_BUILDKIT=0", docker.toString(), "build"));
        line.addAll(List.of(words));
        return Commands.run(clientEnvironment(machine), line);
    }

    /// Runs Panal's client in this process against a machine's daemon. Starts no process, and is therefore the
    /// better choice for polling.
    ProcessResult panal(String machine, String... words) {
        return runCliInProcess(clientEnvironment(machine), List.of(words));
    }

    /// Runs a Bash script as root inside a machine, with the default timeout.
    ProcessResult runInside(String machine, String script) {
        return runInside(machine, script, Commands.TIMEOUT);
    }

    ProcessResult runInside(String machine, String script, Duration timeout) {
        try {
            List<String> line =
                    new ArrayList<>(Machines.at(site()).execPrefix(MachineName.of(machine), false, List.of()));
            line.addAll(List.of("/bin/bash", "-c", script));
            return Commands.run(Map.of(), line, timeout);
        } catch (IOException failed) {
            return new ProcessResult(script, 1, "", String.valueOf(failed.getMessage()));
        }
    }

    /// Runs an operation while this environment's machines have ten times the CPU weight of the other tests on
    /// this host.
    ///
    /// On a server, the daemon's nice value of -10 provides that priority. In a test machine, the nice value
    /// applies only inside the machine's cgroup.
    void withCpuPriority(Runnable operation) {
        withCpuPriority("", operation);
    }

    /// Runs an operation while a single machine has ten times the CPU weight of the other machines, as if the
    /// machines were on separate hosts.
    void withCpuPriority(String machine, Runnable operation) {
        Path shares = Path.of("/sys/fs/cgroup/cpu", key(), machine, "cpu.shares");
        Path weight = Files.exists(shares) ? shares : Path.of("/sys/fs/cgroup", key(), machine, "cpu.weight");
        try {
            String previous = Files.readString(weight).strip();
            Files.writeString(weight, Long.toString(10 * Long.parseLong(previous)));
            try {
                operation.run();
            } finally {
                Files.writeString(weight, previous);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Sends a signal, such as `KILL`, to the daemon of a swarm's node, and waits until the next daemon has found a
    /// manager.
    ///
    /// The node keeps its tasks only if it rejoins within three heartbeats, which needs about 6 s of CPU time. So
    /// the machines have CPU priority over other tests until then.
    void restartDaemon(String machine, String signal) {
        restartDaemon(machine, signal, () -> {});
    }

    /// Restarts a node's daemon like [#restartDaemon(String, String)], and runs a check right after the signal.
    void restartDaemon(String machine, String signal, Runnable checkDuringRestart) {
        String oldLines = runInside(machine, "wc -l </var/log/panal.log").requireSuccess();
        String printNewLines = "sed 1,%sd /var/log/panal.log".formatted(oldLines);
        withCpuPriority(() -> {
            runInside(machine, FaultIT.signalDaemonScript(signal)).requireSuccess();
            checkDuringRestart.run();
            Eventually.untilAsserted(
                    () -> assertThat(runInside(machine, printNewLines).out())
                            .containsSubsequence("step=START_AGENT", "manager found"));
        });
    }

    boolean isRunning(String machine) {
        return machine("status", machine).requireSuccess().equals("Running");
    }

    String address(String machine) {
        return addresses.computeIfAbsent(machine, name -> machine("ip", name).requireSuccess());
    }

    /// Returns the host PID of the machine's init process.
    long initPid(String machine) {
        try {
            Path file =
                    site().runDirectory().resolve("machines").resolve(machine).resolve("pid");
            return Long.parseLong(Files.readString(file).strip());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Returns the path on the test host of the machine's Engine API socket.
    Path socket(String machine) {
        return Path.of("/proc/%d/root/run/panal/docker.sock".formatted(initPid(machine)));
    }

    /// Returns the environment variables with which a client reaches a machine. Uses the Unix socket while the
    /// machine is running, which avoids TLS handshakes, and otherwise the settings of `panal machine env`.
    Map<String, String> clientEnvironment(String machine) {
        String configuration = storage.resolve("no-docker-config").toString();
        try {
            Path socket = socket(machine);
            if (Files.exists(socket)) {
                return Map.of("DOCKER_HOST", "unix://" + socket, "DOCKER_CONFIG", configuration);
            }
        } catch (UncheckedIOException _) {
            // The machine is not running.
        }
        return tlsEnvironment(machine);
    }

    /// Returns the environment variables that `panal machine env` sets to reach a machine over TLS.
    Map<String, String> tlsEnvironment(String machine) {
        Path certificates = storage.resolve("machines").resolve(machine);
        return Map.of(
                "DOCKER_HOST", "tcp://%s:2376".formatted(address(machine)),
                "DOCKER_TLS_VERIFY", "1",
                "DOCKER_CERT_PATH", certificates.toString(),
                "DOCKER_CONFIG", storage.resolve("no-docker-config").toString());
    }

    static ProcessResult runCliInProcess(Map<String, String> environment, List<String> words) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var streams = new Streams(
                InputStream.nullInputStream(),
                new PrintStream(out, false, StandardCharsets.UTF_8),
                new PrintStream(err, false, StandardCharsets.UTF_8),
                false);
        int status = new Cli(List.of(MachineCommand.command())).run(words, environment, streams);
        return new ProcessResult(
                "panal " + String.join(" ", words),
                status,
                out.toString(StandardCharsets.UTF_8),
                err.toString(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        MachineLogs.save(storage);
        String names = machine("ls", "-q").out().strip();
        if (!names.isEmpty()) {
            List<String> words = new ArrayList<>(List.of("rm", "-f", "-y"));
            words.addAll(names.lines().map(String::strip).toList());
            machine(words.toArray(String[]::new)).requireSuccess();
        }
        try (Stream<Path> left = Files.exists(storage) ? Files.walk(storage) : Stream.empty()) {
            for (Path path : left.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Waits until a volume's standby (the replica on another node) contains all data written before this call.
    void awaitStandby(String manager, String volume) {
        Instant now = Instant.now();
        Eventually.untilAsserted(() -> {
            String at = panal(manager, "volume", "inspect", "-f", "{{.Standby.CopiedAt}}", volume)
                    .out()
                    .strip();
            assertThat(at).endsWith("Z");
            assertThat(Instant.parse(at)).isAfter(now);
        });
    }

    /// Returns the value of a Prometheus metric of the machine's daemon.
    ///
    /// @param name the metric's name without the prefix `panal_`
    double readMetric(String machine, String name) {
        String text = Commands.run(
                        Map.of(),
                        List.of("curl", "-s", "--unix-socket", socket(machine).toString(), "http://x/metrics"))
                .requireSuccess();
        return text.lines()
                .filter(line -> line.startsWith("panal_" + name + " "))
                .mapToDouble(line -> Double.parseDouble(line.split(" ", 2)[1]))
                .findFirst()
                .orElseThrow();
    }
}
