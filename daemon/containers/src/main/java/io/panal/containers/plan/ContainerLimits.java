package io.panal.containers.plan;

import java.util.List;
import java.util.Optional;

/// The resource limits of a container. Zero means no limit.
///
/// @param nanoCpus the CPU limit in billionths of a core
/// @param memoryBytes the memory limit, above which the kernel kills a process
/// @param pids the maximum number of processes and threads
/// @param sharedMemoryBytes the size of `/dev/shm`
/// @param further the rarely used limits; empty for none
public record ContainerLimits(
        long nanoCpus,
        long memoryBytes,
        long pids,
        long sharedMemoryBytes,
        List<Ulimit> ulimits,
        Optional<ExtraLimits> further) {
    /// The value of `nanoCpus` or `pids` after an update has removed the limit. The runtime would treat zero as
    /// "no change".
    public static final long LIFTED = -1;

    /// Converts a CFS quota and period to a CPU limit in billionths of a core.
    ///
    /// @param periodMicros the period; zero for the kernel's default of 100 ms
    public static long nanoCpus(long quotaMicros, long periodMicros) {
        return Math.round(1e9 * (double) quotaMicros / (double) (periodMicros > 0 ? periodMicros : 100_000));
    }

    /// A limit of setrlimit(2).
    ///
    /// @param name the name as in `ulimit`, such as `nofile`
    /// @param hard the hard limit, at least `soft`; -1 means unlimited, for both
    public record Ulimit(String name, long soft, long hard) {}

    private static final long DEFAULT_SHARED_MEMORY_BYTES = 64L << 20;

    public ContainerLimits {
        ulimits = List.copyOf(ulimits);
    }

    /// Creates container limits without any [ExtraLimits].
    public ContainerLimits(long nanoCpus, long memoryBytes, long pids, long sharedMemoryBytes, List<Ulimit> ulimits) {
        this(nanoCpus, memoryBytes, pids, sharedMemoryBytes, ulimits, Optional.empty());
    }

    /// Returns the rarely used limits, such as CPU shares and swap; the kernel's defaults if none are set.
    public ExtraLimits extraLimits() {
        return further.orElse(ExtraLimits.none());
    }

    /// Returns the settings of an unlimited container, with Docker's 64 MiB for `/dev/shm`.
    public static ContainerLimits none() {
        return new ContainerLimits(0, 0, 0, DEFAULT_SHARED_MEMORY_BYTES, List.of());
    }

    /// Creates limits for CPU, memory and PIDs, with the default `/dev/shm` size and no ulimits. Zero means no
    /// limit.
    public static ContainerLimits of(long nanoCpus, long memoryBytes, long pids) {
        return new ContainerLimits(nanoCpus, memoryBytes, pids, DEFAULT_SHARED_MEMORY_BYTES, List.of());
    }
}
