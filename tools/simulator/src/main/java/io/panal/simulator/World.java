package io.panal.simulator;

import io.panal.core.manager.turn.IdGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/// Runs a discrete-event simulation on a single thread, with virtual time, seeded random numbers and a queue of
/// future events.
///
/// The same seed and the same calls give the same history.
public final class World {
    /// The virtual time at which every simulation starts.
    static final Instant BEGINNING = Instant.parse("2026-01-01T00:00:00Z");

    /// The simulation's future events, ordered by virtual time.
    private final PriorityQueue<ScheduledEvent> eventQueue =
            new PriorityQueue<>(Comparator.comparing(ScheduledEvent::at).thenComparingLong(ScheduledEvent::number));
    /// The seeded generator that makes the simulation reproducible.
    private final SplittableRandom random;
    /// Generates reproducible unique IDs for simulated objects and sessions.
    private final IdGenerator names;
    /// The simulation's current virtual time.
    private Instant now = BEGINNING;
    /// The virtual time of the last change, for detecting that the simulation is idle.
    private Instant lastActivityAt = BEGINNING;
    /// The number of the last scheduled event. The numbers order events with the same time.
    private long lastSequenceNumber;
    /// The number of scheduled actions that must run before the simulation counts as idle.
    private int pendingWorkCount;

    /// An action that is scheduled for a virtual time.
    ///
    /// @param number the sequence number that orders events with the same time
    private record ScheduledEvent(Instant at, long number, Runnable action) {}

    /// Creates a simulation without events, whose clock starts at 2026-01-01 and whose random numbers derive from
    /// the seed.
    public World(long seed) {
        this.random = new SplittableRandom(seed);
        this.names = new IdGenerator(random.nextLong());
    }

    /// Returns the true virtual time, without any machine's drift or skew.
    public Instant now() {
        return now;
    }

    /// Returns the simulation's seeded random generator. Only this simulation may use the generator, because each
    /// draw changes all later numbers.
    SplittableRandom random() {
        return random;
    }

    /// Returns a new unique ID of 25 characters in base 36.
    String freshName() {
        return names.<Object>next().value();
    }

    /// Returns true with a probability of `perMille` in 1000.
    boolean happens(int perMille) {
        return perMille > 0 && random.nextInt(1000) < perMille;
    }

    /// Returns a seeded random duration between the inclusive bounds.
    Duration randomDuration(long leastMillis, long mostMillis) {
        return Duration.ofMillis(random.nextLong(leastMillis, mostMillis + 1));
    }

    /// Schedules an action to run after a delay in virtual time.
    void schedule(Duration delay, Runnable action) {
        lastSequenceNumber++;
        eventQueue.add(new ScheduledEvent(now.plus(delay), lastSequenceNumber, action));
    }

    /// Schedules an action that counts as work in progress, so that [#settle] waits for the action.
    void scheduleWork(Duration delay, Runnable action) {
        pendingWorkCount++;
        schedule(delay, () -> {
            pendingWorkCount--;
            markActivity();
            action.run();
        });
    }

    /// Records that something has just changed, which restarts the quiet period for which [#settle] waits.
    void markActivity() {
        lastActivityAt = now;
    }

    /// Advances virtual time by a duration, and runs all events that are due on the way.
    public void advance(Duration duration) {
        Instant end = now.plus(duration);
        while (!eventQueue.isEmpty() && !eventQueue.element().at().isAfter(end)) {
            runNextEvent();
        }
        now = end;
    }

    /// Runs events until a condition is true, or the timeout has passed in virtual time.
    ///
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

    /// Runs events until no work is in progress, and nothing has changed for the period `quiet`. Heartbeats
    /// continue for ever, and do not count.
    ///
    /// @return whether the simulation settled before the timeout
    public boolean settle(Duration quiet, Duration timeout) {
        return runUntil(
                () -> pendingWorkCount == 0 && !lastActivityAt.plus(quiet).isAfter(now), timeout);
    }

    /// Advances the virtual clock to the earliest scheduled event, and runs the event.
    private void runNextEvent() {
        ScheduledEvent event = eventQueue.remove();
        now = event.at();
        event.action().run();
    }
}
