package io.panal.api.model;

import io.panal.api.reason.LabelText;
import io.panal.api.setting.LabelError;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Validates all `io.panal.*` labels of an object. Request admission, the problem list and compose files all use
/// this class, and so report the same errors.
public final class LabelErrors {
    /// The volume labels that apply only to the mounting service's tasks. All other labels of a mount apply to the
    /// volume as a whole.
    private static final List<String> PER_MOUNT_KEYS = List.of(Label.VOLUME_PIN.key(), Label.VOLUME_WRITERS.key());

    private LabelErrors() {}

    /// Returns the label errors of a stored object; empty for kinds of objects without user labels.
    public static List<LabelError> of(Stored<?> object) {
        return switch (object) {
            case Service service -> of(service.spec());
            case Cluster cluster -> of(cluster.spec().labels(), LabelPlace.SWARM);
            case Secret secret -> of(secret.spec().labels(), LabelPlace.SECRET);
            case Config config -> of(config.spec().labels(), LabelPlace.CONFIG);
            case Network network -> of(network.spec().labels(), LabelPlace.OTHER);
            case Node node -> of(node.spec().labels(), LabelPlace.OTHER);
            case Stored<?> _ -> List.of();
        };
    }

    /// Returns the errors in a map of labels that is set on the kind of object named by `place`.
    public static List<LabelError> of(Map<String, String> labels, LabelPlace place) {
        return hasSettings(labels) ? Settings.of(labels, place).errors() : List.of();
    }

    /// Returns whether any label key is in Panal's reserved namespace.
    public static boolean hasSettings(Map<String, String> labels) {
        return !labels.isEmpty() && labels.keySet().stream().anyMatch(Settings::isReserved);
    }

    /// Validates a service's own labels, container labels and mount labels, and returns the errors. Backup and
    /// standby labels are valid only on a volume that is pinned (bound to one node).
    public static List<LabelError> of(ServiceSpec spec) {
        List<LabelError> errors = new ArrayList<>(spec.settings().errors());
        spec.taskTemplate()
                .containerSpec()
                .ifPresent(container -> ofContainers(container.labels(), spec.labels())
                        .forEach(error -> errors.add(error.withPart(LabelText.OF_CONTAINERS.format()))));
        for (ContainerSpec.Mount mount : spec.mounts()) {
            String part =
                    mount.source().isEmpty() ? LabelText.VOLUME_AT.format(mount.target()) : "volume " + mount.source();
            of(mount.volumeLabels(), LabelPlace.VOLUME).forEach(error -> errors.add(error.withPart(part)));
            Settings settings = Settings.of(mount.volumeLabels(), LabelPlace.VOLUME);
            Setting<?> backupLabel =
                    settings.find(Label.BACKUP_SCHEDULE).isPresent() ? Label.BACKUP_SCHEDULE : Label.BACKUP_VERIFY;
            if (settings.find(backupLabel).isPresent() && !isPinned(mount, spec)) {
                errors.add(new LabelError(part, backupLabel.key(), LabelText.BACKUP_NEEDS_PIN.format()));
            }
            if (settings.find(Label.VOLUME_STANDBY).isPresent() && !mount.readOnly() && !isPinned(mount, spec)) {
                errors.add(new LabelError(part, Label.VOLUME_STANDBY.key(), LabelText.STANDBY_NEEDS_PIN.format()));
            }
        }
        return errors;
    }

    /// Returns the errors in a service's container labels. An exact copy of a service label, as a YAML anchor
    /// produces, is no error, because the service's label takes effect.
    public static List<LabelError> ofContainers(Map<String, String> labels, Map<String, String> serviceLabels) {
        return of(labels, LabelPlace.OTHER).stream()
                .filter(error -> !Objects.equals(labels.get(error.label()), serviceLabels.get(error.label())))
                .toList();
    }

    /// Returns whether this mount would bind the volume to one node, given the service's spec.
    private static boolean isPinned(ContainerSpec.Mount mount, ServiceSpec spec) {
        Service any = Service.create(new Id<>("any"), spec, new Id<>("any"), Instant.EPOCH);
        return VolumeUse.of(any, mount, 1).filter(VolumeUse::isPinned).isPresent();
    }

    /// Returns a mount's `io.panal.*` labels that apply to the volume as a whole, rather than to the mounting
    /// service.
    public static Map<String, String> volumeWideLabels(VolumeUse use) {
        Map<String, String> shared = new TreeMap<>(use.labels());
        shared.keySet().removeIf(key -> !Settings.isReserved(key) || PER_MOUNT_KEYS.contains(key));
        return shared;
    }

    /// Validates the merged labels of all mounts of the same volume.
    ///
    /// @return the first error that arises only from the combination, such as a label with two values
    public static Optional<LabelError> findConflict(List<VolumeUse> uses) {
        if (uses.stream().allMatch(use -> use.labels().equals(uses.getFirst().labels()))) {
            return Optional.empty();
        }
        Map<String, String> merged = new TreeMap<>();
        List<LabelError> alone = new ArrayList<>();
        for (VolumeUse use : uses) {
            alone.addAll(of(use.labels(), LabelPlace.VOLUME));
            for (var label : volumeWideLabels(use).entrySet()) {
                if (!merged.computeIfAbsent(label.getKey(), _ -> label.getValue())
                        .equals(label.getValue())) {
                    return Optional.of(
                            new LabelError("volume " + use.name(), label.getKey(), LabelText.TWO_VALUES.format()));
                }
            }
        }
        return of(uses.size() > 1 ? merged : Map.of(), LabelPlace.VOLUME).stream()
                .filter(error -> !alone.contains(error))
                .findFirst()
                .map(error -> error.withPart("volume " + uses.getFirst().name()));
    }
}
