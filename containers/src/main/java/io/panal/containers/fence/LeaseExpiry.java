package io.panal.containers.fence;

import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// Expires the fence leases of a dead daemon early, so that the self-test need not wait for the full 28 seconds.
///
/// Only the deadlines change. The kernel and the daemon's watcher then act as at the end of any lease.
public final class LeaseExpiry {
    private LeaseExpiry() {}

    /// Shortens a fenced task's network lease, so that the kernel drops the task's packets after 100 ms.
    public static void expireNetwork(NetworkNamespace task) throws IOException {
        try (var lease = new NetworkLease(task)) {
            lease.renew(Duration.ofMillis(100));
        }
    }

    /// Expires all lease files of a daemon, so that the watcher process kills the fenced tasks.
    ///
    /// @param execRoot the daemon's `--exec-root`
    public static void expireProcesses(Path execRoot) throws IOException {
        new LeaseWatcher(execRoot.resolve(TaskFences.DIRECTORY)).expireAll();
    }
}
