package io.panal.core.manager.mounts;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.api.request.Constraint;
import io.panal.core.store.View;
import io.panal.core.volume.PremadeVolumes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// A named volume to which several replicas would write on different nodes, each to its node's own copy.
///
/// @param isInUse whether the service runs like that already
public record SplitVolume(String service, String volume, boolean isInUse, List<Node> nodes) implements MountRisk {
    /// The ways to say what is meant by one volume name for several tasks.
    public static final String REMEDY =
            "give the volume the label %s=many if the tasks can share its files, which keeps them on one node; or %s=false if each node has its own. For a volume of each replica, put {{.Task.Slot}} into its name"
                    .formatted(Label.VOLUME_WRITERS, Label.VOLUME_PIN);

    /// Returns the volumes that a stored service's tasks split over nodes, or may.
    public static List<String> findNames(Service service, View view) {
        return findNames(service, name -> view.mounts().usersOf(name).size() > 1, view);
    }

    /// Returns the volumes that a service's tasks would split over nodes, although no label says so. A global
    /// service has a volume on each node by its nature.
    ///
    /// @param hasOtherUser whether another service mounts a volume. If none does, a constraint that names one node
    ///     keeps all users together
    static List<String> findNames(Service service, Predicate<String> hasOtherUser, View view) {
        ServiceSpec spec = service.spec();
        if (spec.mounts().isEmpty()
                || !(spec.mode() instanceof ServiceSpec.Mode.Replicated
                        || spec.mode() instanceof ServiceSpec.Mode.ReplicatedJob)) {
            return List.of();
        }
        boolean isOnOneNode = Constraint.of(spec.taskTemplate()).stream()
                .anyMatch(constraint -> constraint.equal() && DataNodes.namesNode(constraint));
        return VolumeUse.of(service, spec.taskTemplate(), 1).stream()
                .filter(VolumeUse::isScattered)
                .map(VolumeUse::name)
                .filter(name -> (!isOnOneNode || hasOtherUser.test(name)) && !PremadeVolumes.isKnown(name, view))
                .distinct()
                .toList();
    }

    /// Says what the split of a volume means.
    public static String describe(String service, String volume) {
        return "the tasks of service %s write to volume %s, but each node has its own, so they see different files"
                .formatted(service, volume);
    }

    /// Says what the split of a volume would mean.
    public static String predict(String service, String volume) {
        return "with several tasks of service %s, each node would get its own volume %s, and they would see different files"
                .formatted(service, volume);
    }

    @Override
    public DataProbe probe() {
        return DataProbe.of(DataLocation.ofVolume(volume));
    }

    @Override
    public Optional<Objection> assess(Map<Id<Node>, Volume.Content> contents) {
        // A share that was just made is not in the state yet. Nodes of 0.4.0 cannot tell, and a rolling upgrade must
        // not block deployments.
        if (contents.containsValue(Volume.Content.SHARED) || (isInUse && contents.isEmpty())) {
            return Optional.empty();
        }
        return Optional.of(
                new Objection(isInUse ? describe(service, volume) : predict(service, volume), REMEDY, List.of()));
    }
}
