package io.panal.node.engine.containers;

import io.panal.containers.lifecycle.Statistics;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/// One sample of a running container's resource usage, for `GET /containers/X/stats`.
///
/// @param hostNanos the CPU time of the whole host, summed over all cores
/// @param hostMemory the memory of the daemon's host, in bytes
/// @param traffic the network counters by interface name
record ContainerStatsSample(
        Statistics container, long hostNanos, long hostMemory, SortedMap<String, InterfaceCounters> traffic) {
    /// The `blkio_stats` fields that the API lists besides bytes and requests, and that current kernels do not
    /// count.
    private static final List<String> UNCOUNTED_BLKIO_FIELDS = List.of(
            "io_queue_recursive",
            "io_service_time_recursive",
            "io_wait_time_recursive",
            "io_merged_recursive",
            "io_time_recursive",
            "sectors_recursive");

    /// The threshold for recognizing an unset cgroup limit. This value and all larger values mean "unlimited", in
    /// either of the kernel's formats.
    private static final long UNLIMITED = 1L << 62;

    /// Adds the current sample and the previous sample's CPU usage to a stats response. A container that is not
    /// running gets only the empty fields.
    static void putStats(ObjectNode node, Optional<ContainerStatsSample> before, Optional<ContainerStatsSample> now) {
        ObjectNode pids = node.putObject("pids_stats");
        now.ifPresent(measured -> measured.putPidStats(pids));
        putBlkioStats(node.putObject("blkio_stats"), now);
        node.put("num_procs", 0);
        node.putObject("storage_stats");
        putCpuStats(node.putObject("cpu_stats"), now);
        putCpuStats(node.putObject("precpu_stats"), before);
        ObjectNode memory = node.putObject("memory_stats");
        now.ifPresent(measured -> {
            measured.putMemoryStats(memory);
            ObjectNode networks = node.putObject("networks");
            measured.traffic.forEach((device, traffic) -> traffic.writeTo(networks.putObject(device)));
        });
    }

    /// Writes the container's process count and process limit.
    private void putPidStats(ObjectNode node) {
        node.put("current", container.pids());
        if (container.pidsLimit() > 0 && container.pidsLimit() < UNLIMITED) {
            node.put("limit", container.pidsLimit());
        }
    }

    private static void putBlkioStats(ObjectNode node, Optional<ContainerStatsSample> now) {
        putBlkioCounters(
                node,
                "io_service_bytes_recursive",
                now.map(measured -> measured.container.blocks().bytes()));
        putBlkioCounters(
                node,
                "io_serviced_recursive",
                now.map(measured -> measured.container.blocks().requests()));
        UNCOUNTED_BLKIO_FIELDS.forEach(name -> putBlkioCounters(node, name, now.map(_ -> List.of())));
    }

    /// Writes per-device block I/O counters as the named array, or null without a sample.
    private static void putBlkioCounters(
            ObjectNode node, String name, Optional<List<Statistics.BlockIoCounter>> counters) {
        if (counters.isEmpty()) {
            node.putNull(name);
            return;
        }
        var list = node.putArray(name);
        for (Statistics.BlockIoCounter counter : counters.get()) {
            list.addObject()
                    .put("major", counter.major())
                    .put("minor", counter.minor())
                    .put("op", counter.operation())
                    .put("value", counter.amount());
        }
    }

    private static void putCpuStats(ObjectNode node, Optional<ContainerStatsSample> measured) {
        ObjectNode usage = node.putObject("cpu_usage");
        Optional<Statistics.Cpu> cpu = measured.map(sample -> sample.container.cpu());
        usage.put("total_usage", cpu.map(Statistics.Cpu::nanos).orElse(0L));
        List<Long> cores = cpu.map(Statistics.Cpu::coreNanos).orElse(List.of());
        if (!cores.isEmpty()) {
            cores.forEach(usage.putArray("percpu_usage")::add);
        }
        usage.put("usage_in_kernelmode", cpu.map(Statistics.Cpu::kernelNanos).orElse(0L));
        usage.put("usage_in_usermode", cpu.map(Statistics.Cpu::userNanos).orElse(0L));
        measured.ifPresent(sample -> {
            node.put("system_cpu_usage", sample.hostNanos);
            node.put("online_cpus", Runtime.getRuntime().availableProcessors());
        });
        node.putObject("throttling_data")
                .put("periods", cpu.map(Statistics.Cpu::periods).orElse(0L))
                .put("throttled_periods", cpu.map(Statistics.Cpu::throttled).orElse(0L))
                .put("throttled_time", cpu.map(Statistics.Cpu::throttledNanos).orElse(0L));
    }

    private void putMemoryStats(ObjectNode node) {
        node.put("usage", container.memory().bytes());
        if (container.memory().peakBytes() > 0) {
            node.put("max_usage", container.memory().peakBytes());
        }
        ObjectNode details = node.putObject("stats");
        new TreeMap<>(container.memory().details()).forEach(details::put);
        node.put("limit", Math.min(container.memory().limitBytes(), hostMemory));
    }
}
