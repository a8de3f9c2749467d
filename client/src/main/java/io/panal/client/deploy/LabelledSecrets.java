package io.panal.client.deploy;

import io.panal.client.deploy.FileVersions.FileVersion;
import io.panal.client.json.JsonObject;
import io.panal.core.model.Label;
import io.panal.core.model.Settings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The secrets that labels name: the repositories of a service's volumes, and those of its routes.
final class LabelledSecrets {
    private LabelledSecrets() {}

    /// One label among others.
    private record Reference(JsonObject labels, String label) {
        /// The meanings, in the order in which managers try them.
        List<String> candidateNames() {
            String name = String.valueOf(labels.map().get(label)).strip();
            Object stack = labels.map().get(CurrentStack.LABEL);
            return stack == null ? List.of(name) : List.of(stack + "_" + name, name);
        }
    }

    /// Makes the labels name the present versions.
    ///
    /// @param secrets the secrets of the stack, by their plain names
    static void resolveVersions(JsonObject spec, Map<String, FileVersion> secrets) {
        for (Reference reference : references(spec)) {
            String plain = reference.candidateNames().stream()
                    .filter(secrets::containsKey)
                    .findFirst()
                    .orElse("");
            FileVersion version = secrets.get(plain);
            if (version != null && !version.name().equals(plain)) {
                reference.labels().put(reference.label(), version.name());
            }
        }
    }

    /// The names that such secrets may have.
    static List<String> names(JsonObject spec) {
        return references(spec).stream()
                .flatMap(reference -> reference.candidateNames().stream())
                .toList();
    }

    private static List<Reference> references(JsonObject spec) {
        Stream<Reference> repositories = spec.trees("TaskTemplate.ContainerSpec.Mounts").stream()
                .map(mount -> new Reference(mount.tree("VolumeOptions.Labels"), Label.BACKUP_TO.key()));
        return Stream.concat(
                        repositories,
                        Settings.SERVICE_SECRETS.stream().map(label -> new Reference(spec.tree("Labels"), label.key())))
                .filter(reference -> reference.labels().map().containsKey(reference.label()))
                .toList();
    }
}
