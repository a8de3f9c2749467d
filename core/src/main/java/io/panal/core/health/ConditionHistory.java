package io.panal.core.health;

import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Debounces the results of a node's health checks before reporting. Each change is a write to the cluster state,
/// so a condition's cause is updated only once a minute, unless the severity or remedy changes.
public final class ConditionHistory {
    private static final Duration CAUSE_UPDATE_INTERVAL = Duration.ofMinutes(1);

    /// A tracked condition, with the monotonic times of the first observation and the last update of the message.
    private record Entry(Condition condition, Duration firstSeenAt, Duration updatedAt) {}

    private Map<String, Entry> entries = Map.of();

    /// Records the latest check results, and returns the conditions to report.
    ///
    /// @param uptime a reading of the monotonic clock
    /// @return the conditions that have outlasted the delay for their kind, each with its start time
    public List<Condition> update(List<Condition> found, Instant now, Duration uptime) {
        Map<String, Entry> next = new LinkedHashMap<>();
        for (Condition fresh : found) {
            Entry known = entries.getOrDefault(fresh.key(), new Entry(fresh.withSince(now), uptime, uptime));
            boolean isAlike = isAlike(known.condition(), fresh)
                    && uptime.minus(known.updatedAt()).compareTo(CAUSE_UPDATE_INTERVAL) < 0;
            next.putIfAbsent(
                    fresh.key(),
                    isAlike
                            ? known
                            : new Entry(fresh.withSince(known.condition().since()), known.firstSeenAt(), uptime));
        }
        entries = next;
        return next.values().stream()
                .filter(entry -> uptime.minus(entry.firstSeenAt()).compareTo(reportDelay(entry.condition())) >= 0)
                .map(Entry::condition)
                .toList();
    }

    /// Returns whether the last check found no condition, not even a condition that is too recent to report.
    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /// Returns whether a known condition may stand in for a new result with the same severity and remedy.
    /// Conditions about the node's role are not stored, and so are always replaced.
    private static boolean isAlike(Condition known, Condition fresh) {
        return !List.of(Kind.MEMBERSHIP, Kind.LEADER, Kind.QUORUM).contains(fresh.kind())
                && known.severity() == fresh.severity()
                && known.cure().equals(fresh.cure());
    }

    /// Returns how long a condition must persist before being reported, because tunnels, proxies and programs need
    /// a moment after each change.
    private static Duration reportDelay(Condition condition) {
        return switch (condition.kind()) {
            case PEERS, NETWORKS -> Duration.ofSeconds(7);
            case ROUTES -> Duration.ofSeconds(12);
            case RUNTIME -> Duration.ofSeconds(2);
            case Kind _ -> Duration.ZERO;
        };
    }
}
