package io.panal.core.manager.volumes;

import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.core.decision.Decision;
import io.panal.core.decision.VolumeReason;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeWaits;
import java.util.Optional;

/// Infers the reason for a volume move from the cluster state at the end of the move, because a transfer does not
/// record the initiator.
final class MoveDecisions {
    private MoveDecisions() {}

    /// Returns the entry for the leader's decision log that explains why a volume has moved; empty for a restore.
    /// Called just before the move is committed.
    static Optional<Decision> explain(Volume volume, View view) {
        return volume.transfer()
                .filter(transfer -> transfer.backup().isEmpty())
                .map(transfer -> view.nodes().require(transfer.target()))
                .map(target -> new Decision.Move(
                        volume, volume.home().hostname(), target.hostname(), findReason(volume, view)));
    }

    /// Infers why a volume is moving: a drain, a disk fault, a rebalance, or else a user's request.
    private static VolumeReason findReason(Volume volume, View view) {
        boolean ownerIsDrained = volume.owner()
                .flatMap(view.nodes()::find)
                .filter(owner -> owner.spec().availability() == Node.Availability.DRAIN)
                .isPresent();
        if (ownerIsDrained) {
            return VolumeReason.DRAIN;
        }
        if (VolumeWaits.findDiskFault(volume, view).isPresent()) {
            return VolumeReason.DISK_FAILED;
        }
        boolean isRebalancing = view.servicesMounting(volume.name()).stream()
                .anyMatch(service -> service.rebalanceUnderWay().isPresent());
        return isRebalancing ? VolumeReason.REBALANCE : VolumeReason.USER;
    }
}
