package io.panal.core.agent;

import io.panal.core.model.Volume;

/// Decides a node's next step for a pinned volume that the node owns or has owned. Each step is a single atomic
/// change on disk, so a killed node resumes with the same decision.
public final class VolumeCustody {
    private VolumeCustody() {}

    /// The observed state of a pinned volume on this node's disk.
    ///
    /// @param epoch the ownership epoch of the copy under the volume's name; 0 if that is not a copy of this
    ///     volume
    /// @param isFrozen whether containers are blocked from starting with the volume
    /// @param hasArrival whether the order's transfer has delivered a complete copy to this node
    /// @param wasRemoved whether a user removed the copy of the order's epoch with `docker volume rm`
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
        /// Creates the volume if missing, and marks the volume with the order's epoch.
        CLAIM,
        /// Moves the transferred copy into place, under the volume's name and with the order's epoch.
        INSTALL,
        /// Renames the local volume out of the way, once no running container uses the volume.
        SET_ASIDE,
        DELETE,
        /// Blocks containers from starting with the volume.
        FREEZE,
        /// Allows containers to start with the volume again.
        THAW,
        /// The local copy matches the order.
        KEPT,
        /// The node should have the volume's data, but does not.
        MISSING,
        /// The volume was removed from this node, or has a separate file system and so is not pinned.
        GONE,
        /// The node no longer holds the copy of an earlier epoch.
        RELEASED,
        NOTHING
    }

    /// Returns the next step that brings a volume's local state closer to the leader's order.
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
            case VolumeOrder.Release _ -> isOld ? Step.SET_ASIDE : Step.RELEASED;
            case VolumeOrder.Receive _, VolumeOrder.KeepStandby _, VolumeOrder.DeleteStandby _ -> Step.NOTHING;
        };
    }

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
