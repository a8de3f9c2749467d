package io.panal.volumes.keeper;

import io.panal.api.model.Volume;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.PlatformThreads;
import io.panal.kernel.system.WriteProbe;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// Tests whether the file systems of this node's pinned volumes accept writes. Only the thread of the
/// [VolumeKeeper] may use this class.
///
/// Each file system has one test at a time, on a platform thread, because a test blocks on a frozen disk.
final class VolumeDisks {
    /// The minimum time between two test writes on a file system.
    private static final Duration TEST_INTERVAL = Duration.ofSeconds(1);
    /// Limits the wait for a test write that checks a volume's disk. A slower write continues in the background.
    private static final Duration RESULT_TIMEOUT = Duration.ofMillis(200);
    /// The duration of a test write after which the disk counts as hung.
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

    /// The latest write test of each file system, keyed by device number, or by path if even the device number is
    /// unreadable.
    private final Map<Object, Probe> probes = new HashMap<>();

    /// A running or finished test write on a file system.
    ///
    /// @param hasFailed whether the last finished test has failed
    private record Probe(Thread thread, Stopwatch age, AtomicBoolean hasFailed) {}

    /// Returns whether writes fail or hang on a directory's file system, or empty if writes work. Starts a new
    /// test when due.
    Optional<Volume.DiskFault> findFault(Path directory) {
        Object device = fileSystemKey(directory);
        Probe probe = probes.get(device);
        if (probe == null || (!probe.thread().isAlive() && probe.age().hasReached(TEST_INTERVAL))) {
            probe = start(directory, probe == null ? new AtomicBoolean() : probe.hasFailed());
            probes.put(device, probe);
        }
        if (probe.hasFailed().get()) {
            return Optional.of(Volume.DiskFault.FAILED);
        }
        boolean isStalled = probe.thread().isAlive() && probe.age().hasReached(STALL_TIMEOUT);
        return isStalled ? Optional.of(Volume.DiskFault.STALLED) : Optional.empty();
    }

    /// Returns whether a test write is still running, so that the caller should poll again soon.
    boolean isBusy() {
        return probes.values().stream().anyMatch(probe -> probe.thread().isAlive());
    }

    /// Returns a map key for a directory's file system: the device number, or a path if the number is unreadable.
    private static Object fileSystemKey(Path directory) {
        try {
            return Files.getAttribute(directory, "unix:dev");
        } catch (NoSuchFileException absent) {
            return Path.of("");
        } catch (IOException unreadable) {
            return directory;
        }
    }

    /// Starts a test write in the directory on a new thread, and waits briefly. The result is stored in
    /// `hasFailed`.
    private static Probe start(Path directory, AtomicBoolean hasFailed) {
        Thread thread = Thread.ofPlatform()
                .name("volume-probe")
                .daemon()
                .unstarted(() -> hasFailed.set(WriteProbe.findFailure(directory).isPresent()));
        // A lack of PIDs says nothing about the disk, so the previous result stays.
        if (PlatformThreads.tryStart(thread::start)) {
            Interrupts.runOrReturn(() -> thread.join(RESULT_TIMEOUT.toMillis()));
        }
        return new Probe(thread, Stopwatch.start(), hasFailed);
    }
}
