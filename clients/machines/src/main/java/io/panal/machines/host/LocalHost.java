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

/// Manages the processes and kernel objects of one local machine. Everything is found by the machine's name, so
/// nothing depends on the memory of an earlier process.
///
/// The caller must hold the machine's lock for any method that changes something.
public final class LocalHost {
    /// The longest wait for a graceful shutdown: the daemon's stop timeout plus docker's timeout for containers,
    /// with a margin for a busy host.
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(40);
    /// The longest wait for a machine's processes and cgroup to disappear after SIGKILL.
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private static final int SIGSTOP = 19;

    /// The directories, daemon command and limits that all machines share.
    private final MachineSite site;
    /// The machine's name, from which the cgroup and the run directory are derived.
    private final MachineName name;
    /// The directory with the machine's disk, log and OCI bundle.
    private final MachineFolder folder;

    /// Creates a handle for a local machine, which need not be running or exist.
    public LocalHost(MachineSite site, MachineName name, MachineFolder folder) {
        this.site = site;
        this.name = name;
        this.folder = folder;
    }

    /// Returns the host PID of the machine's init process.
    ///
    /// The stored PID may have been reused, so the process must also be in the machine's cgroup.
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

    /// Creates the machine's bundle and namespaces, and starts the init process. First removes the leftovers of a
    /// crash.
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
            // Apply the shared limits after each start: the storage's cgroup and its limits vanish whenever no
            // machine is left.
            CgroupPaths.applySharedLimits("/" + site.key(), site.limits());
        } catch (IOException failure) {
            killAndCleanUp();
            throw failure;
        }
    }

    /// Sends SIGTERM to the machine's init process, kills the machine if the shutdown takes more than forty
    /// seconds, and removes the kernel objects.
    public void stop() throws IOException {
        var process = initPid();
        if (process.isPresent()) {
            ProcessHandle.of(process.getAsLong()).ifPresent(ProcessHandle::destroy);
            awaitEnd(process.getAsLong(), SHUTDOWN_TIMEOUT);
        }
        killAndCleanUp();
    }

    /// Simulates a power cut of the machine's disk: suspends all processes, and discards the writes that were not
    /// fsynced. Does nothing if the machine shares the host's disk.
    ///
    /// The caller must call [#killAndCleanUp] afterwards, even after a failure.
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

    /// Stops all processes of the machine with SIGSTOP before a simulated power cut, so that no process reacts to
    /// the resulting disk errors.
    private void suspendProcesses() throws IOException {
        for (long member : CgroupPaths.members(cgroupPath())) {
            try {
                SystemCalls.kill((int) member, SIGSTOP);
            } catch (KernelException refused) {
                refused.rethrowUnless(KernelException.ESRCH);
            }
        }
    }

    /// Kills all processes of the machine immediately, and removes the cgroup and the run directory. Keeps the
    /// disk. Idempotent.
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

    /// Returns the lock file that prevents the machines' parent cgroup from being removed while a machine starts.
    ///
    /// runc creates the parent before the machine's cgroup, and fails if the parent is removed in between. The
    /// parent therefore stays while any machine has a run directory. The lock covers that check and the creation
    /// of a run directory.
    private Path cgroupLock() {
        return site.runDirectory().resolve("group.lock");
    }

    /// Kills the machine, and deletes the machine's folder, including the disk.
    public void delete() throws IOException {
        killAndCleanUp();
        DirectoryTrees.delete(folder.path());
    }

    /// Deletes a stopped machine's veth interface from the bridge immediately; the kernel would do so only later.
    public static void unplug(Machine machine) throws IOException {
        var cable = MachineBridge.hostVethName(machine.address());
        if (MachineBridge.exists(cable)) {
            HostCommand.run(List.of("ip", "link", "delete", cable), "");
        }
    }

    /// Runs a program inside the machine as root, and returns the exit status and the output.
    public CommandResult execute(List<String> arguments) throws IOException {
        var command = new ArrayList<>(execPrefix(false, List.of()));
        command.addAll(arguments);
        return HostCommand.run(command, "");
    }

    /// Returns the `runc exec` command prefix that enters the machine. The caller appends the program and the
    /// arguments.
    ///
    /// @param terminal whether the program gets a terminal that is connected to the caller's terminal
    /// @param environment the environment variables, each as `NAME=value`
    public List<String> execPrefix(boolean terminal, List<String> environment) {
        var runc = StartScript.runcStateDirectory(site, name).toString();
        var entry =
                new ArrayList<>(List.of(HostCommand.resolveProgram("runc"), "--root", runc, "exec", "--cwd", "/root"));
        if (terminal) {
            entry.add("--tty");
        }
        for (var variable : environment) {
            entry.addAll(List.of("--env", variable));
        }
        entry.add(name.text());
        return entry;
    }

    /// Returns the CPU time and the memory that the machine uses.
    public MachineUsage usage() throws IOException {
        return CgroupPaths.usage(cgroupPath());
    }

    /// Waits up to 60 seconds for a running start script to end. The script of a killed command may still be
    /// starting the machine.
    private void awaitStartScript() throws IOException {
        var lock = StartScript.lockFile(site, name);
        if (Files.exists(lock)) {
            HostCommand.script(
                    "machine \"%s\" is still being started".formatted(name),
                    List.of("flock", "-w", "60", lock.toString(), "true"),
                    "");
        }
    }

    /// Waits until the machine's process with this PID has exited. Returns normally after a timeout too.
    private void awaitEnd(long process, Duration timeout) throws IOException {
        var deadline = System.nanoTime() + timeout.toNanos();
        while (CgroupPaths.containsProcess(cgroupPath(), process) && System.nanoTime() < deadline) {
            Polling.sleepBriefly();
        }
    }

    /// Returns the path of this machine's cgroup, relative to the cgroup root.
    private String cgroupPath() {
        return Bundle.cgroupPath(site, name);
    }

    /// Creates the bridge and the NAT rules for a subnet of machines, if missing. The caller must hold the
    /// storage's lock.
    public static void ensureNetwork(MachineSite site, MachineSubnet subnet) throws IOException {
        new MachineBridge(site, subnet).ensure();
    }

    /// Returns the interface name of the bridge for a subnet of machines.
    public static String bridge(MachineSite site, MachineSubnet subnet) {
        return new MachineBridge(site, subnet).name();
    }

    /// Returns the name of the host's end of a machine's veth pair.
    public static String hostVethName(Machine machine) {
        return MachineBridge.hostVethName(machine.address());
    }

    /// Removes the unused bridges and NAT rules that were created for the machines of one storage directory. Keeps
    /// the subnets in `used`. The caller must hold the storage directory's lock.
    public static void removeNetworks(MachineSite site, Set<MachineSubnet> used) throws IOException {
        MachineBridge.removeUnused(site, used);
    }

    /// Deletes the runtime directory that holds the local machines' temporary state.
    public static void removeRunDirectory(MachineSite site) throws IOException {
        DirectoryTrees.delete(site.runDirectory());
    }

    /// Deletes the shared CA and the empty storage directories after the last machine has been removed. A CA
    /// without issued certificates has no use.
    public static void removeShared(MachineStorage storage) throws IOException {
        DirectoryTrees.delete(storage.certificates());
        for (var directory : List.of(storage.path().resolve("machines"), storage.path())) {
            if (isEmpty(directory)) {
                Files.deleteIfExists(directory);
            }
        }
    }

    /// Runs an empty script, and reads this host's mounts and capabilities, only to load the classes for the JVM's
    /// class cache.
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
