package io.panal.core.decision;

import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.Service;
import io.panal.api.model.Volume;
import io.panal.api.reason.DecisionText;
import java.time.Duration;

/// An action that the leader takes on the swarm, such as a rollback or failover, with the reason.
///
/// A turn submits the decision to `Turn.decide`. The decision is logged and recorded only if that pass is
/// committed. Nodes appear by hostname, because the history outlives the nodes.
public sealed interface Decision {
    /// The reason string for every decision that a user's command has caused.
    String USER_REQUEST = DecisionText.USER_REQUEST.format();

    /// Records that the leader has marked a node as down.
    record NodeDown(String node, String reason) implements Decision {}

    /// Records that a node that was down is ready again.
    record NodeBack(String node) implements Decision {}

    /// Records that a moving address has moved to another node. The candidate nodes elect that node by VRRP, and
    /// report the result to the leader.
    ///
    /// @param from the previous node; empty if unknown
    record AddressMove(String address, String from, String to, AddressReason reason) implements Decision {}

    /// Records that tasks of a service were replaced outside an update.
    ///
    /// @param node the node that the tasks had to leave; empty for several nodes, or if the tasks exited
    ///     spontaneously
    /// @param error the last task's error; empty if none
    record Replacement(Service service, int tasks, ReplacementReason reason, String node, String error)
            implements Decision {
        /// Merges two history records about replaced tasks with the same service and reason. Adds the task
        /// counts, and keeps the later error.
        public Replacement plus(Replacement later) {
            return new Replacement(
                    service, tasks + later.tasks, reason, node.equals(later.node) ? node : "", later.error);
        }
    }

    /// Records a change of a service's replica count.
    record Scale(Service service, long from, long to, String reason) implements Decision {}

    /// Records that a service is rolled back to the previous spec.
    ///
    /// @param error the error of the task that failed the update; empty if none
    record Rollback(Service service, String reason, String error, Initiator by) implements Decision {}

    /// Records that a user has rolled a stack back to an earlier release.
    record StackRollback(String stack, int release) implements Decision {}

    /// Records that a failed update or rollback is paused until a user intervenes.
    ///
    /// @param error the error of the task that caused the pause; empty if none
    record UpdatePause(Service service, boolean isRollback, String reason, String error) implements Decision {}

    /// Records that a rebalance begins to move a service's running tasks to other nodes.
    record RebalanceStart(Service service, int tasks, Initiator by) implements Decision {}

    /// Records that a volume has failed over to its standby (the replica on another node).
    ///
    /// @param loss the period whose writes may be lost; zero if no write is lost
    record Failover(Volume volume, String from, String to, VolumeReason reason, Duration loss, Initiator by)
            implements Decision {}

    /// Records that a volume has moved to another node without data loss.
    record Move(Volume volume, String from, String to, VolumeReason reason) implements Decision {}

    /// Records a failback: after a failover to a replica, a volume has returned to the original node.
    record FailoverUndone(Volume volume, String from, String to, VolumeReason reason) implements Decision {}

    /// Records that a volume's node is lost, but the failover to the standby replica has to wait.
    ///
    /// Each turn may repeat this decision; the history has a single entry per outage and reason.
    ///
    /// @param node the hostname of the lost node
    /// @param reason a sentence that is stable for the same cause, and so must not contain a countdown
    record FailoverPostponed(Volume volume, String node, String reason) implements Decision {}

    /// Records that a service's new task runs without the files of an anonymous volume.
    ///
    /// @param node the node that has the volume
    /// @param next the node of the new task
    record FilesLeft(Service service, AnonymousVolume volume, String node, String next) implements Decision {}

    /// The origin of a decision: the leader's automation, or a user's command.
    enum Initiator {
        /// The leader has acted automatically.
        LEADER,
        /// A user's command has caused the action.
        USER
    }
}
