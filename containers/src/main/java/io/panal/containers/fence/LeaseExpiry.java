package io.panal.containers.fence;

import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// Ends the leases of a dead daemon early, so that the self-test need not wait for their 28 seconds.
///
/// It only changes the deadlines. The kernel and the daemon's watcher then act as at the end of any lease.
public final class LeaseExpiry {
    private LeaseExpiry() {}

    /// Lets the kernel cut the network of a fenced task after a tenth of a second.
    public static void expireNetwork(NetworkNamespace task) throws IOException {
        try (var lease = new NetworkLease(task)) {
            lease.renew(Duration.ofMillis(100));
        }
    }

    /// Lets the watcher kill all fenced tasks of a daemon.
    ///
    /// @param execRoot the daemon's `--exec-root`
    public static void expireProcesses(Path execRoot) throws IOException {
        new LeaseWatcher(execRoot.resolve(TaskFences.DIRECTORY)).expireAll();
    }
}
