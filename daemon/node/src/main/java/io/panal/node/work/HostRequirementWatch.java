package io.panal.node.work;

import io.panal.api.model.HostCheckResults;
import io.panal.api.model.HostRequirement;
import io.panal.core.agent.HostChecklist;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.PlatformThreads;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/// Checks the host requirements in the leader's [HostChecklist] on each change, and periodically, because a path
/// can appear and disappear.
///
/// Each probe runs on a platform thread. A hung file system occupies one thread for each path, and blocks no other
/// check.
public final class HostRequirementWatch implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HostRequirementWatch.class.getName());
    /// The time between rechecks of the host paths, devices and ports that services require.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    /// The shorter recheck interval while a probe of the host is still running.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// The time to wait for the check of one host requirement, such as a bind mount path, before starting the next
    /// check anyway.
    private static final Duration PROBE_WAIT = Duration.ofMillis(100);
    /// The timeout for checking a host path that a task requires; a path that hangs longer counts as missing. A
    /// task's own wait for the path has the same timeout.
    static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(20);

    /// Tests whether this host has a required path, device or port; may block.
    private final Predicate<HostRequirement> check;
    /// The timeout for checking that this host has something a task requires, such as a path. After the timeout,
    /// the requirement counts as unmet.
    private final Duration silenceTimeout;
    /// Runs the probes, which may hang on an unresponsive file system.
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("host-probe").daemon().factory());
    /// Triggers an immediate check after the list of requirements has changed.
    private final Semaphore wakeUps = new Semaphore(0);
    /// The checks of host requirements, such as bind mount paths, whose results have not been collected yet.
    private final Map<HostRequirement, Probe> running = new HashMap<>();
    /// The last known result for each required path, device, port or network.
    private final Map<HostRequirement, Boolean> isMet = new HashMap<>();
    /// The paths, devices, ports and networks that the leader has asked this host to check.
    private volatile HostChecklist checklist = HostChecklist.NONE;
    /// The latest check results, for the node's report to the leader.
    private volatile HostCheckResults results = HostCheckResults.NONE;
    /// Runs the periodic checks; empty before [#start].
    private volatile Optional<Thread> thread = Optional.empty();

    /// A running check that the host has something that a task needs, such as a path. After the deadline, the
    /// requirement counts as unmet.
    private record Probe(Future<Boolean> result, Deadline deadline) {}

    HostRequirementWatch(Predicate<HostRequirement> check, Duration silenceTimeout) {
        this.check = check;
        this.silenceTimeout = silenceTimeout;
    }

    /// Starts the thread that checks the requirements.
    ///
    /// @param onChange the callback that runs after the results have changed
    public void start(Runnable onChange) {
        thread = Optional.of(LastingThreads.virtual("host-requirements").start(() -> run(onChange)));
    }

    /// Adopts the leader's list of host requirements, such as bind mount paths, and triggers a check if the list
    /// has changed. Does not block.
    public void onOrders(HostChecklist next) {
        if (!next.equals(checklist)) {
            checklist = next;
            wakeUps.release();
        }
    }

    /// Returns which host requirements of services, such as paths and devices, this node met at the last check.
    /// The node reports the results to the leader.
    public HostCheckResults results() {
        return results;
    }

    /// Rechecks the host requirements until interrupted, and calls `onChange` when the results change.
    private void run(Runnable onChange) {
        try {
            while (true) {
                boolean expectsResult = running.values().stream()
                        .anyMatch(probe -> !probe.deadline().isOver());
                boolean _ = wakeUps.tryAcquire(
                        (expectsResult ? POLL_INTERVAL : CHECK_INTERVAL).toMillis(), TimeUnit.MILLISECONDS);
                int _ = wakeUps.drainPermits();
                HostCheckResults next = checkAll(checklist);
                if (!next.equals(results)) {
                    results = next;
                    onChange.run();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            threads.shutdownNow();
        }
    }

    /// Checks each listed host requirement once. While a probe is slow, the previous result stands until the
    /// probe's deadline.
    HostCheckResults checkAll(HostChecklist current) throws InterruptedException {
        Set<HostRequirement> requirements = new LinkedHashSet<>(current.all());
        isMet.keySet().retainAll(requirements);
        running.entrySet()
                .removeIf(entry -> !requirements.contains(entry.getKey())
                        && entry.getValue().result().isDone());
        for (HostRequirement requirement : requirements) {
            probe(requirement);
        }
        return current.report(isMet);
    }

    /// Starts or polls the background check of a requirement, and records any result.
    private void probe(HostRequirement requirement) throws InterruptedException {
        Duration wait = running.containsKey(requirement) ? Duration.ZERO : PROBE_WAIT;
        Probe probe = running.get(requirement);
        if (probe == null) {
            var task = new FutureTask<>(() -> check.test(requirement));
            if (!PlatformThreads.tryStart(() -> threads.execute(task))) {
                return;
            }
            probe = new Probe(task, Deadline.after(silenceTimeout));
            running.put(requirement, probe);
        }
        try {
            isMet.put(requirement, probe.result().get(wait.toMillis(), TimeUnit.MILLISECONDS));
            running.remove(requirement);
        } catch (TimeoutException _) {
            if (probe.deadline().isOver()) {
                isMet.put(requirement, false);
            }
        } catch (ExecutionException bug) {
            // A task would fail in the same code. The daemon goes on, because a file of the host may be the cause.
            LOG.log(System.Logger.Level.WARNING, "could not check the host requirement=" + requirement, bug);
            isMet.put(requirement, false);
            running.remove(requirement);
        }
    }

    @Override
    public void close() {
        thread.ifPresentOrElse(Thread::interrupt, threads::shutdown);
    }
}
