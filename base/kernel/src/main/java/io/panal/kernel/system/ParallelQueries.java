package io.panal.kernel.system;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Sends a query to several parties concurrently, with one common timeout.
public final class ParallelQueries {
    private ParallelQueries() {}

    /// Queries all targets concurrently, each on a virtual thread, and waits at most `timeout`.
    ///
    /// @return the futures in the order of `parties`; late queries are cancelled and not awaited
    public static <P, R> List<Future<R>> queryAll(List<P> parties, Function<P, Callable<R>> query, Duration timeout)
            throws InterruptedException {
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
        try {
            return executor.invokeAll(parties.stream().map(query).toList(), timeout.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            executor.shutdownNow();
        }
    }
}
