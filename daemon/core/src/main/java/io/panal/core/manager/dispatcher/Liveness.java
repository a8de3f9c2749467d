package io.panal.core.manager.dispatcher;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import java.time.Duration;
import java.util.Optional;

/// Supplies the latest node heartbeats and task lease renewals, even while the leader's event queue is backlogged.
///
/// The reconciliation loop checks here just before marking a node as down or a lease as expired, because the
/// queued events may be minutes old.
public interface Liveness {
    /// Returns the time since the node's last heartbeat arrived; empty if no heartbeat has arrived.
    Optional<Duration> heartbeatAge(Id<Node> node);

    /// Atomically blocks further renewals of a task's expired fencing lease, so that the caller may end the task.
    ///
    /// Considers the renewals made outside the reconciliation loop. The lease counts as expired without such a
    /// renewal within [LivenessLedger#RENEWAL_VALIDITY].
    ///
    /// @return the time since the last such renewal; empty if there was none
    Optional<Duration> stopRenewalsIfExpired(Id<Task> task);

    /// Lets a task's lease be renewed again, undoing [#stopRenewalsIfExpired]. Called if the Raft entry that would
    /// have marked the task as ended was not committed.
    void resumeRenewals(Id<Task> task);

    /// Returns an empty record of node heartbeats and lease renewals, for a manager that receives both through its
    /// normal event queue.
    static Liveness none() {
        return new LivenessLedger(() -> Duration.ZERO);
    }
}
