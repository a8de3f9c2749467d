package io.panal.containers.plan;

import java.util.Optional;

/// The rarely used resource limits of a container. Zero and empty values keep the kernel's defaults.
///
/// @param cpuShares the relative weight when CPU time is scarce; the kernel's default is 1024
/// @param periodMicros the period in which the CPU limit applies; the default is 100,000
/// @param cpus the allowed cores, such as `0-2,4`
/// @param memoryNodes the allowed NUMA nodes, in the format of `cpus`
/// @param swapBytes the limit of memory plus swap; zero allows as much swap as memory, -1 any amount
/// @param reservedBytes the soft limit to which the kernel shrinks the container when the host's memory is scarce
/// @param swappiness a value from 0 to 100; cgroup v1 only
/// @param endures whether the OOM killer is disabled, so that the container waits for memory; cgroup v1 only
/// @param diskWeight the relative weight for block I/O, 10 to 1000
public record ExtraLimits(
        long cpuShares,
        long periodMicros,
        String cpus,
        String memoryNodes,
        long swapBytes,
        long reservedBytes,
        Optional<Long> swappiness,
        boolean endures,
        Optional<Integer> diskWeight) {
    /// Returns limits that keep all of the kernel's defaults.
    public static ExtraLimits none() {
        return new ExtraLimits(0, 0, "", "", 0, 0, Optional.empty(), false, Optional.empty());
    }

    /// Returns a copy with the swappiness and the OOM killer setting, which can be chosen only when a container is
    /// created.
    public ExtraLimits withCreationSettings(Optional<Long> otherSwappiness, boolean disablesOomKiller) {
        return new ExtraLimits(
                cpuShares,
                periodMicros,
                cpus,
                memoryNodes,
                swapBytes,
                reservedBytes,
                otherSwappiness,
                disablesOomKiller,
                diskWeight);
    }

    /// Returns these limits with each unset value taken from the previous limits.
    public ExtraLimits withFallback(ExtraLimits previous) {
        return new ExtraLimits(
                cpuShares == 0 ? previous.cpuShares : cpuShares,
                periodMicros == 0 ? previous.periodMicros : periodMicros,
                cpus.isEmpty() ? previous.cpus : cpus,
                memoryNodes.isEmpty() ? previous.memoryNodes : memoryNodes,
                swapBytes == 0 ? previous.swapBytes : swapBytes,
                reservedBytes == 0 ? previous.reservedBytes : reservedBytes,
                swappiness.or(previous::swappiness),
                endures || previous.endures,
                diskWeight.or(previous::diskWeight));
    }
}
