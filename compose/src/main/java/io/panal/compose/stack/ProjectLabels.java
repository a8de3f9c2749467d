package io.panal.compose.stack;

import io.panal.core.model.Label;
import io.panal.core.model.LabelErrors;
import io.panal.core.model.VolumeSettings;
import io.panal.core.setting.LabelError;
import io.panal.core.setting.LabelPlace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Runs the leader's parser on each map of labels in a project, so that its errors have a line.
final class ProjectLabels {
    private ProjectLabels() {}

    /// Checks the top-level definitions. Call it after the services are planned.
    static void checkDefinitions(Project project) {
        ProjectPart root = project.root();
        List<String> mounted = project.volumes().keysToCreate();
        root.partsByName("volumes").forEach((name, volume) -> {
            if (mounted.contains(name) || !LabelErrors.hasSettings(volume.stringMap("labels"))) {
                return;
            }
            check(volume, LabelPlace.VOLUME);
            if (ProjectObjects.isExternal(volume)) {
                volume.reportError(
                        "labels",
                        "an external volume cannot have labels: remove `external` and keep `name`, or write them below `volume` in the mount");
            } else {
                volume.warn("labels", "they have no effect, because no service mounts the volume");
            }
        });
        root.partsByName("networks").values().forEach(network -> check(network, LabelPlace.OTHER));
        root.partsByName("secrets").values().forEach(secret -> check(secret, LabelPlace.SECRET));
        root.partsByName("configs").values().forEach(config -> check(config, LabelPlace.CONFIG));
    }

    /// @param labels the labels of the service, with those that other keys have added
    static void checkService(ProjectPart service, Map<String, String> labels) {
        reportErrors(service.part("deploy"), LabelErrors.of(labels, LabelPlace.SERVICE));
        reportErrors(
                service,
                LabelErrors.ofContainers(
                        service.stringMap("labels"), service.part("deploy").stringMap("labels")));
        check(service.part("build"), LabelPlace.OTHER);
    }

    /// The labels of a volume's mount.
    ///
    /// @param options the mount's `volume`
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

    private static void check(ProjectPart owner, LabelPlace place) {
        reportErrors(owner, LabelErrors.of(owner.stringMap("labels"), place));
    }

    /// Reports the errors of the labels that this part has written.
    private static void reportErrors(ProjectPart owner, List<LabelError> errors) {
        ProjectPart labels = owner.part("labels");
        for (LabelError error : errors) {
            if (labels.mapping().entries().containsKey(error.label())) {
                labels.reportError(error.label(), error.reason());
            }
        }
    }
}
