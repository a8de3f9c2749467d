package io.panal.node.engine.system;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.EventFeed;
import io.panal.node.host.HostFacts;
import io.panal.node.metrics.Exposition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Metrics of this host: dockerd's (observed with 28.5), the usual ones of Prometheus clients, and our own.
public record HostMetrics(EngineFacts facts, ContainerServices host, EventFeed events) {
    private static final Path PROCESS = Path.of("/proc/self");

    void write(Exposition out) throws IOException {
        engine(out);
        containers(out);
        process(out);
        own(out);
    }

    private void engine(Exposition out) throws IOException {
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
        out.family("engine_daemon_engine_info", "gauge", "The engine and the system that it runs on")
                .sample(labels, 1);
        out.gauge("engine_daemon_engine_cpus_cpus", "Processors of the host", here.cpus());
        out.gauge("engine_daemon_engine_memory_bytes", "Memory of the host", here.memoryBytes());
        out.counter("engine_daemon_events_total", "Number of events published", events.count());
        out.gauge("engine_daemon_events_subscribers_total", "Number of clients that follow events", events.listening());
    }

    private void containers(Exposition out) {
        List<Container> all = host.containers().list();
        long running = all.stream().filter(each -> each.state().isRunning()).count();
        long paused = all.stream()
                .filter(each -> each.state() instanceof ContainerState.Running state && state.paused())
                .count();
        out.family("engine_daemon_container_states_containers", "gauge", "Containers by their state")
                .sample(Map.of("state", "paused"), paused)
                .sample(Map.of("state", "running"), running - paused)
                .sample(Map.of("state", "stopped"), all.size() - running);
        Exposition.Family actions = out.family(
                "engine_daemon_container_actions_seconds", "histogram", "How long actions on containers took");
        host.containers().times().byAction().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(action -> actions.histogram(Map.of("action", action.getKey()), action.getValue()));
        out.counter(
                "engine_daemon_health_checks_total",
                "Health checks that were made",
                host.containers().probes());
        out.counter(
                "engine_daemon_health_checks_failed_total",
                "Health checks that failed",
                host.containers().failedProbes());
    }

    private static void process(Exposition out) throws IOException {
        List<String> status = Files.readAllLines(PROCESS.resolve("status"));
        ProcessHandle.Info self = ProcessHandle.current().info();
        out.counter(
                "process_cpu_seconds_total",
                "Processor time of the daemon",
                self.totalCpuDuration().map(time -> time.toNanos() / 1e9).orElse(0.0));
        try (Stream<Path> open = Files.list(PROCESS.resolve("fd"))) {
            out.gauge("process_open_fds", "Files that the daemon has open", open.count());
        }
        out.gauge(
                "process_resident_memory_bytes", "Resident memory of the daemon in bytes", kibibytes(status, "VmRSS"));
        out.gauge(
                "process_virtual_memory_bytes",
                "Virtual memory size of the daemon in bytes",
                kibibytes(status, "VmSize"));
        out.gauge(
                "process_start_time_seconds",
                "Start time of the daemon in Unix seconds",
                self.startInstant().map(start -> start.toEpochMilli() / 1e3).orElse(0.0));
    }

    private static double kibibytes(List<String> status, String field) {
        return status.stream()
                .filter(line -> line.startsWith(field + ":"))
                .mapToDouble(line -> 1024 * Double.parseDouble(line.replaceAll("[^0-9]", "")))
                .sum();
    }

    private void own(Exposition out) {
        Runtime heap = Runtime.getRuntime();
        out.gauge(
                "panal_heap_used_bytes",
                "Used Java heap in bytes, including garbage",
                heap.totalMemory() - heap.freeMemory());
        out.gauge("panal_heap_limit_bytes", "Maximum size of the Java heap in bytes", heap.maxMemory());
        out.gauge(
                "panal_data_free_bytes",
                "Free space on the disk of the data root in bytes",
                facts.dataRoot().toFile().getUsableSpace());
        out.gauge(
                "panal_data_size_bytes",
                "Size of the disk of the data root in bytes",
                facts.dataRoot().toFile().getTotalSpace());
        out.gauge(
                "panal_network_problems",
                "Number of network problems on this node; run panal network doctor for details",
                host.networks().problems().size());
    }
}
