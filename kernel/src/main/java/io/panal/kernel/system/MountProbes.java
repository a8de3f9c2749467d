package io.panal.kernel.system;

import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Finds out whether the file system behind a user's path answers.
///
/// A call on NFS or FUSE waits for its server without limit, and holds the carrier of a virtual thread meanwhile.
/// So each path is asked on a platform thread, and a silent path keeps only that one, however often it is asked.
public final class MountProbes {
    /// Enough for an automatic mount, or a disk that must spin up.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Map<Path, Probe> OPEN = new ConcurrentHashMap<>();

    private record Probe(Stopwatch age, CountDownLatch answered) {}

    private MountProbes() {}

    /// Returns when the path's file system has answered, even with an error.
    ///
    /// @throws IOException once it has been silent for 20 seconds
    public static void require(Path path) throws IOException {
        Probe probe = OPEN.computeIfAbsent(path, MountProbes::start);
        try {
            if (!probe.answered().await(TIMEOUT.minus(probe.age().elapsed()).toNanos(), TimeUnit.NANOSECONDS)) {
                throw new IOException("the file system of %s does not answer: check its server".formatted(path));
            }
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted while waiting for " + path);
        }
    }

    /// The paths that were asked at least so long ago, and have not answered; sorted.
    public static List<Path> silentFor(Duration time) {
        return OPEN.entrySet().stream()
                .filter(open -> open.getValue().age().hasReached(time))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static Probe start(Path path) {
        var probe = new Probe(Stopwatch.started(), new CountDownLatch(1));
        Thread.ofPlatform().name("mount-probe").daemon().start(() -> {
            // The kernel may answer stat(2) from its cache, but not statfs(2).
            long _ = path.toFile().getTotalSpace();
            OPEN.remove(path);
            probe.answered().countDown();
        });
        return probe;
    }
}
