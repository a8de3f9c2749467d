package io.panal.core.sharing;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Standby;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.text.StackImageNames;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Decides which images a node is authorized to fetch from other nodes.
final class ImageEntitlement {
    private static final Pattern TAG_WITH_DIGEST = Pattern.compile("[^@]+@sha256:[0-9a-f]{64}");

    private ImageEntitlement() {}

    /// Returns whether a node may fetch the image with this digest from peers. Any of these suffices:
    ///
    /// - The node must run or prepare a task with the image.
    /// - The node receives, replicates or verifies the backup of such a task's volume.
    /// - The node is a manager, which may fetch all needed images for the swarm's backup.
    ///
    /// @param image a digest; or `NAME:TAG@DIGEST`, which only the peers offer whose tag has that digest
    static boolean mayFetch(View view, Id<Node> node, String image) {
        return view.tasksOn(node).stream()
                        .anyMatch(task -> isMeantToRun(task)
                                && (usesImage(view.revisionOf(task), image)
                                        || isPrePulledForUpdate(task, image, view)
                                        || SubstitutedImages.findKeptDigest(task, view)
                                                .equals(Optional.of(image))))
                || view.volumesOn(node).stream()
                        .filter(volume -> volume.transfer()
                                        .filter(transfer -> transfer.target().equals(node))
                                        .isPresent()
                                || volume.standby().map(Standby::node).equals(Optional.of(node))
                                || volume.backups().current().isPresent())
                        .flatMap(volume -> VolumeClaims.users(volume.name(), view).stream())
                        .anyMatch(service -> usesImage(view.revisions().require(service.revision()), image))
                || isNeededForBackupCheck(view, node, image)
                || (view.nodes().find(node).filter(Node::isManager).isPresent()
                        && NeededImages.of(view).contains(image));
    }

    /// Returns whether a node's task, or its successor in an update, needs the image as one that only nodes have:
    /// a stack has built it, or it is a manager's own.
    static boolean isInNoRegistry(View view, Id<Node> node, String image) {
        return view.tasksOn(node).stream()
                .flatMap(task -> Stream.concat(
                        Stream.of(view.revisionOf(task)),
                        view.services().find(task.serviceId()).stream()
                                .map(service -> view.revisions().require(service.revision()))))
                .anyMatch(revision -> revision.managerDigest().equals(image)
                        || (revision.imageName().startsWith(StackImageNames.DOMAIN + "/")
                                && usesImage(revision, image)));
    }

    /// Returns whether the task is still desired and has not ended.
    private static boolean isMeantToRun(Task task) {
        return task.isDesired() && !task.status().state().isTerminal();
    }

    /// Returns whether a service revision runs the image with this digest.
    private static boolean usesImage(Revision revision, String image) {
        return revision.imageName().endsWith("@" + image)
                || (!image.isEmpty() && revision.managerDigest().equals(image))
                || (TAG_WITH_DIGEST.matcher(image).matches()
                        && NeededImages.key(revision.imageName()).equals(image.substring(0, image.indexOf('@'))));
    }

    /// Returns whether a task's node may fetch an image in preparation for a rolling update. True if the current
    /// revision of the task's service uses the image, because an update pulls the new image on the old task's
    /// node.
    private static boolean isPrePulledForUpdate(Task task, String image, View view) {
        return view.services()
                .find(task.serviceId())
                .filter(service -> usesImage(view.revisions().require(service.revision()), image))
                .isPresent();
    }

    /// Returns whether the node is verifying a volume's backup, and needs the image for a supporting service of
    /// that test.
    private static boolean isNeededForBackupCheck(View view, Id<Node> node, String image) {
        return view.volumesOn(node).stream()
                .filter(volume -> volume.isOwnedBy(node))
                .flatMap(volume -> volume.backups().current().flatMap(Volume.Run::check).stream())
                .flatMap(check -> check.partners().stream())
                .flatMap(id -> view.revisions().find(id).stream())
                .anyMatch(revision -> usesImage(revision, image));
    }
}
