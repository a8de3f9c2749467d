package io.panal.machines.virtual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.machines.model.Hypervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the calls of `VBoxManage` and their order. A fake script records the calls and prints the output of
/// the real program.
class VirtualBoxTest {
    private static final String FAKE_VBOXMANAGE = """
            #!/bin/sh
            cd "$(dirname "$0")"
            echo "$*" >>calls
            case $1:$2 in
                list:hostonlyifs)
                    printf 'Name:            vboxnet0\\nGUID:            7\\nDHCP:            Disabled\\nIPAddress:       192.168.56.1\\n'
                    ;;
                hostonlyif:create) echo "Interface 'vboxnet1' was successfully created" ;;
                hostonlyif:ipconfig)
                    [ ! -e strict ] || { echo 'VBoxManage: error: Code E_ACCESSDENIED (0x80070005)' >&2; exit 1; } ;;
                createvm:*) [ ! -e registered ] && : >registered ;;
                startvm:*) [ -e registered ] && : >running ;;
                controlvm:*) rm running ;;
                unregistervm:*) [ ! -e running ] && rm registered ;;
                showvminfo:*) [ -e running ] && echo 'VMState="running"' || echo 'VMState="poweroff"' ;;
            esac
            """;

    @TempDir
    Path directory;

    private VirtualBox box;

    @BeforeEach
    void installFakeVboxManage() throws IOException {
        var program = Files.writeString(directory.resolve("VBoxManage"), FAKE_VBOXMANAGE);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        var planned = VirtualMachineFixture.create(directory, Hypervisor.VIRTUALBOX, "");
        box = new VirtualBox(planned.site(), planned.driver(), planned.identity(), program.toString());
    }

    private String drainCalls() throws IOException {
        var calls = Files.readString(directory.resolve("calls"));
        Files.delete(directory.resolve("calls"));
        return calls.replace(directory.resolve("machines/vm-1").toString(), "VM");
    }

    @Test
    void registrationCreatesTheNetworkTheDiskAndTheSettingsInOrder() throws Exception {
        box.register(Path.of("/disk.img"));
        assertThat(drainCalls()).isEqualTo("""
                list hostonlyifs
                hostonlyif create
                hostonlyif ipconfig vboxnet1 --ip 10.231.30.1 --netmask 255.255.255.0
                convertfromraw /disk.img VM/disk.vdi --format VDI
                modifymedium disk VM/disk.vdi --resize 8192
                createvm --name vm-1 --basefolder VM/virtualbox --ostype Debian_64 --register
                modifyvm vm-1 --cpus 2 --memory 1024 --acpi on --ioapic on --rtcuseutc on\
                 --boot1 dvd --boot2 none --boot3 none --boot4 none --nic1 nat --natdnsproxy1 on\
                 --nic2 hostonly --hostonlyadapter2 vboxnet1 --macaddress2 02700ae71e64\
                 --uart1 0x3F8 4 --uartmode1 file VM/console.log
                storagectl vm-1 --name SATA --add sata --hostiocache on
                storageattach vm-1 --storagectl SATA --port 0 --device 0 --type dvddrive --medium VM/boot.iso
                storageattach vm-1 --storagectl SATA --port 1 --device 0 --type hdd --medium VM/disk.vdi
                """);
    }

    @Test
    void aMachineRunsUntilPoweredOffAndIsUnregisteredWithItsDisk() throws Exception {
        box.register(Path.of("/disk.img"));
        assertThat(box.isRunning()).isFalse();
        box.start();
        assertThat(box.isRunning()).isTrue();
        assertThat(box.awaitShutdown(Duration.ZERO)).isFalse();
        Files.createDirectories(directory.resolve("machines/vm-1/virtualbox"));
        drainCalls();
        box.delete();
        assertThat(drainCalls()).isEqualTo("""
                showvminfo vm-1 --machinereadable
                controlvm vm-1 poweroff
                showvminfo vm-1 --machinereadable
                unregistervm vm-1 --delete
                """);
        assertThat(directory.resolve("registered")).doesNotExist();
    }

    @Test
    void aNetworkThatVirtualBoxDeniesIsReportedWithARemedy() throws Exception {
        Files.createFile(directory.resolve("strict"));
        assertThatThrownBy(() -> box.register(Path.of("/disk.img")))
                .hasMessageContaining("E_ACCESSDENIED")
                .hasMessageEndingWith("echo '* 10.231.30.0/24' >>/etc/vbox/networks.conf");
        assertThat(drainCalls()).endsWith("hostonlyif remove vboxnet1\n");
    }
}
