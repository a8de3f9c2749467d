package io.panal.core.fence;

import io.panal.core.model.Id;
import io.panal.core.model.Task;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// A node asks for the leases of its fenced tasks, and so confirms that it ends each with its lease.
///
/// @param sentAt a reading of the node's monotonic clock, which means nothing to the leader
/// @param isExtended whether the node asks for extended leases, or still holds one
public record LeaseRequest(Duration sentAt, List<Holder> holders, boolean isExtended) {
    public LeaseRequest {
        Objects.requireNonNull(sentAt, "a request for leases needs its time");
        holders = List.copyOf(holders);
    }

    /// @param fence the number of the task's fence
    public record Holder(Id<Task> task, long fence) {
        public Holder {
            Objects.requireNonNull(task, "a lease needs a task");
        }
    }
}
