package io.panal.consensus.link;

import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/// Rate-limits and sanitizes log lines that a node can trigger at will, so that a compromised node can neither
/// flood nor forge the log.
public final class NodeLog {
    /// The period within which the same event is logged only once.
    private static final Duration DEDUPLICATION_PERIOD = Duration.ofMinutes(1);

    /// The logger that receives the rate-limited lines.
    private final System.Logger log;
    /// The keys of the events already logged in the current minute.
    private final Set<String> logged = new HashSet<>();
    /// The end of the current period in which duplicate log lines are suppressed.
    private Deadline periodEnd = Deadline.after(DEDUPLICATION_PERIOD);

    /// Wraps a logger with rate limiting for events that nodes trigger.
    public NodeLog(System.Logger log) {
        this.log = log;
    }

    /// Logs an event at most once a minute, as one line without control characters.
    ///
    /// @param event the deduplication key, which names the node and contains nothing that the node chooses
    /// @param details the rest of the line, cut to 500 characters; may contain untrusted text from the node
    public void log(System.Logger.Level level, String event, Supplier<String> details) {
        if (isNew(event)) {
            log.log(level, "%s %.500s".formatted(event, details.get()).replaceAll("\\p{Cc}", "?"));
        }
    }

    /// Returns whether the event has not been logged in the current minute, and records the event.
    private synchronized boolean isNew(String event) {
        if (periodEnd.isOver()) {
            logged.clear();
            periodEnd = Deadline.after(DEDUPLICATION_PERIOD);
        }
        return logged.add(event);
    }
}
