package io.panal.core.manager.control;

import io.panal.core.manager.volumes.BackupRuns;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeUse;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks the labels of a service's volumes, and finds what a user should know about them.
final class VolumeChecks {
    /// A directory's name has at most 255, and a copy that is set aside gets a longer one.
    static final int NAME_CHARACTERS_MAX = 200;

    private VolumeChecks() {}

    /// Refuses a promise of backups or moves that the swarm could not keep.
    static Optional<String> refusal(Service service, View view) {
        List<ContainerSpec.Mount> mounts = service.spec()
                .taskTemplate()
                .containerSpec()
                .map(ContainerSpec::mounts)
                .orElse(List.of());
        List<VolumeUse> uses = VolumeUse.of(service, service.spec().taskTemplate(), 1);
        if (uses.stream().anyMatch(use -> use.isPinned() && use.name().length() > NAME_CHARACTERS_MAX)) {
            return Optional.of("the name of a pinned volume has at most %d characters".formatted(NAME_CHARACTERS_MAX));
        }
        for (ContainerSpec.Mount mount : mounts) {
            Map<String, String> labels = mount.volumeOptions()
                    .map(ContainerSpec.Mount.VolumeOptions::labels)
                    .orElse(Map.of());
            Optional<String> why = refusal(labels, uses, view);
            if (why.isPresent()) {
                return why.map(text -> "volume %s: %s"
                        .formatted(mount.source().isEmpty() ? "at " + mount.target() : mount.source(), text));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> refusal(Map<String, String> labels, List<VolumeUse> uses, View view) {
        VolumeSettings settings;
        try {
            settings = VolumeSettings.of(labels);
        } catch (VolumeSettings.Malformed wrong) {
            return Optional.of(String.valueOf(wrong.getMessage()));
        }
        if (!settings.isKeptBy(uses, labels)) {
            return Optional.of(VolumeSettings.NOT_PINNED);
        }
        return settings.repository().isEmpty()
                        || VolumeSettings.secret(settings.repository(), labels, view)
                                .isPresent()
                ? Optional.empty()
                : Optional.of(BackupRuns.lacking(settings.repository()));
    }

    static List<String> warnings(Service service, View view) {
        List<String> warnings = new ArrayList<>();
        boolean isStartFirst = service.spec()
                .updateConfig()
                .filter(own -> own.order() == ServiceSpec.Order.START_FIRST)
                .isPresent();
        for (VolumeUse use : VolumeUse.of(service, service.spec().taskTemplate(), 1)) {
            Optional<Volume> known =
                    view.volumeNamed(use.name()).filter(volume -> volume.owner().isPresent());
            if (use.isPinned() && use.isWritable() && isStartFirst) {
                warnings.add(
                        "service %s is updated stop-first, not start-first: two tasks would write to volume %s at the same time"
                                .formatted(service.spec().name(), use.name()));
            } else if (!use.isPinned() && known.isPresent() && VolumeUse.allowsPinning(use.labels())) {
                warnings.add(
                        "volume %s is on %s, but service %s has several tasks: those on other nodes get a volume of their own, which begins empty"
                                .formatted(
                                        use.name(),
                                        known.get().home().hostname(),
                                        service.spec().name()));
            }
        }
        return warnings;
    }
}
