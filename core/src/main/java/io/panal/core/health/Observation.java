package io.panal.core.health;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.store.View;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/// A snapshot of the leader's cluster state and in-memory data, as the input for detecting problems.
///
/// @param now the leader's wall clock time
/// @param ahead how far the cluster state's timestamps are ahead of the wall clock
/// @param quarantined the services whose reconciliation has thrown an exception, each with the exception's message
public record Observation(
        View view,
        Id<Node> leader,
        Instant now,
        Duration ahead,
        Map<Id<Service>, String> quarantined,
        Map<RouteTraffic.Key, RouteHistory> traffic) {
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
