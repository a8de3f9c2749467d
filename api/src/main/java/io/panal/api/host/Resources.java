package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Optional;

/// The CPU, memory, PID and block IO limits of a container, which `docker update` can change after creation. Zero
/// and empty values mean no change.
///
/// @param cpuPeriod the CFS period in microseconds, the same unit as `cpuQuota`
/// @param memorySwap the limit for memory and swap together, in bytes; -1 for no limit
/// @param pidsLimit the maximum number of processes; below 1 for no limit
/// @param blkioWeight the container's relative share of disk IO under contention, 10 to 1000
@JsonInclude(Include.NON_DEFAULT)
@Ignored(fields = "KernelMemory", because = Resources.NOT_IN_KERNEL, option = "--kernel-memory")
@Ignored(fields = "KernelMemoryTCP", because = Resources.NOT_IN_KERNEL, option = "KernelMemoryTCP")
@Ignored(fields = "CpuCount", because = Resources.WINDOWS_ONLY, option = "--cpu-count")
@Ignored(fields = "CpuPercent", because = Resources.WINDOWS_ONLY, option = "--cpu-percent")
@Refused(field = "CpuRealtimePeriod", option = "--cpu-rt-period", instead = Resources.OMIT_OPTION)
@Refused(field = "CpuRealtimeRuntime", option = "--cpu-rt-runtime", instead = Resources.OMIT_OPTION)
@Refused(field = "IOMaximumIOps", option = "--io-maxiops", instead = Resources.WINDOWS_ONLY)
@Refused(field = "IOMaximumBandwidth", option = "--io-maxbandwidth", instead = Resources.WINDOWS_ONLY)
public record Resources(
        long cpuShares,
        @JsonProperty("NanoCpus") long nanoCpus,
        long cpuPeriod,
        long cpuQuota,
        @JsonProperty("CpusetCpus") String cpusetCpus,
        String cpusetMems,
        long memory,
        long memoryReservation,
        long memorySwap,
        Optional<Long> pidsLimit,
        int blkioWeight) {
    /// Explains to the client why the kernel memory limits are ignored.
    static final String NOT_IN_KERNEL = "current kernels have no such limit";
    /// Explains to the client why an option for Windows containers is ignored or rejected.
    static final String WINDOWS_ONLY = "only Windows containers use it";
    /// The remedy in the error message for a rejected realtime CPU option.
    static final String OMIT_OPTION = "run the container without it";

    /// Returns a copy with the CPU limit expressed as a CFS quota, in microseconds.
    Resources withCpuQuota(long quota) {
        return new Resources(
                cpuShares,
                nanoCpus,
                cpuPeriod,
                quota,
                cpusetCpus,
                cpusetMems,
                memory,
                memoryReservation,
                memorySwap,
                pidsLimit,
                blkioWeight);
    }

    /// Returns a copy without a block IO weight (`--blkio-weight`).
    public Resources withoutBlkioWeight() {
        return new Resources(
                cpuShares,
                nanoCpus,
                cpuPeriod,
                cpuQuota,
                cpusetCpus,
                cpusetMems,
                memory,
                memoryReservation,
                memorySwap,
                pidsLimit,
                0);
    }
}
