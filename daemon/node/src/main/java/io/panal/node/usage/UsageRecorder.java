package io.panal.node.usage;

import io.panal.api.model.Deployment;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.kernel.system.CgroupMeter;
import io.panal.kernel.system.CgroupMeter.Reading;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.PressureMeter;
import io.panal.kernel.system.PressureMeter.Resource;
import io.panal.node.usage.UsageHistory.Owner;
import io.panal.node.usage.UsageReport.Amount;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Samples the CPU and memory usage of this host and of the tasks every 15 seconds. Reads the kernel's files
/// directly, without containerd.
public final class UsageRecorder implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(UsageRecorder.class.getName());
    /// The interval between two usage samples.
    private static final long STEP_NANOS = UsageReport.STEP.toNanos();

    private final Containers containers;
    /// Reads the CPU and memory counters of containers and the host.
    private final CgroupMeter meter = new CgroupMeter();
    /// Reads the kernel's pressure stall information (PSI).
    private final PressureMeter pressure = new PressureMeter();
    /// The CPU and memory samples of the last hour.
    private final UsageHistory history = new UsageHistory();
    /// The usage of earlier days.
    private final UsageArchive archive;
    /// The `System.nanoTime()` from which sampling intervals are counted.
    private final long startNanos = System.nanoTime();
    /// Takes a usage sample every 15 seconds.
    private final Thread thread;

    /// A snapshot of the kernel's CPU, memory and pressure counters.
    ///
    /// @param tasks the tasks' readings, by container ID
    /// @param waited the total pressure stall time of each resource, in nanoseconds
    private record Counters(
            long atNanos,
            Reading host,
            Map<String, Reading> tasks,
            Map<String, Owner> owners,
            Map<String, UsageArchive.Service> names,
            Map<Resource, Long> waited) {}

    /// Creates a recorder, which is idle until [#start].
    public UsageRecorder(Containers containers, Path dataRoot) {
        this.archive = new UsageArchive(dataRoot.resolve("usage"));
        this.containers = containers;
        this.thread = LastingThreads.virtual("usage").unstarted(this::run);
    }

    /// Starts the sampling thread, which runs until [#close].
    public void start() {
        thread.start();
    }

    /// Returns the last hour's usage of a service, a stack or the whole host.
    public UsageReport report(UsageReport.Selector question) {
        return history.report(question, elapsedNanos() / STEP_NANOS);
    }

    /// Returns the usage of earlier days.
    public UsageArchive archive() {
        return archive;
    }

    /// Returns the time since this recorder was created.
    private long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    /// Samples CPU and memory usage every 15 seconds, until interrupted.
    private void run() {
        Optional<Counters> before = read();
        try {
            while (true) {
                Thread.sleep(Duration.ofNanos(STEP_NANOS - elapsedNanos() % STEP_NANOS));
                Optional<Counters> now = read();
                if (before.isPresent() && now.isPresent()) {
                    record(before.get(), now.get());
                }
                before = now;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Reads the counters of the host and of all running tasks; empty if the kernel provides no counters, which
    /// leaves a gap in the history.
    private Optional<Counters> read() {
        Map<String, Reading> tasks = new HashMap<>();
        Map<String, Owner> owners = new HashMap<>();
        Map<String, UsageArchive.Service> names = new HashMap<>();
        for (Container container : containers.list()) {
            if (container.isOfTask() && container.state().isRunning()) {
                Map<String, String> labels = container.plan().labels();
                read(container).ifPresent(reading -> tasks.put(container.id(), reading));
                String service = labels.getOrDefault("com.docker.swarm.service.id", "");
                String stack = labels.getOrDefault(Deployment.STACK, "");
                owners.put(container.id(), new Owner(service, stack));
                names.put(
                        container.id(),
                        new UsageArchive.Service(stack, labels.getOrDefault("com.docker.swarm.service.name", "")));
            }
        }
        try {
            return Optional.of(
                    new Counters(elapsedNanos(), meter.measureHost(), tasks, owners, names, pressure.ofHost()));
        } catch (IOException unread) {
            LOG.log(Level.DEBUG, () -> "could not measure the host reason=" + unread.getMessage());
            return Optional.empty();
        }
    }

    /// Reads a container's cgroup counters; empty if the container has just exited.
    private Optional<Reading> read(Container container) {
        try {
            return Optional.of(meter.measure(containers.cgroup(container)));
        } catch (IOException _) {
            // The container has just exited.
            return Optional.empty();
        }
    }

    /// Adds the usage between two counter snapshots to the history, for the host and per service.
    private void record(Counters before, Counters now) {
        long nanos = Math.max(1, now.atNanos() - before.atNanos());
        Map<Owner, Amount> services = new HashMap<>();
        Map<UsageArchive.Service, Amount> named = new HashMap<>();
        now.owners().forEach((id, owner) -> {
            Reading reading = now.tasks().get(id);
            if (reading != null) {
                Reading previous = before.tasks().getOrDefault(id, new Reading(0, 0));
                Amount amount = usageBetween(previous, reading, nanos);
                services.merge(owner, amount, Amount::plus);
                named.merge(Objects.requireNonNull(now.names().get(id)), amount, Amount::plus);
            }
        });
        archive.add(Instant.now(), named);
        long step = now.atNanos() / STEP_NANOS;
        now.waited()
                .forEach((what, total) -> history.addPressure(
                        step, what.word(), 100 * (total - before.waited().getOrDefault(what, total)) / nanos));
        history.add(step, usageBetween(before.host(), now.host(), nanos), services);
    }

    /// Returns the average CPU usage between two readings `nanos` apart, with the later memory value.
    private static Amount usageBetween(Reading before, Reading now, long nanos) {
        return new Amount(Math.round(Math.max(0, now.cpuNanos() - before.cpuNanos()) * 1e6 / nanos), now.memoryBytes());
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
