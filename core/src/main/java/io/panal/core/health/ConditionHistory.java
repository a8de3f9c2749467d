package io.panal.core.health;

import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Turns what a node's checks find into what it reports. Each change is a write to the swarm's state, so a condition
/// keeps its cause for a minute, unless its severity or its cure changes.
public final class ConditionHistory {
    private static final Duration CAUSE_UPDATE_INTERVAL = Duration.ofMinutes(1);

    private record Entry(Condition condition, Duration firstSeenAt, Duration updatedAt) {}

    private Map<String, Entry> entries = Map.of();

    /// @param uptime monotonic
    /// @return the conditions that have lasted for their kind's time, each with its beginning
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

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /// What a node says about its role is not stored, so it is always the newest.
    private static boolean isAlike(Condition known, Condition fresh) {
        return !List.of(Kind.MEMBERSHIP, Kind.LEADER, Kind.QUORUM).contains(fresh.kind())
                && known.severity() == fresh.severity()
                && known.cure().equals(fresh.cure());
    }

    /// Tunnels, proxies and programs take a moment after each change.
    private static Duration reportDelay(Condition condition) {
        return switch (condition.kind()) {
            case PEERS, NETWORKS -> Duration.ofSeconds(7);
            case ROUTES -> Duration.ofSeconds(12);
            case RUNTIME -> Duration.ofSeconds(2);
            case Kind _ -> Duration.ZERO;
        };
    }
}
