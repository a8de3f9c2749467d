package io.panal.machines.virtual;

import io.panal.machines.host.HostCommand;
import io.panal.machines.host.LocalHost;
import io.panal.machines.host.MachineResolvers;
import io.panal.machines.model.Driver;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineSite;
import io.panal.machines.store.ExclusiveFileLock;
import io.panal.machines.store.MachineFolder;
import io.panal.machines.store.MachineStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Runs a virtual machine as a QEMU process, attached to the bridge that this host's machines share.
///
/// @param networkLockFile the file that is locked while the machine network is created
public record Qemu(MachineSite site, Driver.Virtual driver, MachineIdentity identity, Path networkLockFile)
        implements VirtualHardware {
    /// Returns whether KVM acceleration is usable: `/dev/kvm` is writable and the CPU has virtualization
    /// extensions.
    ///
    /// In some cloud instances `/dev/kvm` exists without the extensions, and few kernels boot there.
    public static boolean isKvmAvailable() throws IOException {
        return Files.isWritable(Path.of("/dev/kvm"))
                && Files.readString(Path.of("/proc/cpuinfo")).matches("(?s).*\\b(vmx|svm)\\b.*");
    }

    /// Returns the directory with the virtual machine's disk, PID file and console log.
    private MachineFolder folder() {
        return identity.folder();
    }

    /// Returns a handle that finds or kills this machine's QEMU process.
    private QemuProcess process() {
        return new QemuProcess(folder());
    }

    private Path consoleLogFile() {
        return folder().path().resolve("console.log");
    }

    /// Creates the machine's qcow2 disk, which stores only the differences from the backing image, and warns if
    /// the host lacks KVM.
    @Override
    public void create(Consumer<String> steps) throws IOException {
        var usesBaseImage = driver.image().isEmpty();
        var base = usesBaseImage ? BaseImage.ensureCreated(steps).disk() : Path.of(driver.image());
        var result = HostCommand.run(
                List.of(
                        "qemu-img",
                        "create",
                        "-q",
                        "-f",
                        "qcow2",
                        "-F",
                        usesBaseImage ? "raw" : formatOf(base),
                        "-b",
                        base.toString(),
                        process().disk().toString(),
                        Long.toString(driver.diskBytes())),
                "");
        if (result.status() != 0) {
            throw new MachineFailure(
                    "the disk cannot be created: " + result.errors().strip());
        }
        if (!isKvmAvailable()) {
            steps.accept("This host has no KVM: the machine's CPU is emulated, so it takes minutes to start.");
        }
    }

    /// Detects a disk image's format, such as `qcow2`, with `qemu-img info`.
    private static String formatOf(Path disk) throws IOException {
        var result = HostCommand.run(List.of("qemu-img", "info", disk.toString()), "");
        return result.output()
                .lines()
                .filter(line -> line.startsWith("file format: "))
                .map(line -> line.substring("file format: ".length()))
                .findFirst()
                .orElseThrow(() -> new MachineFailure("%s is not a disk image: %s"
                        .formatted(disk, result.errors().strip())));
    }

    @Override
    public boolean isRunning() throws IOException {
        return process().find().isPresent();
    }

    /// Starts QEMU in the background. The machine's TAP interface is attached to the host bridge while the machine
    /// runs.
    @Override
    public void start() throws IOException {
        ExclusiveFileLock.runLocked(networkLockFile, _ -> LocalHost.ensureNetwork(site, driver.subnet()));
        var ifupScript = folder().path().resolve("plug");
        MachineStorage.writeAtomically(
                ifupScript,
                "#!/bin/sh\nexec ip link set dev \"$1\" master %s up\n"
                        .formatted(LocalHost.bridge(site, driver.subnet())));
        Files.setPosixFilePermissions(ifupScript, PosixFilePermissions.fromString("rwx------"));
        var started = HostCommand.run(command(ifupScript, isKvmAvailable()), "");
        if (started.status() != 0) {
            throw new MachineFailure(
                    "the virtual machine cannot be started: " + started.errors().strip());
        }
    }

    /// Returns the QEMU command line for this machine.
    ///
    /// @param ifupScript the script with which QEMU attaches the TAP interface to the bridge
    List<String> command(Path ifupScript, boolean usesKvm) throws IOException {
        var machine = identity.machine();
        var command = new ArrayList<>(
                List.of("qemu-system-x86_64", "-name", machine.name().text()));
        command.addAll(List.of("-machine", "q35", "-nodefaults", "-display", "none"));
        // Westmere is the oldest emulated CPU on which Debian's programs and Java run well.
        command.addAll(
                usesKvm
                        ? List.of("-accel", "kvm", "-cpu", "host")
                        : List.of("-accel", "tcg,thread=multi", "-cpu", "Westmere"));
        command.addAll(List.of("-smp", Long.toString(driver.cores()), "-m", driver.memoryMegabytes() + "M"));
        command.addAll(List.of(
                "-drive", "file=%s,if=virtio,discard=unmap".formatted(process().disk())));
        command.addAll(List.of(
                "-netdev",
                "tap,id=net,ifname=%s,script=%s,downscript=no".formatted(LocalHost.hostVethName(machine), ifupScript),
                "-device",
                "virtio-net-pci,netdev=net,mac=" + machine.address().macAddress()));
        command.addAll(List.of("-device", "virtio-rng-pci", "-serial", "file:" + consoleLogFile()));
        if (driver.image().isEmpty()) {
            var base = BaseImage.inDefaultDirectory();
            command.addAll(List.of("-kernel", base.kernel().toString()));
            command.addAll(List.of("-initrd", base.initrd().toString()));
            command.addAll(List.of(
                    "-append",
                    identity.commandLine(
                            Optional.of(driver.subnet().gateway()), MachineResolvers.servers(driver.subnet()))));
        } else {
            // QEMU presents a directory as a disk.
            command.addAll(List.of(
                    "-drive",
                    "file.driver=vvfat,file.dir=%s,file.label=cidata,format=raw,if=virtio,readonly=on"
                            .formatted(identity.writeCloudInitSeed(MachineResolvers.servers(driver.subnet())))));
        }
        command.addAll(List.of("-daemonize", "-pidfile", process().pidFile().toString()));
        return command;
    }

    @Override
    public boolean awaitShutdown(Duration timeout) throws IOException {
        return process().awaitExit(timeout);
    }

    @Override
    public void kill() throws IOException {
        process().kill();
    }

    /// Kills the QEMU process. Nothing else needs removal, because all files of the machine are in the machine's
    /// folder.
    @Override
    public void delete() throws IOException {
        kill();
    }

    @Override
    public String consoleTail() throws IOException {
        return Consoles.tail(consoleLogFile());
    }
}
