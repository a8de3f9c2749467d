package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Debounces the results of a node's health checks before reporting. Each change is a write to the cluster state,
/// so a condition's cause is updated only once a minute, unless the severity or remedy changes.
public final class ConditionHistory {
    /// The minimum time between updates to a health condition's message, because each update is a Raft write.
    private static final Duration CAUSE_UPDATE_INTERVAL = Duration.ofMinutes(1);

    /// A tracked condition, with the monotonic times of the first observation and the last update of the message.
    private record Entry(Condition condition, Duration firstSeenAt, Duration updatedAt) {}

    /// The node's health conditions from the latest check, by condition key.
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

    /// Returns whether the node's last health check found no faults. Faults that are still too recent to report
    /// count too.
    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /// Returns whether a health condition's update may be postponed, because severity and remedy are unchanged.
    /// Always false for conditions about the node's role, which are not stored.
    private static boolean isAlike(Condition known, Condition fresh) {
        return !List.of(Kind.MEMBERSHIP, Kind.LEADER, Kind.QUORUM).contains(fresh.kind())
                && known.severity() == fresh.severity()
                && known.cure().equals(fresh.cure());
    }

    /// Returns how long a node's health problem must persist before being reported. The delay avoids false alarms
    /// while tunnels, proxies and programs adapt to a change.
    private static Duration reportDelay(Condition condition) {
        return switch (condition.kind()) {
            case PEERS, NETWORKS -> Duration.ofSeconds(7);
            case ROUTES -> Duration.ofSeconds(12);
            case RUNTIME -> Duration.ofSeconds(2);
            case Kind _ -> Duration.ZERO;
        };
    }
}
