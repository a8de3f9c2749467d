package io.panal.core.manager.mounts;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.Reason;
import io.panal.api.reason.VolumeText;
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
    public static final Reason REMEDY = VolumeText.LABEL_SPLIT_VOLUME.with(Label.VOLUME_WRITERS, Label.VOLUME_PIN);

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
    public static Reason describe(String service, String volume) {
        return VolumeText.VOLUME_SPLIT.with(service, volume);
    }

    /// Says what the split of a volume would mean.
    public static Reason predict(String service, String volume) {
        return VolumeText.VOLUME_WOULD_SPLIT.with(service, volume);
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
        Reason cause = isInUse ? describe(service, volume) : predict(service, volume);
        return Optional.of(new Objection(cause.sentence(), REMEDY.sentence(), List.of()));
    }
}
