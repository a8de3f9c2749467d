package io.panal.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.testing.RequiresRoot;
import io.panal.machines.model.MachineLimits;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.model.SiteLimits;
import io.panal.machines.model.StepProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Verifies the resource limits and the networking of local machines, and the isolation from the host.
@RequiresRoot
class MachineHostTest {
    @Test
    void memoryCoresAndDiskAreLimited() throws Exception {
        try (var lab = Lab.open("10.231.15.1/24")) {
            var name = lab.create("node1", MachineLimits.parse("0.5", "512m", "600m"));
            assertThat(lab.shell(
                            name,
                            "cat /sys/fs/cgroup/memory/memory.limit_in_bytes /sys/fs/cgroup/memory.max 2>/dev/null"))
                    .startsWith("536870912");
            assertThat(lab.shell(name, "cat /sys/fs/cgroup/cpu/cpu.cfs_quota_us /sys/fs/cgroup/cpu.max 2>/dev/null"))
                    .startsWith("50000");
            assertThat(lab.shell(name, "head -c 700m /dev/zero >/root/big; echo $?"))
                    .contains("No space left on device");
            var grow = "awk 'BEGIN { x = \"xxxxxxxxxxxxxxxx\"; for (i = 0; i < 27; i++) x = x x }'; echo $?";
            assertThat(lab.shell(name, grow)).contains("137");
            assertThat(lab.shell(name, "echo still here")).isEqualTo("still here");
        }
        LeakChecks.assertNoLeftovers("10.231.15.0");
    }

    @Test
    void aStoragesLimitsHoldAlsoAfterAllItsMachinesHaveStopped() throws Exception {
        try (var lab = Lab.open("10.231.41.1/24", new SiteLimits(MachineLimits.parse("1", "700m", ""), 100))) {
            var name = lab.create("node1");
            lab.machines.restart(name, StepProgress.silent());
            assertThat(readCgroupSetting(lab, "memory", "memory.max", "memory.limit_in_bytes"))
                    .isEqualTo("734003200");
            assertThat(readCgroupSetting(lab, "cpu", "cpu.max", "cpu.cfs_quota_us"))
                    .startsWith("100000");
            assertThat(readCgroupSetting(lab, "pids", "pids.max", "pids.max")).isEqualTo("200");
            assertThat(lab.shell(name, "for i in $(seq 120); do sleep 9 >/dev/null 2>&1 & done"))
                    .contains("Cannot fork");
        }
    }

    private static String readCgroupSetting(Lab lab, String controller, String v2File, String v1File)
            throws IOException {
        var file = Path.of("/sys/fs/cgroup", lab.site.key(), v2File);
        return Files.readString(
                        Files.exists(file) ? file : Path.of("/sys/fs/cgroup", controller, lab.site.key(), v1File))
                .strip();
    }

    @Test
    void concurrentlyCreatedMachinesReachEachOtherAndExternalHosts() throws Exception {
        try (var lab = Lab.open("10.231.16.1/24");
                var outside = ExternalHost.start("10.231.17")) {
            var plans = Stream.of("node1", "node2", "node3")
                    .map(name -> MachinePlan.ofDefaults(new MachineName(name), lab.subnet))
                    .toList();
            lab.machines.create(plans, StepProgress.silent());
            var first = plans.getFirst().name();
            var second = lab.machines.require(plans.getLast().name());
            assertThat(second.address()).as("addresses in the order asked").hasToString("10.231.16.102");
            assertThat(lab.shell(first, connectCommand(second.address().toString(), 2376)))
                    .isEqualTo("open");
            assertThat(lab.shell(first, connectCommand(outside.address(), ExternalHost.PORT)))
                    .isEqualTo("open");
            assertThat(outside.awaitClientAddress())
                    .as("source address beyond the host")
                    .isEqualTo("10.231.17.1");
        }
        LeakChecks.assertNoLeftovers("10.231.16.0");
    }

    private static String connectCommand(String address, int port) {
        return "bash -c '(exec 3<>/dev/tcp/%s/%d) 2>&1 && echo open'".formatted(address, port);
    }

    @Test
    void twoStoragesNeverShareANetwork() throws Exception {
        try (var lab = Lab.open("10.231.18.1/24");
                var other = Lab.open("10.231.18.1/24")) {
            lab.create("node1");
            assertThatThrownBy(() -> other.create("node2"))
                    .hasMessageContaining("the network 10.231.18.0/24 is in use by other machines")
                    .hasMessageContaining("--cidr");
            assertThat(other.storage.toFile()).doesNotExist();
        }
        LeakChecks.assertNoLeftovers("10.231.18.0");
    }

    @Test
    void aMachineCannotReadHostSecretsOrChangeTheHostKernel() throws Exception {
        var secret = Files.createTempFile(Path.of("/etc"), "panal-test-", " key");
        var folder = Files.createTempDirectory(Path.of("/var/lib"), "panal-test-");
        var data = Files.writeString(folder.resolve("data"), "marker");
        try (var lab = Lab.open("10.231.19.1/24")) {
            var name = lab.create("node1");
            // Files that a machine gets from its host, such as its program, are separate mounts.
            assertThat(
                            lab.shell(
                                    name,
                                    "find /home /boot /etc/ssh /etc/docker /var/lib/docker /var/tmp -xdev ! -type d | grep -v :"))
                    .isBlank();
            assertThat(lab.shell(name, "ls /root/.ssh /root/.m2 " + lab.storage))
                    .contains("No such file");
            assertThat(lab.shell(name, "ls -d /dev/vda /dev/sda /dev/nvme0")).contains("No such file");
            assertThat(lab.shell(name, "ls '%s'".formatted(secret))).contains("No such file");
            assertThat(lab.shell(name, "ls -A " + folder)).isEmpty();
            assertThat(lab.shell(name, "cut -d : -f 2 /etc/shadow /etc/gshadow | sort -u"))
                    .isEqualTo("*");
            assertThat(lab.shell(name, "useradd ana && su ana -c 'id -un'")).isEqualTo("ana");
            assertThat(lab.shell(name, "setpriv --dump | grep bounding"))
                    .contains("sys_admin")
                    .doesNotContain("sys_time", "sys_module", "sys_rawio", "sys_boot");
            // Opens the files, and writes nothing.
            assertThat(lab.shell(
                            name,
                            "cd /proc/sys; for f in vm/swappiness kernel/core_pattern fs/file-max net/ipv4/ip_forward;"
                                    + " do (: >>$f) 2>/dev/null && echo $f; done"))
                    .isEqualTo("net/ipv4/ip_forward");
        } finally {
            for (var path : List.of(secret, data, folder)) {
                Files.delete(path);
            }
        }
    }
}
