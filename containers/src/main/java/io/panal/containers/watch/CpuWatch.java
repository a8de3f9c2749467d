package io.panal.containers.watch;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.core.health.CpuUsage;
import io.panal.core.health.CpuUsage.Share;
import io.panal.core.model.Condition;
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

/// Measures who uses the processors and who waits for them; [CpuUsage] judges. One thread may look.
public final class CpuWatch {
    /// A condition must show in two such times in a row.
    private static final Duration WINDOW = Duration.ofSeconds(14);

    /// Less than the lowest limit. Containers that use no more together are not measured one by one.
    private static final double IDLE_CORES = 0.008;

    /// The daemon's relay for IPv6 clients listens in each task, on a higher port.
    private static final int LAST_PORT = 65_000;

    private final Containers containers;
    private final String parentCgroup;
    private final int cpuCount = Runtime.getRuntime().availableProcessors();
    private final CgroupMeter meter = new CgroupMeter();
    private final PressureMeter pressure = new PressureMeter();
    private Optional<Sample> lastSample = Optional.empty();
    private Set<String> previousConditionKeys = Set.of();
    private List<Condition> conditions = List.of();
    private volatile Optional<Condition> causeOfDelays = Optional.empty();

    private record Counters(long usedNanos, OptionalLong waitedNanos, long limitedNanos) {
        /// @param defaultWaiting the waiting, if it was not counted
        Share ratesSince(Counters before, double elapsedNanos, double defaultWaiting) {
            double cores = (usedNanos - before.usedNanos) / elapsedNanos;
            double waiting = waitedNanos.isPresent() && before.waitedNanos.isPresent()
                    ? (waitedNanos.getAsLong() - before.waitedNanos.getAsLong()) / elapsedNanos
                    : defaultWaiting;
            return new Share(cores, Math.max(0, waiting), (limitedNanos - before.limitedNanos) / elapsedNanos);
        }
    }

    /// @param groups the counters, by control group
    private record Sample(
            Stopwatch age,
            PressureMeter.CpuState cpus,
            Counters host,
            Counters allContainers,
            Map<String, Counters> groups) {}

    /// @param parentCgroup the containers' common control group
    public CpuWatch(Containers containers, String parentCgroup) {
        this.containers = containers;
        this.parentCgroup = parentCgroup;
    }

    /// See [CpuUsage#causeOfDelays]. Any thread may ask.
    public Optional<Condition> causeOfDelays() {
        return causeOfDelays;
    }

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

    /// Adds each container's counters to the newer sample.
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
                            container.plan().name(), service, share.isThrottled() && hasListeningPort(running.pid()), share));
                }
            }
        }
        double idle = (now.cpus().idleNanos() - before.cpus().idleNanos()) / nanos;
        return Optional.of(new CpuUsage(CgroupLimits.nanoCpus() / 1e9, idle, host, all, tenants));
    }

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

    private static boolean hasListeningPort(int pid) {
        try (TcpSockets sockets = TcpSockets.open(new NetworkNamespace(Path.of("/proc/" + pid + "/ns/net")))) {
            return sockets.listeningPorts().stream().anyMatch(port -> port <= LAST_PORT);
        } catch (IOException justEnded) {
            return false;
        }
    }
}
