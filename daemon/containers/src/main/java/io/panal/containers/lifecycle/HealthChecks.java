package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.Health;
import io.panal.containers.plan.HealthPlan;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// Runs the containers' health checks periodically, with one virtual thread for each container that has a health
/// check.
final class HealthChecks implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HealthChecks.class.getName());
    /// Limits the output kept from one health check command, as in Docker.
    private static final int OUTPUT_BYTES_MAX = 4096;
    /// The longest wait for the remaining output after a health check command has ended.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

    /// The in-memory state of all containers on this host.
    private final TrackedContainers tracked;
    /// Runs the health check commands inside the containers.
    private final Executions executions;
    /// Receives an event whenever a container's health status changes.
    private final Consumer<ContainerEvent> eventSink;
    /// Counts the health checks that have run.
    private final LongAdder probeCount = new LongAdder();
    /// Counts the failed health checks of all containers, for metrics.
    private final LongAdder failureCount = new LongAdder();
    /// The latch that ends each running check loop, by container ID.
    private final Map<String, CountDownLatch> stopSignals = new ConcurrentHashMap<>();
    /// The time of each container's next health check. Survives a pause, because frequent pauses would otherwise
    /// prevent all checks.
    private final Map<String, Deadline> nextProbeDeadlines = new ConcurrentHashMap<>();

    HealthChecks(TrackedContainers tracked, Executions executions, Consumer<ContainerEvent> eventSink) {
        this.tracked = tracked;
        this.executions = executions;
        this.eventSink = eventSink;
    }

    /// Starts or stops a container's health checks on a lifecycle event. Events arrive in order.
    void onEvent(ContainerEvent event) {
        switch (event) {
            case ContainerEvent.Started _, ContainerEvent.Resumed _ ->
                tracked.find(event.id()).ifPresent(this::startChecks);
            case ContainerEvent.Paused _ -> stopChecks(event.id());
            case ContainerEvent.Exited _, ContainerEvent.Removed _ -> {
                stopChecks(event.id());
                nextProbeDeadlines.remove(event.id());
            }
            case ContainerEvent.Created _,
                    ContainerEvent.Signalled _,
                    ContainerEvent.Stopped _,
                    ContainerEvent.OutOfMemory _,
                    ContainerEvent.HealthChanged _ -> {}
        }
    }

    /// Starts the health checks of the containers that already run.
    void resume() {
        tracked.all().forEach(this::startChecks);
    }

    /// Starts the probe thread of a running, unpaused container with a health check, unless already started.
    private void startChecks(TrackedContainer container) {
        var plan = container.plan().host().health();
        if (plan.isEmpty() || !(container.state() instanceof ContainerState.Running running) || running.paused()) {
            return;
        }
        var over = new CountDownLatch(1);
        if (stopSignals.putIfAbsent(container.id(), over) == null) {
            Thread.ofVirtual()
                    .name("health-" + container.id())
                    .start(() -> runCheckLoop(
                            container, plan.get(), plan.get().startPeriod(running.startedAt(), Instant.now()), over));
        }
    }

    /// Returns the number of health checks run since the daemon started.
    long probeCount() {
        return probeCount.sum();
    }

    /// Returns the number of failed health checks since the daemon started.
    long failureCount() {
        return failureCount.sum();
    }

    /// Signals a container's probe thread to exit, without waiting.
    private void stopChecks(String id) {
        var over = stopSignals.remove(id);
        if (over != null) {
            over.countDown();
        }
    }

    /// Probes a container at the configured interval and stores each result, until `stopSignal` opens.
    private void runCheckLoop(
            TrackedContainer container, HealthPlan plan, Deadline startPeriod, CountDownLatch stopSignal) {
        try {
            Stopwatch age = Stopwatch.start();
            while (awaitNextProbe(
                    container,
                    plan,
                    nextProbeDeadlines.computeIfAbsent(
                            container.id(),
                            _ -> Deadline.after(plan.nextProbeDelay(health(container), !startPeriod.isOver()))),
                    new CheckLoop(age, stopSignal))) {
                boolean isStartPeriod = !startPeriod.isOver();
                var probe = probe(container, plan);
                probeCount.increment();
                if (probe.code() != 0) {
                    failureCount.increment();
                }
                // The container ended or was paused during the check, so its result means nothing.
                if (stopSignal.getCount() == 0) {
                    return;
                }
                nextProbeDeadlines.remove(container.id());
                if (probe.code() != 0 && isPaused(container)) {
                    continue;
                }
                if (!storeHealth(container, health(container).withProbe(probe, plan, isStartPeriod))) {
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// The age and the stop signal of one container's health check loop.
    ///
    /// @param stopSignal the latch that is counted down when the checks must end
    private record CheckLoop(Stopwatch age, CountDownLatch stopSignal) {
        /// Sleeps for the given time. Returns false if the checks were stopped.
        boolean sleepUnlessStopped(Duration time) throws InterruptedException {
            return !stopSignal.await(time.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /// Waits for the next regular health check.
    ///
    /// Meanwhile, probes a starting swarm task more often, so that the task gets traffic sooner. Failures of these
    /// extra probes are ignored.
    ///
    /// @return false if the checks have ended
    private boolean awaitNextProbe(TrackedContainer container, HealthPlan plan, Deadline nextProbe, CheckLoop loop)
            throws InterruptedException {
        boolean isEarly = container.plan().origin().owner().isOfService()
                && plan.startInterval().isZero();
        while (isEarly && health(container).status() == Health.Status.STARTING) {
            Duration pause = HealthPlan.earlyProbeDelay(loop.age().elapsed());
            if (pause.compareTo(nextProbe.remaining()) >= 0 || !loop.sleepUnlessStopped(pause)) {
                break;
            }
            var probe = probe(container, plan);
            probeCount.increment();
            if (probe.code() == 0 && loop.stopSignal().getCount() > 0) {
                return storeHealth(container, health(container).withProbe(probe, plan, true))
                        && loop.sleepUnlessStopped(plan.nextProbeDelay(health(container), false));
            }
        }
        return loop.sleepUnlessStopped(nextProbe.remaining());
    }

    /// Returns whether the container is paused. Waits for a pause in progress, because the freeze precedes the
    /// pause event.
    private static boolean isPaused(TrackedContainer container) {
        try (var _ = HeldLock.lock(container.lock)) {
            return container.state() instanceof ContainerState.Running running && running.paused();
        }
    }

    /// Returns the container's current health; the starting state if no result exists.
    private static Health health(TrackedContainer container) {
        return container.health().orElse(Health.INITIAL);
    }

    /// Stores a container's health, and publishes an event if the status has changed.
    ///
    /// @return false if the container's directory no longer exists
    private boolean storeHealth(TrackedContainer container, Health now) {
        var before = health(container).status();
        try {
            container.updateHealth(now);
        } catch (NoSuchFileException _) {
            return false;
        } catch (IOException full) {
            // The checks continue; only the next daemon will not know this result.
            LOG.log(Level.WARNING, "cannot store health id=" + container.id(), full);
        }
        if (before != now.status()) {
            eventSink.accept(new ContainerEvent.HealthChanged(container.id(), now.status(), Instant.now()));
        }
        return true;
    }

    /// Runs the health check command once. The result has exit code -1 after a timeout or a failed exec.
    private Health.Probe probe(TrackedContainer container, HealthPlan plan) throws InterruptedException {
        var start = Instant.now();
        try {
            var execution = container.startExec(() -> executions.start(
                    container.id(), ExecPlan.of(plan.command().toArray(String[]::new)), Optional.empty()));
            var output = new ProbeOutput();
            var reader = Thread.ofVirtual().start(() -> output.read(execution));
            OptionalInt code = execution.await(plan.effectiveTimeout());
            if (code.isEmpty()) {
                execution.kill(Signals.KILL);
                boolean _ = reader.join(DRAIN_TIMEOUT);
                String outputSuffix = output.text().isEmpty() ? "" : ": " + output.text();
                return new Health.Probe(
                        start,
                        Instant.now(),
                        -1,
                        "Health check exceeded timeout (%s)%s"
                                .formatted(formatGoDuration(plan.effectiveTimeout()), outputSuffix));
            }
            // A child of the command may keep its output open, so this wait is limited.
            boolean _ = reader.join(DRAIN_TIMEOUT);
            return new Health.Probe(start, Instant.now(), code.getAsInt(), output.text());
        } catch (IOException failed) {
            return new Health.Probe(start, Instant.now(), -1, String.valueOf(failed.getMessage()));
        }
    }

    /// Formats a duration as Go does: `1m30s`, `30s`, `1.5s`, `500ms`.
    private static String formatGoDuration(Duration time) {
        if (time.compareTo(Duration.ofSeconds(1)) < 0) {
            return time.toMillis() + "ms";
        }
        var seconds = time.toMillisPart() == 0
                ? time.toSecondsPart() + "s"
                : "%d.%03d".formatted(time.toSecondsPart(), time.toMillisPart()).replaceFirst("0+$", "") + "s";
        var minutes = time.toMinutes() == 0 ? "" : time.toMinutesPart() + "m";
        return (time.toHours() == 0 ? "" : time.toHours() + "h") + minutes + seconds;
    }

    /// Collects a health check's output, truncated to the length that Docker keeps.
    private static final class ProbeOutput {
        /// The first 4 KiB of the health check's stdout and stderr.
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        /// Indicates that output beyond the size limit was dropped.
        private boolean isTruncated;

        /// Collects the health check command's output, and blocks until the output ends.
        void read(Execution execution) {
            try {
                execution.forward((_, piece) -> append(piece));
            } catch (IOException failed) {
                LOG.log(Level.DEBUG, "cannot read all output of a health check", failed);
            }
        }

        /// Adds as much of an output chunk as fits within the size limit.
        private synchronized void append(byte[] piece) {
            int room = Math.min(piece.length, OUTPUT_BYTES_MAX - bytes.size());
            bytes.write(piece, 0, room);
            isTruncated |= room < piece.length;
        }

        /// Returns the output so far, followed by `...` if truncated.
        synchronized String text() {
            return bytes.toString(StandardCharsets.UTF_8) + (isTruncated ? "..." : "");
        }
    }

    /// Ends all health checks.
    @Override
    public void close() {
        stopSignals.values().forEach(CountDownLatch::countDown);
    }
}
