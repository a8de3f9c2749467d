package io.panal.core.agent;

import io.panal.core.model.Volume;

/// Decides a node's next step for a volume that it owns or has owned. Each step is one change on the disk that
/// happens wholly or not at all, so a node that is killed continues with the same answer.
public final class VolumeCustody {
    private VolumeCustody() {}

    /// What the node has.
    ///
    /// @param epoch the epoch of the copy under the volume's name; 0 if that is not a copy of this volume
    /// @param isFrozen whether no container may start with it
    /// @param hasArrival whether the whole copy of the order's transfer waits on this node
    /// @param wasRemoved whether a user removed the copy of the order's epoch with `docker volume rm`
    /// @param hasVanished whether it had files, and is empty although none of its containers has deleted them
    public record LocalState(
            Volume.Content content,
            long epoch,
            boolean isFrozen,
            boolean hasArrival,
            boolean wasRemoved,
            boolean hasVanished) {}

    /// A change to make, or the result if none is needed.
    public enum Step {
        /// Create the volume if there is none, and mark it with the order's epoch.
        CLAIM,
        /// Give the copy that has arrived the volume's name and the order's epoch.
        INSTALL,
        /// Give the local volume another name, once no container runs with it.
        SET_ASIDE,
        DELETE,
        FREEZE,
        THAW,
        KEPT,
        MISSING,
        GONE,
        RELEASED,
        NOTHING
    }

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
        // Nobody owned the epoch before a pin. A copy of it has arrived after the backup from which the swarm was
        // restored, so it is newer than the data that was given up.
        return local.epoch() > 0 && local.epoch() < epoch - 1 ? Step.SET_ASIDE : Step.CLAIM;
    }
}
