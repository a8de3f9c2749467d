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
                labels.put(VolumeSettings.REPOSITORY, repository(secret, from, project));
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

    /// Makes the secret a part of the stack. Managers try the stack's prefix themselves, so the label stays as the
    /// stock client sends it, unless the secret has another name.
    private static String repository(String secret, ProjectPart labels, Project project) {
        ProjectObjects secrets = project.secrets();
        if (!project.root().named("secrets").containsKey(secret)) {
            secrets.expect(secret, labels.place(VolumeSettings.REPOSITORY));
            return secret;
        }
        var _ = secrets.referred(secret, labels, VolumeSettings.REPOSITORY);
        return secrets.fullName(secret).equals(project.fullName(secret)) ? secret : secrets.fullName(secret);
    }
}
