package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Finds out whether the file system behind a user's path answers, and limits the wait for a mount.
///
/// A call on NFS or FUSE waits for its server without limit, and holds the carrier of a virtual thread meanwhile.
/// So each path is asked on a platform thread, and a silent path keeps only that one, however often it is asked.
public final class MountProbes {
    /// Enough for an automatic mount, or a disk that must spin up.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Map<Path, BlockingCall> PENDING_PROBES = new ConcurrentHashMap<>();
    private static final Map<Path, BlockingCall> PENDING_MOUNTS = new ConcurrentHashMap<>();

    private MountProbes() {}

    /// Returns when the path's file system has answered, even with an error.
    ///
    /// @throws IOException once it has been silent for 20 seconds
    public static void requireResponsive(Path path) throws IOException {
        // The kernel may answer stat(2) from its cache, but not statfs(2).
        runOrJoin(PENDING_PROBES, path, () -> {
            long _ = path.toFile().getTotalSpace();
        });
    }

    /// Runs the work that mounts `target`, or waits for the work that already does so.
    ///
    /// @throws IOException if the work fails, or has taken 20 seconds; it then goes on, and may still succeed
    public static void mount(Path target, BlockingCall.BlockingOperation work) throws IOException {
        runOrJoin(PENDING_MOUNTS, target, work);
    }

    /// Returns whether a file system may still appear at `target`.
    public static boolean isMounting(Path target) {
        return PENDING_MOUNTS.containsKey(target);
    }

    /// Returns the paths whose probe or mount began at least so long ago, and has not ended; sorted.
    public static List<Path> unresponsivePaths(Duration time) {
        return Stream.concat(PENDING_PROBES.entrySet().stream(), PENDING_MOUNTS.entrySet().stream())
                .filter(pending -> pending.getValue().age().compareTo(time) >= 0)
                .map(Map.Entry::getKey)
                .distinct()
                .sorted()
                .toList();
    }

    private static void runOrJoin(Map<Path, BlockingCall> pending, Path path, BlockingCall.BlockingOperation work)
            throws IOException {
        BlockingCall call = pending.computeIfAbsent(
                path,
                _ -> BlockingCall.start("mount-probe", () -> {
                    try {
                        work.run();
                    } finally {
                        pending.remove(path);
                    }
                }));
        if (!Interrupts.callOrFail(
                () -> call.await(TIMEOUT.minus(call.age())), "interrupted while waiting for " + path)) {
            throw new IOException("the file system of %s does not respond: check its server".formatted(path));
        }
        call.rethrowFailure();
    }
}
