package io.panal.machines.virtual;

import io.panal.machines.host.HostCommand;
import io.panal.machines.host.LocalHost;
import io.panal.machines.host.Polling;
import io.panal.machines.model.Driver;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineSubnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Runs a virtual machine in Oracle VirtualBox through VBoxManage, following the manual's chapter "VBoxManage".
///
/// As in docker-machine, the machine has two network interfaces: NAT for external traffic, and host-only for this
/// host.
///
/// @param program the name or path of the VBoxManage executable
public record VirtualBox(MachineSite site, Driver.Virtual driver, MachineIdentity identity, String program)
        implements VirtualHardware {
    /// The name of VirtualBox's command-line tool.
    public static final String PROGRAM = "VBoxManage";

    /// The address of the DNS server that VirtualBox provides in a NAT network.
    private static final List<String> RESOLVERS = List.of("10.0.2.3");

    /// The longest wait for the virtual machine to stop after a forced power-off.
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);
    /// The pause between checks whether the virtual machine has stopped.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// Returns the name under which the machine is registered in VirtualBox.
    private String name() {
        return identity.machine().name().text();
    }

    /// Resolves a file name in the virtual machine's directory on the host.
    private Path file(String name) {
        return identity.folder().path().resolve(name);
    }

    @Override
    public void create(Consumer<String> steps) throws IOException {
        steps.accept(
                "VirtualBox %s creates the machine.".formatted(run("--version").strip()));
        var base = BaseImage.ensureCreated(steps);
        BootDisc.write(file("boot.iso"), base, identity.commandLine(Optional.empty(), RESOLVERS));
        register(base.disk());
    }

    /// Creates the host-only adapter, the disk and the virtual machine in VirtualBox, in dependency order.
    ///
    /// @param base the raw image to convert into the machine's disk
    void register(Path base) throws IOException {
        var adapter = ensureHostOnlyAdapter(driver.subnet());
        var disk = file("disk.vdi").toString();
        run("convertfromraw", base.toString(), disk, "--format", "VDI");
        run("modifymedium", "disk", disk, "--resize", Long.toString(driver.diskBytes() >> 20));
        String folder = file("virtualbox").toString();
        run("createvm", "--name", name(), "--basefolder", folder, "--ostype", "Debian_64", "--register");
        var settings = new ArrayList<>(List.of("modifyvm", name()));
        settings.addAll(List.of("--cpus", Long.toString(driver.cores())));
        settings.addAll(List.of("--memory", Long.toString(driver.memoryMegabytes())));
        settings.addAll(List.of("--acpi", "on", "--ioapic", "on", "--rtcuseutc", "on"));
        settings.addAll(List.of("--boot1", "dvd", "--boot2", "none", "--boot3", "none", "--boot4", "none"));
        settings.addAll(List.of("--nic1", "nat", "--natdnsproxy1", "on"));
        settings.addAll(List.of("--nic2", "hostonly", "--hostonlyadapter2", adapter));
        settings.addAll(List.of(
                "--macaddress2", identity.machine().address().macAddress().replace(":", "")));
        settings.addAll(List.of(
                "--uart1",
                "0x3F8",
                "4",
                "--uartmode1",
                "file",
                file("console.log").toString()));
        run(settings.toArray(String[]::new));
        run("storagectl", name(), "--name", "SATA", "--add", "sata", "--hostiocache", "on");
        attachMedium("0", "dvddrive", file("boot.iso").toString());
        attachMedium("1", "hdd", disk);
    }

    /// Attaches a disk or DVD image to a port of the virtual machine's SATA controller.
    private void attachMedium(String port, String type, String medium) throws IOException {
        run(
                "storageattach",
                name(),
                "--storagectl",
                "SATA",
                "--port",
                port,
                "--device",
                "0",
                "--type",
                type,
                "--medium",
                medium);
    }

    /// Returns the name of the host-only adapter that has the subnet's gateway address, creating the adapter if
    /// necessary.
    private String ensureHostOnlyAdapter(MachineSubnet subnet) throws IOException {
        if (Files.exists(Path.of("/sys/class/net", LocalHost.bridge(site, subnet)))) {
            throw new MachineFailure("machines of another driver use the network %s: choose another one with --cidr"
                    .formatted(subnet.cidr()));
        }
        var name = "";
        for (var line : run("list", "hostonlyifs").lines().toList()) {
            if (line.startsWith("Name:")) {
                name = line.substring("Name:".length()).strip();
            }
            if (line.startsWith("IPAddress:")
                    && line.substring("IPAddress:".length())
                            .strip()
                            .equals(subnet.gateway().toString())) {
                return name;
            }
        }
        var made = run("hostonlyif", "create");
        var adapter = made.replaceFirst("(?s).*Interface '([^']+)' was successfully created.*", "$1");
        try {
            run("hostonlyif", "ipconfig", adapter, "--ip", subnet.gateway().toString(), "--netmask", subnet.netmask());
        } catch (MachineFailure refused) {
            run("hostonlyif", "remove", adapter);
            // Since 6.1.28 VirtualBox allows only 192.168.56.0/21, unless /etc/vbox/networks.conf lists more.
            throw new MachineFailure(
                    "%s%nIf VirtualBox does not allow this network, allow it or choose another one with --cidr:%n  echo '* %s' >>/etc/vbox/networks.conf"
                            .formatted(refused.getMessage(), subnet.cidr()),
                    refused);
        }
        return adapter;
    }

    @Override
    public boolean isRunning() throws IOException {
        var result = HostCommand.run(List.of(program, "showvminfo", name(), "--machinereadable"), "");
        return result.output().lines().anyMatch("VMState=\"running\""::equals);
    }

    @Override
    public void start() throws IOException {
        run("startvm", name(), "--type", "headless");
    }

    @Override
    public boolean awaitShutdown(Duration timeout) throws IOException {
        return Polling.awaitCondition(() -> !isRunning(), timeout, POLL_INTERVAL);
    }

    @Override
    public void kill() throws IOException {
        if (isRunning()) {
            run("controlvm", name(), "poweroff");
            awaitShutdown(EXIT_TIMEOUT);
        }
    }

    @Override
    public String consoleTail() throws IOException {
        return Consoles.tail(file("console.log"));
    }

    /// Powers the machine off, unregisters the machine from VirtualBox and deletes the disk.
    @Override
    public void delete() throws IOException {
        if (Files.exists(file("virtualbox"))) {
            kill();
            run("unregistervm", name(), "--delete");
        }
    }

    /// Runs VBoxManage with the given arguments and returns stdout. Throws on a nonzero exit status.
    private String run(String... words) throws IOException {
        var command = new ArrayList<>(List.of(program));
        command.addAll(List.of(words));
        var result = HostCommand.run(command, "");
        if (result.status() != 0) {
            throw new MachineFailure(
                    "VBoxManage %s: %s".formatted(words[0], result.errors().strip()));
        }
        return result.output();
    }
}
