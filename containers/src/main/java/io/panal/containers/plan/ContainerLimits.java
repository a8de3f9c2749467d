package io.panal.containers.plan;

import java.util.List;
import java.util.Optional;

/// The resources that a container may use. Zero means no limit.
///
/// @param nanoCpus billionths of a core
/// @param memoryBytes if the container needs more, the kernel kills a process in it
/// @param pids number of processes and threads
/// @param sharedMemoryBytes size of `/dev/shm`
/// @param further limits that are rarely used; empty for none
public record ContainerLimits(
        long nanoCpus,
        long memoryBytes,
        long pids,
        long sharedMemoryBytes,
        List<Ulimit> ulimits,
        Optional<ExtraLimits> further) {
    /// For `nanoCpus` and `pids`: an update has removed the limit. The runtime takes zero for "no change".
    public static final long LIFTED = -1;

    /// @param periodMicros zero for the kernel's default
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

    public ContainerLimits(long nanoCpus, long memoryBytes, long pids, long sharedMemoryBytes, List<Ulimit> ulimits) {
        this(nanoCpus, memoryBytes, pids, sharedMemoryBytes, ulimits, Optional.empty());
    }

    public ExtraLimits extraLimits() {
        return further.orElse(ExtraLimits.none());
    }

    /// No limits, and Docker's 64 MiB for `/dev/shm`.
    public static ContainerLimits none() {
        return new ContainerLimits(0, 0, 0, DEFAULT_SHARED_MEMORY_BYTES, List.of());
    }

    /// Limits for CPU, memory and processes.
    public static ContainerLimits of(long nanoCpus, long memoryBytes, long pids) {
        return new ContainerLimits(nanoCpus, memoryBytes, pids, DEFAULT_SHARED_MEMORY_BYTES, List.of());
    }
}
