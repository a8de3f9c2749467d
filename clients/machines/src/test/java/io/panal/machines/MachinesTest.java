package io.panal.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.testing.RequiresRoot;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineState;
import io.panal.machines.model.ReportedEngine;
import io.panal.machines.model.StepProgress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Verifies the lifecycle of local machines: create, stop, kill, restart and remove.
@RequiresRoot
class MachinesTest {
    @Test
    void aMachineHasNamespacesAnAddressAndADiskOfItsOwnAndLeavesNothingBehind() throws Exception {
        try (var lab = Lab.open("10.231.7.1/24")) {
            var name = lab.create("node1");

            assertThat(lab.machines.state(name)).isEqualTo(MachineState.RUNNING);
            assertThat(lab.machines.require(name).address()).hasToString("10.231.7.100");
            assertThat(lab.shell(name, "hostname; ip -4 -o address show eth0")).contains("node1", "10.231.7.100/24");
            assertThat(lab.shell(name, "cat /proc/1/comm")).isEqualTo("sh");
            assertThat(lab.shell(name, "ls -A /home /var/tmp " + lab.storage)).doesNotContain("key.pem");
            assertThat(lab.machines.listing(name, Duration.ofSeconds(5)).engine())
                    .contains(new ReportedEngine("28.5.2", "manager", "the disk is full"));

            lab.machines.remove(name);
            assertThat(lab.storage).doesNotExist();
        }
        LeakChecks.assertNoLeftovers("10.231.7.0");
    }

    @Test
    void theDiskAndAddressSurviveAGracefulStopAndAKill() throws Exception {
        try (var lab = Lab.open("10.231.8.1/24")) {
            var name = lab.create("node1");
            lab.shell(name, "echo root >/root/kept; echo data >/var/lib/panal/kept");

            lab.machines.stop(name, StepProgress.silent());
            assertThat(lab.machines.state(name)).isEqualTo(MachineState.STOPPED);
            assertThatThrownBy(() -> lab.machines.stop(name, StepProgress.silent()))
                    .hasMessage("Machine \"node1\" is already stopped.");
            lab.machines.start(name, StepProgress.silent());
            lab.machines.kill(name, StepProgress.silent());
            lab.machines.start(name, StepProgress.silent());

            assertThat(lab.shell(name, "cat /root/kept /var/lib/panal/kept")).isEqualTo("root\ndata");
            assertThat(lab.shell(name, "wc -l </var/lib/panal/starts")).isEqualTo("3");
            assertThat(lab.shell(name, "wc -l </var/lib/panal/ends")).isEqualTo("1");
            assertThat(lab.machines.require(name).address()).hasToString("10.231.8.100");
        }
        LeakChecks.assertNoLeftovers("10.231.8.0");
    }

    @Test
    void theStoragesCgroupStaysWhileAnotherMachineStarts() throws Exception {
        try (var lab = Lab.open("10.231.8.1/24")) {
            var name = lab.create("node1");
            // Simulates a starting machine that has not created its cgroup yet.
            var starting = Files.createDirectory(lab.site.runDirectory().resolve("machines/node2"));

            lab.machines.kill(name, StepProgress.silent());

            assertThat(List.of("/sys/fs/cgroup", "/sys/fs/cgroup/cpuset"))
                    .anyMatch(hierarchy -> Files.isDirectory(Path.of(hierarchy, lab.site.key())));
            Files.delete(starting);
        }
    }

    @Test
    void duplicateAndUnknownMachineNamesAreRejected() throws Exception {
        try (var lab = Lab.open("10.231.9.1/24")) {
            var name = lab.create("node1");
            assertThatThrownBy(() -> lab.create("node1")).hasMessage("Docker machine \"node1\" already exists");
            lab.machines.remove(name);
            assertThatThrownBy(() -> lab.machines.remove(name))
                    .isInstanceOf(MachineFailure.class)
                    .hasMessage("Docker machine \"node1\" does not exist. Use \"panal machine ls\" to list machines."
                            + " Use \"panal machine create\" to add a new one.");
        }
    }
}
