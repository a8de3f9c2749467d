package io.panal.manager.oidc;

import io.panal.http.HttpRefusal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Limits the concurrent requests that anonymous clients cause at the provider. One address gets at most half of
/// them, so its flood waits behind itself. Thread-safe.
final class ProviderQueue {
    private final Semaphore overall = new Semaphore(4, true);
    /// The permits of the addresses, by their hash.
    private final List<Semaphore> stripes =
            Stream.generate(() -> new Semaphore(2, true)).limit(251).toList();

    private final Duration timeout;

    /// The right to send requests to the provider.
    interface Permit extends AutoCloseable {
        @Override
        void close();
    }

    ProviderQueue(Duration timeout) {
        this.timeout = timeout;
    }

    /// Waits for the turn of a client's address, or fails with 429.
    Permit acquire(String source) throws HttpRefusal, InterruptedException {
        Semaphore stripe = stripes.get(Math.floorMod(source.hashCode(), stripes.size()));
        awaitPermit(stripe);
        try {
            awaitPermit(overall);
        } catch (HttpRefusal | InterruptedException failed) {
            stripe.release();
            throw failed;
        }
        return () -> {
            overall.release();
            stripe.release();
        };
    }

    private void awaitPermit(Semaphore permits) throws HttpRefusal, InterruptedException {
        if (!permits.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new HttpRefusal(429, "too many sign-ins wait for the OIDC provider: try again in a minute");
        }
    }
}
