package io.panal.containers.fence;

import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// Speeds up the self-test of fencing, which stops tasks that lose the leader. Expires a dead daemon's leases at
/// once instead of after 28 seconds.
///
/// Only the deadlines change. The kernel and the daemon's watcher then act as at the end of any lease.
public final class LeaseExpiry {
    private LeaseExpiry() {}

    /// Makes the kernel drop a task's packets after 100 ms, as if the task's lease from the leader had run out.
    public static void expireNetwork(NetworkNamespace task) throws IOException {
        try (var lease = new NetworkLease(task)) {
            lease.renew(Duration.ofMillis(100));
        }
    }

    /// Triggers the split-brain protection immediately, for the self-test. Expires the lease files, so that the
    /// watcher process kills all tasks that need a lease from the leader.
    ///
    /// @param execRoot the daemon's `--exec-root`
    public static void expireProcesses(Path execRoot) throws IOException {
        new LeaseWatcher(execRoot.resolve(TaskFences.DIRECTORY)).expireAll();
    }
}
