package io.panal.volumes.keeper;

import io.panal.api.model.Volume;
import io.panal.api.reason.KeeperText;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.VolumeCustody;
import io.panal.core.agent.VolumeOrder;
import io.panal.kernel.disk.DurableFile;
import io.panal.volumes.docker.VolumeCarrier;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Keeps the swarm's record of this node's volumes consistent when a volume is moved from or to Docker. For the
/// swarm, a move to Docker is a removal.
///
/// @param orders the source of the desired state of this node's volumes; empty until a leader has sent that state
record CarriedPins(VolumeCopies copies, Supplier<Optional<List<VolumeOrder>>> orders, VolumeKeeper keeper)
        implements VolumeCarrier.Pins {
    @Override
    public void requireIdle(String name, boolean isLeaving) throws IOException {
        boolean isFrozen = isLeaving && Files.exists(Volumes.frozenMark(copies.data(name)));
        List<VolumeOrder> present = orders.get().orElse(List.of()).stream()
                .filter(order -> order.name().equals(name))
                .toList();
        if (isFrozen || present.stream().map(VolumeOrder::role).anyMatch(CarriedPins::isBusy)) {
            throw new IOException(KeeperText.VOLUME_BUSY.format(name));
        }
        for (VolumeOrder order : present) {
            if (!isLeaving && VolumeCustody.next(order, copies.inspectLocalCopy(order)) == VolumeCustody.Step.MISSING) {
                throw new IOException(KeeperText.OWN_FILES_MISSED.format(name));
            }
        }
    }

    /// Returns whether the leader's instruction for a volume (`role`) shows a move, backup, restore or removal in
    /// progress.
    private static boolean isBusy(VolumeOrder.Role role) {
        return switch (role) {
            case VolumeOrder.Own owner -> {
                boolean isBeingCopied =
                        owner.send().isPresent() || owner.backup().isPresent();
                boolean isArriving = owner.state() == Volume.State.EXPECTED
                        && !owner.arrival().isEmpty();
                yield isBeingCopied || isArriving || owner.state() == Volume.State.REMOVING;
            }
            case VolumeOrder.Hold _, VolumeOrder.Release _, VolumeOrder.Receive _ -> true;
            case VolumeOrder.KeepStandby _, VolumeOrder.DeleteStandby _ -> false;
        };
    }

    @Override
    public Optional<DurableFile> recordDeparture(String name) throws IOException {
        keeper.recordRemoval(name);
        return copies.readClaim(name).map(claim -> copies.removalMarker(claim.volume(), claim.epoch()));
    }

    @Override
    public void awaitReport() throws InterruptedException {
        if (orders.get().isPresent()) {
            keeper.awaitReport();
        }
    }
}
