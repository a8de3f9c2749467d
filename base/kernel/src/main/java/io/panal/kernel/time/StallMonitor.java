package io.panal.kernel.time;

import static java.lang.System.Logger.Level.WARNING;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Reports operations in this process that exceed a time limit, and thereby hold up other work.
///
/// A stalled thread cannot report its own stall, so another thread polls this class.
public final class StallMonitor {
    private static final System.Logger LOG = System.getLogger(StallMonitor.class.getName());

    /// The time for which a slow operation is still reported after finishing, because the same thread's next
    /// operation may be just as slow.
    private static final Duration RETENTION = Duration.ofSeconds(15);

    /// The unfinished operations whose time limits are being monitored.
    private static final Set<TrackedOperation> RUNNING_OPERATIONS = ConcurrentHashMap.newKeySet();
    /// The current and recent violations of time limits, by the name of the thread or actor.
    private static final Map<String, Stall> STALLS_BY_WORKER = new ConcurrentHashMap<>();

    private StallMonitor() {}

    /// Describes a worker whose operations have exceeded the time limit.
    ///
    /// @param worker the worker's name, such as an actor's name
    /// @param operation the description of the first slow operation
    /// @param since the time at which that operation was queued or began
    /// @param longest the duration of the slowest operation so far
    /// @param expiry the deadline after which the stall is no longer reported
    public record Stall(
            String worker, String operation, Duration limit, Instant since, Duration longest, Deadline expiry) {}

    /// Starts tracking an operation on the current thread. The caller must close the result when the operation has
    /// ended.
    ///
    /// @param waited the time already spent in a queue, which counts towards `limit`
    public static TrackedOperation begin(String worker, String operation, Duration limit, Duration waited) {
        return new TrackedOperation(worker, operation, limit, waited, Thread.currentThread()).register();
    }

    /// Starts tracking an operation that waits for the thread `worker`. A stall is reported with that thread's
    /// name and stack trace.
    public static TrackedOperation beginFor(Thread worker, String operation, Duration limit) {
        return new TrackedOperation(worker.getName(), operation, limit, Duration.ZERO, worker).register();
    }

    /// Starts tracking an operation on the current thread, which counts as stalled after `limit`. The caller must
    /// close the result when the operation has ended.
    public static TrackedOperation begin(String worker, String operation, Duration limit) {
        return begin(worker, operation, limit, Duration.ZERO);
    }

    /// Returns one entry for each worker that is stalled now or was stalled within the last 15 seconds, sorted by
    /// name.
    public static List<Stall> findStalls() {
        if (RUNNING_OPERATIONS.isEmpty() && STALLS_BY_WORKER.isEmpty()) {
            return List.of();
        }
        RUNNING_OPERATIONS.forEach(TrackedOperation::recordIfStalled);
        STALLS_BY_WORKER.values().removeIf(late -> late.expiry().isOver());
        return List.copyOf(new TreeMap<>(STALLS_BY_WORKER).values());
    }

    /// A running operation whose duration is monitored until [#close].
    public static final class TrackedOperation implements AutoCloseable {
        /// The name of the thread or actor under which a stall is reported.
        private final String worker;
        /// The description of the monitored work, for the stall report.
        private final String operation;
        /// The queue time plus running time at which the operation counts as stalled.
        private final Duration limit;
        /// The time that the operation waited before starting, which counts towards the time limit.
        private final Duration queueTime;
        /// Measures the time since the operation started.
        private final Stopwatch running = Stopwatch.start();
        /// The thread whose stack trace is logged if the operation stalls.
        private final Thread thread;

        private TrackedOperation(String worker, String operation, Duration limit, Duration queueTime, Thread thread) {
            this.thread = thread;
            this.worker = worker;
            this.operation = operation;
            this.limit = limit;
            this.queueTime = queueTime;
        }

        /// Adds this operation to the set that is checked for stalls, and returns `this`.
        private TrackedOperation register() {
            RUNNING_OPERATIONS.add(this);
            return this;
        }

        /// Records this operation as stalled if the time limit is exceeded. Logs a stack trace unless a stall
        /// of the same worker is already recorded.
        private void recordIfStalled() {
            Duration took = running.elapsed();
            if (took.plus(queueTime).compareTo(limit) < 0) {
                return;
            }
            var next = new Stall(
                    worker,
                    operation,
                    limit,
                    Instant.now().minus(took).minus(queueTime),
                    took,
                    Deadline.after(RETENTION));
            Stall kept = STALLS_BY_WORKER.merge(
                    worker,
                    next,
                    (first, _) -> new Stall(
                            worker,
                            first.operation(),
                            limit,
                            first.since(),
                            Collections.max(List.of(first.longest(), took)),
                            next.expiry()));
            if (kept.equals(next)) {
                List<StackTraceElement> place = Stream.of(thread.getStackTrace())
                        .filter(frame -> frame.getClassName().startsWith("io.panal."))
                        .limit(8)
                        .toList();
                LOG.log(
                        WARNING,
                        () -> "work is late worker=%s work=\"%s\" queued=%s took=%s at=%s"
                                .formatted(worker, operation, queueTime, took, place));
            }
        }

        @Override
        public void close() {
            if (RUNNING_OPERATIONS.remove(this)) {
                recordIfStalled();
            }
        }
    }
}
