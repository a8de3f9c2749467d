package io.panal.containers.plan;

import io.panal.containers.devices.CdiDevices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Default settings for containers, and the devices and runtimes that users can choose on this host.
///
/// @param log driver and options; the options also apply to containers that name the same driver
/// @param ulimits a container's own ulimits take precedence
/// @param sharedMemoryBytes size of `/dev/shm`
/// @param flags see [Flags]
/// @param resolvers a file in the form of `resolv.conf`, usually the host's own
/// @param deviceDirectories directories with descriptions of vendors' devices; later ones take precedence
/// @param runtimes see [Runtimes]
public record ContainerDefaults(
        LogDriverOptions log,
        List<ContainerLimits.Ulimit> ulimits,
        long sharedMemoryBytes,
        Flags flags,
        Path resolvers,
        List<Path> deviceDirectories,
        Runtimes runtimes) {
    private static final String DEFAULT_DRIVER = "json-file";

    /// @param init whether containers run an init process
    /// @param noNewPrivileges whether set-user-id programs gain no privileges
    public record Flags(boolean init, boolean noNewPrivileges) {}

    /// Docker's defaults.
    public static final ContainerDefaults DEFAULT = new ContainerDefaults(
            new LogDriverOptions("", Map.of()),
            List.of(),
            64L << 20,
            new Flags(false, false),
            Path.of("/etc/resolv.conf"),
            CdiDevices.DEFAULT_DIRECTORIES,
            Runtimes.standard());

    public ContainerDefaults {
        ulimits = List.copyOf(ulimits);
        deviceDirectories = List.copyOf(deviceDirectories);
    }

    /// The same defaults with other devices and runtimes to choose from.
    public ContainerDefaults withDevicesAndRuntimes(List<Path> devices, Runtimes programs) {
        return new ContainerDefaults(log, ulimits, sharedMemoryBytes, flags, resolvers, devices, programs);
    }

    /// Merges configured name servers into a file in the form of `resolv.conf`, and returns its text.
    public static String resolvers(NamesPlan configured, Path file) throws IOException {
        return HostFiles.renderResolvConf(configured, Files.exists(file) ? Files.readAllLines(file) : List.of());
    }

    /// Completes the log options that a container asks for.
    public LogDriverOptions applyLogDefaults(LogDriverOptions requested) {
        String driver = requested.driver().isEmpty() ? log.driver() : requested.driver();
        String defaultDriver = log.driver().isEmpty() ? DEFAULT_DRIVER : log.driver();
        if (!driver.isEmpty() && !driver.equals(defaultDriver)) {
            return requested;
        }
        var options = new TreeMap<>(log.options());
        options.putAll(requested.options());
        return new LogDriverOptions(driver, options);
    }

    /// Completes the limits that a container asks for.
    ///
    /// @param hasSharedMemory whether the container sets the size of `/dev/shm` itself
    public ContainerLimits applyLimitDefaults(ContainerLimits requested, boolean hasSharedMemory) {
        List<ContainerLimits.Ulimit> all = new ArrayList<>(requested.ulimits());
        ulimits.stream()
                .filter(defaultUlimit -> requested.ulimits().stream()
                        .noneMatch(ulimit -> ulimit.name().equals(defaultUlimit.name())))
                .forEach(all::add);
        long sharedBytes = hasSharedMemory ? requested.sharedMemoryBytes() : sharedMemoryBytes;
        return new ContainerLimits(
                requested.nanoCpus(), requested.memoryBytes(), requested.pids(), sharedBytes, all, requested.further());
    }
}
