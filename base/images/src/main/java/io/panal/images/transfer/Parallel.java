package io.panal.images.transfer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Runs blocking jobs concurrently on virtual threads. The first failure interrupts the other jobs and is
/// rethrown.
public final class Parallel {
    private Parallel() {}

    /// A blocking unit of work, such as the transfer of one layer.
    public interface Job {
        /// Performs the job. The thread is interrupted if another job fails.
        void run() throws IOException;
    }

    /// Runs the jobs, at most `atOnce` at a time, and waits until all have finished.
    ///
    /// @throws IOException the first failure of a job, after the other jobs have been interrupted
    public static void run(int atOnce, List<Job> jobs) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(
                atOnce, Thread.ofVirtual().name("layer-", 0).factory());
        try (threads) {
            var ended = new ExecutorCompletionService<Job>(threads);
            for (Job job : jobs) {
                var _ = ended.submit(() -> {
                    job.run();
                    return job;
                });
            }
            try {
                for (int left = jobs.size(); left > 0; left--) {
                    var _ = ended.take().get();
                }
            } catch (ExecutionException failure) {
                threads.shutdownNow();
                throw unwrapCause(failure);
            } catch (InterruptedException stopped) {
                threads.shutdownNow();
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("context canceled");
            }
        }
    }

    /// Returns a failed job's `IOException`, and rethrows any unchecked cause.
    private static IOException unwrapCause(ExecutionException failure) {
        return switch (failure.getCause()) {
            case IOException ioFailure -> ioFailure;
            case RuntimeException bug -> throw bug;
            case Error bug -> throw bug;
            case null, default -> throw new IllegalStateException("a job threw an unexpected exception", failure);
        };
    }
}
