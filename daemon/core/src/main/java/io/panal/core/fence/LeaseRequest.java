package io.panal.core.fence;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// A node's request to renew tasks' leases: time-limited permissions to run, which prevent split brain. Also
/// confirms that the node kills each task at lease expiry.
///
/// @param sentAt a reading of the node's monotonic clock, opaque to the leader
/// @param isExtended whether the node requests longer leases for a planned stop, or still holds such a lease
public record LeaseRequest(Duration sentAt, List<Holder> holders, boolean isExtended) {
    public LeaseRequest {
        Objects.requireNonNull(sentAt, "a request for leases needs its time");
        holders = List.copyOf(holders);
    }

    /// A task for which a node requests a lease (time-limited permission to run) from the leader.
    ///
    /// @param fence the task's fencing number
    public record Holder(Id<Task> task, long fence) {
        public Holder {
            Objects.requireNonNull(task, "a lease needs a task");
        }
    }
}
