package io.panal.core.volume;

import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Standby;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Volumes that have one standby together, because tasks mount several of them. The strictest label of any counts
/// for all.
///
/// @param volumes those of the group that have the same owner, by name; not empty
public record StandbyGroup(VolumeClaims.Group group, List<Volume> volumes, Duration interval) {
    private static final Duration LEAST_DEFAULT_LOSS = Duration.ofMinutes(5);

    /// Empty if no label asks for a standby, or the volume has no data.
    public static Optional<StandbyGroup> of(Volume volume, View view) {
        boolean mayHaveOne = volume.standby().isPresent() || volume.labels().containsKey(Label.VOLUME_STANDBY.key());
        if (!mayHaveOne || volume.owner().isEmpty() || volume.condition().state() == Volume.State.REMOVING) {
            return Optional.empty();
        }
        VolumeClaims.Group group =
                isIdle(volume, view) ? idleGroup(volume, view) : VolumeClaims.group(volume.name(), view);
        List<Volume> volumes = group.volumes(view).stream()
                .filter(other -> other.owner().equals(volume.owner()))
                .toList();
        return volumes.stream()
                .flatMap(each -> VolumeSettings.of(each).standbyInterval().stream())
                .min(Comparator.naturalOrder())
                .map(interval -> new StandbyGroup(group, volumes, interval));
    }

    private static boolean isIdle(Volume volume, View view) {
        return volume.standby().isPresent()
                && view.mounts().usersOf(volume.name()).isEmpty();
    }

    /// Volumes stay together after their services were removed, because the stack may be deployed again.
    private static VolumeClaims.Group idleGroup(Volume volume, View view) {
        Optional<String> id = volume.standby().map(Standby::id);
        return new VolumeClaims.Group(
                view.volumesOn(volume.owner().orElseThrow()).stream()
                        .filter(other -> other.standby().map(Standby::id).equals(id) && isIdle(other, view))
                        .map(Volume::name)
                        .collect(Collectors.toCollection(TreeSet::new)),
                List.of());
    }

    /// The first volume with the label.
    public Volume origin() {
        return volumes.stream()
                .filter(volume -> VolumeSettings.of(volume).standbyInterval().isPresent())
                .findFirst()
                .orElseThrow();
    }

    public Id<Node> owner() {
        return volumes.getFirst().owner().orElseThrow();
    }

    /// The standby that belongs to this group. A volume that has just joined it may still have another.
    public Optional<Standby> standby() {
        return volumes.stream()
                .flatMap(volume ->
                        volume.standby().filter(standby -> standby.origin().equals(volume.name())).stream())
                .findFirst();
    }

    /// Empty unless the standby has all volumes.
    public Optional<Standby.Copy> copy() {
        Optional<String> id = standby().map(Standby::id);
        List<Standby.Copy> copies = volumes.stream()
                .filter(volume -> volume.standby().map(Standby::id).equals(id))
                .flatMap(volume -> volume.standby().flatMap(Standby::copy).stream())
                .toList();
        return copies.size() < volumes.size()
                ? Optional.empty()
                : copies.stream().min(Comparator.comparing(Standby.Copy::at));
    }

    public boolean isRunning() {
        return volumes.stream().anyMatch(volume -> volume.runningRound().isPresent());
    }

    public boolean isAutomatic() {
        return volumes.stream().anyMatch(volume -> VolumeSettings.of(volume).takesOverByItself());
    }

    /// The age up to which the copy takes over by itself.
    public Duration acceptedLoss() {
        return volumes.stream()
                .flatMap(volume -> VolumeSettings.of(volume).settings().find(Label.VOLUME_TAKEOVER_LOSS).stream())
                .min(Comparator.naturalOrder())
                .orElse(Collections.max(List.of(interval.multipliedBy(5), LEAST_DEFAULT_LOSS)));
    }

    public long sizeBytes() {
        return volumes.stream()
                .mapToLong(volume -> volume.condition().sizeBytes())
                .sum();
    }

    /// Whether the owner is down, or was removed from the swarm.
    public boolean isOwnerAway(View view) {
        return view.nodes().find(owner()).map(Node::isDown).orElse(true);
    }

    /// Whether the owner cannot serve the data.
    public boolean isLost(View view) {
        return isOwnerAway(view)
                || volumes.stream().anyMatch(volume -> volume.condition().state() == Volume.State.MISSING);
    }
}
