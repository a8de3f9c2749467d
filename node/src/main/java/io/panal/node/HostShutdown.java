package io.panal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Detects whether the daemon is stopping because the host is shutting down, which also ends all containers.
final class HostShutdown {
    private static final System.Logger LOG = System.getLogger(HostShutdown.class.getName());
    /// The directory that exists if the host was booted with systemd.
    private static final Path SYSTEMD = Path.of("/run/systemd/system");
    /// The longest wait for `systemctl is-system-running`.
    private static final long SYSTEMCTL_TIMEOUT_SECONDS = 2;

    private HostShutdown() {}

    /// Returns whether systemd, or the init process of a local machine, is shutting the host down.
    ///
    /// @param run the daemon's exec root, where a machine's init process creates `host-stopping`
    static boolean isUnderWay(Path run) {
        return Files.exists(run.resolve("host-stopping")) || (Files.isDirectory(SYSTEMD) && isSystemdStopping());
    }

    /// Returns whether systemd reports that the host is shutting down; false if the query fails.
    private static boolean isSystemdStopping() {
        try {
            Process process = new ProcessBuilder("systemctl", "is-system-running").start();
            if (!process.waitFor(SYSTEMCTL_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return false;
            }
            return new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.US_ASCII)
                    .startsWith("stopping");
        } catch (IOException failed) {
            LOG.log(System.Logger.Level.DEBUG, "cannot find out whether the host is shutting down", failed);
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
