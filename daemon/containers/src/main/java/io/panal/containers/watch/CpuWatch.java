package io.panal.containers.watch;

import io.panal.api.model.Condition;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.core.health.CpuUsage;
import io.panal.core.health.CpuUsage.Share;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.CgroupLimits;
import io.panal.kernel.system.CgroupMeter;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.PressureMeter;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/// Samples the CPU usage and CPU wait time of the host and each container, for [CpuUsage] to evaluate. Only a
/// single thread may run the check.
public final class CpuWatch {
    /// The minimum interval between CPU samples. A condition is reported only after two consecutive intervals.
    private static final Duration WINDOW = Duration.ofSeconds(14);

    /// The total CPU usage, in cores, below which containers are not measured individually. The value is less than
    /// the lowest possible CPU limit.
    private static final double IDLE_CORES = 0.008;

    /// The highest port that counts as an application's listener. The daemon's relay for IPv6 clients listens on a
    /// higher port in each task.
    private static final int LAST_PORT = 65_000;

    /// The host's containers, whose CPU usage is sampled.
    private final Containers containers;
    /// The path of the parent cgroup of all containers.
    private final String parentCgroup;
    /// The number of CPUs available to the daemon.
    private final int cpuCount = Runtime.getRuntime().availableProcessors();
    /// Reads the CPU time that a cgroup has consumed.
    private final CgroupMeter meter = new CgroupMeter();
    /// Reads the time that a cgroup has spent throttled or waiting for a CPU.
    private final PressureMeter pressure = new PressureMeter();
    /// The previous reading of the CPU counters, which is the baseline for rates.
    private Optional<Sample> lastSample = Optional.empty();
    /// The keys of the CPU problems in the previous interval. A problem is reported only if seen twice in a row.
    private Set<String> previousConditionKeys = Set.of();
    /// The CPU problems currently reported, cached until the next sample.
    private List<Condition> conditions = List.of();
    /// The CPU shortage in the latest sample that could explain a slow node, if any.
    private volatile Optional<Condition> causeOfDelays = Optional.empty();

    /// A cgroup's cumulative CPU time, time spent waiting for a CPU, and throttled time.
    private record Counters(long usedNanos, OptionalLong waitedNanos, long limitedNanos) {
        /// Returns the rates of CPU usage, waiting and throttling since an earlier reading.
        ///
        /// @param elapsedNanos the time between the readings
        /// @param defaultWaiting the waiting rate to assume if no wait time was counted
        Share ratesSince(Counters before, double elapsedNanos, double defaultWaiting) {
            double cores = (usedNanos - before.usedNanos) / elapsedNanos;
            double waiting = waitedNanos.isPresent() && before.waitedNanos.isPresent()
                    ? (waitedNanos.getAsLong() - before.waitedNanos.getAsLong()) / elapsedNanos
                    : defaultWaiting;
            return new Share(cores, Math.max(0, waiting), (limitedNanos - before.limitedNanos) / elapsedNanos);
        }
    }

    /// A reading of the CPU counters of the host, of all containers together, and of each container.
    ///
    /// @param groups the containers' counters, by cgroup
    private record Sample(
            Stopwatch age,
            PressureMeter.CpuState cpus,
            Counters host,
            Counters allContainers,
            Map<String, Counters> groups) {}

    /// Creates a CPU monitor without any samples.
    ///
    /// @param parentCgroup the parent cgroup of all containers
    public CpuWatch(Containers containers, String parentCgroup) {
        this.containers = containers;
        this.parentCgroup = parentCgroup;
    }

    /// Returns the CPU shortage from the latest sample that could explain delays, if any; see
    /// [CpuUsage#causeOfDelays]. Thread-safe.
    public Optional<Condition> causeOfDelays() {
        return causeOfDelays;
    }

    /// Takes a new CPU sample if the interval has elapsed, and returns the conditions that held in both of the
    /// last two intervals.
    public List<Condition> check() throws IOException {
        if (lastSample.isPresent() && !lastSample.get().age().hasReached(WINDOW)) {
            return conditions;
        }
        var now = new Sample(Stopwatch.start(), pressure.readCpuState(), read(""), read(parentCgroup), new HashMap<>());
        Optional<CpuUsage> use = lastSample.isEmpty() ? Optional.empty() : measureUsage(lastSample.get(), now);
        lastSample = Optional.of(now);
        List<Condition> found = use.map(CpuUsage::conditions).orElse(List.of());
        conditions = found.stream()
                .filter(condition -> previousConditionKeys.contains(condition.key()))
                .toList();
        previousConditionKeys = found.stream().map(Condition::key).collect(Collectors.toSet());
        causeOfDelays = use.flatMap(CpuUsage::causeOfDelays).map(cause -> cause.withSince(Instant.now()));
        return conditions;
    }

    /// Computes the CPU usage between two samples, and adds each container's counters to the newer sample.
    ///
    /// @return empty for an idle host
    private Optional<CpuUsage> measureUsage(Sample before, Sample now) throws IOException {
        double nanos =
                (double) before.age().elapsed().minus(now.age().elapsed()).toNanos();
        boolean isCrowded = now.cpus().runnable() > cpuCount + 1;
        Share host = now.host().ratesSince(before.host(), nanos, isCrowded ? 1 : 0);
        Share all = now.allContainers().ratesSince(before.allContainers(), nanos, 1);
        if (all.cores() < IDLE_CORES && host.waiting() < 0.1 && !host.isThrottled()) {
            return Optional.empty();
        }
        List<CpuUsage.ContainerUsage> tenants = new ArrayList<>();
        for (Container container : containers.list()) {
            if (container.state() instanceof ContainerState.Running running) {
                String group = containers.cgroup(container);
                Counters counters = read(group);
                if (counters.waitedNanos().isEmpty()
                        && all.cores() >= IDLE_CORES
                        && (isCrowded || host.limited() > 0)) {
                    OptionalLong queued = pressure.queuedNanos(group).stream()
                            .map(totalNanos -> totalNanos / cpuCount)
                            .findAny();
                    counters = new Counters(counters.usedNanos(), queued, counters.limitedNanos());
                }
                now.groups().put(group, counters);
                Share share = counters.ratesSince(before.groups().getOrDefault(group, counters), nanos, 0);
                String service = container.isOfTask()
                        ? container.plan().labels().getOrDefault("com.docker.swarm.service.name", "")
                        : "";
                if (share.cores() > 0) {
                    tenants.add(new CpuUsage.ContainerUsage(
                            container.plan().name(),
                            service,
                            share.isThrottled() && hasListeningPort(running.pid()),
                            share));
                }
            }
        }
        double idle = (now.cpus().idleNanos() - before.cpus().idleNanos()) / nanos;
        return Optional.of(new CpuUsage(CgroupLimits.nanoCpus() / 1e9, idle, host, all, tenants));
    }

    /// Reads a cgroup's CPU counters; zeros if the cgroup does not exist. An empty path selects the whole host.
    private Counters read(String group) {
        try {
            return new Counters(
                    meter.cpuNanos(group),
                    pressure.waitedNanos(group, PressureMeter.Resource.CPU),
                    group.equals(parentCgroup) ? 0 : pressure.throttledNanos(group));
        } catch (IOException noSuchGroup) {
            return new Counters(0, OptionalLong.empty(), 0);
        }
    }

    /// Returns whether an application listens on a TCP port in the process's network namespace.
    private static boolean hasListeningPort(int pid) {
        try (TcpSockets sockets = TcpSockets.open(new NetworkNamespace(Path.of("/proc/" + pid + "/ns/net")))) {
            return sockets.listeningPorts().stream().anyMatch(port -> port <= LAST_PORT);
        } catch (IOException justEnded) {
            return false;
        }
    }
}
