package io.panal.containers.plan;

import java.util.Optional;

/// Limits that are rarely used. Zero and empty values leave the kernel's defaults.
///
/// @param cpuShares weight against other containers when CPU time is scarce; the kernel's default is 1024
/// @param periodMicros the period in which the CPU limit applies; the default is 100,000
/// @param cpus cores that the container may use, such as `0-2,4`
/// @param memoryNodes NUMA nodes whose memory it may use, in the form of `cpus`
/// @param swapBytes memory and swap together; zero allows as much swap as memory, -1 any amount
/// @param reservedBytes the amount that the kernel reduces it to when the host's memory is scarce
/// @param swappiness 0 to 100; only with control groups of version 1
/// @param diskWeight weight against other containers for disk access, 10 to 1000
/// @param endures whether it waits for memory instead of being killed when memory runs out; only with version 1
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
    /// The kernel's defaults.
    public static ExtraLimits none() {
        return new ExtraLimits(0, 0, "", "", 0, 0, Optional.empty(), false, Optional.empty());
    }

    /// The same limits with the settings that can only be chosen when a container is created.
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

    /// These limits where they are set, otherwise those of `previous`.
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
