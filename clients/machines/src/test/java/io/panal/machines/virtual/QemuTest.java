package io.panal.machines.virtual;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.machines.model.Hypervisor;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the QEMU command line, the cloud-init seed and the PID file of a virtual machine, without starting
/// QEMU.
class QemuTest {
    @TempDir
    Path storage;

    private String commandLine(String image, boolean isHelped) throws Exception {
        var planned = VirtualMachineFixture.create(storage, Hypervisor.QEMU, image);
        var qemu = new Qemu(planned.site(), planned.driver(), planned.identity(), storage.resolve("lock"));
        return String.join(" ", qemu.command(storage.resolve("plug"), isHelped));
    }

    @Test
    void theKernelCommandLineHasTheMachinesIdentity() throws Exception {
        var line = commandLine("", false);
        var key = Files.readString(storage.resolve("machines/vm-1/id.pub")).split(" ")[1];
        assertThat(line)
                .contains("-accel tcg,thread=multi", "-smp 2 -m 1024M", "mac=02:70:0a:e7:1e:64")
                .contains("panal.name=vm-1 panal.hardware=02:70:0a:e7:1e:64 panal.address=10.231.30.100/24")
                .contains("panal.gateway=10.231.30.1 ", "panal.key=" + key);
        assertThat(commandLine("", true)).contains("-accel kvm -cpu host");
    }

    @Test
    void aCustomDiskImageGetsTheIdentityThroughCloudInit() throws Exception {
        var line = commandLine("/images/debian.qcow2", false);
        var seed = storage.resolve("machines/vm-1/seed");
        assertThat(line).contains("file.dir=" + seed, "file.label=cidata").doesNotContain("-kernel");
        assertThat(Files.readString(seed.resolve("meta-data"))).contains("local-hostname: vm-1");
        assertThat(Files.readString(seed.resolve("user-data")))
                .startsWith("#cloud-config\n")
                .contains("ssh-ed25519 ");
        assertThat(Files.readString(seed.resolve("network-config"))).contains("addresses: [10.231.30.100/24]");
    }

    @Test
    void aReusedPidIsNotMistakenForTheMachine() throws Exception {
        var folder = VirtualMachineFixture.create(storage, Hypervisor.QEMU, "")
                .identity()
                .folder();
        var process = new QemuProcess(folder);
        assertThat(process.find()).isEmpty();
        Files.writeString(process.pidFile(), ProcessHandle.current().pid() + "\n");
        assertThat(process.find()).isEmpty();
        process.kill();
    }
}
