package io.panal.containers.lifecycle;

import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A watchdog shell process that thaws frozen cgroups if the daemon dies or hangs during a pause.
public final class PauseGuard implements AutoCloseable {
    /// The time without a heartbeat from the daemon after which the watchdog unpauses the containers.
    static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(10);

    private static final System.Logger LOG = System.getLogger(PauseGuard.class.getName());
    /// The time between the daemon's heartbeats to the watchdog process.
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

    /// The script that reads heartbeats from stdin, and thaws the cgroups when heartbeats stop. Sleeps before
    /// thawing, because a dead daemon's freeze request may still be in flight.
    private static final String WATCHDOG_SCRIPT = """
            while word=$(timeout "$0" sh -c 'read -r word && echo "$word"'); do
                [ "$word" = end ] && exit 0
            done
            sleep 0.5
            for group; do
                [ -e "$group/freezer.state" ] && echo THAWED > "$group/freezer.state"
                [ -e "$group/cgroup.freeze" ] && echo 0 > "$group/cgroup.freeze"
            done
            exit 1
            """;

    /// The watchdog process that thaws the cgroups if the daemon dies or hangs.
    private final Process shell;

    PauseGuard(List<Path> cgroups, Duration heartbeatTimeout) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("setsid", "sh", "-c", WATCHDOG_SCRIPT, Double.toString(heartbeatTimeout.toMillis() / 1000.0)));
        cgroups.forEach(group -> command.add(group.toString()));
        shell = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        Thread.ofVirtual().name("pause-guard").start(() -> Interrupts.runOrReturn(this::sendHeartbeats));
    }

    /// Writes a heartbeat to the watchdog process every second, until the process exits.
    private void sendHeartbeats() throws InterruptedException {
        while (!shell.waitFor(HEARTBEAT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
            sendLine("alive");
        }
    }

    /// Sends a heartbeat (`alive`) or the end of the pause (`end`) to the watchdog that unpauses containers if the
    /// daemon hangs. Ignores a watchdog that has exited.
    private void sendLine(String word) {
        try {
            shell.outputWriter().append(word + "\n").flush();
        } catch (IOException ended) {
            LOG.log(System.Logger.Level.DEBUG, () -> "guard of a pause has ended reason=" + ended.getMessage());
        }
    }

    /// Stops the watchdog process that would unpause the containers if the daemon hung. Waits for the exit, so
    /// that the watchdog cannot undo a later pause.
    ///
    /// @return true if the watchdog has not thawed the cgroups
    public boolean dismiss() {
        sendLine("end");
        return shell.onExit().join().exitValue() == 0;
    }

    @Override
    public void close() {
        boolean _ = dismiss();
    }
}
