package io.panal.client.deploy;

import io.panal.api.model.Label;
import io.panal.api.model.Settings;
import io.panal.client.deploy.FileVersions.FileVersion;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceSpecView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds and updates the secrets that a service names in labels: for the backup repositories of volumes, and for
/// routes.
final class LabelledSecrets {
    private LabelledSecrets() {}

    /// A label whose value names a secret, and the label map that contains the label.
    private record Reference(JsonObject labels, String label) {
        /// Returns the secret names that the label may refer to, in the managers' lookup order: first with the
        /// stack's prefix, then without.
        List<String> candidateNames() {
            String name = String.valueOf(labels.map().get(label)).strip();
            Object stack = labels.map().get(CurrentStack.LABEL);
            return stack == null ? List.of(name) : List.of(stack + "_" + name, name);
        }
    }

    /// Rewrites a spec's labels to name the current version of each secret.
    ///
    /// @param secrets the stack's secrets, by unversioned name
    static void resolveVersions(ServiceSpecView spec, Map<String, FileVersion> secrets) {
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

    /// Returns all secret names that a spec's labels may refer to.
    static List<String> names(ServiceSpecView spec) {
        return references(spec).stream()
                .flatMap(reference -> reference.candidateNames().stream())
                .toList();
    }

    /// Returns the service and volume labels of a spec whose values name a secret.
    private static List<Reference> references(ServiceSpecView spec) {
        Stream<Reference> repositories =
                spec.mounts().stream().map(mount -> new Reference(mount.volumeLabelsObject(), Label.BACKUP_TO.key()));
        return Stream.concat(
                        repositories,
                        Settings.SERVICE_SECRETS.stream().map(label -> new Reference(spec.labelsObject(), label.key())))
                .filter(reference -> reference.labels().map().containsKey(reference.label()))
                .toList();
    }
}
