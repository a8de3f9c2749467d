package io.panal.containers.specification;

import io.panal.containers.devices.DeviceNode;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.IsolationPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// What this host's kernel supports, and the capabilities of its root.
///
/// @param unified whether the host uses only control groups of version 2
/// @param swapLimited whether limits for memory can include swap
/// @param capabilities bit mask of the daemon's bounding set
/// @param confines whether containers can use Panal's AppArmor profile
public record HostFeatures(boolean unified, boolean swapLimited, long capabilities, boolean confines) {
    private static final Path CGROUPS = Path.of("/sys/fs/cgroup");

    public static HostFeatures read(boolean confines) throws IOException {
        boolean unified = Files.exists(CGROUPS.resolve("cgroup.controllers"));
        // A kernel without swap has neither file.
        boolean swap =
                Files.exists(unified ? Path.of("/proc/swaps") : CGROUPS.resolve("memory/memory.memsw.limit_in_bytes"));
        try (var lines = Files.lines(Path.of("/proc/self/status"))) {
            long bounding = lines.filter(line -> line.startsWith("CapBnd:"))
                    .mapToLong(line -> Long.parseUnsignedLong(line.substring(7).strip(), 16))
                    .findFirst()
                    .orElse(-1);
            return new HostFeatures(unified, swap, bounding, confines);
        }
    }

    /// All device nodes, for a privileged container. Those of terminals and mounts are missing, because each
    /// container has its own.
    static List<DeviceNode> listAllDevices() throws IOException {
        var devices = new ArrayList<DeviceNode>();
        try (Stream<Path> paths = Files.walk(Path.of("/dev"))) {
            for (var path : (Iterable<Path>) paths::iterator) {
                if (!path.toString().matches("/dev/(pts|shm|mqueue|fd|console|lxc|\\.lxd-mounts)(/.*)?")) {
                    DeviceNode.at(path).ifPresent(devices::add);
                }
            }
        }
        return devices;
    }

    /// The device that a user names, or all devices in a directory, with their paths in the container.
    ///
    /// @throws ContainersException if there is none
    public static List<DeviceNode> resolveDevices(IsolationPlan.Device requested) throws IOException {
        var named = Path.of(requested.source());
        if (!Files.exists(named)) {
            throw noDevice(requested, "no such file or directory");
        }
        var root = named.toRealPath();
        var found = new ArrayList<DeviceNode>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (var path : (Iterable<Path>) paths::iterator) {
                var inside = Path.of(requested.target())
                        .resolve(root.relativize(path))
                        .normalize();
                DeviceNode.at(path)
                        .map(device -> device.withPath(inside.toString()))
                        .ifPresent(found::add);
            }
        }
        if (found.isEmpty()) {
            throw noDevice(requested, "not a device node");
        }
        return found;
    }

    /// The disk whose speed is to be limited. For other devices, the kernel refuses the limit.
    static DeviceNode disk(String path) throws IOException {
        var named = Path.of(path);
        if (!Files.exists(named)) {
            throw ContainersException.invalid("stat %s: no such file or directory".formatted(path));
        }
        return DeviceNode.at(named.toRealPath())
                .orElseThrow(() -> ContainersException.invalid("%s is not a device node".formatted(path)));
    }

    private static ContainersException noDevice(IsolationPlan.Device requested, String reason) {
        return ContainersException.invalid("error gathering device information while adding custom device \"%s\": %s"
                .formatted(requested.source(), reason));
    }
}
