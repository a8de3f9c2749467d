package io.panal.machines;

import io.panal.api.ProgressTimeout;
import io.panal.kernel.system.SocketFailure;
import io.panal.machines.host.Polling;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.ssh.Server;
import io.panal.machines.tls.DaemonProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.function.Consumer;

/// Waits for the daemon of a machine that is reached by SSH, and diagnoses the cause over SSH if the daemon does
/// not respond.
record ServerReadiness(Server server) implements MachineHost.Readiness {
    /// The longest wait for the server's daemon while the startup shows no progress.
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);
    /// The time between checks over SSH of the starting daemon's port and progress.
    private static final Duration SSH_CHECK_INTERVAL = Duration.ofSeconds(15);
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Override
    public void await(Consumer<String> waiting) throws IOException {
        var client = DaemonProbe.fromCertificates(server.folder().path());
        var engine = new InetSocketAddress(server.machine().address().toString(), Machine.ENGINE_PORT);
        var timeout = new ProgressTimeout(STALL_TIMEOUT, System::nanoTime);
        var lastCheckNanos = System.nanoTime();
        var startupProgress = "";
        var isListening = false;
        while (true) {
            try {
                client.fetch(engine, "/_ping", PING_TIMEOUT);
                return;
            } catch (IOException notYet) {
                var now = System.nanoTime();
                if (isListening && isConnectionFailure(notYet)) {
                    throw blockedPortFailure(notYet);
                }
                if (timeout.isOver(startupProgress)) {
                    throw noResponseFailure(notYet, timeout);
                }
                if (now - lastCheckNanos > SSH_CHECK_INTERVAL.toNanos()) {
                    isListening = server.isListening(Machine.ENGINE_PORT);
                    startupProgress = server.readStartupProgress();
                    lastCheckNanos = now;
                }
            }
            if (timeout.isReminderDue()) {
                waiting.accept(MachineReadiness.reminder(server.machine(), timeout));
            }
            Polling.sleep(POLL_INTERVAL);
        }
    }

    /// Returns whether the TCP connection itself failed, as with a firewall. A host that accepted the connection
    /// may just be slow.
    private static boolean isConnectionFailure(IOException failure) {
        return failure instanceof SocketException || SocketFailure.of(failure) == SocketFailure.UNANSWERED;
    }

    /// Creates the error for a daemon that listens but is unreachable, with advice to open the firewall.
    private MachineFailure blockedPortFailure(IOException cause) {
        return new MachineFailure(
                ("the daemon at %s is running, but this host cannot reach its port %d (%s). Open this port in the server's"
                                + " firewall and in its network, for this host")
                        .formatted(server.machine().address(), Machine.ENGINE_PORT, cause.getMessage()),
                cause);
    }

    /// Creates the error for a daemon that did not respond in time, with the end of the daemon's log.
    private MachineFailure noResponseFailure(IOException cause, ProgressTimeout timeout) throws IOException {
        return new MachineFailure(
                "the daemon at %s does not respond %s (%s). Its log ends with:%n%s"
                        .formatted(
                                server.machine().address(),
                                timeout.describeElapsed(),
                                cause.getMessage(),
                                server.readLogTail().strip()),
                cause);
    }
}
