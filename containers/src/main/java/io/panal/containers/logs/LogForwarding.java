package io.panal.containers.logs;

import io.panal.containers.forwarding.Receiver;
import io.panal.containers.forwarding.Receivers;
import io.panal.containers.plan.LogPlan;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Forwards a container's lines to a receiver. It reads them from the log, so the container never waits, and the
/// receiver gets all lines even if it is unavailable for a while.
public final class LogForwarding {
    private static final System.Logger LOG = System.getLogger(LogForwarding.class.getName());
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /// How long to wait for an unavailable receiver after the container has ended.
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final LogPlan.Forwarding plan;
    private final LogFile log;
    private boolean isAway;

    private LogForwarding(LogPlan.Forwarding plan, LogFile log) {
        this.plan = plan;
        this.log = log;
    }

    /// Forwards the lines from now on, until the container ends.
    ///
    /// @return a thread that ends when all lines are sent; empty if the plan forwards none
    public static Optional<Thread> begin(LogPlan plan, LogFile log) {
        var now = new LogQuery(true, true, Optional.of(Instant.now()), Optional.empty(), -1, true);
        return plan.forwarding()
                .map(desired -> Thread.ofVirtual()
                        .name("log " + desired.sender().id())
                        .start(() -> new LogForwarding(desired, log).run(now)));
    }

    private void run(LogQuery query) {
        try (Receiver receiver = Receivers.of(plan.driver(), plan.options(), plan.sender())) {
            new LogReader(log, query, (stream, time, text) -> send(receiver, line(stream, time, text))).read();
        } catch (IOException lost) {
            LOG.log(
                    Level.WARNING,
                    () -> "stopped forwarding log lines id=%s driver=%s reason=%s"
                            .formatted(plan.sender().id(), plan.driver(), lost.getMessage()));
        }
    }

    private static Receiver.Line line(LogStream stream, Instant time, ByteBuffer text) {
        String whole = StandardCharsets.UTF_8.decode(text.duplicate()).toString();
        String shown = whole.endsWith("\n") ? whole.substring(0, whole.length() - 1) : whole;
        return new Receiver.Line(stream == LogStream.STDERR, time, shown);
    }

    private void send(Receiver receiver, Receiver.Line line) throws IOException {
        Optional<Instant> end = Optional.empty();
        while (true) {
            try {
                receiver.take(line);
                isAway = false;
                return;
            } catch (IOException unreached) {
                end = end.or(() -> log.isEnded() ? Optional.of(Instant.now().plus(TIMEOUT)) : Optional.empty());
                if (end.filter(Instant.now()::isAfter).isPresent()) {
                    throw unreached;
                }
                await(unreached);
            }
        }
    }

    /// Waits before the next attempt. Logs only the first failure in a row.
    private void await(IOException unreached) throws IOException {
        if (!isAway) {
            isAway = true;
            LOG.log(
                    Level.WARNING,
                    () -> "cannot forward log lines, trying again id=%s driver=%s reason=%s"
                            .formatted(plan.sender().id(), plan.driver(), unreached.getMessage()));
        }
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw unreached;
        }
    }
}
