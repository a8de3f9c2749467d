package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Settings;
import io.panal.api.model.Volume;
import io.panal.api.request.Constraint;
import io.panal.api.setting.LabelPlace;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Restricts which nodes may receive a copy of certain volumes when the leader, rather than a user, chooses the
/// node.
///
/// @param constraints the constraints of [Label#VOLUME_COPY_NODES] on the swarm and on each volume; a node must
///     meet all
public record CopyNodes(List<Constraint> constraints) {
    /// Returns the constraints on which nodes may receive copies of these volumes, combined from the labels of the
    /// swarm and of each volume.
    public static CopyNodes of(Collection<Volume> volumes, View view) {
        return ofLabels(volumes.stream().map(Volume::labels), view);
    }

    /// Returns the constraints on which nodes may receive copies of volumes with these labels. The volumes need
    /// not be assigned to a node yet.
    public static CopyNodes ofLabels(Stream<Map<String, String>> volumeLabels, View view) {
        Stream<Settings> settings = Stream.concat(
                view.cluster().stream().map(swarm -> Settings.of(swarm.spec().labels(), LabelPlace.SWARM)),
                volumeLabels.map(labels -> Settings.of(labels, LabelPlace.VOLUME)));
        return new CopyNodes(Constraint.of(settings.flatMap(labels -> labels.find(Label.VOLUME_COPY_NODES).stream())
                .flatMap(List::stream)
                .distinct()
                .toList()));
    }

    /// Returns true if the node exists and may receive a copy of the volumes.
    public boolean allows(Id<Node> node, View view) {
        return view.nodes().find(node).filter(this::allows).isPresent();
    }

    /// Returns true if the node may receive a copy of the volumes.
    public boolean allows(Node node) {
        return Constraint.allMatch(constraints, node);
    }
}
