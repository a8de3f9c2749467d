package io.panal.node;

import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Detects whether the daemon is stopping because the host is shutting down, which also ends all containers.
final class HostShutdown {
    private static final System.Logger LOG = System.getLogger(HostShutdown.class.getName());
    /// The directory that exists if the host was booted with systemd.
    private static final Path SYSTEMD = Path.of("/run/systemd/system");
    /// The longest wait for systemd's state. A shutdown stops all units at once, so a slow host needs several
    /// seconds just when the response matters.
    static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);

    private HostShutdown() {}

    /// Returns whether systemd, or the init process of a local machine, is shutting the host down.
    ///
    /// @param run the daemon's exec root, where a machine's init process creates `host-stopping`
    static boolean isUnderWay(Path run) {
        return Files.exists(run.resolve("host-stopping")) || (Files.isDirectory(SYSTEMD) && isSystemdStopping());
    }

    /// Returns whether systemd reports that the host is shutting down. Without a response, the method warns and
    /// returns false, because a restart of the daemon must not stop containers.
    private static boolean isSystemdStopping() {
        try {
            return querySystemState().equals("stopping");
        } catch (IOException failed) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    () -> "could not find out whether the host is shutting down; containers keep running reason="
                            + failed.getMessage());
            return false;
        }
    }

    /// Returns the state that `systemctl is-system-running` prints. Its exit status is no sign of a failure: the
    /// status is 0 only for `running`.
    private static String querySystemState() throws IOException {
        Process process = new ProcessBuilder("systemctl", "is-system-running").start();
        try {
            if (!Interrupts.callOrFail(() -> process.waitFor(QUERY_TIMEOUT), "the wait was interrupted")) {
                throw new IOException("systemd did not respond within %d s".formatted(QUERY_TIMEOUT.toSeconds()));
            }
            String state = process.inputReader().readAllAsString().strip();
            if (state.isEmpty() || state.equals("unknown")) {
                throw new IOException(process.errorReader().readAllAsString().strip());
            }
            return state;
        } finally {
            process.destroyForcibly();
        }
    }
}
