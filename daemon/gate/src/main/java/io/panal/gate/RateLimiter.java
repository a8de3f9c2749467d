package io.panal.gate;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/// Limits the rate of requests with a token bucket for each client, in bounded memory. Thread-safe.
public final class RateLimiter {
    /// Limits the buckets. The client that was silent longest is forgotten, so a full table refuses nobody.
    private static final int CLIENTS_MAX = 10_000;

    private final int burst;
    private final long intervalNanos;
    private final LongSupplier nanoClock;
    /// The time at which each client's bucket is full again, with the most recent client last.
    private final SequencedMap<String, Long> fullAtNanos = new LinkedHashMap<>();

    /// Creates a limiter that admits `burst` requests of a client at once, and then one for each `interval`.
    public RateLimiter(int burst, Duration interval, LongSupplier nanoClock) {
        this.burst = burst;
        this.intervalNanos = interval.toNanos();
        this.nanoClock = nanoClock;
    }

    /// Takes one token from a client's bucket; returns false if the bucket is empty.
    public synchronized boolean tryAcquire(String client) {
        long now = nanoClock.getAsLong();
        long debt = Math.max(0, fullAtNanos.getOrDefault(client, now) - now);
        boolean isAdmitted = debt + intervalNanos <= burst * intervalNanos;
        fullAtNanos.putLast(client, now + debt + (isAdmitted ? intervalNanos : 0));
        while (fullAtNanos.size() > CLIENTS_MAX || fullAtNanos.firstEntry().getValue() - now < 0) {
            fullAtNanos.pollFirstEntry();
        }
        return isAdmitted;
    }
}
