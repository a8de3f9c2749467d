package io.panal.node.usage;

import static java.lang.System.Logger.Level.DEBUG;

import io.panal.api.model.Id;
import io.panal.api.model.ScalePolicy;
import io.panal.api.model.Service;
import io.panal.api.model.Settings;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.Health;
import io.panal.containers.plan.Owner;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.LoadReport;
import io.panal.core.agent.NetworkOrders;
import io.panal.kernel.system.CgroupMeter;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.TcpCounters;
import io.panal.kernel.time.Stopwatch;
import io.panal.proxy.haproxy.RequestCounter;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Periodically sends this node's load metrics to the leader: the load of autoscaled services, and the request
/// counts of HTTPS routes. Stays idle while there is nothing to measure.
public final class LoadReporter implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LoadReporter.class.getName());

    /// The time after a task's start during which CPU usage is capped at the scaling target. Startup CPU time is
    /// not load, and would make each new task trigger more tasks.
    private static final Duration WARM_UP = Duration.ofSeconds(10);

    private final Containers containers;
    /// Counts the HTTP proxy's requests per service.
    private final RequestCounter requests;
    /// Wakes the reporting thread for an immediate load report.
    private final Semaphore wakeUps = new Semaphore(0);
    /// The monotonic clock for CPU readings.
    private final Stopwatch uptime = Stopwatch.start();
    /// Reads containers' CPU time from cgroups.
    private final CgroupMeter meter = new CgroupMeter();
    /// The autoscaled services to measure, and the reporting interval.
    private volatile MeasurementPlan desired = new MeasurementPlan(Set.of(), Map.of(), Duration.ZERO);
    /// Measures and reports the load; empty before [#start].
    private volatile Optional<Thread> thread = Optional.empty();

    /// The previous CPU readings, by container ID.
    private Map<String, Reading> readings = Map.of();

    /// The services whose load this node must measure, and the reporting interval.
    ///
    /// @param counted the services with ready tasks whose requests are counted
    /// @param targets the target cores per task, for the services that scale by CPU and have a task on this node
    private record MeasurementPlan(Set<Id<Service>> counted, Map<Id<Service>, Double> targets, Duration period) {
        /// Returns whether there is nothing to measure: neither the load of an autoscaled service, nor the
        /// requests of a route.
        boolean isEmpty() {
            return counted.isEmpty() && targets.isEmpty();
        }
    }

    /// A container's total CPU time at an uptime, with the average cores used since the previous reading.
    private record Reading(long cpuNanos, Duration at, double cores) {}

    /// Creates a reporter, which is idle until [#start].
    public LoadReporter(Containers containers, RequestCounter requests) {
        this.containers = containers;
        this.requests = requests;
    }

    /// Starts the thread that measures the load, and passes each report to `leader`.
    public void start(Consumer<LoadReport> leader) {
        requests.onWaiting(wakeUps::release);
        requests.traffic().onReportReady(wakeUps::release);
        thread = Optional.of(LastingThreads.virtual("load").start(() -> run(leader)));
    }

    /// Selects the autoscaled services to measure, and the reporting interval, from the desired state that the
    /// leader has sent.
    public void onOrders(Assignments orders) {
        Set<Id<Service>> counted = orders.network().overlays().stream()
                .filter(NetworkOrders.Overlay::ingress)
                .flatMap(overlay -> overlay.services().stream())
                .filter(service ->
                        service.counted().isPresent() && !service.backends().isEmpty())
                .map(NetworkOrders.BalancedService::id)
                .collect(Collectors.toSet());
        Map<Id<Service>, Double> targets = new HashMap<>();
        for (Assignment task : orders.tasks()) {
            Settings.ofService(task.service().labels())
                    .scalePolicy()
                    .filter(policy -> policy.measure() == ScalePolicy.Measure.CPU)
                    .ifPresent(policy -> targets.put(task.service().id(), policy.target()));
        }
        boolean wasIdle = desired.isEmpty();
        desired = new MeasurementPlan(
                counted, targets, LoadReport.period(orders.network().nodes().size()));
        if (wasIdle && !desired.isEmpty()) {
            wakeUps.release();
        }
    }

    /// Sends periodic load reports to the leader until interrupted, and sleeps while nothing needs measuring.
    private void run(Consumer<LoadReport> leader) {
        LoadReport last = LoadReport.NONE;
        try {
            while (true) {
                if (desired.isEmpty() && last.isIdle()) {
                    wakeUps.acquire();
                } else {
                    boolean _ = wakeUps.tryAcquire(desired.period().toNanos(), TimeUnit.NANOSECONDS);
                }
                wakeUps.drainPermits();
                try {
                    last = new LoadReport(
                            requests.count(desired.counted()),
                            millicoresByService(desired.targets()),
                            servicesWithAnonymousFiles(desired.counted()),
                            Optional.of(connectionsByService(desired.counted())),
                            requests.traffic().takeReport());
                    leader.accept(last);
                } catch (IOException unknown) {
                    // Silence keeps the leader from scaling down.
                    LOG.log(DEBUG, () -> "could not count requests reason=" + unknown.getMessage());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns the IDs of the autoscaled services whose running task on this node has files in an anonymous
    /// volume.
    ///
    /// @param counted the services to examine
    private List<String> servicesWithAnonymousFiles(Set<Id<Service>> counted) {
        return containers.list().stream()
                .filter(container -> container.state().isRunning())
                .flatMap(container -> container.plan().origin().task().map(Owner.OfTask::service).stream()
                        .filter(service -> counted.contains(service) && Volumes.hasAnonymousFiles(container)))
                .map(Id::value)
                .distinct()
                .toList();
    }

    /// Counts the established TCP connections of the given services' local tasks, by service ID. An unreadable
    /// count yields `Integer.MAX_VALUE`.
    private Map<String, Integer> connectionsByService(Set<Id<Service>> counted) {
        Map<String, Integer> totals = new HashMap<>();
        for (Container container : containers.list()) {
            Optional<Id<Service>> service = container.plan().origin().task().map(Owner.OfTask::service);
            if (service.filter(counted::contains).isPresent()
                    && container.state() instanceof ContainerState.Running running) {
                int count = TcpCounters.countEstablished(running.pid()).orElse(Integer.MAX_VALUE);
                totals.merge(
                        service.get().value(),
                        count,
                        (one, other) -> Math.clamp((long) one + other, 0, Integer.MAX_VALUE));
            }
        }
        return totals;
    }

    /// Sums the CPU usage of local tasks, by service ID.
    ///
    /// @param targets the autoscaling targets in cores, which cap the usage of starting tasks
    private Map<String, Integer> millicoresByService(Map<Id<Service>, Double> targets) {
        Map<String, Integer> totals = new HashMap<>();
        Map<String, Reading> next = new HashMap<>();
        for (Container container : targets.isEmpty() ? List.<Container>of() : containers.list()) {
            Optional<Id<Service>> service = container.plan().origin().task().map(Owner.OfTask::service);
            Optional<Double> target = service.map(targets::get);
            if (target.isPresent() && container.state() instanceof ContainerState.Running running) {
                boolean isWarming = Duration.between(running.startedAt(), Instant.now())
                                        .abs()
                                        .compareTo(WARM_UP)
                                < 0
                        || container
                                .health()
                                .filter(health -> health.status() == Health.Status.STARTING)
                                .isPresent();
                read(container).ifPresent(reading -> {
                    next.put(container.id(), reading);
                    double cores = isWarming ? Math.min(reading.cores(), target.get()) : reading.cores();
                    totals.merge(service.orElseThrow().value(), (int) (1000 * cores), Integer::sum);
                });
            }
        }
        readings = next;
        return totals;
    }

    /// Measures a container's CPU usage; empty if the container has just exited. Returns the previous reading if
    /// less than 500 ms have passed, which is too short to measure.
    private Optional<Reading> read(Container container) {
        try {
            var now = new Reading(meter.measure(containers.cgroup(container)).cpuNanos(), uptime.elapsed(), 0);
            Reading before = readings.getOrDefault(container.id(), now);
            Duration time = now.at().minus(before.at());
            return Optional.of(
                    time.toMillis() < 500
                            ? before
                            : new Reading(
                                    now.cpuNanos(),
                                    now.at(),
                                    Math.max(0, now.cpuNanos() - before.cpuNanos()) / (double) time.toNanos()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        thread.ifPresent(Thread::interrupt);
    }
}
