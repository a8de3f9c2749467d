package io.panal.containers.watch;

import io.panal.kernel.system.DiskSpace;
import io.panal.kernel.system.PlatformThreads;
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

/// Probes the health of a path's file system. A system call there may hang forever, so each probe runs on a
/// platform thread, and never overlaps with the previous probe.
final class DiskProbe {
    /// Runs the probes on platform threads, because a file system call may hang forever.
    private static final Executor THREADS = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("disk-probe").daemon().factory());

    /// The file that a probe tries to delete, to detect a frozen file system without changing anything.
    private static final String NONEXISTENT_FILE = ".panal-probe-of-a-file-that-does-not-exist";

    /// The steps of a disk probe in execution order, each with a timeout.
    enum Step {
        /// Queries the free space, which the kernel does not serve from a cache.
        ASK(10),
        /// Deletes a nonexistent file, which changes nothing but blocks like any write while the file system
        /// is frozen.
        ENTER(10),
        /// Writes a byte synchronously to the disk.
        WRITE(20);

        /// The time after which this probe step is reported as stalled.
        private final Duration timeout;

        Step(int seconds) {
            timeout = Duration.ofSeconds(seconds);
        }
    }

    /// The outcome of a completed disk probe.
    ///
    /// @param wasWritable whether this or an earlier probe found the file system writable
    /// @param error the reason why the probe failed; empty on success
    /// @param hasFailed whether the file system caused the error, rather than a lack of space or file descriptors
    record Result(Object device, DiskSpace space, boolean wasWritable, Optional<String> error, boolean hasFailed) {}

    /// The probe step in progress, with its start time.
    record Pending(Step step, Instant since, Stopwatch age) {}

    /// The host path whose file system is probed.
    private final Path path;
    /// A latch that opens when the latest probe has finished.
    private CountDownLatch done = new CountDownLatch(0);
    /// The file system operation that the health probe is currently waiting for; empty between probes.
    private volatile Optional<Pending> pending = Optional.empty();
    /// The outcome of the latest completed probe, if any.
    private volatile Optional<Result> result = Optional.empty();

    DiskProbe(Path path) {
        this.path = path;
    }

    /// Starts a background health check of the file system, unless the previous check is still running.
    ///
    /// @param last the last step of the check to run
    void start(Step last) {
        if (done.getCount() == 0) {
            var ended = new CountDownLatch(1);
            Runnable probe = () -> {
                result = runSteps(last);
                pending = Optional.empty();
                ended.countDown();
            };
            if (PlatformThreads.tryStart(() -> THREADS.execute(probe))) {
                done = ended;
            }
        }
    }

    /// Waits for the running disk probe, and returns the result. After a timeout, returns the previous probe's
    /// result.
    ///
    /// @return empty if the path is not a directory, or only the free space was queried ([Step#ASK])
    Optional<Result> awaitResult(Deadline end) {
        try {
            boolean _ = done.await(end.remaining().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return result;
    }

    /// Detects a hung file system: returns the probe's running operation if that operation has exceeded its
    /// timeout. Thread-safe.
    Optional<Pending> overdueStep() {
        return pending.filter(open -> open.age().hasReached(open.step().timeout));
    }

    /// Checks the file system's health: queries the free space, tests whether the file system is frozen, and
    /// writes a test file. May block forever.
    ///
    /// @param last the step after which to stop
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

    /// Writes a byte synchronously to the file `probe`, and returns the error message; empty on success.
    private Optional<String> write() {
        begin(Step.WRITE);
        try (var file = new RandomAccessFile(path.resolve("probe").toFile(), "rwd")) {
            file.write('\n');
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of(String.valueOf(failed.getMessage()));
        }
    }

    /// Records the start of a probe step, so that another thread can detect a stall.
    private void begin(Step step) {
        pending = Optional.of(new Pending(step, Instant.now(), Stopwatch.start()));
    }
}
