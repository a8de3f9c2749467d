package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the daemon's lifecycle by starting and controlling a real daemon as systemd and administrators do.
class DaemonLifeTest {
    /// A Python script that acts as systemd's notify socket, and prints each notification on a line.
    private static final String FAKE_SYSTEMD = """
            import socket, sys
            s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            s.bind(sys.argv[1])
            while True:
                print(s.recv(4096).decode().replace("\\n", " "), flush=True)
            """;

    /// A Python script that opens a socket and then execs the daemon, like systemd's socket activation.
    private static final String SOCKET_UNIT = """
            import os, socket, sys
            s = socket.socket(socket.AF_UNIX)
            s.bind(sys.argv[1])
            s.listen(8)
            os.dup2(s.fileno(), 3)
            os.set_inheritable(3, True)
            os.environ.update(LISTEN_PID=str(os.getpid()), LISTEN_FDS="1")
            os.execvp(sys.argv[2], sys.argv[2:])
            """;

    /// The create request of a container that declares a stop timeout of four minutes, but stops immediately.
    private static final String SLOW_TO_STOP = """
            {"Image": "empty", "Cmd": ["/busybox", "sleep", "60"], "StopTimeout": 240, "StopSignal": "KILL",
             "HostConfig": {"NetworkMode": "none", "Binds": ["/bin/busybox:/busybox:ro"]}}
            """;

    @TempDir
    private Path testDirectory;

    private String readNotifications() {
        try {
            return Files.readString(testDirectory.resolve("told"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void awaitNotification(String pattern) throws InterruptedException {
        assertThat(DaemonProcess.awaitCondition(() -> readNotifications().matches("(?s).*" + pattern + ".*")))
                .as(readNotifications())
                .isTrue();
    }

    /// Verifies that the daemon exits on a kernel older than 5.10. With the personality that `setarch` sets,
    /// uname(2) reports Linux 2.6.
    @Test
    void theDaemonRejectsAKernelThatIsTooOld() throws Exception {
        try (var daemon = new DaemonProcess(testDirectory, Map.of(), List.of("setarch", "--uname-2.6"), List.of())) {
            assertThat(daemon.awaitExitCode()).contains(1);
            assertThat(daemon.readLog()).contains("is too old: Panal needs 5.10 or later");
        }
    }

    @Test
    void theDaemonWarnsOfAKernelOlderThanTheTestedVersions() throws Exception {
        var environment = Map.of("JAVA_TOOL_OPTIONS", "-Dos.version=5.15.0-91-generic");
        try (var daemon = new DaemonProcess(testDirectory, environment, List.of(), List.of())) {
            String warning = "Linux 5.15.0-91-generic is older than 6.1";

            assertThat(DaemonProcess.awaitCondition(() -> daemon.docker("info").contains(warning)))
                    .isTrue();
            assertThat(daemon.readLog()).contains(warning);
        }
    }

    @Test
    void systemdIsNotifiedOfEachStepAndSighupReloadsTheConfiguration() throws Exception {
        String socket = testDirectory.resolve("notify").toString();
        Path file = Files.writeString(
                testDirectory.resolve("daemon.json"), "{\"labels\": [\"zone=a\"], \"live-restore\": true}");
        Process systemd = new ProcessBuilder("python3", "-c", FAKE_SYSTEMD, socket)
                .redirectOutput(testDirectory.resolve("told").toFile())
                .start();
        assertThat(DaemonProcess.awaitCondition(() -> Files.exists(Path.of(socket))))
                .isTrue();
        try (var daemon = new DaemonProcess(
                testDirectory,
                Map.of("NOTIFY_SOCKET", socket, "WATCHDOG_USEC", "3000000"),
                List.of(),
                List.of("--config-file", file.toString()))) {
            awaitNotification("READY=1");
            awaitNotification("WATCHDOG=1");
            assertThat(daemon.runCli(daemon.socket(), "info", "--format", "{{.Labels}}"))
                    .contains("[zone=a]");
            assertThat(daemon.readLog()).contains("setting ignored live-restore=true");

            var _ = Files.writeString(file, "{\"labels\": [\"zone=b\"], \"mtu\": 1400}");
            daemon.signal("HUP");
            awaitNotification("RELOADING=1 MONOTONIC_USEC=[0-9]+\n.*READY=1");
            assertThat(daemon.runCli(daemon.socket(), "info", "--format", "{{.Labels}}"))
                    .contains("[zone=b]");
            assertThat(daemon.readLog()).contains("changed=[labels] waiting for a restart=[mtu]");

            assertThat(daemon.send("POST", "/images/create?fromSrc=-&repo=empty", "\0".repeat(1024)))
                    .contains("sha256:");
            assertThat(daemon.send("POST", "/containers/create?name=slow", SLOW_TO_STOP))
                    .startsWith("HTTP/1.1 201");
            assertThat(daemon.send("POST", "/containers/slow/start", "")).startsWith("HTTP/1.1 204");
            Files.createFile(testDirectory.resolve("run/host-stopping"));
            daemon.signal("TERM");
            awaitNotification("STOPPING=1\n.*EXTEND_TIMEOUT_USEC=300000000\n");
            assertThat(daemon.awaitExitCode()).contains(0);
        } finally {
            systemd.destroy();
        }
    }

    /// A shell script that makes the daemon's mount namespace look like a host with systemd, whose `systemctl` runs
    /// the commands in `$0`.
    private static final String WITH_SYSTEMCTL = """
            mount -t tmpfs tmpfs /run
            mkdir -p /run/systemd/system /run/bin
            printf '#!/bin/sh\\n%s\\n' "$0" >/run/bin/systemctl
            chmod +x /run/bin/systemctl
            PATH=/run/bin:$PATH exec "$@"
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sleep 5; echo stopping; exit 1        | daemon stopping host=stopping
            echo unknown; echo no bus >&2; exit 1 | containers keep running reason=no bus
            """)
    void theDaemonWaitsForSystemdsStateOrWarns(String systemctl, String logLine) throws Exception {
        List<String> prefix = List.of("sh", "-ec", WITH_SYSTEMCTL, systemctl);
        try (var daemon = new DaemonProcess(testDirectory, Map.of(), prefix, List.of())) {
            assertThat(DaemonProcess.awaitCondition(() -> daemon.docker("info").contains("Server Version")))
                    .isTrue();

            daemon.signal("TERM");

            assertThat(daemon.awaitExitCode()).contains(0);
            assertThat(daemon.readLog()).contains(logLine);
        }
    }

    /// A script that uses a little CPU for longer than the daemon's no-progress timeout, and then execs
    /// containerd.
    private static final String SLOW_CONTAINERD = """
            #!/usr/bin/env python3
            import os, sys, time
            end = time.monotonic() + 33
            while time.monotonic() < end:
                sum(range(200000))
                time.sleep(0.05)
            os.environ["PATH"] = os.environ["PATH"].replace(os.path.dirname(sys.argv[0]) + ":", "")
            os.execvp("containerd", ["containerd"] + sys.argv[1:])
            """;

    @Test
    void aSlowStartContinuesWhileMakingProgressAndReportsItsStatus() throws Exception {
        String socket = testDirectory.resolve("notify").toString();
        Path programs = Files.createDirectory(testDirectory.resolve("bin"));
        assertThat(Files.writeString(programs.resolve("containerd"), SLOW_CONTAINERD)
                        .toFile()
                        .setExecutable(true))
                .isTrue();
        Process systemd = new ProcessBuilder("python3", "-c", FAKE_SYSTEMD, socket)
                .redirectOutput(testDirectory.resolve("told").toFile())
                .start();
        assertThat(DaemonProcess.awaitCondition(() -> Files.exists(Path.of(socket))))
                .isTrue();
        Map<String, String> environment =
                Map.of("NOTIFY_SOCKET", socket, "PATH", programs + ":" + System.getenv("PATH"));
        try (var daemon = new DaemonProcess(testDirectory, environment, List.of(), List.of())) {
            awaitNotification("STATUS=starting: waits for containerd\n.*EXTEND_TIMEOUT_USEC=180000000\n.*READY=1");
            assertThat(daemon.readLog()).contains("waiting for containerd to respond");
        } finally {
            systemd.destroy();
        }
    }

    @Test
    void aSystemdActivatedSocketIsServedAndNotDeleted() throws Exception {
        Path activatedSocket = testDirectory.resolve("given.sock");
        try (var daemon = new DaemonProcess(
                testDirectory,
                Map.of(),
                List.of("python3", "-c", SOCKET_UNIT, activatedSocket.toString()),
                List.of("-H", "fd://", "--log-format", "json"))) {
            assertThat(DaemonProcess.awaitCondition(
                            () -> daemon.runCli(activatedSocket, "version", "--format", "{{.Server.Os}}")
                                    .equals("linux\n")))
                    .isTrue();
            assertThat(daemon.socket()).doesNotExist();
            assertThat(daemon.readLog()).contains("{\"level\":\"info\",\"msg\":\"daemon ready");

            daemon.signal("INT");
            assertThat(daemon.awaitExitCode()).contains(0);
            assertThat(activatedSocket).exists();
        }
    }

    /// Verifies that a manager exports exactly the metrics in `docs/reference/metrics.md`. The expected names
    /// match dockerd 28.5 on a swarm manager.
    @Test
    void aManagersMetricsMatchTheReferencePage() throws Exception {
        try (var daemon =
                new DaemonProcess(testDirectory, Map.of(), List.of(), List.of("--metrics-addr", "127.0.0.1:9323"))) {
            assertThat(DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket())))
                    .isTrue();
            assertThat(daemon.runCli(daemon.socket(), "swarm", "init", "--advertise-addr", "127.0.0.1"))
                    .contains("is now a manager");

            // The node joins its own swarm a moment later.
            assertThat(DaemonProcess.awaitCondition(
                            () -> daemon.get("/metrics").contains("\nswarm_manager_nodes{state=\"ready\"} 1\n")))
                    .isTrue();
            String metrics = daemon.get("/metrics");
            List<String> exportedNames = metrics.lines()
                    .filter(line -> line.startsWith("# TYPE "))
                    .map(line -> line.split(" ")[2])
                    .sorted()
                    .toList();
            List<String> documentedNames = Files.readAllLines(Path.of("../docs/reference/metrics.md")).stream()
                    .filter(line -> line.matches("\\| `[a-z_]+` \\|.*"))
                    .map(line -> line.split("`")[1])
                    .toList();

            assertThat(exportedNames).isEqualTo(documentedNames);
            assertThat(metrics)
                    .contains(
                            "\nswarm_manager_leader 1\n",
                            "\nengine_daemon_container_states_containers{state=\"running\"} 0\n");
            assertThat(daemon.get("/healthz")).startsWith("HTTP/1.1 200").endsWith("\n\nok\n");
        }
    }

    /// A Python script that sets an unresolvable host name, and runs a DNS server that never responds.
    private static final String SILENT_NAME_SERVER = """
            import os, socket, subprocess, sys
            socket.sethostname("unlisted")
            server = socket.socket(type=socket.SOCK_DGRAM)
            server.bind(("127.0.0.1", 53))
            server.set_inheritable(True)
            subprocess.run(["mount", "--bind", sys.argv[1], "/etc/resolv.conf"], check=True)
            os.execv(sys.argv[2], sys.argv[2:])
            """;

    @Test
    void aManagerDoesNotWaitForASilentNameServer() throws Exception {
        Path settings = Files.writeString(
                testDirectory.resolve("resolv.conf"), "nameserver 127.0.0.1\noptions timeout:30 attempts:5\n");
        List<String> before = List.of("unshare", "--uts", "python3", "-c", SILENT_NAME_SERVER, settings.toString());
        try (var daemon = new DaemonProcess(testDirectory, Map.of(), before, List.of())) {
            assertThat(DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket())))
                    .isTrue();

            assertThat(daemon.runCli(daemon.socket(), "swarm", "init", "--advertise-addr", "127.0.0.1"))
                    .contains("is now a manager");

            assertThat(Files.readAllLines(Path.of("/proc/%d/net/udp".formatted(daemon.pid()))))
                    .as("a query that still waits for 127.0.0.1:53")
                    .anyMatch(socket -> socket.contains(" 0100007F:0035 01 "));
        }
    }

    /// A shell script that prints the daemon's settings as seen from inside a container.
    private static final String PRINT_CONTAINER_SETTINGS = """
            mkdir -p "$2/root/bin" && cp "$(command -v busybox)" "$2/root/bin/busybox"
            tar -C "$2/root" -c . | docker import - box >/dev/null
            docker run --rm box /bin/busybox sh -c '
                ulimit -n; ulimit -Hn
                /bin/busybox df -m /dev/shm | /bin/busybox tail -n 1
                /bin/busybox grep nameserver /etc/resolv.conf
                /bin/busybox ip -4 address show dev eth0
                /bin/busybox cat /sys/class/net/eth0/mtu
                /bin/busybox grep NoNewPrivs /proc/self/status'
            docker create --name logged box /bin/busybox true >/dev/null
            docker inspect logged --format '{{json .HostConfig.LogConfig}}'
            docker network create more >/dev/null
            docker network inspect more --format '{{(index .IPAM.Config 0).Subnet}}'
            """;

    @Test
    void daemonJsonSettingsApplyToContainers() throws Exception {
        Path file = Files.writeString(testDirectory.resolve("daemon.json"), """
                {
                  "default-ulimits": {"nofile": {"Name": "nofile", "Soft": 1234, "Hard": 2345}},
                  "default-shm-size": "32M",
                  "default-address-pools": [{"base": "10.200.0.0/16", "size": 24}],
                  "dns": ["10.9.9.9"],
                  "bip": "10.201.0.1/24",
                  "mtu": 1400,
                  "no-new-privileges": true,
                  "log-opts": {"max-size": "10m"}
                }
                """);
        try (var daemon =
                new DaemonProcess(testDirectory, Map.of(), List.of(), List.of("--config-file", file.toString()))) {
            assertThat(DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket())))
                    .isTrue();
            ProcessBuilder client =
                    new ProcessBuilder("sh", "-ec", PRINT_CONTAINER_SETTINGS, "sh", "", testDirectory.toString());
            client.environment().put("DOCKER_HOST", "unix://" + daemon.socket());
            Process seen = client.redirectErrorStream(true).start();

            assertThat(new String(seen.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .containsSubsequence(
                            "1234\n2345\n",
                            " 32 ",
                            "nameserver 10.9.9.9\n",
                            "inet 10.201.0.",
                            "\n1400\n",
                            "NoNewPrivs:\t1\n",
                            "\"max-size\":\"10",
                            "10.200.0.0/24\n");
        }
    }

    /// Verifies that a swarm can be restored from a copy of a manager's `swarm` directory, as
    /// docs/reference/nodes.md describes.
    @Test
    void aSwarmIsRestoredFromAManagersBackup() throws Exception {
        Path first = Files.createDirectory(testDirectory.resolve("first"));
        Path second = Files.createDirectory(testDirectory.resolve("second"));
        Path content = Files.writeString(testDirectory.resolve("content"), "kept");
        try (var daemon = new DaemonProcess(first, Map.of(), List.of(), List.of())) {
            assertThat(DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket())))
                    .isTrue();
            daemon.runCli(daemon.socket(), "swarm", "init", "--advertise-addr", "127.0.0.1");
            daemon.runCli(daemon.socket(), "config", "create", "site", content.toString());
            daemon.signal("TERM");
            assertThat(daemon.awaitExitCode()).contains(0);
        }

        Files.createDirectory(second.resolve("data"));
        int copied = new ProcessBuilder(
                        "cp",
                        "-a",
                        first.resolve("data/swarm").toString(),
                        second.resolve("data").toString())
                .inheritIO()
                .start()
                .waitFor();

        assertThat(copied).isZero();
        try (var daemon = new DaemonProcess(second, Map.of(), List.of(), List.of())) {
            assertThat(DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket())))
                    .isTrue();
            daemon.runCli(daemon.socket(), "swarm", "init", "--force-new-cluster", "--advertise-addr", "127.0.0.1");
            assertThat(daemon.runCli(daemon.socket(), "config", "ls", "--format", "{{.Name}}"))
                    .isEqualTo("site\n");
        }
    }

    @Test
    void aLastingThreadThatThrowsEndsTheDaemon(@TempDir Path directory) throws Exception {
        List<String> java = List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                ThrowingDaemon.class.getName());
        try (var daemon = new DaemonProcess(directory, Map.of(), java, List.of())) {
            assertThat(DaemonProcess.awaitCondition(() -> daemon.docker("ps").startsWith("CONTAINER")))
                    .as(daemon.readLog())
                    .isTrue();

            daemon.signal("WINCH");

            assertThat(daemon.awaitExitCode()).contains(70);
            assertThat(daemon.readLog())
                    .contains("daemon cannot continue reason=thread doomed: java.lang.IllegalStateException: a bug");
        }
    }
}
