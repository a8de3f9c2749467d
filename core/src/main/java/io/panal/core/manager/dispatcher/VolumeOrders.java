package io.panal.core.manager.dispatcher;

import io.panal.core.agent.TaskImage;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Computes a node's orders about volumes from the state.
final class VolumeOrders {
    private VolumeOrders() {}

    /// In the order of their keys.
    static List<VolumeOrder> of(Id<Node> node, View view) {
        return view.volumesOn(node).stream()
                .flatMap(volume -> Stream.concat(
                                custody(volume, node, view).stream(), reception(volume, node, view).stream())
                        .map(role -> new VolumeOrder(
                                volume.id(),
                                volume.name(),
                                volume.labels(),
                                volume.home().epoch(),
                                role)))
                .sorted(Comparator.comparing(VolumeOrder::key))
                .toList();
    }

    private static Optional<VolumeOrder.Role> custody(Volume volume, Id<Node> node, View view) {
        if (volume.isOwnedBy(node)) {
            return Optional.of(own(volume, view));
        }
        boolean isConfirmed = volume.condition().state() == Volume.State.PRESENT;
        return volume.home().former().stream()
                .filter(former -> former.node().equals(node))
                .findFirst()
                .map(former -> former.isMoved() && !isConfirmed
                        ? new VolumeOrder.Hold()
                        : new VolumeOrder.Release(former.isMoved()));
    }

    private static VolumeOrder.Own own(Volume volume, View view) {
        return new VolumeOrder.Own(
                volume.condition().state(),
                volume.home().arrival(),
                view.servicesMounting(volume.name()).stream()
                        .map(service -> service.spec().name())
                        .toList(),
                volume.transfer()
                        .filter(transfer -> transfer.backup().isEmpty())
                        .map(move ->
                                new VolumeOrder.Send(move.id(), move.target(), move.phase() == Volume.Phase.FINISHING)),
                // Two first backups at once would both create the repository, and break it.
                volume.backups()
                        .current()
                        .filter(run -> view.volumeSavedTo(run.repository()).equals(Optional.of(volume)))
                        .map(run -> new VolumeOrder.Backup(run.id(), content(run.repository(), view))));
    }

    private static Optional<VolumeOrder.Role> reception(Volume volume, Id<Node> node, View view) {
        return volume.transfer()
                .filter(transfer -> transfer.target().equals(node))
                .flatMap(transfer -> source(volume, transfer, view)
                        .map(source -> new VolumeOrder.Receive(
                                transfer.id(), transfer.phase(), source, images(volume, view))));
    }

    private static Optional<VolumeOrder.Source> source(Volume volume, Volume.Transfer transfer, View view) {
        return transfer.backup()
                .<VolumeOrder.Source>map(backup -> new VolumeOrder.FromBackup(
                        content(backup.repository(), view), backup.volume(), backup.snapshot()))
                .or(() -> volume.owner()
                        .flatMap(view.nodes()::find)
                        .map(owner -> new VolumeOrder.FromNode(
                                owner.id(), owner.status().addr(), owner.transferPort())));
    }

    private static List<TaskImage> images(Volume volume, View view) {
        return VolumeClaims.users(volume.name(), view).stream()
                .map(service -> view.revisions().require(service.revision()))
                .filter(revision -> revision.spec().containerSpec().isPresent())
                .map(TaskImage::of)
                .distinct()
                .toList();
    }

    private static String content(Id<Secret> secret, View view) {
        return view.secrets().find(secret).map(found -> found.spec().data()).orElse("");
    }
}
