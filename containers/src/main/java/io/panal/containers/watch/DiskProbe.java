package io.panal.containers.watch;

import io.panal.kernel.system.DiskSpace;
import io.panal.kernel.system.WriteProbe;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Tries one path's file system. A call there may never return, so it has a platform thread, and only one at a
/// time.
final class DiskProbe {
    private static final Executor THREADS = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("disk-probe").daemon().factory());

    private static final String NONEXISTENT_FILE = ".panal-probe-of-a-file-that-does-not-exist";

    /// What a probe does, in this order.
    enum Step {
        /// Asks for the free space, which no cache answers.
        ASK(10),
        /// Deletes a file that does not exist. That changes nothing, but waits like any write while it is frozen.
        ENTER(10),
        /// Writes a byte through to the disk.
        WRITE(20);

        private final Duration timeout;

        Step(int seconds) {
            timeout = Duration.ofSeconds(seconds);
        }
    }

    /// @param error why the write has failed; empty if it has not
    /// @param hasFailed whether the file system is the cause of the error, and not a lack of room or descriptors
    record Result(Object device, DiskSpace space, boolean wasWritable, Optional<String> error, boolean hasFailed) {}

    record Pending(Step step, Instant since, Stopwatch age) {}

    private final Path path;
    private CountDownLatch done = new CountDownLatch(0);
    private volatile Optional<Pending> pending = Optional.empty();
    private volatile Optional<Result> result = Optional.empty();

    DiskProbe(Path path) {
        this.path = path;
    }

    /// Does nothing while the previous attempt lasts.
    void start(Step last) {
        if (done.getCount() == 0) {
            var ended = new CountDownLatch(1);
            THREADS.execute(() -> {
                result = runSteps(last);
                pending = Optional.empty();
                ended.countDown();
            });
            done = ended;
        }
    }

    /// The newest result, which is an earlier one if the present attempt does not end in time.
    ///
    /// @return empty if the path is no directory, or was only asked
    Optional<Result> awaitResult(Deadline end) {
        try {
            boolean _ = done.await(end.remaining().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return result;
    }

    /// The step that takes too long. Any thread may ask.
    Optional<Pending> overdueStep() {
        return pending.filter(open -> open.age().hasReached(open.step().timeout));
    }

    private Optional<Result> runSteps(Step last) {
        try {
            begin(Step.ASK);
            DiskSpace space = DiskSpace.of(path);
            if (last == Step.ASK || !Files.isDirectory(path)) {
                return Optional.empty();
            }
            Object device = Files.getAttribute(path, "unix:dev");
            begin(Step.ENTER);
            boolean _ = path.resolve(NONEXISTENT_FILE).toFile().delete();
            boolean wasWritable =
                    !space.isReadOnly() || result.filter(Result::wasWritable).isPresent();
            Optional<String> error = last == Step.WRITE ? write() : Optional.empty();
            return Optional.of(new Result(
                    device,
                    space,
                    wasWritable,
                    error,
                    error.isPresent() && WriteProbe.findFailure(path).isPresent()));
        } catch (IOException failed) {
            // A missing path may be a volume that was removed; a stale share or a dead FUSE server fails
            // otherwise.
            return last != Step.WRITE && (result.isEmpty() || Files.notExists(path))
                    ? Optional.empty()
                    : Optional.of(new Result(
                            path,
                            new DiskSpace(0, 0, 0, 0, false),
                            true,
                            Optional.of(String.valueOf(failed.getMessage())),
                            last == Step.WRITE && WriteProbe.findFailure(path).isPresent()));
        }
    }

    private Optional<String> write() {
        begin(Step.WRITE);
        try (var file = new RandomAccessFile(path.resolve("probe").toFile(), "rwd")) {
            file.write('\n');
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of(String.valueOf(failed.getMessage()));
        }
    }

    private void begin(Step step) {
        pending = Optional.of(new Pending(step, Instant.now(), Stopwatch.start()));
    }
}
