package io.panal.machines.host;

import io.panal.kernel.system.CgroupMeter;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineLimits;
import io.panal.machines.model.MachineUsage;
import io.panal.machines.model.SiteLimits;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Inspects, limits and removes the cgroups of machines, in cgroup v2 and in every hierarchy of cgroup v1. A
/// cgroup is named by the path relative to the root.
public final class CgroupPaths {
    private static final Path CGROUP_ROOT = Path.of("/sys/fs/cgroup");

    private CgroupPaths() {}

    /// Verifies that the host's cgroups can enforce a machine's limits.
    ///
    /// @throws MachineFailure if the host has no cgroups, or lacks a needed controller
    static void requireControllers(MachineLimits limits) throws IOException {
        if (!Files.exists(CGROUP_ROOT.resolve("cgroup.controllers"))
                && !Files.isDirectory(CGROUP_ROOT.resolve("freezer"))) {
            throw new MachineFailure("machines need cgroups, but there are none at /sys/fs/cgroup.  "
                    + "Mount them (Debian: apt-get install cgroupfs-mount) or run on a host with cgroup version 2");
        }
        if (limits.memoryBytes() > 0 && !hasController("memory")) {
            throw missingControllerFailure("memory", "memory");
        }
        if (limits.nanoCpus() > 0 && !hasController("cpu")) {
            throw missingControllerFailure("cpu", "cpus");
        }
    }

    private static MachineFailure missingControllerFailure(String controller, String flag) {
        return new MachineFailure(("this host cannot limit --%s: its cgroups lack the %s controller. Enable it"
                        + " (kernel command line: cgroup_enable=%s) or leave --%s out")
                .formatted(flag, controller, controller, flag));
    }

    /// Returns whether the host has a cgroup controller, such as `memory` or `pids`.
    public static boolean hasController(String name) throws IOException {
        var unified = CGROUP_ROOT.resolve("cgroup.controllers");
        return Files.exists(unified)
                ? List.of(Files.readString(unified).strip().split(" ", -1)).contains(name)
                : Files.isDirectory(CGROUP_ROOT.resolve(name));
    }

    /// Returns whether a process is alive and belongs to the cgroup or a descendant. A zombie does not count.
    static boolean containsProcess(String cgroup, long pid) throws IOException {
        try {
            if (Files.readString(Path.of("/proc", Long.toString(pid), "stat")).matches("(?s)\\d+ \\(.*\\) [ZX] .*")) {
                return false;
            }
            for (var line : Files.readAllLines(Path.of("/proc", Long.toString(pid), "cgroup"))) {
                var path = line.substring(line.indexOf(':', line.indexOf(':') + 1) + 1);
                if (path.equals(cgroup) || path.startsWith(cgroup + "/")) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException gone) {
            return false;
        } catch (IOException vanished) {
            // The kernel returns ESRCH if the process exited after the file was opened.
            if (Files.exists(Path.of("/proc", Long.toString(pid)))) {
                throw vanished;
            }
            return false;
        }
    }

    /// Returns the PIDs of all processes in a cgroup and the descendants, in any hierarchy.
    static Set<Long> members(String cgroup) throws IOException {
        var members = new TreeSet<Long>();
        for (var hierarchy : hierarchies()) {
            for (var directory : listDirectoriesBottomUp(hierarchy.resolve(cgroup.substring(1)))) {
                members.addAll(processes(directory));
            }
        }
        return members;
    }

    /// Thaws the paused containers in a cgroup, because in cgroup v1 a frozen process does not exit even on
    /// SIGKILL.
    static void thaw(String cgroup) throws IOException {
        for (var directory :
                listDirectoriesBottomUp(CGROUP_ROOT.resolve("freezer").resolve(cgroup.substring(1)))) {
            try {
                Files.writeString(directory.resolve("freezer.state"), "THAWED", StandardOpenOption.WRITE);
            } catch (IOException failed) {
                if (Files.isDirectory(directory)) {
                    throw failed;
                }
            }
        }
    }

    /// Returns the PIDs in a cgroup directory's `cgroup.procs`; empty if the cgroup is gone.
    private static List<Long> processes(Path directory) throws IOException {
        try {
            return Files.readAllLines(directory.resolve("cgroup.procs")).stream()
                    .map(Long::valueOf)
                    .toList();
        } catch (NoSuchFileException gone) {
            return List.of();
        }
    }

    /// Returns the CPU time and the memory of a cgroup, including descendants. The inactive page cache does not
    /// count as memory.
    static MachineUsage usage(String cgroup) throws IOException {
        CgroupMeter.Reading reading = new CgroupMeter().measure(cgroup);
        return new MachineUsage(reading.cpuNanos(), reading.memoryBytes());
    }

    private static boolean isCgroupV2() {
        return Files.exists(CGROUP_ROOT.resolve("cgroup.controllers"));
    }

    /// Sets the memory, CPU and process limits that all machines below an existing cgroup share.
    static void applySharedLimits(String cgroup, SiteLimits limits) throws IOException {
        var together = limits.together();
        if (together.memoryBytes() > 0) {
            writeSetting(
                    cgroup,
                    isCgroupV2() ? "memory.max" : "memory.limit_in_bytes",
                    Long.toString(together.memoryBytes()));
        }
        if (together.nanoCpus() > 0) {
            var quota = Long.toString(Math.max(1000, together.nanoCpus() / 10_000));
            // The kernel's default period is 100,000 microseconds.
            writeSetting(cgroup, isCgroupV2() ? "cpu.max" : "cpu.cfs_quota_us", quota);
        }
        if (limits.totalProcesses() > 0 && hasController("pids")) {
            writeSetting(cgroup, "pids.max", Integer.toString(limits.totalProcesses()));
        }
    }

    /// Writes a value to a cgroup's control file, such as `memory.max`.
    private static void writeSetting(String cgroup, String setting, String value) throws IOException {
        var hierarchy = isCgroupV2() ? CGROUP_ROOT : CGROUP_ROOT.resolve(setting.substring(0, setting.indexOf('.')));
        Files.writeString(hierarchy.resolve(cgroup.substring(1)).resolve(setting), value);
    }

    /// Removes a cgroup and all descendants. Retries, because the kernel may count exited processes for a moment
    /// longer.
    ///
    /// @throws MachineFailure if the cgroup is still in use after `timeout`
    static void remove(String cgroup, Duration timeout) throws IOException {
        var deadline = System.nanoTime() + timeout.toNanos();
        for (var hierarchy : hierarchies()) {
            var directory = hierarchy.resolve(cgroup.substring(1));
            while (!tryRemoveTree(directory)) {
                if (System.nanoTime() > deadline) {
                    throw new MachineFailure("cgroup %s is still in use".formatted(directory));
                }
                Polling.sleepBriefly();
            }
        }
    }

    /// Removes a cgroup from each hierarchy in which the cgroup has neither processes nor children.
    static void removeUnused(String cgroup) throws IOException {
        for (var hierarchy : hierarchies()) {
            removeIfEmpty(hierarchy.resolve(cgroup.substring(1)));
        }
    }

    /// Removes a cgroup directory and all descendants; returns false if any is still in use.
    private static boolean tryRemoveTree(Path directory) throws IOException {
        return listDirectoriesBottomUp(directory).stream().allMatch(CgroupPaths::removeIfEmpty);
    }

    /// Returns a directory and all subdirectories, deepest first, and skips directories that disappear meanwhile.
    private static List<Path> listDirectoriesBottomUp(Path directory) throws IOException {
        var found = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(directory, Files::isDirectory)) {
            for (var entry : entries) {
                found.addAll(listDirectoriesBottomUp(entry));
            }
            found.add(directory);
        } catch (NoSuchFileException | NotDirectoryException gone) {
            found.clear();
        }
        return found;
    }

    private static boolean removeIfEmpty(Path directory) {
        try {
            Files.deleteIfExists(directory);
            return true;
        } catch (DirectoryNotEmptyException inUse) {
            return false;
        } catch (FileSystemException busy) {
            return !Files.isDirectory(directory);
        } catch (IOException unexpected) {
            return false;
        }
    }

    /// Returns the root directories of the cgroup hierarchies: a single root in v2, several in v1.
    private static List<Path> hierarchies() throws IOException {
        var hierarchies = new ArrayList<Path>();
        if (Files.exists(CGROUP_ROOT.resolve("cgroup.controllers"))) {
            return List.of(CGROUP_ROOT);
        }
        try (var entries = Files.newDirectoryStream(CGROUP_ROOT, Files::isDirectory)) {
            for (var entry : entries) {
                if (!Files.isSymbolicLink(entry)) {
                    hierarchies.add(entry);
                }
            }
        }
        return hierarchies;
    }
}
