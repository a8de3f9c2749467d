package io.panal.client.engine;

import io.panal.kernel.system.CommandThreads;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Sends several requests to one daemon in parallel, over a few reused connections.
public final class ParallelRequests implements AutoCloseable {
    /// The number of parallel connections that a client opens to a real daemon.
    public static final int CONNECTIONS = 4;

    /// The largest number of calls that are first tried on the open connection alone.
    private static final int FEW_CALLS_MAX = 8;
    /// The time of a single call after which even a few calls get more connections. A new JVM needs about as long
    /// for a TLS handshake, and a new connection to a distant daemon takes as long as two calls.
    private static final long CONNECT_DELAY_MILLIS = 150;

    /// The caller's client, used as the first connection and as the source of new connections.
    private final EngineClient primary;
    /// The maximum number of parallel connections to the daemon.
    private final int connections;
    /// The pooled clients that no call is using.
    private final ConcurrentLinkedDeque<EngineClient> idle = new ConcurrentLinkedDeque<>();

    /// Creates a connection pool for a daemon.
    ///
    /// @param primary the client that takes the first calls; not closed by the pool
    /// @param connections the maximum number of parallel connections
    public ParallelRequests(EngineClient primary, int connections) {
        this.primary = primary;
        this.connections = connections;
    }

    /// A unit of work that sends one or more requests over a single connection.
    @FunctionalInterface
    public interface EngineCall<T> {
        /// Sends the requests with a client that no other thread uses meanwhile, and returns the result.
        T call(EngineClient engine) throws IOException;
    }

    /// Runs the calls in parallel, in any order.
    ///
    /// @return the results in the order of the calls
    /// @throws IOException the first failure, after all started calls have ended
    public <T> List<T> runAll(List<? extends EngineCall<? extends T>> calls) throws IOException {
        int helpers = Math.min(connections, calls.size()) - 1;
        if (helpers <= 0) {
            var results = new ArrayList<T>(calls.size());
            for (EngineCall<? extends T> call : calls) {
                results.add(call.call(primary));
            }
            return results;
        }
        // Negotiate the version once, before other connections need it.
        String version = primary.version();
        var next = new AtomicInteger();
        var tasks = new ArrayList<FutureTask<T>>(calls.size());
        Thread caller = Thread.currentThread();
        for (EngineCall<? extends T> call : calls) {
            tasks.add(new FutureTask<>(() ->
                    Thread.currentThread().equals(caller) ? call.call(primary) : callWithPooledClient(call, version)));
        }
        var allTaken = new CountDownLatch(1);
        Runnable runRemaining = () -> {
            for (int at = next.getAndIncrement(); at < tasks.size(); at = next.getAndIncrement()) {
                tasks.get(at).run();
            }
            allTaken.countDown();
        };
        boolean isFew = idle.isEmpty() && calls.size() <= FEW_CALLS_MAX;
        try (var threads = CommandThreads.perTask()) {
            for (int i = 0; i < helpers; i++) {
                threads.execute(() -> Interrupts.runOrReturn(() -> {
                    if (isFew) {
                        awaitSlowCall(allTaken, next);
                    }
                    runRemaining.run();
                }));
            }
            runRemaining.run();
        }
        return collectResults(tasks);
    }

    /// Waits until all calls are taken, or no further one is taken within the delay.
    private static void awaitSlowCall(CountDownLatch allTaken, AtomicInteger next) throws InterruptedException {
        int taken;
        do {
            taken = Math.max(1, next.get());
        } while (!allTaken.await(CONNECT_DELAY_MILLIS, TimeUnit.MILLISECONDS) && next.get() > taken);
    }

    private <T> T callWithPooledClient(EngineCall<? extends T> call, String version) throws IOException {
        EngineClient free = idle.pollFirst();
        EngineClient engine = free == null ? primary.withNewConnection(version) : free;
        try {
            return call.call(engine);
        } finally {
            idle.addFirst(engine);
        }
    }

    /// Waits for the results of tasks, and throws the first failure.
    private static <T> List<T> collectResults(List<? extends Future<T>> futures) throws IOException {
        var results = new ArrayList<T>(futures.size());
        for (Future<T> future : futures) {
            results.add(CommandThreads.await(future));
        }
        return results;
    }

    @Override
    public void close() throws IOException {
        for (EngineClient engine : idle) {
            engine.close();
        }
    }
}
