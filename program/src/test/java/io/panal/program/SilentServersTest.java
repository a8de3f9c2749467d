package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests a daemon that starts after a power failure, while the file server and the DNS server are still
/// unresponsive.
///
/// Many kernels lack an NFS client. An overlay mount on a stopped FUSE server blocks in mount(2) just as NFS does.
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SilentServersTest {
    /// A shell script that starts the file server and the DNS server in the daemon's namespaces, and suspends the
    /// file server if the environment variable `SIGNAL` is `STOP`.
    private static final String BOOT = """
            cd "$0"
            mkdir -p export/a export/b share && echo row >export/a/file
            bindfs -f -o entry_timeout=0,attr_timeout=0 export share &
            echo $! >file-server
            until [ -e share/a ]; do kill -0 $!; sleep 0.05; done
            kill -"$SIGNAL" $!
            [ "$SIGNAL" = STOP ] || exec "$@"
            printf 'nameserver 127.0.0.1\\noptions timeout:30 attempts:5\\nsearch a.test b.test\\n' >resolv.conf
            mount --bind resolv.conf /etc/resolv.conf
            exec python3 -c '
            import os, socket, sys
            silent = socket.socket(type=socket.SOCK_DGRAM)
            silent.bind(("127.0.0.1", 53))
            silent.set_inheritable(True)
            os.execv(sys.argv[1], sys.argv[1:])' "$@"
            """;

    private static final String BUSYBOX = "--mount type=bind,src=/bin/busybox,dst=/busybox,ro empty /busybox";

    @TempDir
    private Path place;

    private DaemonProcess daemon;

    @BeforeEach
    void bootWithServers() throws Exception {
        boot("CONT");
        assertThat(daemon.send("POST", "/images/create?fromSrc=-&repo=empty", "\0".repeat(1024)))
                .contains("sha256:");
        docker("volume create -o type=overlay -o device=overlay -o o=rslave,lowerdir=%1$s/a:%1$s/b share"
                .formatted(place.resolve("share")));
    }

    @AfterEach
    void cutPower() throws Exception {
        daemon.close();
        signalFileServer("KILL");
        daemon.closeWithContainers();
        FileTrees.delete(place.resolve("run"));
    }

    @Test
    void onlyContainersOnAnUnresponsiveShareWaitAndStartOnRecovery() throws Exception {
        for (String name : List.of("waiting", "stopped", "removed")) {
            runContainer(name, "-v share:/data");
        }
        runContainer("bound", "-v %s/share/a:/data".formatted(place));
        runContainer("local", "-v plain:/data");

        cutPower();
        boot("STOP");

        awaitOutput("ps -f status=running --format {{.Names}}", "local");
        assertThat(docker("stop stopped")).isEqualTo("stopped");
        assertThat(docker("rm -f removed")).isEqualTo("removed");
        assertThat(docker("start stopped")).contains("share/_data does not respond");
        assertThat(docker("ps -f status=running --format {{.Names}}")).isEqualTo("local");
        assertThat(DaemonProcess.awaitCondition(
                        () -> daemon.runCli(daemon.socket(), "doctor").contains("share/_data does not respond")))
                .isTrue();

        signalFileServer("CONT");

        awaitOutput("exec waiting /busybox cat /data/file", "row");
        awaitOutput("exec bound /busybox cat /data/file", "row");
        assertThat(docker("inspect -f {{.State.Status}} stopped")).isEqualTo("exited");
    }

    @Test
    void otherTasksStartAndTheHostShutsDownWhileAMountHangs() throws Exception {
        docker("swarm init --advertise-addr 127.0.0.1");
        runContainer("waiting", "-v share:/data");
        signalFileServer("STOP");
        docker("volume create -o type=ext4 -o device=%s/share/disk disk".formatted(place));
        String create =
                "service create -d --no-resolve-image --network host --stop-signal KILL --restart-condition none ";

        docker(create + "--name far --replicas 8 --mount src=disk,dst=/data " + BUSYBOX + " sleep 9999");
        awaitOutput("service ps --format {{.CurrentState}} far", "(Starting.*\\s*){8}");
        docker(create + "--name near " + BUSYBOX + " sleep 9999");

        awaitOutput("service ps --format {{.CurrentState}} near", "Running.*");
        assertThat(docker("service ps far")).doesNotContain("Failed");
        awaitOutput("service ps --no-trunc --format {{.Error}} far", "(.*does not respond.*\\s*){8}");
        docker("service rm far");
        awaitOutput("volume rm disk", ".*is still being mounted.*");
        Files.createFile(place.resolve("run/host-stopping"));
        daemon.signal("TERM");
        assertThat(daemon.awaitExitCode()).contains(0);
    }

    @Test
    void dnsLookupsOfLogReceiversAndSharesBlockNoOtherWork() throws Exception {
        for (String name : List.of("one", "two", "three")) {
            runContainer(name, "--log-driver syslog --log-opt syslog-address=tcp://%s.test:514".formatted(name));
        }

        cutPower();
        boot("STOP");

        awaitOutput("ps -q -f status=running", "(\\w{12}\\s*){3}");
        docker("volume create -o type=cifs -o device=//files.test/share named");
        assertThat(docker("run --rm --network none -v named:/data " + BUSYBOX + " true"))
                .contains("does not respond");
        assertThat(threadsInLookups()).hasSize(4).noneMatch(thread -> thread.contains("\" virtual "));
        daemon.signal("TERM");
        assertThat(daemon.awaitExitCode()).contains(0);
    }

    private List<String> threadsInLookups() throws Exception {
        Path dump = place.resolve("threads");
        String jcmd = System.getProperty("java.home") + "/bin/jcmd";
        assertThat(new ProcessBuilder(jcmd, Long.toString(daemon.pid()), "Thread.dump_to_file", dump.toString())
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
        return List.of(Files.readString(dump).split("\n\n")).stream()
                .filter(thread -> thread.contains("lookupAllHostAddr"))
                .toList();
    }

    /// Starts a daemon limited to two CPUs. The CPU count determines the number of carrier threads and of
    /// concurrent task starts.
    ///
    /// @param signal the signal for the file server: `STOP` or `CONT`
    private void boot(String signal) throws Exception {
        daemon = new DaemonProcess(
                place,
                Map.of("SIGNAL", signal, "JAVA_TOOL_OPTIONS", "-XX:ActiveProcessorCount=2"),
                List.of("sh", "-ec", BOOT, place.toString()),
                List.of());
        awaitOutput("version -f {{.Server.Os}}", "linux");
    }

    private void signalFileServer(String signal) throws Exception {
        String pid = Files.readString(place.resolve("file-server")).strip();
        assertThat(new ProcessBuilder("kill", "-" + signal, pid).start().waitFor())
                .isZero();
    }

    /// Runs a container that logs a single line and is restarted after a power failure.
    private void runContainer(String name, String options) {
        String command =
                "run -d --network none --restart always --stop-signal KILL --name %s %s %s tail -f /etc/hostname";
        assertThat(docker(command.formatted(name, options, BUSYBOX))).matches("\\w{64}");
    }

    private String docker(String line) {
        return daemon.docker(line.split(" ")).strip();
    }

    private void awaitOutput(String line, String pattern) throws IOException, InterruptedException {
        if (!DaemonProcess.awaitCondition(() -> docker(line).matches(pattern))) {
            throw new AssertionError("docker %s still prints: %s%n%s".formatted(line, docker(line), daemon.readLog()));
        }
    }
}
