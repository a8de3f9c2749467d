package io.panal.core.health;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.core.manager.turn.Standstill;
import io.panal.core.store.View;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// A snapshot of the leader's cluster state and in-memory data, as the input for detecting problems.
///
/// @param now the leader's wall clock time
/// @param ahead how far the cluster state's timestamps are ahead of the wall clock
/// @param quarantined the services that the leader has set aside, each with the reason
/// @param standstill the period in which all turns of the leader have failed; empty while the leader works
public record Observation(
        View view,
        Id<Node> leader,
        Instant now,
        Duration ahead,
        Map<Id<Service>, String> quarantined,
        Map<RouteTraffic.Key, RouteHistory> traffic,
        Optional<Standstill> standstill) {
    /// Creates the input for problem detection while the leader's turns succeed.
    public Observation(
            View view,
            Id<Node> leader,
            Instant now,
            Duration ahead,
            Map<Id<Service>, String> quarantined,
            Map<RouteTraffic.Key, RouteHistory> traffic) {
        this(view, leader, now, ahead, quarantined, traffic, Optional.empty());
    }

    /// Creates the input for problem detection without reconciliation failures or traffic statistics.
    public Observation(View view, Id<Node> leader, Instant now, Duration ahead) {
        this(view, leader, now, ahead, Map.of(), Map.of());
    }

    /// Converts a timestamp of the cluster state to wall clock time, capped at the present.
    Instant toWallClock(Instant stamp) {
        Instant then = stamp.minus(ahead);
        return then.isAfter(now) ? now : then;
    }

    /// Returns whether at least `time` has passed since a timestamp. Also true for a timestamp over two minutes in
    /// the future, because a wrong clock must not hide a problem.
    boolean hasLasted(Instant stamp, Duration time) {
        Duration age = Duration.between(stamp.minus(ahead), now);
        return age.compareTo(time) >= 0 || age.plusMinutes(2).isNegative();
    }

    /// Returns whether a backup or verification is more than an hour late; the hour allows for the run itself.
    boolean isOverdue(Instant dueAt) {
        return dueAt.plus(Duration.ofHours(1)).isBefore(now);
    }
}
