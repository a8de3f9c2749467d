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

/// The work of this process for which other work waits. What takes too long cannot say so itself, so another thread
/// asks here.
public final class StallMonitor {
    private static final System.Logger LOG = System.getLogger(StallMonitor.class.getName());

    /// Work that has ended late still counts for so long, because the next piece may be as slow.
    private static final Duration RETENTION = Duration.ofSeconds(15);

    private static final Set<TrackedOperation> RUNNING_OPERATIONS = ConcurrentHashMap.newKeySet();
    private static final Map<String, Stall> STALLS_BY_WORKER = new ConcurrentHashMap<>();

    private StallMonitor() {}

    /// @param worker whose work it is, such as an actor's name
    /// @param operation the first piece that was late
    /// @param since when that began
    /// @param longest the time of the slowest piece so far
    public record Stall(
            String worker, String operation, Duration limit, Instant since, Duration longest, Deadline expiry) {}

    /// Close the result when the work has ended.
    ///
    /// @param waited how long it has stood in a queue, which counts towards the limit
    public static TrackedOperation begin(String worker, String operation, Duration limit, Duration waited) {
        return new TrackedOperation(worker, operation, limit, waited, Thread.currentThread()).register();
    }

    /// Begins work that waits for another thread, which gives it its name.
    public static TrackedOperation beginFor(Thread worker, String operation, Duration limit) {
        return new TrackedOperation(worker.getName(), operation, limit, Duration.ZERO, worker).register();
    }

    public static TrackedOperation begin(String worker, String operation, Duration limit) {
        return begin(worker, operation, limit, Duration.ZERO);
    }

    /// One for each worker that is late now, or was a moment ago, in the order of their names.
    public static List<Stall> findStalls() {
        if (RUNNING_OPERATIONS.isEmpty() && STALLS_BY_WORKER.isEmpty()) {
            return List.of();
        }
        RUNNING_OPERATIONS.forEach(TrackedOperation::recordIfStalled);
        STALLS_BY_WORKER.values().removeIf(late -> late.expiry().isOver());
        return List.copyOf(new TreeMap<>(STALLS_BY_WORKER).values());
    }

    /// One piece of work.
    public static final class TrackedOperation implements AutoCloseable {
        private final String worker;
        private final String operation;
        private final Duration limit;
        private final Duration queueTime;
        private final Stopwatch running = Stopwatch.start();
        private final Thread thread;

        private TrackedOperation(String worker, String operation, Duration limit, Duration queueTime, Thread thread) {
            this.thread = thread;
            this.worker = worker;
            this.operation = operation;
            this.limit = limit;
            this.queueTime = queueTime;
        }

        private TrackedOperation register() {
            RUNNING_OPERATIONS.add(this);
            return this;
        }

        private void recordIfStalled() {
            Duration took = running.elapsed();
            if (took.plus(queueTime).compareTo(limit) < 0) {
                return;
            }
            var next = new Stall(
                    worker, operation, limit, Instant.now().minus(took).minus(queueTime), took, Deadline.after(RETENTION));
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
