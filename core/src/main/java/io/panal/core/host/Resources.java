package io.panal.core.host;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Optional;

/// The limits of a container that can be changed later. Zero and empty mean no change.
///
/// @param cpuPeriod  in microseconds, like `cpuQuota`
/// @param memorySwap memory and swap together; -1 for no limit
/// @param pidsLimit  below one for no limit
/// @param blkioWeight its share of the disks when others use them too, 10 to 1000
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
    static final String NOT_IN_KERNEL = "current kernels have no such limit";
    static final String WINDOWS_ONLY = "only Windows containers use it";
    static final String OMIT_OPTION = "run the container without it";

    /// The same processor limit as a quota.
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

    /// The same resources without a share of the disks.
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
