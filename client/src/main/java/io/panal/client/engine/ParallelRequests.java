package io.panal.client.engine;

import io.panal.kernel.system.CommandThreads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/// Sends several requests to one daemon in parallel, over a few reused connections.
public final class ParallelRequests implements AutoCloseable {
    /// How many connections to a real daemon a client opens.
    public static final int CONNECTIONS = 4;

    private final EngineClient primary;
    private final int connections;
    private final ConcurrentLinkedDeque<EngineClient> idle = new ConcurrentLinkedDeque<>();

    /// @param primary used alone if one connection is enough; stays open
    /// @param connections the largest number of connections
    public ParallelRequests(EngineClient primary, int connections) {
        this.primary = primary;
        this.connections = connections;
    }

    /// One or more requests.
    @FunctionalInterface
    public interface EngineCall<T> {
        T call(EngineClient engine) throws IOException;
    }

    /// Runs all of them, in any order.
    ///
    /// @return the results in the given order
    /// @throws IOException the first failure, after all have ended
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
        for (EngineCall<? extends T> call : calls) {
            tasks.add(new FutureTask<>(() -> callWithPooledClient(call, version)));
        }
        try (var threads = CommandThreads.perTask()) {
            for (int i = 0; i <= helpers; i++) {
                threads.execute(() -> {
                    for (int at = next.getAndIncrement(); at < tasks.size(); at = next.getAndIncrement()) {
                        tasks.get(at).run();
                    }
                });
            }
        }
        return collectResults(tasks);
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

    private static <T> List<T> collectResults(List<? extends Future<T>> futures) throws IOException {
        var results = new ArrayList<T>(futures.size());
        for (Future<T> future : futures) {
            try {
                results.add(future.get());
            } catch (ExecutionException failed) {
                if (failed.getCause() instanceof IOException refused) {
                    throw refused;
                }
                throw new IllegalStateException(failed.getCause());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", interrupted);
            }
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
