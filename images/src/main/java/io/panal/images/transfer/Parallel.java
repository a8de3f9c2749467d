package io.panal.images.transfer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Runs some blocking jobs at once. The first failure stops the others and is reported.
public final class Parallel {
    private Parallel() {}

    public interface Job {
        void run() throws IOException;
    }

    public static void run(int atOnce, List<Job> jobs) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(
                atOnce, Thread.ofVirtual().name("layer-", 0).factory());
        try (threads) {
            List<Future<?>> all = new ArrayList<>();
            for (Job job : jobs) {
                all.add(threads.submit(() -> {
                    job.run();
                    return null;
                }));
            }
            try {
                for (Future<?> one : all) {
                    one.get();
                }
            } catch (ExecutionException failure) {
                threads.shutdownNow();
                throw cause(failure);
            } catch (InterruptedException stopped) {
                threads.shutdownNow();
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("context canceled");
            }
        }
    }

    private static IOException cause(ExecutionException failure) {
        return switch (failure.getCause()) {
            case IOException told -> told;
            case RuntimeException bug -> throw bug;
            case Error bug -> throw bug;
            case null, default -> throw new IllegalStateException("a job threw an unexpected exception", failure);
        };
    }
}
