package io.panal.core.decision;

import io.panal.core.model.Service;
import io.panal.core.model.Volume;
import java.time.Duration;

/// A decision is something that the leader does to the swarm, with the reason for it.
///
/// A step passes it to `Turn.decide`. It is logged and recorded only if the turn is committed. Nodes appear by
/// their host names, because the history outlives them.
public sealed interface Decision {
    /// This is the reason of whatever a user's command has caused.
    String USER_REQUEST = "a user asked for it";

    /// A node counts as down from now on.
    record NodeDown(String node, String reason) implements Decision {}

    /// A node that was down is ready again.
    record NodeBack(String node) implements Decision {}

    /// A moving address has a new holder. The candidates elect it by VRRP, and the leader records their report.
    ///
    /// @param from the previous holder; empty if none is known
    record AddressMove(String address, String from, String to, AddressReason reason) implements Decision {}

    /// Tasks of a service have got successors, outside an update.
    ///
    /// @param node the node that they had to leave; empty if there are several, or if they ended by themselves
    /// @param error the error of the last one; empty if it has none
    record Replacement(Service service, int tasks, ReplacementReason reason, String node, String error)
            implements Decision {
        /// Adds later replacements with the same service and reason.
        public Replacement plus(Replacement later) {
            return new Replacement(
                    service, tasks + later.tasks, reason, node.equals(later.node) ? node : "", later.error);
        }
    }

    /// A service has another count of replicas.
    record Scale(Service service, long from, long to, String reason) implements Decision {}

    /// A service returns to its previous spec.
    ///
    /// @param error the error of the task that has ended the update; empty if there is none
    record Rollback(Service service, String reason, String error, Initiator by) implements Decision {}

    /// A user has returned a stack to an earlier release.
    record StackRollback(String stack, int release) implements Decision {}

    /// An update or a rollback has failed, and waits for a user.
    ///
    /// @param error the error of the task that has ended it; empty if there is none
    record UpdatePause(Service service, boolean isRollback, String reason, String error) implements Decision {}

    /// Running tasks of a service begin to move to other nodes.
    record RebalanceStart(Service service, int tasks, Initiator by) implements Decision {}

    /// The standby of a volume has become the volume.
    ///
    /// @param loss the period whose writes may be lost; zero if no write is lost
    record Failover(Volume volume, String from, String to, VolumeReason reason, Duration loss, Initiator by)
            implements Decision {}

    /// A volume has moved to another node with all its data.
    record Move(Volume volume, String from, String to, VolumeReason reason) implements Decision {}

    /// A volume has returned from its standby's node to its previous owner.
    record FailoverUndone(Volume volume, String from, String to, VolumeReason reason) implements Decision {}

    /// The owner of a volume is lost, and the standby does not take over yet.
    ///
    /// A step may repeat this in each turn: it is recorded once for each outage and reason.
    ///
    /// @param node the host name of the lost owner
    /// @param reason a sentence that stays the same while the cause does, so it must not contain a countdown
    record FailoverPostponed(Volume volume, String node, String reason) implements Decision {}

    /// Says who has asked for a decision.
    enum Initiator {
        LEADER,
        USER
    }
}
