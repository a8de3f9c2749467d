package io.panal.containers.plan;

import io.panal.core.model.ContainerSpec;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The privileges of a container, based on Docker's defaults.
///
/// @param privileged whether it has all privileges of the host's root: all capabilities, all devices, no hidden
///     paths
/// @param readOnly whether its root file system is read-only
/// @param noNewPrivileges whether set-user-id programs gain no privileges
/// @param seccomp whether Docker's default filter for system calls applies; a privileged container, or one with
///     its own profile, does not use it
/// @param capabilitiesAdded names with or without `CAP_`; `ALL` for all
/// @param capabilitiesDropped names in the same form; added capabilities take precedence over a dropped `ALL`
/// @param groups names or numbers of additional groups
/// @param sysctls kernel parameters of its own namespaces
public record SecurityPlan(
        boolean privileged,
        boolean readOnly,
        boolean noNewPrivileges,
        boolean seccomp,
        List<String> capabilitiesAdded,
        List<String> capabilitiesDropped,
        List<String> groups,
        Map<String, String> sysctls) {
    /// Paths that a container cannot see unless it is privileged: those of Docker Engine 29.10, in the order of
    /// 28.5.
    public static final List<String> MASKED = listMaskedPaths();

    /// Paths that a container cannot write to unless it is privileged.
    public static final List<String> READ_ONLY =
            List.of("/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger");

    /// Statistics of interrupts and throttling are hidden because they reveal what other containers do.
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

    /// Whether its kernel parameters switch IPv6 off on all interfaces.
    public boolean disablesIpv6() {
        return ContainerSpec.disablesIpv6(sysctls);
    }

    /// Docker's defaults.
    public static SecurityPlan standard() {
        return new SecurityPlan(false, false, false, true, List.of(), List.of(), List.of(), Map.of());
    }
}
