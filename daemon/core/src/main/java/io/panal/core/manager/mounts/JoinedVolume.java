package io.panal.core.manager.mounts;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.api.reason.DataText;
import io.panal.api.reason.VolumeCheckText;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A volume that each node has for itself, and that a change would pin to one node.
///
/// @param slot the slot of the task that stays when the service is scaled to one
/// @param home the node of that task
/// @param isScaleToOne whether the change only scales the service to one task, which pins the volume to `home`.
///     After any other change, the new tasks could wait for a choice among the copies
record JoinedVolume(String service, String volume, int slot, Node home, boolean isScaleToOne, LeftData.Holders holders)
        implements MountRisk {
    @Override
    public DataProbe probe() {
        return DataProbe.of(DataLocation.ofVolume(volume));
    }

    @Override
    public List<Node> nodes() {
        return holders.nodes();
    }

    @Override
    public Optional<Objection> assess(Map<Id<Node>, Volume.Content> contents) {
        List<Node> others = holders.withFiles(contents).stream()
                .filter(node -> !node.id().equals(home.id()))
                .toList();
        if (others.isEmpty() || contents.containsValue(Volume.Content.SHARED)) {
            return Optional.empty();
        }
        String cause = DataText.WOULD_JOIN_VOLUME.format(service, volume, home.hostname(), DataNodes.summarize(others));
        return Optional.of(
                isScaleToOne
                        ? new Objection(
                                cause, VolumeCheckText.COPY_OTHER_TASKS_FILES.format(service, slot), List.of(volume))
                        : new Objection(
                                cause,
                                VolumeCheckText.COPY_FILES_AND_SCALE.format(service, slot, volume, Label.VOLUME_PIN),
                                List.of()));
    }
}
