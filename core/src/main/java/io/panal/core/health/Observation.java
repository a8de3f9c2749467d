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

/// The swarm's state as its leader has it at one moment.
///
/// @param now the leader's clock
/// @param ahead by how much the state's time stamps are ahead of that clock
/// @param quarantined the services on which the leader's work has failed, each with its exception
public record Observation(
        View view,
        Id<Node> leader,
        Instant now,
        Duration ahead,
        Map<Id<Service>, String> quarantined,
        Map<RouteTraffic.Key, RouteHistory> traffic) {
    public Observation(View view, Id<Node> leader, Instant now, Duration ahead) {
        this(view, leader, now, ahead, Map.of(), Map.of());
    }

    /// What the clock showed at a time stamp of the state.
    Instant toWallClock(Instant stamp) {
        Instant then = stamp.minus(ahead);
        return then.isAfter(now) ? now : then;
    }

    /// A stamp from the future comes from a wrong clock, and must hide nothing.
    boolean hasLasted(Instant stamp, Duration time) {
        Duration age = Duration.between(stamp.minus(ahead), now);
        return age.compareTo(time) >= 0 || age.plusMinutes(2).isNegative();
    }

    /// A backup or its check may be in the making for an hour after its scheduled time.
    boolean isOverdue(Instant dueAt) {
        return dueAt.plus(Duration.ofHours(1)).isBefore(now);
    }
}
