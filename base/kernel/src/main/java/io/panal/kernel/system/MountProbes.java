package io.panal.kernel.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Checks with a timeout whether the file system behind a user's path responds, and limits the wait for a mount.
///
/// A call on NFS or FUSE can wait indefinitely for the server, and pins the carrier of a virtual thread meanwhile.
/// Each path is therefore probed on a platform thread, and an unresponsive path occupies only one thread, however
/// often the path is probed.
public final class MountProbes {
    /// The longest wait for a probe or a mount, which is enough for an automount or a disk that must spin up.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// The statfs(2) calls that have not yet returned, by probed path.
    private static final Map<Path, BlockingCall> PENDING_PROBES = new ConcurrentHashMap<>();
    /// The mount calls that have not yet returned, by mount point.
    private static final Map<Path, BlockingCall> PENDING_MOUNTS = new ConcurrentHashMap<>();

    private MountProbes() {}

    /// Blocks until the path's file system has responded, even with an error.
    ///
    /// @throws IOException if the file system has not responded for 20 seconds
    public static void requireResponsive(Path path) throws IOException {
        // The kernel may serve stat(2) from a cache, but not statfs(2).
        runOrJoin(PENDING_PROBES, path, () -> {
            long _ = path.toFile().getTotalSpace();
        });
    }

    /// Runs the operation that mounts `target` with a timeout, or waits for an operation that is already mounting
    /// `target`.
    ///
    /// @throws IOException if the operation fails or has taken 20 seconds; after a timeout the operation
    ///     continues, and may still succeed
    public static void mount(Path target, BlockingCall.BlockingOperation work) throws IOException {
        runOrJoin(PENDING_MOUNTS, target, work);
    }

    /// Returns whether a mount of `target` is still in progress, possibly after a timeout.
    public static boolean isMounting(Path target) {
        return PENDING_MOUNTS.containsKey(target);
    }

    /// Returns the sorted paths whose probe or mount has been pending for at least `time`.
    public static List<Path> unresponsivePaths(Duration time) {
        return Stream.concat(PENDING_PROBES.entrySet().stream(), PENDING_MOUNTS.entrySet().stream())
                .filter(pending -> pending.getValue().age().compareTo(time) >= 0)
                .map(Map.Entry::getKey)
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns the pending call for a path, or atomically starts and registers a new call.
    private static BlockingCall startIfAbsent(
            Map<Path, BlockingCall> pending, Path path, BlockingCall.BlockingOperation work) throws IOException {
        try {
            return pending.computeIfAbsent(path, _ -> {
                try {
                    return BlockingCall.start("mount-probe", work);
                } catch (IOException refused) {
                    throw new UncheckedIOException(refused.getMessage(), refused);
                }
            });
        } catch (UncheckedIOException refused) {
            throw new IOException(refused.getMessage(), refused);
        }
    }

    /// Runs a file system operation that may hang, on a separate thread with a timeout. If an earlier operation on
    /// `path` is still pending, waits for that operation instead.
    private static void runOrJoin(Map<Path, BlockingCall> pending, Path path, BlockingCall.BlockingOperation work)
            throws IOException {
        BlockingCall call = startIfAbsent(pending, path, () -> {
            try {
                work.run();
            } finally {
                pending.remove(path);
            }
        });
        if (!Interrupts.callOrFail(
                () -> call.await(TIMEOUT.minus(call.age())), "interrupted while waiting for " + path)) {
            throw new IOException("the file system of %s does not respond: check its server".formatted(path));
        }
        call.rethrowFailure();
    }
}
