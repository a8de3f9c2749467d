package io.panal.simulator;

import io.panal.core.manager.turn.IdGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/// Simulated time, random numbers and all future events, on one thread.
///
/// The same seed and the same calls give the same history.
public final class World {
    static final Instant BEGINNING = Instant.parse("2026-01-01T00:00:00Z");

    private final PriorityQueue<ScheduledEvent> eventQueue =
            new PriorityQueue<>(Comparator.comparing(ScheduledEvent::at).thenComparingLong(ScheduledEvent::number));
    private final SplittableRandom random;
    private final IdGenerator names;
    private Instant now = BEGINNING;
    private Instant lastActivityAt = BEGINNING;
    private long lastSequenceNumber;
    private int pendingWorkCount;

    private record ScheduledEvent(Instant at, long number, Runnable action) {}

    public World(long seed) {
        this.random = new SplittableRandom(seed);
        this.names = new IdGenerator(random.nextLong());
    }

    public Instant now() {
        return now;
    }

    /// Only for this world: each number drawn changes all later ones.
    SplittableRandom random() {
        return random;
    }

    /// A new unique name: 25 characters in base 36.
    String freshName() {
        return names.<Object>next().value();
    }

    boolean happens(int perMille) {
        return perMille > 0 && random.nextInt(1000) < perMille;
    }

    Duration randomDuration(long leastMillis, long mostMillis) {
        return Duration.ofMillis(random.nextLong(leastMillis, mostMillis + 1));
    }

    void schedule(Duration delay, Runnable action) {
        lastSequenceNumber++;
        eventQueue.add(new ScheduledEvent(now.plus(delay), lastSequenceNumber, action));
    }

    /// Schedules work that somebody waits for: the world is not idle before it is done.
    void scheduleWork(Duration delay, Runnable action) {
        pendingWorkCount++;
        schedule(delay, () -> {
            pendingWorkCount--;
            markActivity();
            action.run();
        });
    }

    /// Something happened that callers may wait for.
    void markActivity() {
        lastActivityAt = now;
    }

    public void advance(Duration duration) {
        Instant end = now.plus(duration);
        while (!eventQueue.isEmpty() && !eventQueue.element().at().isAfter(end)) {
            runNextEvent();
        }
        now = end;
    }

    /// @return whether the condition became true in time
    public boolean runUntil(BooleanSupplier condition, Duration timeout) {
        Instant end = now.plus(timeout);
        while (!condition.getAsBoolean()) {
            if (eventQueue.isEmpty() || eventQueue.element().at().isAfter(end)) {
                now = end;
                return condition.getAsBoolean();
            }
            runNextEvent();
        }
        return true;
    }

    /// Runs until all consequences of past events have happened. Heartbeats continue for ever and do not count.
    ///
    /// @return whether this took less than the time limit
    public boolean settle(Duration quiet, Duration timeout) {
        return runUntil(() -> pendingWorkCount == 0 && !lastActivityAt.plus(quiet).isAfter(now), timeout);
    }

    private void runNextEvent() {
        ScheduledEvent event = eventQueue.remove();
        now = event.at();
        event.action().run();
    }
}
