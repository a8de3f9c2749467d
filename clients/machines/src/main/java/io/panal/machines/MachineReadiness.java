package io.panal.machines;

import io.panal.api.ProgressTimeout;
import io.panal.machines.host.InitScript;
import io.panal.machines.host.LocalHost;
import io.panal.machines.host.Polling;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.store.MachineFolder;
import io.panal.machines.tls.DaemonProbe;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.function.Consumer;

/// Waits until the daemon in a local machine responds to docker clients, and reports the end of the daemon's log
/// on failure.
final class MachineReadiness {
    /// The longest wait for the daemon while the starting machine uses almost no CPU.
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);
    /// The CPU time that a booting machine must consume to count as still making progress. An idle machine needs
    /// minutes to use this much.
    private static final Duration CPU_STEP = Duration.ofMillis(250);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    /// The number of daemon crashes at which a machine's start counts as failed.
    private static final int DAEMON_EXITS_MAX = 3;
    /// Limits the part of the daemon's log that is read to diagnose a start.
    private static final long LOG_TAIL_BYTES_MAX = 64 * 1024;
    /// The number of log lines in the error message for a failed start.
    private static final int TAIL_LINES = 15;

    /// The starting machine whose daemon is awaited.
    private final Machine machine;
    /// The machine's directory, which contains the daemon's log.
    private final MachineFolder folder;
    /// Supplies the machine's CPU usage, as a sign that the start makes progress.
    private final LocalHost host;
    /// The TLS client that pings the machine's daemon.
    private final DaemonProbe client;
    /// The size of the daemon's log in bytes before this start; earlier lines are ignored.
    private final long logStartOffset;

    private MachineReadiness(Machine machine, MachineFolder folder, LocalHost host, long logStartOffset)
            throws IOException {
        this.machine = machine;
        this.folder = folder;
        this.host = host;
        this.client = DaemonProbe.fromCertificates(folder.path());
        this.logStartOffset = logStartOffset;
    }

    /// Prepares to wait for a machine's daemon. Must be called before the machine starts, because only later log
    /// lines are attributed to this start.
    static MachineReadiness of(Machine machine, MachineFolder folder, LocalHost host) throws IOException {
        var length = Files.exists(folder.log()) ? Files.size(folder.log()) : 0;
        return new MachineReadiness(machine, folder, host, length);
    }

    /// Polls the daemon's `/_ping` until the daemon responds.
    ///
    /// @throws MachineFailure after a minute in which the machine hardly used the CPU, or earlier if the daemon
    ///     keeps crashing
    void await(Consumer<String> waiting) throws IOException {
        var timeout = new ProgressTimeout(STALL_TIMEOUT, System::nanoTime);
        var engine = new InetSocketAddress(machine.address().toString(), Machine.ENGINE_PORT);
        while (true) {
            try {
                // A machine that starts slowly is also slow in the TLS handshake, so the timeout grows with the
                // wait.
                client.fetch(
                        engine, "/_ping", PING_TIMEOUT.plus(timeout.elapsed().dividedBy(10)));
                return;
            } catch (IOException notYet) {
                var log = readLogOfThisStart();
                var daemonExits = log.split("machine: " + InitScript.DAEMON_ENDED, -1).length - 1;
                if (daemonExits >= DAEMON_EXITS_MAX) {
                    throw startFailure("ended %d times".formatted(daemonExits), log, notYet);
                }
                if (timeout.isOver(cpuSteps())) {
                    throw startFailure("does not respond " + timeout.describeElapsed(), log, notYet);
                }
            }
            if (timeout.isReminderDue()) {
                waiting.accept(reminder(machine, timeout));
            }
            Polling.sleep(POLL_INTERVAL);
        }
    }

    /// Formats the progress line that is repeated while a machine's daemon does not respond yet.
    static String reminder(Machine machine, ProgressTimeout timeout) {
        return "%s of \"%s\" to respond (%d s)..."
                .formatted(Machines.WAITING, machine.name(), timeout.elapsed().toSeconds());
    }

    /// Returns the machine's CPU time in units of [#CPU_STEP], as a measure of progress; zero if the machine's
    /// cgroup is gone.
    private long cpuSteps() {
        try {
            return host.usage().cpuNanos() / CPU_STEP.toNanos();
        } catch (IOException _) {
            return 0;
        }
    }

    /// Creates the failure for a daemon that did not start, with the last lines of the log.
    private MachineFailure startFailure(String symptom, String log, IOException cause) {
        var lines = log.lines().toList();
        var tail = lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
        return new MachineFailure(
                """
                the daemon in machine "%s" %s (%s). Its log (%s) ends with:
                %s
                The machine stays as it is: inspect it with "panal machine ssh %s", remove it with "panal machine rm %s\"""".formatted(
                                machine.name(),
                                symptom,
                                cause.getMessage(),
                                folder.log(),
                                tail.isEmpty() ? "  (nothing)" : "  " + String.join("\n  ", tail),
                                machine.name(),
                                machine.name()),
                cause);
    }

    /// Returns the daemon's log since the machine was started, at most the last 64 KiB.
    private String readLogOfThisStart() throws IOException {
        try (var file = new RandomAccessFile(folder.log().toFile(), "r")) {
            var from = Math.max(Math.min(logStartOffset, file.length()), file.length() - LOG_TAIL_BYTES_MAX);
            file.seek(from);
            var bytes = new byte[(int) (file.length() - from)];
            file.readFully(bytes);
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }
}
