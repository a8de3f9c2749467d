package io.panal.node.engine.system;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.system.PressureMeter;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.EventFeed;
import io.panal.node.host.HostFacts;
import io.panal.node.metrics.Exposition;
import io.panal.node.metrics.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Writes this host's Prometheus metrics: dockerd's metrics (observed with 28.5), the standard process metrics of
/// Prometheus clients, and Panal's own.
public record HostMetrics(EngineFacts facts, ContainerServices host, EventFeed events) {
    private static final Path PROC_SELF = Path.of("/proc/self");

    /// Appends all of this host's metrics to a Prometheus response.
    void write(Exposition out) throws IOException {
        writeEngineMetrics(out);
        writeContainerMetrics(out);
        writeProcessMetrics(out);
        writeDaemonMetrics(out);
    }

    /// Writes dockerd's metrics for version, CPUs, memory and events.
    private void writeEngineMetrics(Exposition out) throws IOException {
        HostFacts here = HostFacts.read();
        Map<String, String> labels = new HashMap<>();
        labels.put("version", facts.version());
        labels.put("commit", facts.build().commit());
        labels.put("architecture", HostFacts.machine());
        labels.put("graphdriver", "overlayfs");
        labels.put("kernel", here.kernel());
        labels.put("os", here.system());
        labels.put("os_version", here.systemVersion());
        labels.put("os_type", "linux");
        labels.put("daemon_id", facts.engineId());
        out.family(Metric.ENGINE_DAEMON_ENGINE_INFO).sample(labels, 1);
        out.value(Metric.ENGINE_DAEMON_ENGINE_CPUS_CPUS, here.cpus());
        out.value(Metric.ENGINE_DAEMON_ENGINE_MEMORY_BYTES, here.memoryBytes());
        out.value(Metric.ENGINE_DAEMON_EVENTS_TOTAL, events.count());
        out.value(Metric.ENGINE_DAEMON_EVENTS_SUBSCRIBERS_TOTAL, events.listenerCount());
    }

    private void writeContainerMetrics(Exposition out) {
        List<Container> all = host.containers().list();
        long running =
                all.stream().filter(container -> container.state().isRunning()).count();
        long paused = all.stream()
                .filter(container -> container.state() instanceof ContainerState.Running state && state.paused())
                .count();
        out.family(Metric.ENGINE_DAEMON_CONTAINER_STATES_CONTAINERS)
                .sample(Map.of("state", "paused"), paused)
                .sample(Map.of("state", "running"), running - paused)
                .sample(Map.of("state", "stopped"), all.size() - running);
        Exposition.Family actions = out.family(Metric.ENGINE_DAEMON_CONTAINER_ACTIONS_SECONDS);
        host.containers().actionTimes().byAction().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(action -> actions.histogram(Map.of("action", action.getKey()), action.getValue()));
        out.value(Metric.ENGINE_DAEMON_HEALTH_CHECKS_TOTAL, host.containers().healthCheckCount());
        out.value(
                Metric.ENGINE_DAEMON_HEALTH_CHECKS_FAILED_TOTAL,
                host.containers().failedHealthCheckCount());
    }

    /// Writes the daemon's standard Prometheus `process_*` metrics.
    private static void writeProcessMetrics(Exposition out) throws IOException {
        List<String> status = Files.readAllLines(PROC_SELF.resolve("status"));
        ProcessHandle.Info self = ProcessHandle.current().info();
        out.value(
                Metric.PROCESS_CPU_SECONDS_TOTAL,
                self.totalCpuDuration().map(time -> time.toNanos() / 1e9).orElse(0.0));
        try (Stream<Path> open = Files.list(PROC_SELF.resolve("fd"))) {
            out.value(Metric.PROCESS_OPEN_FDS, open.count());
        }
        out.value(Metric.PROCESS_RESIDENT_MEMORY_BYTES, statusFieldBytes(status, "VmRSS"));
        out.value(Metric.PROCESS_VIRTUAL_MEMORY_BYTES, statusFieldBytes(status, "VmSize"));
        out.value(
                Metric.PROCESS_START_TIME_SECONDS,
                self.startInstant().map(start -> start.toEpochMilli() / 1e3).orElse(0.0));
    }

    /// Returns a memory field of `/proc/self/status`, converted from KiB to bytes.
    private static double statusFieldBytes(List<String> status, String field) {
        return status.stream()
                .filter(line -> line.startsWith(field + ":"))
                .mapToDouble(line -> 1024 * Double.parseDouble(line.replaceAll("[^0-9]", "")))
                .sum();
    }

    /// Writes Panal's metrics for heap, memory accounting, disk space, resource pressure and network problems.
    private void writeDaemonMetrics(Exposition out) {
        Runtime heap = Runtime.getRuntime();
        out.value(Metric.PANAL_HEAP_USED_BYTES, heap.totalMemory() - heap.freeMemory());
        out.value(Metric.PANAL_HEAP_LIMIT_BYTES, heap.maxMemory());
        out.value(Metric.PANAL_MEMORY_ACCOUNT_LIMIT_BYTES, MemoryAccount.OF_DAEMON.capacityBytes());
        out.value(Metric.PANAL_MEMORY_ACCOUNT_QUEUED, MemoryAccount.OF_DAEMON.queueLength());
        out.value(Metric.PANAL_MEMORY_ACCOUNT_REFUSALS_TOTAL, MemoryAccount.OF_DAEMON.refusals());
        out.value(Metric.PANAL_MEMORY_ACCOUNT_USED_BYTES, MemoryAccount.OF_DAEMON.usedBytes());
        out.value(Metric.PANAL_DATA_FREE_BYTES, facts.dataRoot().toFile().getUsableSpace());
        out.value(Metric.PANAL_DATA_SIZE_BYTES, facts.dataRoot().toFile().getTotalSpace());
        Exposition.Family waits = out.family(Metric.PANAL_PRESSURE_WAITING_SECONDS_TOTAL);
        new PressureMeter()
                .ofHost()
                .forEach((what, nanos) -> waits.sample(Map.of("resource", what.word()), nanos / 1e9));
        out.value(Metric.PANAL_NETWORK_PROBLEMS, host.networks().problems().size());
    }
}
