package io.panal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Detects whether the daemon stops because its host shuts down, which ends all containers too.
final class HostShutdown {
    private static final System.Logger LOG = System.getLogger(HostShutdown.class.getName());
    private static final Path SYSTEMD = Path.of("/run/systemd/system");
    private static final long SYSTEMCTL_TIMEOUT_SECONDS = 2;

    private HostShutdown() {}

    /// @param run the daemon's own directory, where a machine's first process writes that it shuts down
    static boolean isUnderWay(Path run) {
        return Files.exists(run.resolve("host-stopping")) || (Files.isDirectory(SYSTEMD) && isSystemdStopping());
    }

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
