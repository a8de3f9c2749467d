package io.panal.core.sharing;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Standby;
import io.panal.core.model.Task;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.Optional;

/// Decides which images a node may fetch from other nodes.
final class ImageEntitlement {
    private ImageEntitlement() {}

    /// Whether the node has a task, to run or to prepare, that uses the image with this digest; or receives the
    /// volume of such a task, keeps its standby, or checks its backup. A manager needs all for the swarm's backup.
    static boolean covers(View view, Id<Node> node, String image) {
        return view.tasksOn(node).stream()
                        .anyMatch(task -> isToCome(task)
                                && (isOf(view.revisionOf(task), image) || isPulledBeside(task, image, view)))
                || view.volumesOn(node).stream()
                        .filter(volume -> volume.transfer()
                                        .filter(transfer -> transfer.target().equals(node))
                                        .isPresent()
                                || volume.standby().map(Standby::node).equals(Optional.of(node))
                                || volume.backups().current().isPresent())
                        .flatMap(volume -> VolumeClaims.users(volume.name(), view).stream())
                        .anyMatch(service -> isOf(view.revisions().require(service.revision()), image))
                || isOfPartner(view, node, image)
                || (view.nodes().find(node).filter(Node::isManager).isPresent()
                        && NeededImages.of(view).contains(image));
    }

    private static boolean isToCome(Task task) {
        return task.isDesired()
                && !task.status().state().isTerminal();
    }

    private static boolean isOf(Revision revision, String image) {
        return revision.imageName().endsWith("@" + image)
                || (!image.isEmpty() && revision.managerDigest().equals(image));
    }

    /// An update pulls its image on the old task's node.
    private static boolean isPulledBeside(Task task, String image, View view) {
        return view.services()
                .find(task.serviceId())
                .filter(service -> isOf(view.revisions().require(service.revision()), image))
                .isPresent();
    }

    private static boolean isOfPartner(View view, Id<Node> node, String image) {
        return view.volumesOn(node).stream()
                .filter(volume -> volume.isOwnedBy(node))
                .flatMap(volume -> volume.backups().current().flatMap(Volume.Run::check).stream())
                .flatMap(check -> check.partners().stream())
                .flatMap(id -> view.revisions().find(id).stream())
                .anyMatch(revision -> isOf(revision, image));
    }
}
