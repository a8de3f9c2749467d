package io.panal.machines.host;

import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.SystemCalls;
import io.panal.machines.model.CommandResult;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineSubnet;
import io.panal.machines.model.MachineUsage;
import io.panal.machines.store.ExclusiveFileLock;
import io.panal.machines.store.MachineFolder;
import io.panal.machines.store.MachineStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/// One machine in this host's kernel. It is found by its name, so nothing depends on the memory of an earlier
/// process.
///
/// The caller holds the machine's lock when it calls a method that changes something.
public final class LocalHost {
    /// The daemon's own stop timeout plus docker's timeout for containers, with reserves for a busy host.
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(40);
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private static final int SIGSTOP = 19;

    private final MachineSite site;
    private final MachineName name;
    private final MachineFolder folder;

    public LocalHost(MachineSite site, MachineName name, MachineFolder folder) {
        this.site = site;
        this.name = name;
        this.folder = folder;
    }

    /// The id of the machine's first process on the host.
    ///
    /// Another process may have the stored id by now, so the process must also be in the machine's control group.
    ///
    /// @return empty if the machine is not running
    public OptionalLong initPid() throws IOException {
        try {
            var text = Files.readString(StartScript.pidFile(site, name)).strip();
            if (!text.isEmpty() && CgroupPaths.containsProcess(cgroupPath(), Long.parseLong(text))) {
                return OptionalLong.of(Long.parseLong(text));
            }
            return OptionalLong.empty();
        } catch (NoSuchFileException never) {
            return OptionalLong.empty();
        }
    }

    /// Creates bundle and namespaces and starts the first process. Removes first what a crash left behind.
    public void start(Machine machine) throws IOException {
        CgroupPaths.requireControllers(site.limits().together());
        killAndCleanUp();
        unplug(machine);
        new DiskImage(folder.image()).awaitDetached();
        for (var directory : List.of(folder.root(), folder.disk())) {
            Files.createDirectories(directory);
        }
        ExclusiveFileLock.runLocked(cgroupLock(), _ -> Files.createDirectories(StartScript.runDirectory(site, name)));
        EtcFiles.write(machine, folder);
        if (!Files.exists(folder.log())) {
            Files.createFile(folder.log());
        }
        new Bundle(site, machine, folder).write();
        try {
            HostCommand.script(
                    "machine \"%s\" cannot be started".formatted(name),
                    List.of("unshare", "--mount", "--propagation", "private", "/bin/sh", "-e"),
                    new StartScript(site, machine, folder).text());
            // Only now: the kernel forgets the limits of the storage's group whenever no machine is left in it.
            CgroupPaths.applySharedLimits("/" + site.key(), site.limits());
        } catch (IOException failure) {
            killAndCleanUp();
            throw failure;
        }
    }

    /// Asks the first process to shut down, and kills it if it has not ended after forty seconds.
    public void stop() throws IOException {
        var process = initPid();
        if (process.isPresent()) {
            ProcessHandle.of(process.getAsLong()).ifPresent(ProcessHandle::destroy);
            awaitEnd(process.getAsLong(), SHUTDOWN_TIMEOUT);
        }
        killAndCleanUp();
    }

    /// Stops all processes, and discards what they have not flushed to the machine's own disk. Does nothing to a
    /// machine that shares the host's disk. The caller must [#killAndCleanUp] the machine afterwards, also after a
    /// failure.
    public void cutDiskPower() throws IOException {
        var image = new DiskImage(folder.image());
        var process = initPid();
        if (!image.exists() || process.isEmpty()) {
            return;
        }
        var root = Path.of("/proc/%d/root".formatted(process.getAsLong()));
        try (var fileSystem = image.openFileSystem(root, "/var/lib/panal")) {
            suspendProcesses();
            fileSystem.shutDown();
        } catch (IOException failed) {
            throw new MachineFailure(
                    "machine \"%s\" was killed, but keeps its unflushed writes: cannot shut down /var/lib/panal: %s"
                            .formatted(name, failed.getMessage()));
        }
    }

    /// Sends SIGSTOP to all processes, so that none reacts to the errors of its disk.
    private void suspendProcesses() throws IOException {
        for (long member : CgroupPaths.members(cgroupPath())) {
            try {
                SystemCalls.kill((int) member, SIGSTOP);
            } catch (KernelException refused) {
                refused.rethrowUnless(KernelException.ESRCH);
            }
        }
    }

    /// Kills all processes of the machine at once and removes its kernel objects. Can be repeated.
    public void killAndCleanUp() throws IOException {
        awaitStartScript();
        var process = initPid();
        if (process.isPresent()) {
            // All processes in a pid namespace end with its first process.
            ProcessHandle.of(process.getAsLong()).ifPresent(ProcessHandle::destroyForcibly);
            CgroupPaths.thaw(cgroupPath());
            awaitEnd(process.getAsLong(), KILL_TIMEOUT);
        }
        // These processes belong to a start that was interrupted before the first process's id was stored.
        for (var member : CgroupPaths.members(cgroupPath())) {
            ProcessHandle.of(member).ifPresent(ProcessHandle::destroyForcibly);
        }
        CgroupPaths.remove(cgroupPath(), KILL_TIMEOUT);
        DirectoryTrees.delete(StartScript.runDirectory(site, name));
        ExclusiveFileLock.runLocked(cgroupLock(), _ -> {
            if (isEmpty(site.runDirectory().resolve("machines"))) {
                CgroupPaths.removeUnused("/" + site.key());
            }
        });
    }

    /// runc makes the storage's control group before the machine's, and fails if it is removed in between. So it
    /// stays while any machine has a run directory; this lock covers that check and the making of such a directory.
    private Path cgroupLock() {
        return site.runDirectory().resolve("group.lock");
    }

    /// Removes the machine's disk and everything else that belongs to it.
    public void delete() throws IOException {
        killAndCleanUp();
        DirectoryTrees.delete(folder.path());
    }

    /// Removes the veth interface of a stopped machine from the bridge now; the kernel would do it later.
    public static void unplug(Machine machine) throws IOException {
        var cable = MachineBridge.hostVethName(machine.address());
        if (MachineBridge.exists(cable)) {
            HostCommand.run(List.of("ip", "link", "delete", cable), "");
        }
    }

    /// Runs a program in the machine as root and collects its output.
    public CommandResult execute(List<String> arguments) throws IOException {
        var command = new ArrayList<>(execPrefix(false, List.of()));
        command.addAll(arguments);
        return HostCommand.run(command, "");
    }

    /// The command of this host that enters the machine. Append the program and its arguments.
    ///
    /// @param terminal    whether the program gets its own terminal, connected to the caller's
    /// @param environment entries of the form `NAME=value`
    public List<String> execPrefix(boolean terminal, List<String> environment) {
        var runc = StartScript.runcStateDirectory(site, name).toString();
        var entry = new ArrayList<>(List.of(HostCommand.resolveProgram("runc"), "--root", runc, "exec", "--cwd", "/root"));
        if (terminal) {
            entry.add("--tty");
        }
        for (var variable : environment) {
            entry.addAll(List.of("--env", variable));
        }
        entry.add(name.text());
        return entry;
    }

    /// Processor time and memory that the machine uses.
    public MachineUsage usage() throws IOException {
        return CgroupPaths.usage(cgroupPath());
    }

    /// The shell script of a killed command may still be starting the machine.
    private void awaitStartScript() throws IOException {
        var lock = StartScript.lockFile(site, name);
        if (Files.exists(lock)) {
            HostCommand.script(
                    "machine \"%s\" is still being started".formatted(name),
                    List.of("flock", "-w", "60", lock.toString(), "true"),
                    "");
        }
    }

    private void awaitEnd(long process, Duration timeout) throws IOException {
        var deadline = System.nanoTime() + timeout.toNanos();
        while (CgroupPaths.containsProcess(cgroupPath(), process) && System.nanoTime() < deadline) {
            Polling.sleepBriefly();
        }
    }

    private String cgroupPath() {
        return Bundle.cgroupPath(site, name);
    }

    /// Creates the network of the machines. The caller holds the storage's lock.
    public static void ensureNetwork(MachineSite site, MachineSubnet subnet) throws IOException {
        new MachineBridge(site, subnet).ensure();
    }

    /// The name of a network's bridge.
    public static String bridge(MachineSite site, MachineSubnet subnet) {
        return new MachineBridge(site, subnet).name();
    }

    /// The name of the host's end of a machine's veth interface.
    public static String hostVethName(Machine machine) {
        return MachineBridge.hostVethName(machine.address());
    }

    /// Removes the storage's networks except those in use. The caller holds the storage's lock.
    public static void removeNetworks(MachineSite site, Set<MachineSubnet> used) throws IOException {
        MachineBridge.removeUnused(site, used);
    }

    /// Removes the storage's directory for temporary state.
    public static void removeRunDirectory(MachineSite site) throws IOException {
        DirectoryTrees.delete(site.runDirectory());
    }

    /// Removes what the machines shared, after the last one. An authority without certificates has no use.
    public static void removeShared(MachineStorage storage) throws IOException {
        DirectoryTrees.delete(storage.certificates());
        for (var directory : List.of(storage.path().resolve("machines"), storage.path())) {
            if (isEmpty(directory)) {
                Files.deleteIfExists(directory);
            }
        }
    }

    /// Runs an empty script, and reads this host's mounts and capabilities.
    public static void warmUp() throws IOException {
        HostCommand.script("rehearsal", List.of("/bin/sh", "-e"), ":\n");
        MachineMounts.current().pathsToBindMount(List.of(Path.of("/")), Path.of("/"));
        OwnCapabilities.ofProcess();
        CgroupPaths.containsProcess("/rehearsal", ProcessHandle.current().pid());
    }

    private static boolean isEmpty(Path directory) throws IOException {
        return Files.isDirectory(directory) && Directories.isEmpty(directory);
    }
}
