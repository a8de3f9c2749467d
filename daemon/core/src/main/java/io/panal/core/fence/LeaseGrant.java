package io.panal.core.fence;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import java.time.Duration;
import java.util.List;

/// The leader's response to a [LeaseRequest], which renews tasks' time-limited permissions to run. Sent after a
/// quorum has confirmed the leadership. Ended tasks appear in no list.
///
/// @param sentAt the request's send time, from which the leases count
/// @param released the tasks that no longer need a lease
/// @param extended the renewed tasks that may run for [Fences#PLANNED_STOP_GRACE]
public record LeaseGrant(
        Duration sentAt, List<Id<Task>> renewed, List<LeaseRequest.Holder> released, List<Id<Task>> extended) {
    public LeaseGrant {
        extended = List.copyOf(extended);
        renewed = List.copyOf(renewed);
        released = List.copyOf(released);
    }
}
