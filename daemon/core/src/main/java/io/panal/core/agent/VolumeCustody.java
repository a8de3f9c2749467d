package io.panal.core.agent;

import io.panal.api.model.Volume;

/// Decides the next reconciliation step for a volume that is or was bound (pinned) to this node. Each step is a
/// single atomic change on disk, so a killed node resumes with the same decision.
public final class VolumeCustody {
    private VolumeCustody() {}

    /// The observed state of a node-bound volume on this node's disk.
    ///
    /// @param epoch the ownership epoch of the local data with the volume's name; 0 if that data is not a copy of
    ///     this volume
    /// @param isFrozen whether containers are blocked from starting with the volume
    /// @param hasArrival whether the transfer that the leader requested has delivered a complete copy to this node
    /// @param wasRemoved whether a user ran `docker volume rm` on the copy with the epoch that the leader expects
    /// @param hasVanished whether the volume had files, and is now empty although no container deleted the files
    public record LocalState(
            Volume.Content content,
            long epoch,
            boolean isFrozen,
            boolean hasArrival,
            boolean wasRemoved,
            boolean hasVanished) {}

    /// The next change to a local volume, or the status to report if no change is needed.
    public enum Step {
        /// Creates the volume if missing, and records on disk the ownership epoch that the leader has
        /// assigned.
        CLAIM,
        /// Moves the transferred copy into place under the volume's name, with the ownership epoch that the
        /// leader has assigned.
        INSTALL,
        /// Renames the local volume out of the way, once no running container uses the volume.
        SET_ASIDE,
        /// Turns a previous owner's copy into a standby, once no running container uses the volume.
        MAKE_STANDBY,
        /// Deletes the local copy of a volume that is being removed from the swarm.
        DELETE,
        /// Blocks containers from starting with the volume.
        FREEZE,
        /// Allows containers to start with the volume again.
        THAW,
        /// The local volume already matches the desired state.
        KEPT,
        /// The node should have the volume's data, but does not.
        MISSING,
        /// The volume was removed from this node, or has a separate file system and so is not bound to a node.
        GONE,
        /// The volume's previous owner no longer has the outdated copy.
        RELEASED,
        /// The local volume needs neither a change nor a status report.
        NOTHING
    }

    /// Returns the next step that brings a local volume closer to the desired state from the leader.
    public static Step next(VolumeOrder order, LocalState local) {
        boolean isOld = local.epoch() > 0 && local.epoch() < order.epoch();
        return switch (order.role()) {
            case VolumeOrder.Own ownership -> nextAsOwner(ownership, order.epoch(), local);
            case VolumeOrder.Hold _ -> {
                if (!isOld) {
                    yield local.epoch() == 0 ? Step.RELEASED : Step.NOTHING;
                }
                if (local.hasVanished()) {
                    yield Step.MISSING;
                }
                yield local.isFrozen() ? Step.KEPT : Step.FREEZE;
            }
            case VolumeOrder.Release release -> {
                if (!isOld) {
                    yield Step.RELEASED;
                }
                boolean isLastOwnersCopy = local.epoch() == order.epoch() - 1 && !local.hasVanished();
                yield isLastOwnersCopy && !release.standby().isEmpty() ? Step.MAKE_STANDBY : Step.SET_ASIDE;
            }
            case VolumeOrder.Receive _, VolumeOrder.KeepStandby _, VolumeOrder.DeleteStandby _ -> Step.NOTHING;
        };
    }

    /// Returns the next reconciliation step for a volume that the leader has assigned to this node.
    private static Step nextAsOwner(VolumeOrder.Own ownership, long epoch, LocalState local) {
        if (ownership.state() == Volume.State.REMOVING) {
            return local.epoch() > 0 ? Step.DELETE : Step.GONE;
        }
        if (local.epoch() >= epoch && local.hasVanished()) {
            return Step.MISSING;
        }
        if (local.epoch() >= epoch) {
            boolean isLast = ownership.send().filter(VolumeOrder.Send::isLast).isPresent();
            return isLast == local.isFrozen() ? Step.KEPT : isLast ? Step.FREEZE : Step.THAW;
        }
        if (local.wasRemoved()) {
            return Step.GONE;
        }
        if (ownership.arrival().equals(Volume.Ownership.FAILBACK)) {
            return local.epoch() > 0 && !local.hasVanished() ? Step.CLAIM : Step.MISSING;
        }
        if (local.hasArrival()) {
            return local.content() == Volume.Content.NOTHING ? Step.INSTALL : Step.SET_ASIDE;
        }
        if (ownership.state() != Volume.State.EXPECTED || !ownership.arrival().isEmpty()) {
            return Step.MISSING;
        }
        if (local.content() == Volume.Content.SHARED) {
            return Step.GONE;
        }
        // The epoch just before a pin had no owner. A copy with that epoch arrived after the backup from which the
        // swarm was restored, and so is newer than the abandoned data.
        return local.epoch() > 0 && local.epoch() < epoch - 1 ? Step.SET_ASIDE : Step.CLAIM;
    }
}
