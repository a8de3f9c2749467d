package io.panal.compose.stack;

import io.panal.api.model.Label;
import io.panal.api.model.LabelErrors;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.PlanText;
import io.panal.api.setting.LabelError;
import io.panal.api.setting.LabelPlace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Validates each map of labels in a compose project with the leader's label parser, so that errors have a line
/// number.
final class ProjectLabels {
    private ProjectLabels() {}

    /// Validates the labels of the top-level networks, secrets, configs and unmounted volumes. Must be called
    /// after the services are planned.
    static void checkDefinitions(Project project) {
        ProjectPart root = project.root();
        List<String> mounted = project.volumes().keysToCreate();
        root.partsByName("volumes").forEach((name, volume) -> {
            if (mounted.contains(name) || !LabelErrors.hasSettings(volume.stringMap("labels"))) {
                return;
            }
            check(volume, LabelPlace.VOLUME);
            if (ProjectObjects.isExternal(volume)) {
                volume.reportError("labels", PlanText.EXTERNAL_VOLUME_WITH_LABELS.format());
            } else {
                volume.warn("labels", PlanText.LABELS_OF_UNMOUNTED_VOLUME.format());
            }
        });
        root.partsByName("networks").values().forEach(network -> check(network, LabelPlace.OTHER));
        root.partsByName("secrets").values().forEach(secret -> check(secret, LabelPlace.SECRET));
        root.partsByName("configs").values().forEach(config -> check(config, LabelPlace.CONFIG));
    }

    /// Validates the service labels, container labels and build labels of one compose service.
    ///
    /// @param labels the service's labels, including the labels generated from other keys
    static void checkService(ProjectPart service, Map<String, String> labels) {
        reportErrors(service.part("deploy"), LabelErrors.of(labels, LabelPlace.SERVICE));
        reportErrors(
                service,
                LabelErrors.ofContainers(
                        service.stringMap("labels"), service.part("deploy").stringMap("labels")));
        check(service.part("build"), LabelPlace.OTHER);
    }

    /// Merges and validates the labels of a volume mount and of the volume's definition, and resolves the name of
    /// the backup secret.
    ///
    /// @param options the mount's `volume` section
    /// @param definition the volume's definition in the top-level `volumes`; empty for an anonymous or external
    ///     volume
    static Map<String, String> ofMount(ProjectPart options, Optional<ProjectPart> definition, Project project) {
        Map<String, String> labels = new TreeMap<>(options.stringMap("labels"));
        definition.map(project.volumes()::labels).ifPresent(labels::putAll);
        List<LabelError> errors = LabelErrors.of(labels, LabelPlace.VOLUME);
        reportErrors(options, errors);
        definition.ifPresent(part -> reportErrors(part, errors));
        String key = Label.BACKUP_TO.key();
        String secret = VolumeSettings.of(labels).repository();
        if (!secret.isEmpty()) {
            ProjectPart owner =
                    definition.filter(part -> part.part("labels").has(key)).orElse(options);
            labels.put(key, project.resolveSecretInLabel(secret, owner.part("labels"), key));
        }
        return labels;
    }

    /// Validates the `labels` of a compose object, and reports each error at the label's line.
    ///
    /// @param place the kind of object that has the labels
    private static void check(ProjectPart owner, LabelPlace place) {
        reportErrors(owner, LabelErrors.of(owner.stringMap("labels"), place));
    }

    /// Reports label validation errors at the labels' lines in the compose file. Skips errors about labels that
    /// the section `owner` does not declare.
    private static void reportErrors(ProjectPart owner, List<LabelError> errors) {
        ProjectPart labels = owner.part("labels");
        for (LabelError error : errors) {
            if (labels.mapping().entries().containsKey(error.label())) {
                labels.reportError(error.label(), error.reason());
            }
        }
    }
}
