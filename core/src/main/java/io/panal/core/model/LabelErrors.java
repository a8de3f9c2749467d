package io.panal.core.model;

import io.panal.core.setting.LabelError;
import io.panal.core.setting.LabelPlace;
import io.panal.core.setting.Setting;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// What is wrong with all maps of labels of an object. Admission, problems and compose files ask here, so they agree.
public final class LabelErrors {
    /// These concern one service's tasks. All other labels of a mount concern the volume itself.
    private static final List<String> PER_MOUNT_KEYS = List.of(Label.VOLUME_PIN.key(), Label.VOLUME_WRITERS.key());

    private static final String NOT_PINNED_MESSAGE =
            "only a pinned volume %s, and this service does not pin it: use a named local"
                    + " volume without driver_opts or pin=false, and one replica or {{.Task.Slot}} in the name";

    private LabelErrors() {}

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

    public static List<LabelError> of(Map<String, String> labels, LabelPlace place) {
        return hasSettings(labels) ? Settings.of(labels, place).errors() : List.of();
    }

    public static boolean hasSettings(Map<String, String> labels) {
        return !labels.isEmpty() && labels.keySet().stream().anyMatch(Settings::isReserved);
    }

    /// The errors of a service, of its containers and of its mounts.
    public static List<LabelError> of(ServiceSpec spec) {
        List<LabelError> errors = new ArrayList<>(spec.settings().errors());
        spec.taskTemplate()
                .containerSpec()
                .ifPresent(container -> ofContainers(container.labels(), spec.labels())
                        .forEach(error -> errors.add(error.withPart("containers"))));
        for (ContainerSpec.Mount mount : spec.mounts()) {
            String part = "volume " + (mount.source().isEmpty() ? "at " + mount.target() : mount.source());
            of(mount.volumeLabels(), LabelPlace.VOLUME).forEach(error -> errors.add(error.withPart(part)));
            Settings settings = Settings.of(mount.volumeLabels(), LabelPlace.VOLUME);
            Setting<?> backupLabel =
                    settings.find(Label.BACKUP_SCHEDULE).isPresent() ? Label.BACKUP_SCHEDULE : Label.BACKUP_VERIFY;
            if (settings.find(backupLabel).isPresent() && !isPinned(mount, spec)) {
                errors.add(new LabelError(part, backupLabel.key(), NOT_PINNED_MESSAGE.formatted("is backed up")));
            }
            if (settings.find(Label.VOLUME_STANDBY).isPresent() && !mount.readOnly() && !isPinned(mount, spec)) {
                errors.add(new LabelError(part, Label.VOLUME_STANDBY.key(), NOT_PINNED_MESSAGE.formatted("has a standby")));
            }
        }
        return errors;
    }

    /// A copy of a service's label, as a YAML anchor makes it, has its effect and is no error.
    public static List<LabelError> ofContainers(Map<String, String> labels, Map<String, String> serviceLabels) {
        return of(labels, LabelPlace.OTHER).stream()
                .filter(error -> !Objects.equals(labels.get(error.label()), serviceLabels.get(error.label())))
                .toList();
    }

    private static boolean isPinned(ContainerSpec.Mount mount, ServiceSpec spec) {
        Service any = Service.create(new Id<>("any"), spec, new Id<>("any"), Instant.EPOCH);
        return VolumeUse.of(any, mount, 1).filter(VolumeUse::isPinned).isPresent();
    }

    /// The labels of a mount that concern the volume itself.
    public static Map<String, String> volumeWideLabels(VolumeUse use) {
        Map<String, String> shared = new TreeMap<>(use.labels());
        shared.keySet().removeIf(key -> !Settings.isReserved(key) || PER_MOUNT_KEYS.contains(key));
        return shared;
    }

    /// Judges what the mounts of one volume say together.
    ///
    /// @return the first error that none of them has alone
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
                    return Optional.of(new LabelError("volume " + use.name(), label.getKey(), "it has two values"));
                }
            }
        }
        return of(uses.size() > 1 ? merged : Map.of(), LabelPlace.VOLUME).stream()
                .filter(error -> !alone.contains(error))
                .findFirst()
                .map(error -> error.withPart("volume " + uses.getFirst().name()));
    }
}
