package io.panal.node;

import io.panal.api.ProgressTimeout;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.ProcessActivity;
import io.panal.kernel.system.UnixDatagrams;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Notifies systemd of the service's state: starting, ready, reloading, stopping and alive (`Type=notify` and
/// `notify-reload`).
///
/// Source: sd_notify(3), sd_watchdog_enabled(3).
///
/// @param socket the notification socket, a path or `@` and an abstract name; empty if notifications are disabled
/// @param watchdog the maximum time between two watchdog pings; empty if the watchdog is disabled
record SystemdNotifier(Optional<String> socket, Optional<Duration> watchdog) {
    private static final System.Logger LOG = System.getLogger(SystemdNotifier.class.getName());
    /// The extension of systemd's start timeout after each sign of progress. Equals `TimeoutStartSec` in the
    /// package's unit.
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(3);

    /// The time between checks whether the starting daemon still makes progress.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

    /// Creates a notifier from `NOTIFY_SOCKET`, `WATCHDOG_USEC` and `WATCHDOG_PID`.
    ///
    /// @param environment the environment variables, as returned by [System#getenv]
    static SystemdNotifier of(Map<String, String> environment) {
        String micros = environment.getOrDefault("WATCHDOG_USEC", "");
        String process = environment.getOrDefault("WATCHDOG_PID", "");
        boolean isMine = process.isEmpty()
                || process.equals(Long.toString(ProcessHandle.current().pid()));
        return new SystemdNotifier(
                Optional.of(environment.getOrDefault("NOTIFY_SOCKET", ""))
                        .filter(name -> name.startsWith("/") || name.startsWith("@")),
                Optional.of(micros)
                        .filter(text -> isMine && text.matches("[1-9][0-9]{0,15}"))
                        .map(text -> Duration.ofNanos(1000 * Long.parseLong(text))));
    }

    /// Extends systemd's start timeout as long as the starting daemon or a child process shows activity.
    final class StartupProgress {
        /// Extends systemd's start timeout in the background until the daemon is ready.
        private final Thread thread = Thread.ofVirtual().name("start-watch").unstarted(this::extendTimeoutWhileActive);
        /// The component for which the startup is waiting, such as containerd, for the log.
        private volatile String currentDependency = "its directories";

        /// Sets the status line of `systemctl status` to the dependency for which the startup is waiting.
        void reportWaitingFor(String dependency) {
            currentDependency = dependency;
            send("STATUS=starting: waits for " + dependency);
        }

        /// Extends systemd's start timeout every ten seconds, if the daemon or a child has used CPU or disk.
        private void extendTimeoutWhileActive() {
            var timeout = new ProgressTimeout(Duration.ZERO, System::nanoTime);
            try {
                while (true) {
                    Thread.sleep(POLL_INTERVAL);
                    if (!timeout.isOver(activity())) {
                        send("EXTEND_TIMEOUT_USEC=" + STALL_TIMEOUT.toNanos() / 1000);
                    }
                    LOG.log(Level.INFO, () -> "daemon still starts awaited=\"%s\"".formatted(currentDependency));
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        /// Measures the CPU time and disk I/O of the daemon and its child processes.
        private static List<ProcessActivity> activity() {
            ProcessHandle daemon = ProcessHandle.current();
            return Stream.concat(Stream.of(daemon), daemon.children())
                    .map(ProcessActivity::of)
                    .toList();
        }

        /// Stops extending the start timeout. Must be called before [SystemdNotifier#notifyReady].
        void end() {
            thread.interrupt();
        }
    }

    /// Starts the thread that extends systemd's start timeout while the daemon's startup makes progress.
    StartupProgress beginStartup() {
        StartupProgress start = new StartupProgress();
        start.thread.start();
        return start;
    }

    void notifyReady() {
        send("READY=1\nSTATUS=serves the Engine API");
    }

    /// Notifies systemd that a configuration reload has begun. The caller must call [#notifyReady] afterwards.
    void notifyReloading() {
        // Java's nanoseconds come from CLOCK_MONOTONIC, which systemd uses too.
        send("RELOADING=1\nMONOTONIC_USEC=" + System.nanoTime() / 1000);
    }

    void notifyStopping() {
        send("STOPPING=1");
    }

    /// Extends systemd's stop timeout to the next step's duration plus a minute, regardless of `TimeoutStopSec`.
    void extendStopTimeout(Duration nextStep) {
        send("EXTEND_TIMEOUT_USEC=" + nextStep.plusMinutes(1).toMillis() * 1000);
    }

    /// Starts sending watchdog pings for as long as the liveness check succeeds. systemd restarts the daemon when
    /// the pings stop.
    void startWatchdog(BooleanSupplier isAlive) {
        watchdog.ifPresent(within -> LastingThreads.virtual("watchdog").start(() -> {
            try {
                while (true) {
                    if (isAlive.getAsBoolean()) {
                        send("WATCHDOG=1");
                    }
                    Thread.sleep(within.dividedBy(3));
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    /// Sends an sd_notify(3) message if systemd has provided a socket, and only logs a failure.
    private void send(String message) {
        if (socket.isEmpty()) {
            return;
        }
        try (UnixDatagrams datagrams = UnixDatagrams.open()) {
            datagrams.send(Path.of(socket.get()), message.getBytes(StandardCharsets.UTF_8));
        } catch (IOException failed) {
            LOG.log(
                    Level.WARNING,
                    () -> "could not notify systemd message=%s reason=%s"
                            .formatted(message.lines().findFirst().orElse(""), failed.getMessage()));
        }
    }
}
