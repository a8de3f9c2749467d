package io.panal.api.model;

/// A step of a [Problem]'s remedy that is a single request about the problem's object. The dashboard shows a button
/// for each. Only the leader chooses actions, never a worker, and an action grants no right.
public enum RemedyAction {
    /// Returns the service's stack to its previous good release.
    ROLL_BACK_STACK,
    /// Returns the service to its previous spec.
    ROLL_BACK_SERVICE,
    /// Replaces all tasks of the service.
    RESTART_SERVICE,
    /// Accepts the spec that a rollback of the service has restored.
    KEEP_SERVICE,
    /// Spreads the service's tasks over the nodes.
    REBALANCE_SERVICE,
    /// Orders the route's certificate without waiting for the next attempt.
    RENEW_CERTIFICATE,
    /// Starts a backup of the volume.
    BACK_UP_VOLUME,
    /// Starts a test restore of the volume's last backup.
    VERIFY_VOLUME,
    /// Replaces the volume by its last good backup, which loses the later writes.
    RESTORE_VOLUME,
    /// Starts the volume's standby, which loses the writes that the standby lacks.
    FAIL_OVER_VOLUME,
    /// Moves the volume to a node that the user chooses.
    MOVE_VOLUME,
    /// Cancels the volume's move or restore.
    CANCEL_TRANSFER,
    /// Backs up the swarm's state.
    BACK_UP_SWARM
}
