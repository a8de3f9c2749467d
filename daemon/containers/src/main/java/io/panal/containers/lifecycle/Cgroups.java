package io.panal.containers.lifecycle;

import io.panal.containers.specification.HostFeatures;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Prepares the containers' parent cgroup, and reads cgroup data that containerd does not report.
public final class Cgroups {
    /// The mount point of the cgroup file system.
    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    /// The cgroup into which [#prepareParent] moves the processes of the root cgroup.
    private static final String DAEMON_CGROUP = "panal.daemon";

    /// The cgroup v2 controllers to enable for containers, where available.
    private static final List<String> CONTROLLERS = List.of("cpu", "cpuset", "memory", "pids", "io");

    private Cgroups() {}

    /// Enables the resource controllers for the containers' parent cgroup inside a cgroup namespace.
    ///
    /// In cgroup v2, only the real root may both contain processes and limit child cgroups. In a cgroup namespace,
    /// such as a virtual machine's, the daemon's processes must therefore first move to a separate cgroup.
    ///
    /// Source: the kernel's `cgroup-v2.rst`, "No Internal Process Constraint".
    static void prepareParent(HostFeatures host, String parent) throws IOException {
        if (!host.unified() || !Files.exists(ROOT.resolve("cgroup.type"))) {
            return;
        }
        var ours = ROOT.resolve(DAEMON_CGROUP);
        Files.createDirectories(ours);
        for (var pid : Files.readAllLines(ROOT.resolve("cgroup.procs"))) {
            move(pid, ours);
        }
        enableControllers(ROOT);
        var group = ROOT.resolve(parent.substring(1));
        Files.createDirectories(group);
        enableControllers(group);
    }

    /// The kernel's support for block I/O weights, which few kernels have.
    ///
    /// @param whole whether one weight for all disks is supported
    /// @param byDevice whether a weight for each disk is supported
    public record DiskWeights(boolean whole, boolean byDevice) {}

    /// Detects support for block I/O weights from the files that runc 1.1 writes. These files exist in every
    /// cgroup except the root.
    ///
    /// @param parent the parent cgroup, as an absolute path below the cgroup root
    static DiskWeights diskWeights(HostFeatures host, String parent) throws IOException {
        var hierarchy = host.unified() ? ROOT : ROOT.resolve("blkio");
        if (!Files.isDirectory(hierarchy)) {
            return new DiskWeights(false, false);
        }
        var group = Files.createDirectories(hierarchy.resolve(parent.substring(1)));
        if (host.unified()) {
            enableControllers(ROOT);
            boolean byDevice = Files.exists(group.resolve("io.bfq.weight"));
            return new DiskWeights(byDevice || Files.exists(group.resolve("io.weight")), byDevice);
        }
        return new DiskWeights(
                Files.exists(group.resolve("blkio.weight")) || Files.exists(group.resolve("blkio.bfq.weight")),
                Files.exists(group.resolve("blkio.weight_device"))
                        || Files.exists(group.resolve("blkio.bfq.weight_device")));
    }

    /// Removes an empty cgroup from all hierarchies; the kernel refuses to remove a cgroup in use. The next
    /// container that needs the cgroup creates a new one.
    static void removeEmpty(String group) {
        var name = group.substring(1);
        boolean _ = ROOT.resolve(name).toFile().delete();
        var hierarchies = ROOT.toFile().listFiles(File::isDirectory);
        for (var hierarchy : hierarchies == null ? new File[0] : hierarchies) {
            boolean _ = new File(hierarchy, name).delete();
        }
    }

    /// Moves a process into a cgroup. Ignores a process that no longer exists.
    private static void move(String pid, Path group) throws IOException {
        try {
            Files.writeString(group.resolve("cgroup.procs"), pid);
        } catch (IOException failed) {
            // The process may have ended, or belong to another pid namespace. Only an existing one prevents
            // limits.
            if (Files.exists(Path.of("/proc", pid))) {
                throw failed;
            }
        }
    }

    /// Enables the available resource controllers for a cgroup's children, through `cgroup.subtree_control`.
    private static void enableControllers(Path group) throws IOException {
        var available = List.of(
                Files.readString(group.resolve("cgroup.controllers")).strip().split(" "));
        for (var controller : CONTROLLERS) {
            if (available.contains(controller)) {
                Files.writeString(group.resolve("cgroup.subtree_control"), "+" + controller);
            }
        }
    }

    /// Returns the counters in a cgroup's `memory.stat` by name; empty if the cgroup does not exist.
    ///
    /// @param group the cgroup as an absolute path below the root, for v1 and v2
    static Map<String, Long> readMemoryStat(String group) throws IOException {
        var relative = group.substring(1);
        var unified = ROOT.resolve(relative).resolve("memory.stat");
        var file = Files.exists(unified)
                ? unified
                : ROOT.resolve("memory").resolve(relative).resolve("memory.stat");
        if (!Files.exists(file)) {
            return Map.of();
        }
        var numbers = new TreeMap<String, Long>();
        for (var line : Files.readAllLines(file)) {
            var parts = line.split(" ", 2);
            if (parts.length == 2) {
                numbers.put(parts[0], Long.parseUnsignedLong(parts[1]));
            }
        }
        return numbers;
    }
}
