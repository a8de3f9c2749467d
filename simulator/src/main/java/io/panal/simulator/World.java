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

    private final PriorityQueue<ScheduledEvent> future =
            new PriorityQueue<>(Comparator.comparing(ScheduledEvent::at).thenComparingLong(ScheduledEvent::number));
    private final SplittableRandom chance;
    private final IdGenerator names;
    private Instant now = BEGINNING;
    private Instant lastStir = BEGINNING;
    private long numbers;
    private int underway;

    private record ScheduledEvent(Instant at, long number, Runnable action) {}

    public World(long seed) {
        this.chance = new SplittableRandom(seed);
        this.names = new IdGenerator(chance.nextLong());
    }

    public Instant now() {
        return now;
    }

    /// Only for this world: each number drawn changes all later ones.
    SplittableRandom random() {
        return chance;
    }

    /// A new unique name: 25 characters in base 36.
    String freshName() {
        return names.<Object>next().value();
    }

    boolean happens(int perMille) {
        return perMille > 0 && chance.nextInt(1000) < perMille;
    }

    Duration randomDuration(long leastMillis, long mostMillis) {
        return Duration.ofMillis(chance.nextLong(leastMillis, mostMillis + 1));
    }

    void schedule(Duration delay, Runnable deed) {
        numbers++;
        future.add(new ScheduledEvent(now.plus(delay), numbers, deed));
    }

    /// Schedules work that somebody waits for: the world is not idle before it is done.
    void scheduleWork(Duration delay, Runnable deed) {
        underway++;
        schedule(delay, () -> {
            underway--;
            markActivity();
            deed.run();
        });
    }

    /// Something happened that callers may wait for.
    void markActivity() {
        lastStir = now;
    }

    public void advance(Duration duration) {
        Instant end = now.plus(duration);
        while (!future.isEmpty() && !future.element().at().isAfter(end)) {
            runNextEvent();
        }
        now = end;
    }

    /// @return whether the condition became true in time
    public boolean runUntil(BooleanSupplier condition, Duration timeout) {
        Instant end = now.plus(timeout);
        while (!condition.getAsBoolean()) {
            if (future.isEmpty() || future.element().at().isAfter(end)) {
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
        return runUntil(() -> underway == 0 && !lastStir.plus(quiet).isAfter(now), timeout);
    }

    private void runNextEvent() {
        ScheduledEvent happening = future.remove();
        now = happening.at();
        happening.action().run();
    }
}
