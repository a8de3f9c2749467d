package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.network.task.ReplyRouting;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/// A log handler that collects the lines with which each [Dataplane] reports repairs.
final class RepairReports extends Handler {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Logger LOG = Logger.getLogger(Dataplane.class.getName());

    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    RepairReports() {
        LOG.addHandler(this);
    }

    /// Returns the tuning for a dataplane that checks for external changes five times a second.
    static Dataplane.Tuning frequentChecks() throws IOException {
        return new Dataplane.Tuning(ReplyRouting.ofThisKernel(), Duration.ofMillis(200));
    }

    void clear() {
        lines.clear();
    }

    boolean isEmpty() {
        return lines.isEmpty();
    }

    private boolean isReported(String what) {
        return lines.stream().anyMatch(line -> line.startsWith("network repaired") && line.contains(what));
    }

    /// Waits up to 30 seconds until a repair has been logged and the probed responses equal `expected`.
    ///
    /// @param reported the text that the repair's log line must contain
    void awaitRepair(String reported, Set<String> expected, Supplier<Set<String>> responses) {
        Instant deadline = Instant.now().plus(TIMEOUT);
        Set<String> now = responses.get();
        while (!isReported(reported) || !now.equals(expected)) {
            assertThat(Instant.now()).as("reported %s, answers %s", lines, now).isBefore(deadline);
            now = responses.get();
        }
    }

    @Override
    public void publish(LogRecord entry) {
        lines.add(entry.getMessage());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        LOG.removeHandler(this);
    }
}
