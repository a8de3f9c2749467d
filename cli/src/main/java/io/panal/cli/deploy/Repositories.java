package io.panal.cli.deploy;

import io.panal.cli.deploy.FileVersions.FileVersion;
import io.panal.cli.json.JsonObject;
import io.panal.core.volume.VolumeSettings;
import java.util.List;
import java.util.Map;

/// The secrets that the labels of a service's volumes name as their repositories for backups.
final class Repositories {
    private Repositories() {}

    /// Makes the labels name the present versions.
    ///
    /// @param secrets of the stack, by their plain names
    static void settle(JsonObject spec, Map<String, FileVersion> secrets) {
        for (JsonObject labels : labels(spec)) {
            String plain = meanings(labels).stream()
                    .filter(secrets::containsKey)
                    .findFirst()
                    .orElse("");
            FileVersion version = secrets.get(plain);
            if (version != null && !version.name().equals(plain)) {
                labels.put(VolumeSettings.REPOSITORY, version.name());
            }
        }
    }

    /// The names that such secrets may have.
    static List<String> names(JsonObject spec) {
        return labels(spec).stream()
                .flatMap(labels -> meanings(labels).stream())
                .toList();
    }

    private static List<JsonObject> labels(JsonObject spec) {
        return spec.trees("TaskTemplate.ContainerSpec.Mounts").stream()
                .map(mount -> mount.tree("VolumeOptions.Labels"))
                .filter(labels -> labels.map().containsKey(VolumeSettings.REPOSITORY))
                .toList();
    }

    /// In the order in which managers try them.
    private static List<String> meanings(JsonObject labels) {
        String name = String.valueOf(labels.map().get(VolumeSettings.REPOSITORY));
        Object stack = labels.map().get(CurrentStack.LABEL);
        return stack == null ? List.of(name) : List.of(stack + "_" + name, name);
    }
}
