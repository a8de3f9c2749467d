package io.panal.images.transfer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Reports the steps of building a substitute image as pull progress, and repeats the current step every three
/// seconds.
///
/// Testcontainers 2.0 cancels a pull after 30 s without a line that has a `progressDetail`.
final class SubstituteBuildProgress implements AutoCloseable {
    private static final Executor REPEAT_EXECUTOR =
            CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS, Thread::startVirtualThread);

    private final String id;
    private final Consumer<PullProgress> progress;
    private final long startNanos = System.nanoTime();
    private String step = "";
    private boolean isClosed;

    /// Creates a reporter that stays silent until the first step.
    ///
    /// @param id the id of the progress lines; a terminal shows only the last line of each id
    SubstituteBuildProgress(String id, Consumer<PullProgress> progress) {
        this.id = id;
        this.progress = progress;
    }

    synchronized void beginStep(String next) {
        if (step.isEmpty()) {
            REPEAT_EXECUTOR.execute(this::repeat);
        }
        step = next;
        report();
    }

    private synchronized void repeat() {
        if (!isClosed) {
            report();
            REPEAT_EXECUTOR.execute(this::repeat);
        }
    }

    private void report() {
        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        progress.accept(PullProgress.step(id, "Making the image from packages: %s (%d s)".formatted(step, seconds)));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
