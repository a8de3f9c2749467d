package io.panal.core.volume;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.NodeStorage.Backing;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.PreflightText;
import io.panal.core.store.View;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Finds the volumes that a service mounts only by name, and that were made on the nodes beforehand with driver
/// options, such as those of NFS. A node that lacks one must not create an empty local volume in its place.
public final class PremadeVolumes {
    private PremadeVolumes() {}

    /// Returns the names of the volumes that a task's node must have already.
    public static List<String> of(Task task, View view) {
        List<VolumeUse> uses = VolumeClaims.uses(task, view);
        return uses.isEmpty() ? List.of() : among(uses, view.services().require(task.serviceId()), view);
    }

    /// Returns the names of the volumes for which a task's node must not use a plain volume: the pre-made ones, and
    /// those whose options name a share that another node has mounted under this name.
    public static List<String> neverPlain(Task task, View view) {
        List<ContainerSpec.Mount> mounts = view.revisionOf(task).spec().mounts();
        Stream<String> shares = mounts.stream()
                .filter(mount -> !VolumeUse.driverOptions(mount).isEmpty() && isShare(mount.source(), view))
                .map(ContainerSpec.Mount::source);
        return mounts.isEmpty()
                ? List.of()
                : Stream.concat(of(task, view).stream(), shares).toList();
    }

    /// Returns whether a node has a volume of this name that mounts a share.
    public static boolean isShare(String name, View view) {
        return view.nodesWithBackedVolume(name).stream()
                .anyMatch(node -> node.storage().volumes().get(name) == Backing.SHARE);
    }

    /// Returns the names of those of a service's volumes that a node must have already.
    public static List<String> among(List<VolumeUse> uses, Service service, View view) {
        return uses.stream()
                .filter(use -> isPremade(use, service, view))
                .map(VolumeUse::name)
                .distinct()
                .toList();
    }

    /// Returns whether a node has a volume of this name with driver options, or has had it for a service that
    /// still mounts it.
    public static boolean isKnown(String name, View view) {
        return !view.nodesWithBackedVolume(name).isEmpty()
                || view.mounts().usersOf(name).stream()
                        .anyMatch(user -> isRemembered(name, view.services().require(user.service())));
    }

    /// Returns the error with which a node rejects a task.
    ///
    /// @param hasPlainVolume whether the node has a volume of this name without driver options
    public static String describeAbsence(String name, boolean hasPlainVolume) {
        return hasPlainVolume
                ? PreflightText.LOCAL_VOLUME_IN_THE_WAY.format(name)
                : PreflightText.PREMADE_VOLUME_MISSING.format(name);
    }

    /// Tasks that have a volume on each node anyway may have it on another disk on some nodes only. A deployer's
    /// tasks mount only plain volumes.
    private static boolean isPremade(VolumeUse use, Service service, View view) {
        boolean exists = isRemembered(use.name(), service)
                || (use.isPinned() ? !view.nodesWithBackedVolume(use.name()).isEmpty() : isShare(use.name(), view));
        return exists
                && !service.isConfined()
                && VolumeUse.allowsPinning(use.labels())
                && view.volumeNamed(use.name()).flatMap(Volume::owner).isEmpty();
    }

    private static boolean isRemembered(String name, Service service) {
        return Collections.binarySearch(service.premadeVolumes(), name) >= 0;
    }
}
