package io.panal.consensus.link;

import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/// Logs what a node can cause as often as it likes, so that a compromised one can neither fill nor forge the log.
public final class NodeLog {
    private static final Duration DEDUPLICATION_PERIOD = Duration.ofMinutes(1);

    private final System.Logger log;
    private final Set<String> logged = new HashSet<>();
    private Deadline periodEnd = Deadline.after(DEDUPLICATION_PERIOD);

    public NodeLog(System.Logger log) {
        this.log = log;
    }

    /// Logs an event at most once a minute, in one short line.
    ///
    /// @param event   names the node, and contains nothing that the node chooses
    /// @param details may contain the node's words
    public void log(System.Logger.Level level, String event, Supplier<String> details) {
        if (isNew(event)) {
            log.log(level, "%s %.500s".formatted(event, details.get()).replaceAll("\\p{Cc}", "?"));
        }
    }

    private synchronized boolean isNew(String event) {
        if (periodEnd.isOver()) {
            logged.clear();
            periodEnd = Deadline.after(DEDUPLICATION_PERIOD);
        }
        return logged.add(event);
    }
}
