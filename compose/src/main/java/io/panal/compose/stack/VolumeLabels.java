package io.panal.compose.stack;

import io.panal.core.volume.VolumeSettings;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The labels of a volume's mount. Panal's own are checked here, so that their errors have a line.
final class VolumeLabels {
    private VolumeLabels() {}

    /// @param own the mount's `volume`
    /// @param definition in the top-level `volumes`; empty for an anonymous or external volume
    static Map<String, String> plan(ProjectPart own, Optional<ProjectPart> definition, Project project) {
        Map<String, String> labels = new TreeMap<>(own.pairs("labels"));
        definition.map(project.volumes()::labels).ifPresent(labels::putAll);
        try {
            String secret = VolumeSettings.of(labels).repository();
            if (!secret.isEmpty()) {
                ProjectPart from = having(VolumeSettings.REPOSITORY, own, definition);
                labels.put(VolumeSettings.REPOSITORY, project.secretOfLabel(secret, from, VolumeSettings.REPOSITORY));
            }
        } catch (VolumeSettings.Malformed wrong) {
            String why = String.valueOf(wrong.getMessage());
            having(wrong.label(), own, definition).refuse(wrong.label(), why.substring(why.indexOf(": ") + 2));
        }
        return labels;
    }

    private static ProjectPart having(String label, ProjectPart own, Optional<ProjectPart> definition) {
        return definition
                .filter(part ->
                        part.part("labels").has(label) || !own.part("labels").has(label))
                .orElse(own)
                .part("labels");
    }
}
