package io.panal.containers.plan;

import io.panal.containers.devices.CdiDevices;
import io.panal.kernel.system.ResolvConf;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The daemon's default settings for containers, and the devices and runtimes available on this host.
///
/// @param log the default log driver and options; the options also apply to containers that name the same driver
/// @param ulimits the default ulimits, which a container's own ulimits override
/// @param sharedMemoryBytes the size of `/dev/shm`
/// @param resolvers a file in the format of `resolv.conf`, by default the host's file
/// @param deviceDirectories the directories with CDI files; later directories take precedence
public record ContainerDefaults(
        LogDriverOptions log,
        List<ContainerLimits.Ulimit> ulimits,
        long sharedMemoryBytes,
        Flags flags,
        Path resolvers,
        List<Path> deviceDirectories,
        Runtimes runtimes) {
    /// The log driver if neither the daemon nor the container names a driver.
    private static final String DEFAULT_DRIVER = "json-file";

    /// The daemon's defaults for `--init` and `no-new-privileges`.
    ///
    /// @param init whether containers run an init process
    /// @param noNewPrivileges whether setuid programs gain no privileges
    public record Flags(boolean init, boolean noNewPrivileges) {}

    /// The container settings of an unconfigured daemon, which follow Docker's defaults.
    public static final ContainerDefaults DEFAULT = new ContainerDefaults(
            new LogDriverOptions("", Map.of()),
            List.of(),
            64L << 20,
            new Flags(false, false),
            ResolvConf.HOST_FILE,
            CdiDevices.DEFAULT_DIRECTORIES,
            Runtimes.standard());

    public ContainerDefaults {
        ulimits = List.copyOf(ulimits);
        deviceDirectories = List.copyOf(deviceDirectories);
    }

    /// Returns a copy with other CDI directories and runtimes.
    public ContainerDefaults withDevicesAndRuntimes(List<Path> devices, Runtimes programs) {
        return new ContainerDefaults(log, ulimits, sharedMemoryBytes, flags, resolvers, devices, programs);
    }

    /// Adds the default driver and options to a container's log settings. Settings for another driver stay
    /// unchanged.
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

    /// Adds the default ulimits and `/dev/shm` size to a container's requested limits.
    ///
    /// @param hasSharedMemory whether the request sets the size of `/dev/shm`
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
