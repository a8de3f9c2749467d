package io.panal.images.transfer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Shows pull progress to a client while a replacement for the requested image is built locally.
///
/// Repeats the current build step every three seconds, because Testcontainers 2.0 cancels a pull after 30 s
/// without a line that has a `progressDetail`.
final class SubstituteBuildProgress implements AutoCloseable {
    /// Schedules the next repetition of the progress line, so that clients do not time out during a build.
    private static final Executor REPEAT_EXECUTOR =
            CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS, Thread::startVirtualThread);

    /// The id of the progress lines; a terminal shows only the last line of each id.
    private final String id;
    /// Receives the build's steps as `docker pull` progress lines.
    private final Consumer<PullProgress> progress;
    /// The `System.nanoTime()` at the start of the build, for showing the elapsed time.
    private final long startNanos = System.nanoTime();
    /// The description of the current build step; empty before the first step.
    private String step = "";
    /// Indicates that the build has ended, which stops the repeated progress lines.
    private boolean isClosed;

    /// Creates a reporter that stays silent until the first step.
    ///
    /// @param id the id of the progress lines; a terminal shows only the last line of each id
    SubstituteBuildProgress(String id, Consumer<PullProgress> progress) {
        this.id = id;
        this.progress = progress;
    }

    /// Shows the next step of building a substitute image in the pull progress. The first call also starts
    /// resending the current step periodically.
    synchronized void beginStep(String next) {
        if (step.isEmpty()) {
            REPEAT_EXECUTOR.execute(this::repeat);
        }
        step = next;
        report();
    }

    /// Reports the current build step again and schedules the next repetition, unless the build has ended.
    private synchronized void repeat() {
        if (!isClosed) {
            report();
            REPEAT_EXECUTOR.execute(this::repeat);
        }
    }

    /// Emits a progress line with the current build step and the elapsed seconds.
    private void report() {
        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        progress.accept(PullProgress.step(id, "Making the image from packages: %s (%d s)".formatted(step, seconds)));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
