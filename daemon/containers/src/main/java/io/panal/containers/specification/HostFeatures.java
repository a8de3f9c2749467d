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

/// The kernel features and root capabilities that containers can use on this host.
///
/// @param unified whether the host uses only cgroup v2
/// @param swapLimited whether memory limits can include swap
/// @param capabilities the bit mask of the daemon's bounding set
/// @param confines whether containers can use Panal's AppArmor profile
public record HostFeatures(boolean unified, boolean swapLimited, long capabilities, boolean confines) {
    private static final Path CGROUPS = Path.of("/sys/fs/cgroup");

    /// Detects this host's features from `/sys/fs/cgroup` and `/proc`.
    ///
    /// @param confines whether Panal's AppArmor profile is loaded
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

    /// Returns the host's device nodes for a privileged container, except terminals and the mounts below `/dev`,
    /// which exist separately in each container.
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

    /// Returns the requested device, or all devices in the requested directory, with the paths to use in the
    /// container.
    ///
    /// @throws ContainersException if the source does not exist or has no device node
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

    /// Returns the device node of a disk whose IO is to be throttled. The kernel rejects such a limit for other
    /// devices.
    ///
    /// @throws ContainersException if the path is not a device node
    static DeviceNode disk(String path) throws IOException {
        var named = Path.of(path);
        if (!Files.exists(named)) {
            throw ContainersException.invalid("stat %s: no such file or directory".formatted(path));
        }
        return DeviceNode.at(named.toRealPath())
                .orElseThrow(() -> ContainersException.invalid("%s is not a device node".formatted(path)));
    }

    /// Creates dockerd's error for a `--device` path that is missing or is not a device.
    private static ContainersException noDevice(IsolationPlan.Device requested, String reason) {
        return ContainersException.invalid("error gathering device information while adding custom device \"%s\": %s"
                .formatted(requested.source(), reason));
    }
}
