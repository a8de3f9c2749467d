package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the effective isolation and limits of a container's processes, by probing from inside containers that
/// the stock docker client runs.
@Timeout(120)
class IsolationTest extends SharedEngineFixture {
    /// A Python script that makes system calls and prints each errno. Runs with the host's Python, because busybox
    /// cannot make system calls by number.
    private static final String SYSCALL_PROBE = """
            import ctypes
            c = ctypes.CDLL(None, use_errno=True)
            def errno(answer): return 0 if answer >= 0 else ctypes.get_errno()
            print(errno(c.socket(2, 1, 0)), errno(c.socket(38, 5, 0)), errno(c.socket(40, 1, 0)), errno(c.syscall(425, 1, 0)))
            """;

    private static String run(String options, String... command) throws Exception {
        List<String> words = new ArrayList<>(List.of("run", "--rm", "--network", "none"));
        words.addAll(List.of(options.split(" ", -1)));
        words.add("busybox");
        words.addAll(List.of(command));
        StockDocker.Outcome outcome = host.docker.run(words.toArray(String[]::new));
        return outcome.out() + outcome.err();
    }

    @ParameterizedTest
    @CsvSource({
        "no-new-privileges, 1, 2",
        "no-new-privileges=true, 1, 2",
        "no-new-privileges:true, 1, 2",
        "no-new-privileges=false, 0, 2",
        "seccomp=builtin, 0, 2",
        "seccomp=unconfined, 0, 0",
        "apparmor=unconfined, 0, 2",
        "label=disable, 0, 2"
    })
    void aSecurityOptionReachesTheProcess(String option, int noNewPrivileges, int filter) throws Exception {
        assertThat(run("--security-opt " + option, "grep", "-E", "^(NoNewPrivs|Seccomp):", "/proc/self/status"))
                .isEqualTo("NoNewPrivs:\t%d\nSeccomp:\t%d\n".formatted(noNewPrivileges, filter));
    }

    @Test
    void afAlgVsockAndIoUringAreDenied() throws Exception {
        String notPermitted = "0 1 1 1\n";

        assertThat(run("-v /:/host:ro", "busybox", "chroot", "/host", "/usr/bin/python3", "-c", SYSCALL_PROBE))
                .isEqualTo(notPermitted);
    }

    @ParameterizedTest
    @CsvSource({"--init=false", "--privileged"})
    void aCustomSeccompProfileIsApplied(String option) throws Exception {
        Path profile = host.directory.resolve("no-directories.json");
        Files.writeString(profile, """
                {"defaultAction": "SCMP_ACT_ALLOW",
                 "syscalls": [{"names": ["mkdir", "mkdirat"], "action": "SCMP_ACT_ERRNO", "errnoRet": 1}]}""");

        assertThat(run(option + " --security-opt seccomp=" + profile, "busybox", "mkdir", "/made"))
                .contains("Operation not permitted");
    }

    /// Verifies that common escape attempts fail in a default container. The same attempts must succeed in a
    /// privileged container, which shows that the isolation causes the failures.
    @Test
    void aContainerReachesNeitherTheHostNorOtherContainersNorTheApi() throws Exception {
        Path marker = Files.writeString(host.directory.resolve("marker"), "of the host");
        host.docker.run("run", "--name", "neighbour", "--network", "none", "busybox", "touch", "/of-neighbour");
        String attempts = """
                exec 2>/dev/null
                for root in / /.. /proc/[0-9]*/root; do [ -e "$root$0" ] && echo file; [ -S "$root$1" ] && echo api; done | sort -u
                mkdir /m && mount -t tmpfs none /m && echo mount
                mknod /kmsg c 1 11 && true >/kmsg && echo device
                true >>/proc/sys/kernel/core_pattern && echo setting
                grep -q '^sysfs /sys sysfs rw' /proc/mounts && echo sysfs
                [ -e /of-neighbour ] && echo neighbour
                echo end
                """;
        String[] command = {
            "sh", "-c", attempts, marker.toString(), host.socket().toString()
        };

        assertThat(run("--init=false", command)).isEqualTo("end\n");
        assertThat(run("--privileged --pid host", command).lines())
                .containsExactly("api", "file", "mount", "device", "setting", "sysfs", "end");
        assertThat(host.docker.run("diff", "neighbour").out()).contains("/of-neighbour");
        host.docker.run("rm", "neighbour");
    }

    @Test
    void systemPathsAreMaskedUnlessTheUserDisablesThat() throws Exception {
        String[] interrupts = {"busybox", "wc", "-c", "/proc/interrupts"};

        assertThat(run("--init=false", interrupts)).startsWith("0 ");
        assertThat(run("--security-opt systempaths=unconfined", interrupts)).doesNotStartWith("0 ");
        assertThat(run("--privileged", interrupts)).doesNotStartWith("0 ");
    }

    @Test
    void aReadOnlyMountIncludesTheMountsBelowIt() throws Exception {
        assertThat(run("-v /dev:/devices:ro", "sh", "-c", "echo > /devices/shm/panal-isolation"))
                .contains("Read-only file system");
    }

    @Test
    void deviceOomScoreCpusetAndCgroupOptionsAreApplied() throws Exception {
        String options = "--device /dev/zero:/dev/nothing:r --oom-score-adj 500 --cpuset-cpus 0 --cgroupns private"
                + " --memory 64m --memory-swap 96m";
        String script = "busybox head -c 3 /dev/nothing | busybox wc -c; cat /proc/self/oom_score_adj;"
                + " grep Cpus_allowed_list /proc/self/status; grep -v ':/$' /proc/self/cgroup";

        assertThat(run(options, "sh", "-c", script)).isEqualTo("3\n500\nCpus_allowed_list:\t0\n");
    }

    @ParameterizedTest
    @CsvSource({"pid", "ipc", "uts"})
    void aHostNamespaceIsSharedOnlyOnRequest(String kind) throws Exception {
        String[] which = {"busybox", "readlink", "/proc/self/ns/" + kind};
        String ofHost = Files.readSymbolicLink(Path.of("/proc/self/ns", kind)) + "\n";

        assertThat(run("--init=false", which)).startsWith(kind + ":[").isNotEqualTo(ofHost);
        assertThat(run("--%s host".formatted(kind), which)).isEqualTo(ofHost);
    }

    @Test
    void aContainerGetsTheVolumesOfAnother() throws Exception {
        assertThat(run("-v kept:/data", "sh", "-c", "echo 7 > /data/n")).isEmpty();
        assertThat(host.docker
                        .run("create", "--name", "keeper", "-v", "kept:/data", "busybox", "true")
                        .err())
                .isEmpty();

        assertThat(run("--volumes-from keeper", "cat", "/data/n")).isEqualTo("7\n");
        assertThat(run("--volumes-from keeper:ro", "sh", "-c", "echo 8 > /data/n"))
                .contains("Read-only file system");
        assertThat(host.docker.run("rm", "keeper").err()).isEmpty();
        assertThat(run("--volumes-from keeper", "true")).contains("No such container: keeper");
    }

    @Test
    void unsupportedOptionsAreRefusedWithoutCreatingAContainer() throws Exception {
        assertThat(run("--name never --storage-opt size=1G", "true")).contains("--storage-opt is not supported");
        assertThat(run("--name never --runtime nobody", "true")).contains("unknown or invalid runtime name: nobody");
        assertThat(run("--name never --security-opt fence=high", "true")).contains("fence=high");

        assertThat(host.docker.run("ps", "-a", "--format", "{{.Names}}").out()).doesNotContain("never");
    }

    @ParameterizedTest
    @CsvSource({"runc, runc", "io.containerd.runc.v2, io.containerd.runc.v2", "other, other", "'', runc"})
    void aContainerUsesTheChosenRuntime(String name, String expectedRuntime) throws Exception {
        String createErrors = host.docker
                .run("create", "--name", "made", "--runtime", name, "busybox", "echo", "up")
                .err();

        assertThat(createErrors).isEmpty();
        assertThat(host.docker.run("start", "-a", "made").out()).isEqualTo("up\n");
        assertThat(host.docker
                        .run("inspect", "made", "--format", "{{.HostConfig.Runtime}}")
                        .out())
                .isEqualTo(expectedRuntime + "\n");
        assertThat(host.docker.run("info", "--format", "{{json .Runtimes}}").out())
                .contains("\"%s\"".formatted(expectedRuntime));
        host.docker.run("rm", "made");
    }

    @Test
    void aMissingShimIsReportedAtTheStart() throws Exception {
        assertThat(run("--runtime io.containerd.nobody.v1", "true")).contains("containerd-shim-nobody-v1");
    }

    /// Verifies that `--blkio-weight` is applied, or discarded with a warning. Kernels without BFQ and `io.weight`
    /// have no disk weights; the API shows the effective weight.
    @Test
    void aDiskWeightIsAppliedOrOmittedWithAWarning() throws Exception {
        StockDocker.Outcome creation =
                host.docker.run("create", "--name", "light", "--blkio-weight", "300", "busybox", "true");
        String effectiveWeight = host.docker
                .run("inspect", "light", "--format", "{{.HostConfig.BlkioWeight}}")
                .out();

        assertThat(effectiveWeight).isEqualTo(host.containers.diskWeights().whole() ? "300\n" : "0\n");
        assertThat(creation.err().contains("Weight discarded.")).isEqualTo(effectiveWeight.equals("0\n"));
        assertThat(host.docker.run("start", "-a", "light").code()).isZero();
        host.docker.run("rm", "light");
        // The docker client 26.1.5 of Debian 13 accepts --device-read-bps, but never sends it.
        String refused = SdkCallsTest.sendRequest("POST", "/containers/create", """
                {"Image": "busybox", "Cmd": ["true"],
                 "HostConfig": {"BlkioDeviceReadBps": [{"Path": "/dev/nobody", "Rate": 1048576}]}}""");
        assertThat(refused).contains("stat /dev/nobody: no such file or directory");
    }

    @Test
    void changedLimitsRemainAfterARestart() throws Exception {
        String[] limit = {
            "exec", "held", "sh", "-c", "cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes"
        };
        host.docker.run(
                "run", "-d", "--name", "held", "--cgroupns", "private", "--memory", "64m", "busybox", "sleep", "1234");

        host.docker.run("update", "--memory", "96m", "--memory-swap", "192m", "held");
        host.docker.run("restart", "-t", "0", "held");

        assertThat(host.docker.run(limit).out()).isEqualTo((96L << 20) + "\n");
        host.docker.run("rm", "-f", "held");
    }
}
