package io.panal.core.manager.dispatcher;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import java.time.Duration;
import java.util.Optional;

/// Tells a turn about the heartbeats and lease renewals that have bypassed the manager's mailbox.
///
/// A turn asks at the moment at which it would give up a node or a task, because its events may be minutes old.
public interface Liveness {
    /// Returns the time since the node's last heartbeat has arrived; empty if none has.
    Optional<Duration> heartbeatAge(Id<Node> node);

    /// Returns the time since the task's last interim renewal; empty if it had none.
    ///
    /// Unless that is less than [LivenessLedger#RENEWAL_VALIDITY], the same atomic step stops further interim
    /// renewals, so that the caller may end the task.
    Optional<Duration> stopRenewalsIfExpired(Id<Task> task);

    /// Allows interim renewals again, because the batch that would have ended the task was not committed.
    void resumeRenewals(Id<Task> task);

    /// Returns the liveness of a manager whose mailbox nothing bypasses.
    static Liveness none() {
        return new LivenessLedger(() -> Duration.ZERO);
    }
}
