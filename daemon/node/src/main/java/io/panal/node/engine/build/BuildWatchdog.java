package io.panal.node.engine.build;

import io.panal.api.text.Sizes;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildGuard;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.kernel.system.DiskSpace;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/// Runs a deployer's build, and stops the build when its time or disk space is used up, or its client is gone.
///
/// The watchdog reads the file system's counters, which also cover deleted open files and containerd's copies.
final class BuildWatchdog {
    /// The time between two checks of the disk.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    /// The time for which a stopped build may wait for a client that does not read.
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(20);

    private final BuildGuard guard;
    /// A directory on the file system of images and containers.
    private final Path disk;
    private final Limits limits;
    /// Indicates that the build was stopped because of disk space.
    private boolean hasExhaustedDisk;

    /// The time and disk space of one build.
    ///
    /// @param freeBytesMin the free space below which the build stops
    /// @param freeInodesMin the number of free inodes below which the build stops; 0 for no limit
    record Limits(Duration timeout, long freeBytesMin, long freeInodesMin) {
        /// Returns the limits of a build that starts now. The build may take a quarter of the disk, and
        /// leaves a twentieth of the disk free, but not more than 5 GiB.
        static Limits of(DiskSpace space) {
            return new Limits(
                    Duration.ofMinutes(30),
                    Math.max(Math.min(space.bytes() / 20, 5L << 30), space.freeBytes() - space.bytes() / 4),
                    space.inodes() / 20);
        }
    }

    BuildWatchdog(BuildGuard guard, Path disk, Limits limits) {
        this.guard = guard;
        this.disk = disk;
        this.limits = limits;
    }

    /// Returns whether the build was stopped because of disk space.
    boolean hasExhaustedDisk() {
        return hasExhaustedDisk;
    }

    /// Runs the build on a platform thread, and returns only after that thread has ended.
    ///
    /// @param disconnect the action that closes the client's connection
    <T> T run(MemoryOwner.ChargedOperation<T> build, Runnable disconnect) throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(limits.timeout());
        requireWithinLimits(deadline);
        MemoryOwner owner = MemoryOwner.current();
        FutureTask<T> task = new FutureTask<>(() -> owner.call(build));
        Thread worker = Thread.ofPlatform().daemon().name("deployer-build").start(task);
        try {
            while (!worker.join(CHECK_INTERVAL)) {
                requireWithinLimits(deadline);
            }
        } finally {
            stop(worker, disconnect);
        }
        if (task.state() == Future.State.SUCCESS) {
            return task.resultNow();
        }
        switch (task.exceptionNow()) {
            case IOException failure -> throw failure;
            case InterruptedException stopped -> throw stopped;
            case RuntimeException failure -> throw failure;
            case Throwable bug -> throw new IllegalStateException(bug);
        }
    }

    /// Stops the build if it still runs, and waits until its container is gone.
    private void stop(Thread worker, Runnable disconnect) {
        guard.stop(new BuildException("the build was stopped"));
        worker.interrupt();
        Interrupts.runOrReturn(() -> {
            if (!worker.join(CLIENT_TIMEOUT)) {
                disconnect.run();
            }
        });
        SingleUseThread.awaitEnd(worker);
    }

    private void requireWithinLimits(Deadline deadline) throws IOException {
        if (deadline.isOver()) {
            throw new BuildException(
                    "a deployer's build takes at most %d minutes: deploy again, which reuses the finished steps"
                            .formatted(limits.timeout().toMinutes()));
        }
        DiskSpace space = DiskSpace.of(disk);
        boolean lacksInodes = space.freeInodes() >= 0 && space.freeInodes() < limits.freeInodesMin();
        if (lacksInodes || space.freeBytes() < limits.freeBytesMin()) {
            hasExhaustedDisk = true;
            throw new BuildException(
                    "the manager's disk has too little space for this build, which must leave %s free: make the build smaller, or ask an administrator to free space"
                            .formatted(
                                    lacksInodes
                                            ? limits.freeInodesMin() + " inodes"
                                            : Sizes.binary(limits.freeBytesMin())));
        }
    }
}
