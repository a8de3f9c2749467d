package io.panal.core.fence;

import io.panal.core.model.Id;
import io.panal.core.model.Task;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// A node's request to renew the leases of fenced tasks, which also confirms that the node kills each task at
/// lease expiry.
///
/// @param sentAt a reading of the node's monotonic clock, opaque to the leader
/// @param isExtended whether the node requests extended leases, or still holds an extended lease
public record LeaseRequest(Duration sentAt, List<Holder> holders, boolean isExtended) {
    public LeaseRequest {
        Objects.requireNonNull(sentAt, "a request for leases needs its time");
        holders = List.copyOf(holders);
    }

    /// A fenced task for which a lease is requested.
    ///
    /// @param fence the number of the task's fence
    public record Holder(Id<Task> task, long fence) {
        public Holder {
            Objects.requireNonNull(task, "a lease needs a task");
        }
    }
}
