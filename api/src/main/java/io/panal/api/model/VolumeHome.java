package io.panal.api.model;

import io.panal.api.codec.Since;
import java.util.List;
import java.util.stream.Stream;

/// Records where a service's anonymous volumes are. Tasks cannot hold this fact, because pruning the history and
/// scaling to zero delete them.
///
/// @param id the id of the service
/// @param holder the last task that has started with the service's volumes
/// @param volumes the holder's volumes
/// @param previousNodes the other nodes on which files have stayed behind
/// @param generation the highest value that the label [Label#ANONYMOUS_VOLUMES_RENEW] has had, so that a rollback
///     renews nothing
@Since("0.5.0")
public record VolumeHome(
        Id<VolumeHome> id,
        Meta meta,
        Holder holder,
        List<AnonymousVolume> volumes,
        List<Id<Node>> previousNodes,
        long generation)
        implements Stored<VolumeHome> {
    /// The identity and place of a task, which may have been deleted since.
    public record Holder(Id<Task> task, int slot, Id<Node> node) {
        /// Describes a task that has a node.
        public static Holder of(Task task) {
            return new Holder(task.id(), task.origin().slot(), task.nodeId().orElseThrow());
        }
    }

    public VolumeHome {
        volumes = List.copyOf(volumes);
        previousNodes = List.copyOf(previousNodes);
    }

    /// Creates the record for the first task that has reported anonymous volumes.
    public static VolumeHome of(Task task) {
        return new VolumeHome(
                idOf(task.serviceId()),
                Meta.UNSTAMPED,
                Holder.of(task),
                task.status().anonymousVolumes(),
                List.of(),
                0);
    }

    /// Returns the id under which a service's record is stored.
    public static Id<VolumeHome> idOf(Id<Service> service) {
        return new Id<>(service.value());
    }

    /// Returns the id of the service whose volumes these are.
    public Id<Service> service() {
        return new Id<>(id.value());
    }

    /// Returns the nodes that must protect the service's volumes from a prune.
    public Stream<Id<Node>> nodes() {
        return Stream.concat(Stream.of(holder.node()), previousNodes.stream());
    }

    /// Returns whether a volume has files that are worth the service's downtime.
    public boolean hasData() {
        return volumes.stream().anyMatch(AnonymousVolume::hasData);
    }

    /// Returns a copy with the place and the last reported volumes of a task.
    ///
    /// @param nodesWithFiles the nodes on which files have stayed behind
    public VolumeHome heldBy(Task task, List<Id<Node>> nodesWithFiles) {
        return new VolumeHome(id, meta, Holder.of(task), task.status().anonymousVolumes(), nodesWithFiles, generation);
    }

    /// Returns a copy with another generation.
    public VolumeHome withGeneration(long next) {
        return new VolumeHome(id, meta, holder, volumes, previousNodes, next);
    }

    @Override
    public VolumeHome withMeta(Meta stamp) {
        return new VolumeHome(id, stamp, holder, volumes, previousNodes, generation);
    }
}
