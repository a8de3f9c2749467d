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

    private static final Set<TrackedOperation> UNDER_WAY = ConcurrentHashMap.newKeySet();
    private static final Map<String, Stall> LATE = new ConcurrentHashMap<>();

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
    public static TrackedOperation begin(String worker, String what, Duration limit, Duration waited) {
        return new TrackedOperation(worker, what, limit, waited, Thread.currentThread()).register();
    }

    /// Begins work that waits for another thread, which gives it its name.
    public static TrackedOperation beginFor(Thread worker, String what, Duration limit) {
        return new TrackedOperation(worker.getName(), what, limit, Duration.ZERO, worker).register();
    }

    public static TrackedOperation begin(String worker, String what, Duration limit) {
        return begin(worker, what, limit, Duration.ZERO);
    }

    /// One for each worker that is late now, or was a moment ago, in the order of their names.
    public static List<Stall> findStalls() {
        if (UNDER_WAY.isEmpty() && LATE.isEmpty()) {
            return List.of();
        }
        UNDER_WAY.forEach(TrackedOperation::recordIfStalled);
        LATE.values().removeIf(late -> late.expiry().isOver());
        return List.copyOf(new TreeMap<>(LATE).values());
    }

    /// One piece of work.
    public static final class TrackedOperation implements AutoCloseable {
        private final String worker;
        private final String what;
        private final Duration limit;
        private final Duration waited;
        private final Stopwatch running = Stopwatch.start();
        private final Thread thread;

        private TrackedOperation(String worker, String what, Duration limit, Duration waited, Thread thread) {
            this.thread = thread;
            this.worker = worker;
            this.what = what;
            this.limit = limit;
            this.waited = waited;
        }

        private TrackedOperation register() {
            UNDER_WAY.add(this);
            return this;
        }

        private void recordIfStalled() {
            Duration took = running.elapsed();
            if (took.plus(waited).compareTo(limit) < 0) {
                return;
            }
            var next = new Stall(
                    worker, what, limit, Instant.now().minus(took).minus(waited), took, Deadline.after(RETENTION));
            Stall kept = LATE.merge(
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
                                .formatted(worker, what, waited, took, place));
            }
        }

        @Override
        public void close() {
            if (UNDER_WAY.remove(this)) {
                recordIfStalled();
            }
        }
    }
}
