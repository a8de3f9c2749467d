package io.panal.core.fence;

import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Label;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.VolumeUse;
import io.panal.core.store.View;
import io.panal.core.volume.UnclaimedVolumes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Builds the deployment warnings about fencing, which stops a task when its node loses the leader. Covers fenced
/// services, and unfenced services on shared storage. Each warning names the label.
public final class FenceWarnings {
    /// Matches the types of network and cluster file systems, to which several nodes can write.
    private static final Pattern SHARED_FILE_SYSTEM = Pattern.compile(
            "(fuse\\.)?(nfs4?|cifs|smb3|ceph|ceph-fuse|glusterfs|lustre|gfs2|ocfs2|beegfs|9p|virtiofs|sshfs|rclone|s3fs|juicefs|seaweedfs|mfs|moosefs|davfs)");
    /// Matches a placement constraint that restricts a service to one node, which rules out a second writer
    /// elsewhere.
    private static final Pattern SINGLE_NODE_CONSTRAINT = Pattern.compile("\\s*node\\.(id|hostname)\\s*==.*");
    /// The file system types, from a volume's `type` option, that count as local storage when warning about split
    /// brain on shared storage.
    private static final List<String> UNSHARED_TYPES = List.of("", "none", "tmpfs", "ramfs", "overlay");

    private FenceWarnings() {}

    /// Returns the deployment warning about split-brain protection (fencing), if any. A protected service stops
    /// without a quorum; an unprotected service on shared storage risks two writers.
    public static Optional<String> of(ServiceSpec spec, View view, UnclaimedVolumes unclaimed) {
        if (spec.isFenced()) {
            return Optional.of(quorumWarning(spec, view));
        }
        return findDoubleWriterRisk(
                        spec,
                        mount -> hasSharedOptions(mount)
                                || (mount.type().equals("volume")
                                        && VolumeUse.driverOptions(mount).isEmpty()
                                        && unclaimed.isShared(mount.source(), view)))
                .map(FenceWarnings::withRemedy);
    }

    /// Warns if a service without split-brain protection (fencing) writes to a bind mount on a shared file system.
    /// Only a host can detect the file system's type.
    ///
    /// @param typeOf the lookup of the file system type for an absolute path
    public static Optional<String> ofBinds(ServiceSpec spec, UnaryOperator<String> typeOf) {
        return findDoubleWriterRisk(
                        spec,
                        mount -> (mount.type().equals("bind")
                                        ? Optional.of(mount.source())
                                        : VolumeUse.boundPath(VolumeUse.driverOptions(mount)))
                                .filter(path -> path.matches("/[^\\x00]*")
                                        && SHARED_FILE_SYSTEM
                                                .matcher(typeOf.apply(path))
                                                .matches())
                                .isPresent())
                .map(FenceWarnings::withRemedy);
    }

    /// Returns the warning that split-brain protection stops a service's tasks when the managers lose quorum. Adds
    /// a note if the swarm has too few managers, and a note if the update order `start-first` is overridden.
    public static String quorumWarning(ServiceSpec spec, View view) {
        boolean isStartFirst = spec.updateConfig()
                .filter(update -> update.order() == ServiceSpec.Order.START_FIRST)
                .isPresent();
        return "service %s is fenced (%s): without a quorum of managers, its tasks stop after %d s%s%s"
                .formatted(
                        spec.name(),
                        spec.settings().value(Label.FENCE)
                                ? Label.FENCE.key()
                                : "its volume's failover implies " + Label.FENCE.key(),
                        Fences.LEASE.toSeconds(),
                        view.managers().size() < 3 ? ". This swarm loses its quorum with any manager: use three" : "",
                        isStartFirst ? ". It is updated stop-first, not start-first" : "");
    }

    /// Extends a warning about two concurrent writers with advice to enable split-brain protection by label.
    private static String withRemedy(String danger) {
        return "%s. Give the service the label %s=true, or false if two writers do no harm"
                .formatted(danger, Label.FENCE.key());
    }

    /// Describes the risk of two tasks writing to shared storage during a network partition; empty if there is no
    /// risk. Applies to single-replica services that can change nodes and lack the label for split-brain
    /// protection.
    public static Optional<String> findDoubleWriterRisk(ServiceSpec spec, Predicate<ContainerSpec.Mount> isShared) {
        if (spec.replicas() != 1
                || spec.mounts().isEmpty()
                || spec.isFenced()
                || spec.labels().containsKey(Label.FENCE.key())
                || spec.scalePolicy().filter(policy -> policy.max() > 1).isPresent()
                || spec.taskTemplate().placement().stream()
                        .flatMap(placement -> placement.constraints().stream())
                        .anyMatch(SINGLE_NODE_CONSTRAINT.asMatchPredicate())) {
            return Optional.empty();
        }
        return spec.mounts().stream()
                .filter(mount -> !mount.readOnly() && !VolumeUse.allowsManyWriters(mount.volumeLabels()))
                .filter(mount ->
                        !VolumeUse.driverOptions(mount).getOrDefault("o", "").matches("(.*,)?ro(,.*)?"))
                .filter(isShared)
                .findFirst()
                .map(mount ->
                        "service %s writes to %s, which may be shared storage: if its node is cut off, a second task starts while the first still writes"
                                .formatted(spec.name(), mount.source().isEmpty() ? mount.target() : mount.source()));
    }

    /// Returns whether a volume's driver options mount a network share or a device, which every node must then be
    /// able to reach.
    public static boolean hasSharedOptions(ContainerSpec.Mount mount) {
        Map<String, String> options = VolumeUse.driverOptions(mount);
        return !UNSHARED_TYPES.contains(options.getOrDefault("type", ""))
                && VolumeUse.boundPath(options).isEmpty();
    }
}
