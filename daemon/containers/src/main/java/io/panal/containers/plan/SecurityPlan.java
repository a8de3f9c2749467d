package io.panal.containers.plan;

import io.panal.api.model.ContainerSpec;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The privileges of a container, based on Docker's defaults.
///
/// @param privileged whether the container has all privileges of the host's root: all capabilities, all devices,
///     no masked paths
/// @param readOnly whether the root file system is read-only
/// @param noNewPrivileges whether setuid programs gain no privileges
/// @param seccomp whether Docker's default system call filter applies; ignored for a privileged container or a
///     custom profile
/// @param capabilitiesAdded the names with or without `CAP_`; `ALL` for all
/// @param capabilitiesDropped the names in the same form; added capabilities take precedence over a dropped `ALL`
/// @param groups the names or GIDs of additional groups
/// @param sysctls the kernel parameters of the container's own namespaces
public record SecurityPlan(
        boolean privileged,
        boolean readOnly,
        boolean noNewPrivileges,
        boolean seccomp,
        List<String> capabilitiesAdded,
        List<String> capabilitiesDropped,
        List<String> groups,
        Map<String, String> sysctls) {
    /// The paths hidden from unprivileged containers: the set of Docker Engine 29.10, in the order of 28.5.
    public static final List<String> MASKED = listMaskedPaths();

    /// The paths that are read-only in unprivileged containers.
    public static final List<String> READ_ONLY =
            List.of("/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger");

    /// Returns the paths to hide from containers. Includes interrupt and CPU throttling statistics, which reveal
    /// the activity of other containers.
    private static List<String> listMaskedPaths() {
        var paths = Stream.of(
                "/proc/asound",
                "/proc/acpi",
                "/proc/interrupts",
                "/proc/kcore",
                "/proc/keys",
                "/proc/latency_stats",
                "/proc/timer_list",
                "/proc/timer_stats",
                "/proc/sched_debug",
                "/proc/scsi",
                "/sys/firmware",
                "/sys/devices/virtual/powercap");
        var cpuDirectories = new File("/sys/devices/system/cpu").listFiles((_, name) -> name.matches("cpu[0-9]+"));
        var throttles = Stream.of(cpuDirectories == null ? new File[0] : cpuDirectories)
                .map(cpuDirectory -> new File(cpuDirectory, "thermal_throttle"))
                .filter(File::exists)
                .map(File::toString)
                .sorted();
        return Stream.concat(paths, throttles).toList();
    }

    public SecurityPlan {
        capabilitiesAdded = List.copyOf(capabilitiesAdded);
        capabilitiesDropped = List.copyOf(capabilitiesDropped);
        groups = List.copyOf(groups);
        sysctls = Map.copyOf(sysctls);
    }

    /// Returns whether the container's sysctls disable IPv6 on all interfaces.
    public boolean disablesIpv6() {
        return ContainerSpec.disablesIpv6(sysctls);
    }

    /// Returns Docker's default privileges: unprivileged, with the default capabilities and seccomp filter.
    public static SecurityPlan standard() {
        return new SecurityPlan(false, false, false, true, List.of(), List.of(), List.of(), Map.of());
    }
}
