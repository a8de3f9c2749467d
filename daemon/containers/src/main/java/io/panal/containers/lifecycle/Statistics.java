package io.panal.containers.lifecycle;

import com.google.protobuf.InvalidProtocolBufferException;
import io.panal.containerd.cgroups1.BlkIOEntry;
import io.panal.containerd.tasks.MetricsRequest;
import io.panal.containerd.types.Metric;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.Containerd;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A container's resource usage, in the kernel's units. Counters restart at zero with each start of the container.
///
/// @param pids the current number of processes and threads
/// @param pidsLimit the limit of processes and threads; zero without a limit
public record Statistics(Instant at, Cpu cpu, Memory memory, long pids, long pidsLimit, BlockIo blocks) {
    private static final long NANOS_PER_MICRO = 1000;

    /// A container's cumulative CPU time and throttling counters.
    ///
    /// @param nanos the CPU time on all cores
    /// @param kernelNanos the CPU time in the kernel
    /// @param coreNanos the CPU time by core; empty with cgroup v2, which has no such counters
    /// @param periods the number of periods in which the CPU limit applied
    /// @param throttled the number of periods in which the container reached the limit
    public record Cpu(
            long nanos,
            long kernelNanos,
            long userNanos,
            List<Long> coreNanos,
            long periods,
            long throttled,
            long throttledNanos) {
        public Cpu {
            coreNanos = List.copyOf(coreNanos);
        }
    }

    /// A container's memory usage.
    ///
    /// @param bytes the memory in use, including the page cache
    /// @param peakBytes the maximum so far; zero if the kernel does not count the peak
    /// @param limitBytes the memory limit; a very large number without a limit
    /// @param details the counters of the cgroup's `memory.stat`
    public record Memory(long bytes, long peakBytes, long limitBytes, Map<String, Long> details) {
        public Memory {
            details = Map.copyOf(details);
        }
    }

    /// A container's block I/O counters, by device and operation.
    ///
    /// @param bytes the transferred bytes
    /// @param requests the number of requests; empty if the kernel does not count requests here
    public record BlockIo(List<BlockIoCounter> bytes, List<BlockIoCounter> requests) {
        public BlockIo {
            bytes = List.copyOf(bytes);
            requests = List.copyOf(requests);
        }
    }

    /// The bytes or requests of one operation on one block device.
    ///
    /// @param operation the kernel's name of the operation, such as `Read` or `read`
    public record BlockIoCounter(long major, long minor, String operation, long amount) {}

    /// Reads a running container's current resource usage from containerd and the cgroup.
    ///
    /// @param group the container's cgroup, as an absolute path below the cgroup root
    static Statistics of(Containerd containerd, String id, String group) throws IOException {
        var request = MetricsRequest.newBuilder().addFilters("id==" + id).build();
        var metrics = Containerd.call(() -> containerd.tasks().metrics(request)).getMetricsList();
        if (metrics.isEmpty()) {
            throw ContainersException.missing("containerd has no metrics of container %s now".formatted(id));
        }
        try {
            return of(metrics.getFirst(), Cgroups.readMemoryStat(group));
        } catch (InvalidProtocolBufferException broken) {
            throw ContainersException.failure("cannot read the metrics that containerd sent: " + broken.getMessage());
        }
    }

    /// Decodes containerd's cgroup v1 or v2 metrics for a container.
    ///
    /// @param memory the counters of `memory.stat`
    private static Statistics of(Metric metric, Map<String, Long> memory) throws InvalidProtocolBufferException {
        var at = ContainerRecords.instant(metric.getTimestamp());
        var data = metric.getData();
        return data.getTypeUrl().contains("cgroups.v2")
                ? of(at, io.panal.containerd.cgroups2.Metrics.parseFrom(data.getValue()), memory)
                : of(at, io.panal.containerd.cgroups1.Metrics.parseFrom(data.getValue()), memory);
    }

    /// Converts containerd's cgroup v1 metrics to a container's resource usage.
    private static Statistics of(Instant at, io.panal.containerd.cgroups1.Metrics metrics, Map<String, Long> details) {
        var usage = metrics.getCpu().getUsage();
        var throttling = metrics.getCpu().getThrottling();
        var memory = metrics.getMemory().getUsage();
        return new Statistics(
                at,
                new Cpu(
                        usage.getTotal(),
                        usage.getKernel(),
                        usage.getUser(),
                        usage.getPerCpuList(),
                        throttling.getPeriods(),
                        throttling.getThrottledPeriods(),
                        throttling.getThrottledTime()),
                new Memory(memory.getUsage(), memory.getMax(), memory.getLimit(), details),
                metrics.getPids().getCurrent(),
                metrics.getPids().getLimit(),
                new BlockIo(
                        toCounters(metrics.getBlkio().getIoServiceBytesRecursiveList()),
                        toCounters(metrics.getBlkio().getIoServicedRecursiveList())));
    }

    private static List<BlockIoCounter> toCounters(List<BlkIOEntry> entries) {
        return entries.stream()
                .map(entry -> new BlockIoCounter(entry.getMajor(), entry.getMinor(), entry.getOp(), entry.getValue()))
                .toList();
    }

    /// Converts containerd's cgroup v2 metrics to a container's resource usage.
    private static Statistics of(Instant at, io.panal.containerd.cgroups2.Metrics metrics, Map<String, Long> details) {
        var cpu = metrics.getCpu();
        var ioCounters = new ArrayList<BlockIoCounter>();
        for (var entry : metrics.getIo().getUsageList()) {
            ioCounters.add(new BlockIoCounter(entry.getMajor(), entry.getMinor(), "read", entry.getRbytes()));
            ioCounters.add(new BlockIoCounter(entry.getMajor(), entry.getMinor(), "write", entry.getWbytes()));
        }
        return new Statistics(
                at,
                new Cpu(
                        cpu.getUsageUsec() * NANOS_PER_MICRO,
                        cpu.getSystemUsec() * NANOS_PER_MICRO,
                        cpu.getUserUsec() * NANOS_PER_MICRO,
                        List.of(),
                        cpu.getNrPeriods(),
                        cpu.getNrThrottled(),
                        cpu.getThrottledUsec() * NANOS_PER_MICRO),
                new Memory(
                        metrics.getMemory().getUsage(), 0, metrics.getMemory().getUsageLimit(), details),
                metrics.getPids().getCurrent(),
                metrics.getPids().getLimit(),
                new BlockIo(ioCounters, List.of()));
    }
}
