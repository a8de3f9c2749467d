package io.panal.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests each host check of `panal doctor` against a fake host with the problem, and a fake host without the
/// problem.
class HostChecksTest {
    private static final String DISK = """
            Filesystem     1024-blocks      Used Available Capacity Mounted on
            /dev/vda         264212084  28600400  77790512      %d%% /
            """;

    @TempDir
    private Path root;

    /// The faked results of programs, by command-line prefix. All other programs succeed without output.
    private final Map<String, InspectedHost.Outcome> programs = new LinkedHashMap<>();

    private InspectedHost host;

    @BeforeEach
    void createHealthyHost() throws IOException {
        host = new InspectedHost(
                root,
                words -> programs.entrySet().stream()
                        .filter(known -> String.join(" ", words).startsWith(known.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(new InspectedHost.Outcome(0, "")),
                (address, port) -> true);
        programs.put("id -u", new InspectedHost.Outcome(0, "0\n"));
        write("/proc/filesystems", "nodev\tproc\nnodev\toverlay\n");
        write("/proc/sys/kernel/osrelease", "6.1.0-18-amd64\n");
        write("/sys/fs/cgroup/cgroup.controllers", "cpuset cpu io memory pids\n");
    }

    private void write(String path, String text) throws IOException {
        Path file = host.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static void assertSingleFinding(List<Finding> findings, String description, String remedy) {
        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.description()).contains(description);
            assertThat(finding.remedy()).contains(remedy);
        });
    }

    @Test
    void aHealthyHostHasNoFindings() {
        assertThat(HostChecks.checkClock(host)).isEmpty();
        assertThat(HostChecks.checkDisk(host, "/var/lib/panal")).isEmpty();
        assertThat(HostChecks.checkPrograms(host)).isEmpty();
        assertThat(KernelChecks.checkVersion(host)).isEmpty();
        assertThat(KernelChecks.checkModules(host)).isEmpty();
        assertThat(KernelChecks.checkNftables(host)).isEmpty();
        assertThat(KernelChecks.checkCgroups(host)).isEmpty();
        assertThat(PortChecks.findConflicts(host)).isEmpty();
    }

    @Test
    void anUnsynchronizedClockIsDetected() {
        programs.put("timedatectl", new InspectedHost.Outcome(0, "no\n"));

        assertSingleFinding(HostChecks.checkClock(host), "the clock is not synchronised", "timedatectl set-ntp true");
    }

    @Test
    void aFullDiskAndOneWithoutInodesAreFound() {
        programs.put("df -P -i", new InspectedHost.Outcome(0, DISK.formatted(40)));
        programs.put("df -P", new InspectedHost.Outcome(0, DISK.formatted(97)));
        assertSingleFinding(HostChecks.checkDisk(host, "/var/lib/panal"), "is 97 % full", "docker system prune");

        programs.put("df -P -i", new InspectedHost.Outcome(0, DISK.formatted(99)));
        programs.put("df -P", new InspectedHost.Outcome(0, DISK.formatted(40)));
        assertSingleFinding(HostChecks.checkDisk(host, "/var/lib/panal"), "99 % of the inodes", "docker system prune");
    }

    @ParameterizedTest(name = "runc {0} with the changelog \"{1}\": {2} findings")
    @CsvSource(delimiter = '|', textBlock = """
            1.1.5+ds1      | CVE-2024-21626                               | 1
            1.1.15+ds1     | CVE-2025-31133                               | 1
            1.1.15+ds1     | CVE-2025-31133 CVE-2025-52565 CVE-2025-52881 | 0
            1.2.7          | none                                         | 1
            1.2.8          | none                                         | 0
            1.2.10         | none                                         | 0
            1.3.2-0ubuntu1 | none                                         | 1
            1.3.3          | none                                         | 0
            1.4.0-rc.2     | none                                         | 1
            1.4.0          | none                                         | 0
            1.10.0         | none                                         | 0
            """)
    void aRuncWithKnownEscapesIsFound(String version, String changelog, int findings) {
        programs.put("runc", new InspectedHost.Outcome(0, "runc version %s\nspec: 1.0.2\n".formatted(version)));
        programs.put("zcat", new InspectedHost.Outcome(0, "runc (%s-1) stable\n%s".formatted(version, changelog)));

        assertThat(HostChecks.checkPrograms(host)).hasSize(findings);
    }

    @Test
    void aMissingProgramIsFoundWithItsPackage() {
        programs.put("nft --version", InspectedHost.Outcome.MISSING);
        programs.put("/usr/sbin/nft --version", InspectedHost.Outcome.MISSING);

        assertSingleFinding(HostChecks.checkPrograms(host), "nft is missing", "apt-get install nftables");
    }

    @Test
    void anOldKernelIsFound() throws IOException {
        write("/proc/sys/kernel/osrelease", "4.19.0-26-amd64\n");

        assertSingleFinding(KernelChecks.checkVersion(host), "4.19.0-26-amd64 is too old", "upgrade");
    }

    @Test
    void missingKernelFeaturesAreDetected() throws IOException {
        programs.put(
                "unshare --net -- ip link add doctor0 type vxlan",
                new InspectedHost.Outcome(2, "Error: Unknown device type.\n"));
        assertSingleFinding(KernelChecks.checkModules(host), "no vxlan devices", "modprobe vxlan");

        programs.put(
                "unshare --net -- nft", new InspectedHost.Outcome(1, "netlink: Error: cache initialization failed\n"));
        assertSingleFinding(KernelChecks.checkNftables(host), "no nf_tables", "modprobe nf_tables");

        write("/sys/fs/cgroup/cgroup.controllers", "cpu pids\n");
        assertSingleFinding(KernelChecks.checkCgroups(host), "no cgroups for memory", "cgroup_enable=memory");
    }

    @Test
    void anOccupiedPortIsReportedWithItsProcess() throws IOException {
        write("/proc/net/tcp", """
                  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
                   0: 00000000:0949 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4711 1
                """);
        write("/proc/12/comm", "etcd\n");
        write("/proc/12/cmdline", "etcd\0--listen");
        Files.createDirectories(host.resolve("/proc/12/fd"));
        Files.createSymbolicLink(host.resolve("/proc/12/fd/7"), Path.of("socket:[4711]"));
        assertSingleFinding(
                PortChecks.findConflicts(host),
                "port 2377/tcp, for managers, is in use by etcd (process 12)",
                "stop that program");

        write("/proc/12/cmdline", "java\0io.panal.program.Main\0daemon");
        assertThat(PortChecks.findConflicts(host)).isEmpty();

        write("/proc/12/cmdline", "/usr/bin/dockerd");
        write("/proc/12/comm", "dockerd\n");
        assertSingleFinding(PortChecks.findConflicts(host), "in use by dockerd", "--listen-addr");
    }

    @Test
    void theLocalHostCanBeInspected() {
        InspectedHost local = InspectedHost.local();

        assertThat(local.lines("/proc/sys/kernel/osrelease")).hasSize(1);
        assertThat(local.run("no-such-program").isMissing()).isTrue();
        assertThat(local.run("sh", "-c", "echo here; exit 3")).isEqualTo(new InspectedHost.Outcome(3, "here\n"));
        assertThat(HostChecks.checkDisk(local, "/"))
                .allMatch(finding -> finding.description().contains("%"));
    }
}
