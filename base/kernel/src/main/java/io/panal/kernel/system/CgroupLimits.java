package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Determines the CPU and memory that this process may use: the cgroup's limits, or else the host's resources.
///
/// Reads the kernel's files directly, because the JDK's management beans load two hundred classes for the same
/// result.
public final class CgroupLimits {
    /// The file with the memory limit under cgroup v1.
    private static final Path MEMORY_V1 = Path.of("/sys/fs/cgroup/memory/memory.limit_in_bytes");
    /// The file with the memory limit under cgroup v2.
    private static final Path MEMORY_V2 = Path.of("/sys/fs/cgroup/memory.max");
    /// The file with the allowed CPU microseconds per period under cgroup v1.
    private static final Path QUOTA_V1 = Path.of("/sys/fs/cgroup/cpu/cpu.cfs_quota_us");
    /// The file with the CPU quota's period under cgroup v1.
    private static final Path PERIOD_V1 = Path.of("/sys/fs/cgroup/cpu/cpu.cfs_period_us");
    /// The file with the CPU quota and period under cgroup v2.
    private static final Path QUOTA_V2 = Path.of("/sys/fs/cgroup/cpu.max");
    /// A whole core in Docker's CPU unit, billionths of a core.
    private static final long NANO_CPUS_PER_CORE = 1_000_000_000L;

    private CgroupLimits() {}

    /// Returns the CPU capacity that this process may use, in billionths of a core.
    public static long nanoCpus() throws IOException {
        long all = Runtime.getRuntime().availableProcessors() * NANO_CPUS_PER_CORE;
        OptionalLong quota = readNumber(QUOTA_V1);
        OptionalLong period = readNumber(PERIOD_V1);
        if (quota.isPresent() && quota.getAsLong() > 0 && period.orElse(0) > 0) {
            return Math.min(all, quota.getAsLong() * NANO_CPUS_PER_CORE / period.getAsLong());
        }
        Optional<String> both = readIfPresent(QUOTA_V2);
        if (both.isPresent() && !both.get().startsWith("max")) {
            List<String> parts = List.of(both.get().split(" ", -1));
            return Math.min(
                    all, Long.parseLong(parts.getFirst()) * NANO_CPUS_PER_CORE / Long.parseLong(parts.getLast()));
        }
        return all;
    }

    /// Returns the memory that this process may use: the smaller of the cgroup's limit and the host's total.
    public static long memoryBytes() throws IOException {
        long total = Long.MAX_VALUE;
        for (String line : Files.readAllLines(Path.of("/proc/meminfo"))) {
            if (line.startsWith("MemTotal:")) {
                total = Long.parseLong(line.replaceAll("[^0-9]", "")) << 10;
            }
        }
        long limit = Math.min(
                readNumber(MEMORY_V1).orElse(Long.MAX_VALUE),
                readNumber(MEMORY_V2).orElse(Long.MAX_VALUE));
        return Math.min(total, limit);
    }

    /// Reads a cgroup limit; empty if the file is missing, or has a value such as `max`.
    private static OptionalLong readNumber(Path file) throws IOException {
        return readIfPresent(file)
                .filter(text -> text.matches("-?[0-9]{1,18}"))
                .map(text -> OptionalLong.of(Long.parseLong(text)))
                .orElse(OptionalLong.empty());
    }

    /// Returns a file's trimmed text; empty if the file is missing or unreadable.
    private static Optional<String> readIfPresent(Path file) throws IOException {
        return Files.isReadable(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
    }
}
