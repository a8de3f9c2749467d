package io.panal.containers.lifecycle;

import io.panal.containers.specification.HostFeatures;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads what containerd does not report about containers' control groups, and prepares their parent group.
public final class Cgroups {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    /// The group for the processes that [#prepareParent] moves.
    private static final String DAEMON_CGROUP = "panal.daemon";

    private static final List<String> CONTROLLERS = List.of("cpu", "cpuset", "memory", "pids", "io");

    private Cgroups() {}

    /// Enables limits for groups below the root. In version 2, a group that contains processes cannot limit the
    /// groups below it. The real root can, but in a control group namespace, such as a virtual machine's, the
    /// daemon's processes must first move to a group of their own.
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

    /// Which weights for disk access the kernel supports. Few kernels have any.
    ///
    /// @param whole one weight for all disks
    /// @param byDevice a weight for each disk
    public record DiskWeights(boolean whole, boolean byDevice) {}

    /// Looks for the files that runc 1.1 writes weights to. Every group has them, except the root.
    ///
    /// @param parent absolute path below the control groups' root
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

    /// Removes a group if it is empty; otherwise the kernel refuses. A container that needs the group creates it
    /// again.
    static void removeEmpty(String group) {
        var name = group.substring(1);
        boolean _ = ROOT.resolve(name).toFile().delete();
        var hierarchies = ROOT.toFile().listFiles(File::isDirectory);
        for (var hierarchy : hierarchies == null ? new File[0] : hierarchies) {
            boolean _ = new File(hierarchy, name).delete();
        }
    }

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

    private static void enableControllers(Path group) throws IOException {
        var available = List.of(
                Files.readString(group.resolve("cgroup.controllers")).strip().split(" "));
        for (var controller : CONTROLLERS) {
            if (available.contains(controller)) {
                Files.writeString(group.resolve("cgroup.subtree_control"), "+" + controller);
            }
        }
    }

    /// The kernel's counters of a group's memory, by their names in `memory.stat`; empty if the group does not
    /// exist.
    ///
    /// @param group absolute path below the root, for both versions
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
