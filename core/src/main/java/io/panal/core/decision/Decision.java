package io.panal.core.decision;

import io.panal.core.model.Volume;
import java.time.Duration;

/// A decision is something that the leader does to the swarm, with the reason for it.
///
/// A step passes it to `Turn.decide`. It is logged and recorded only if the turn is committed. Nodes appear by
/// their host names, because the history outlives them.
public sealed interface Decision {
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
