package io.panal.core.manager.dispatcher;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import java.time.Duration;
import java.util.Optional;

/// Gives the leader's turn access to the heartbeats and lease renewals that have bypassed the manager's mailbox.
///
/// A turn checks here just before marking a node as down or a lease as expired, because the events in the mailbox
/// may be minutes old.
public interface Liveness {
    /// Returns the time since the node's last heartbeat arrived; empty if no heartbeat has arrived.
    Optional<Duration> heartbeatAge(Id<Node> node);

    /// Returns the time since the task's last interim lease renewal (a renewal outside a turn); empty if there was
    /// none.
    ///
    /// Unless the result is less than [LivenessLedger#RENEWAL_VALIDITY], atomically stops further interim
    /// renewals, so that the caller may end the task.
    Optional<Duration> stopRenewalsIfExpired(Id<Task> task);

    /// Allows interim renewals of the task's lease again, because the batch that would have ended the task was not
    /// committed.
    void resumeRenewals(Id<Task> task);

    /// Returns an instance without heartbeats or renewals, for a manager that receives everything through the
    /// mailbox.
    static Liveness none() {
        return new LivenessLedger(() -> Duration.ZERO);
    }
}
